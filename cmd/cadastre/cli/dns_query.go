package cli

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"github.com/miekg/dns"

	"cadastre/zone/probe"
)

// DNSPort is the port on which name servers on the internet are asked.
const DNSPort = "53"

// ProbeTimeout bounds one ExchangeDNS.
const ProbeTimeout = 3 * time.Second

// ExchangeDNS asks over UDP, and over TCP if the answer does not fit.
func ExchangeDNS(ctx context.Context, question *dns.Msg, address string) (*dns.Msg, time.Duration, error) {
	start := time.Now()
	answer, err := probe.Exchange(ctx, "udp", address, question, ProbeTimeout)
	return answer, time.Since(start), err
}

// IsDocumentationAddress reports whether the address is reserved for documentation (RFC 5737, RFC
// 3849, RFC 9637). Nothing is sent to such an address.
func IsDocumentationAddress(ip netip.Addr) bool {
	return slices.ContainsFunc([]string{"192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "2001:db8::/32", "3fff::/20"}, func(network string) bool {
		return netip.MustParsePrefix(network).Contains(ip.Unmap())
	})
}
