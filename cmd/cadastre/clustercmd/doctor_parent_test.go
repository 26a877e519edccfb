package clustercmd

import (
	"net"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/test/clitest"
)

func parseRecords(t *testing.T, rrtype uint16, lines []string) (records []dns.RR) {
	for _, line := range lines {
		rr, err := dns.NewRR(line)
		if err != nil {
			t.Error(err)
		} else if rr.Header().Rrtype == rrtype {
			records = append(records, rr)
		}
	}
	return records
}

// serveRoot answers over TCP as a root server with these records of the TLD example, and returns its port.
// It says that it offers recursion too, as some BIND servers do.
func serveRoot(t *testing.T, lines []string) (port string) {
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &dns.Server{Listener: listener, Handler: dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
		reply := new(dns.Msg).SetReply(query)
		reply.RecursionAvailable = true
		if query.Question[0].Qtype == dns.TypeDS {
			reply.Authoritative = true
			reply.Answer = parseRecords(t, dns.TypeDS, lines)
			reply.Ns = parseRecords(t, dns.TypeSOA, []string{". SOA . . 1 1 1 1 1"})
		} else {
			reply.Ns = parseRecords(t, dns.TypeNS, lines)
			reply.Extra = parseRecords(t, dns.TypeA, lines)
		}
		_ = w.WriteMsg(reply) // the test sees that nothing came
	})}
	go func() { _ = server.ActivateAndServe() }() // ends with the listener
	t.Cleanup(func() { _ = listener.Close() })
	_, port, _ = net.SplitHostPort(listener.Addr().String())
	return port
}

// TestParentIsAsked: what the parent's own servers say is compared with the policy and the keys. The key is that of RFC 6605 section 6.1.
func TestParentIsAsked(t *testing.T) {
	const (
		key     = "example.net. DNSKEY 257 3 13 GojIhhXUN/u4v54ZQqGSnyhWJwaubCvTmeexv7bR6edbkrSqQpF64cYbcB7wNcP+e+MAnLr+Wi9xMWyQLc8NAA=="
		ds      = "example.net. DS 55648 13 2 b4c8c1fe2e7477127b27115656ad6256f424625bf5c1e2770ce6d6e37df61d17"
		foreign = "example.net. DS 1 13 2 00c8c1fe2e7477127b27115656ad6256f424625bf5c1e2770ce6d6e37df61d17"
		a       = "example.net. NS A.nic.example.net."
		b       = "example.net. NS ns.provider.test."
		glue    = "a.nic.example.net. A 192.0.2.1"
	)
	tld := &clusterpb.TLD{Name: "example.net", Policy: &fsmpb.TLDPolicy{ApexServers: []*fsmpb.ApexServer{
		{Name: "a.nic.example.net", Addresses: [][]byte{{192, 0, 2, 1}}}, {Name: "ns.provider.test"},
	}}}
	keys := []*clusterpb.ZoneKey{{State: uint32(registry.KeyActive), Ds: ds, Dnskey: key}}
	for name, c := range map[string]struct {
		records []string
		keys    []*clusterpb.ZoneKey
		// root is the address of the parent's server.
		root, want string
	}{
		"all is well":                      {[]string{a, b, glue, ds}, keys, "127.0.0.1", ""},
		"a server is missing":              {[]string{a, glue, ds}, keys, "127.0.0.1", "soon"},
		"old glue":                         {[]string{a, b, "a.nic.example.net. A 192.0.2.9", ds}, keys, "127.0.0.1", "soon"},
		"other servers":                    {[]string{"example.net. NS ns.old.test.", ds}, keys, "127.0.0.1", "soon"},
		"no DS record":                     {[]string{a, b, glue}, keys, "127.0.0.1", "soon"},
		"a foreign DS record":              {[]string{a, b, glue, foreign}, keys, "127.0.0.1", "now"},
		"an unsigned zone":                 {[]string{a, b, glue}, nil, "127.0.0.1", ""},
		"a DS record for an unsigned zone": {[]string{a, b, glue, ds}, nil, "127.0.0.1", "now"},
		"a parent that may not be asked":   {[]string{a, glue, foreign}, keys, "192.0.2.53", "now note"},
	} {
		resolver := clitest.ServeDNS(t, func(question uint16, m *dns.Msg) {
			m.Answer = parseRecords(t, question, []string{". SOA . . 1 1 1 1 1", ". NS root.test.", "root.test. A " + c.root})
			if question == dns.TypeDS {
				m.Answer = parseRecords(t, question, c.records)
			}
		})
		check := newParentCheck(tld, c.keys, cli.DNSScope{Resolver: resolver, LocalOnly: true})
		check.port = serveRoot(t, c.records)
		out := examine(t.Context(), nil, []doctorCheck{check.run})
		var got []string
		for _, f := range out.ToDo {
			got = append(got, f.Urgency)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %+v, want %q", name, out.ToDo, c.want)
		}
	}
}
