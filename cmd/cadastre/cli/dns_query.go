package cli

import (
	"context"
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
