package dnsedge

import (
	"net/netip"
	"testing"

	"github.com/miekg/dns"
)

func TestChildNotified(t *testing.T) {
	notified := ChildNotified(func(domain string, from netip.Addr) bool { return domain == "shop.example" && from.Is4() })
	for _, test := range []struct {
		name    string
		about   uint16
		isTaken bool
		rcode   int
	}{
		{"Shop.Example.", dns.TypeCDS, true, dns.RcodeSuccess},
		{"shop.example.", dns.TypeCSYNC, true, dns.RcodeSuccess},
		{"other.example.", dns.TypeCDS, true, dns.RcodeRefused},
		{"shop.example.", dns.TypeSOA, false, 0},
	} {
		m := new(dns.Msg).SetNotify(test.name)
		m.Question[0].Qtype = test.about
		query := pack(t, m)
		if got := newSlowPath(nil, notified).wants(query); got != test.isTaken {
			t.Errorf("%+v: taken: %v", test, got)
		} else if !got {
			continue
		}
		var r dns.Msg
		size := 0
		notified.serve(t.Context(), &slowQuery{client: netip.MustParseAddrPort("192.0.2.1:5300"), message: query}, func(reply []byte) error {
			size = len(reply)
			return r.Unpack(reply)
		})
		if !r.Response || r.Id != m.Id || r.Opcode != dns.OpcodeNotify || r.Rcode != test.rcode || size > len(query) {
			t.Errorf("%+v: the reply has %d bytes:\n%s", test, size, &r)
		}
	}
}
