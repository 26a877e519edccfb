package cli

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/miekg/dns"
)

// DNSPort is where name servers on the internet are asked.
const DNSPort = "53"

// ProbeTimeout bounds one ExchangeDNS.
const ProbeTimeout = 3 * time.Second

// ExchangeDNS asks over UDP, and over TCP if the answer does not fit.
func ExchangeDNS(ctx context.Context, question *dns.Msg, address string) (*dns.Msg, time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, ProbeTimeout)
	defer cancel()
	answer, took, err := (&dns.Client{Net: "udp", Timeout: ProbeTimeout}).ExchangeContext(ctx, question, address)
	if err == nil && answer.Truncated {
		answer, took, err = (&dns.Client{Net: "tcp", Timeout: ProbeTimeout}).ExchangeContext(ctx, question, address)
	}
	if errors.Is(err, context.DeadlineExceeded) {
		err = fmt.Errorf("nothing within %s", ProbeTimeout)
	}
	return answer, took, err
}

// IsDocumentationAddress reports whether the address is reserved for documentation (RFC 5737, RFC
// 3849, RFC 9637). Nothing is sent to such an address.
func IsDocumentationAddress(ip netip.Addr) bool {
	return slices.ContainsFunc([]string{"192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "2001:db8::/32", "3fff::/20"}, func(network string) bool {
		return netip.MustParsePrefix(network).Contains(ip.Unmap())
	})
}
