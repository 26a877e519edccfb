package probe

import (
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/test/freeport"
)

// serveOnlyUDP answers queries on loopback, and returns its address.
func serveOnlyUDP(t *testing.T, fill func(question dns.Question, reply *dns.Msg)) string {
	conn, err := net.ListenPacket("udp", freeport.Address(t))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	server := &dns.Server{PacketConn: conn, Handler: dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
		reply := new(dns.Msg).SetReply(query)
		fill(query.Question[0], reply)
		_ = w.WriteMsg(reply)
	})}
	go func() { _ = server.ActivateAndServe() }() // until the socket is closed
	return conn.LocalAddr().String()
}

func TestHostsAreLookedUpOnlyInTheDNS(t *testing.T) {
	records := map[dns.Question][]string{
		{Name: "localhost.", Qtype: dns.TypeA}:     {"localhost. A 192.0.2.1"},
		{Name: "localhost.", Qtype: dns.TypeAAAA}:  {"localhost. AAAA 2001:db8::1"},
		{Name: "alias.test.", Qtype: dns.TypeAAAA}: {"alias.test. CNAME ns.test.", "ns.test. AAAA 2001:db8::2"},
	}
	working := serveOnlyUDP(t, func(question dns.Question, reply *dns.Msg) {
		reply.RecursionAvailable = true
		for _, text := range records[dns.Question{Name: question.Name, Qtype: question.Qtype}] {
			rr, _ := dns.NewRR(text)
			reply.Answer = append(reply.Answer, rr)
		}
	})
	failing := serveOnlyUDP(t, func(_ dns.Question, reply *dns.Msg) { reply.Rcode = dns.RcodeServerFailure })
	referring := serveOnlyUDP(t, func(dns.Question, *dns.Msg) {})
	for _, c := range []struct {
		resolvers  []string
		host, want string
		isNotFound bool
	}{
		{resolvers: []string{working}, host: "localhost", want: "192.0.2.1 2001:db8::1"},
		{resolvers: []string{failing, working}, host: "alias.test", want: "2001:db8::2"},
		{resolvers: []string{working, failing}, host: "absent.test", want: "no such host", isNotFound: true},
		{resolvers: []string{failing}, host: "localhost", want: "SERVFAIL"},
		{resolvers: []string{referring}, host: "localhost", want: "it is no resolver"},
	} {
		addresses, err := LookupHost(t.Context(), c.resolvers, c.host, time.Minute)
		got := strings.Join(addresses, " ")
		failure, hasFailed := errors.AsType[*net.DNSError](err)
		if hasFailed {
			got = failure.Err
		}
		if got != c.want || (hasFailed && failure.IsNotFound != c.isNotFound) {
			t.Errorf("%s gives %v and %#v, want %s", c.host, addresses, err, c.want)
		}
	}
}

func TestAFailureAfterTruncationNamesTCP(t *testing.T) {
	server := serveOnlyUDP(t, func(_ dns.Question, reply *dns.Msg) { reply.Truncated = true })
	_, err := Exchange(t.Context(), "udp", server, NewQuery("example", dns.TypeDNSKEY), time.Minute)
	if err == nil || !strings.HasSuffix(err.Error(), "over TCP: connection refused") {
		t.Errorf("the error is %v", err)
	}
}
