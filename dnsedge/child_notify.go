package dnsedge

import (
	"context"
	"net/netip"
	"strings"

	"github.com/miekg/dns"
)

// ChildNotified is told that a domain has changed its CDS, CDNSKEY or CSYNC records (RFC 9859
// section 4.3). It reports whether the registry accepts such notifications for the domain. It must
// not block, and must not trust the sender.
type ChildNotified func(domain string, from netip.Addr) (isAccepted bool)

func (ChildNotified) takes(k peeked) bool {
	return k.opcode == opcodeNotify && k.qclass == classIN && (k.qtype == dns.TypeCDS || k.qtype == dns.TypeCSYNC)
}

// serve answers a notification. The reply is never longer than the notification.
func (notified ChildNotified) serve(_ context.Context, q *slowQuery, send func([]byte) error) bool {
	m := new(dns.Msg)
	var r *dns.Msg
	switch err := m.Unpack(q.message); {
	case err != nil || len(m.Question) != 1:
		r = formErr(q.message, m)
	case notified(strings.ToLower(strings.TrimSuffix(m.Question[0].Name, ".")), q.client.Addr()):
		r = new(dns.Msg).SetReply(m)
	default:
		r = new(dns.Msg).SetRcode(m, dns.RcodeRefused)
	}
	addOPT(r, m)
	out, err := r.Pack()
	return err == nil && send(out) == nil
}
