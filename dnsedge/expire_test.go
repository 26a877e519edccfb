package dnsedge

import (
	"testing"

	"github.com/miekg/dns"
)

// TestExpireOption: a primary answers the option with the EXPIRE field of its SOA record, and only
// to those who ask and for zones that it has (RFC 7314 section 3).
func TestExpireOption(t *testing.T) {
	z := newTransferZone()
	z.step(t, "a.example. 3600 IN NS ns.other.test.")
	before := z.serial
	z.step(t, "b.example. 3600 IN NS ns.other.test.")
	s := serveTransfers(t, z, TransferConfig{Allow: []TransferRule{fromLoopback()}}, nil)
	eventually(t, "the zone is served", func() bool { return s.view.Load().Zone("example") != nil })
	for _, c := range []struct {
		name, network string
		query         *dns.Msg
		isAnswered    bool
	}{
		{"SOA", "udp", newQuery("example", dns.TypeSOA), true},
		{"AXFR", "tcp", axfr(), true},
		{"IXFR", "tcp", ixfr(before), true},
		{"IXFR without changes", "udp", ixfr(z.serial), true},
		{"SOA of a delegation", "udp", newQuery("a.example", dns.TypeSOA), false},
		{"SOA of another zone", "udp", newQuery("test", dns.TypeSOA), false},
		{"AXFR of another zone", "tcp", new(dns.Msg).SetAxfr("test."), false},
	} {
		for _, asks := range []bool{true, false} {
			query := c.query.Copy().SetEdns0(1232, false)
			if asks {
				query.IsEdns0().Option = []dns.EDNS0{&dns.EDNS0_EXPIRE{Code: dns.EDNS0EXPIRE, Empty: true}}
			}
			var reply dns.Msg
			if err := reply.Unpack(exchangeRaw(t, s, c.network, pack(t, query))); err != nil {
				t.Fatal(err)
			}
			var got, want uint32
			for _, option := range reply.IsEdns0().Option {
				if expire, is := option.(*dns.EDNS0_EXPIRE); is {
					got = max(expire.Expire, 1)
				}
			}
			if asks && c.isAnswered {
				want = reply.Answer[0].(*dns.SOA).Expire
			}
			if got != want {
				t.Errorf("%s, asked %v: EXPIRE is %d, want %d, in\n%s", c.name, asks, got, want, &reply)
			}
		}
	}
}
