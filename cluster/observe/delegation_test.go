package observe_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/cluster/observe"
	"cadastre/registry"
)

// servers reads words such as a.nic.example/192.0.2.1/2001:db8::1.
func servers(text string) (list []registry.ApexServer) {
	for word := range strings.FieldsSeq(text) {
		parts := strings.Split(word, "/")
		server := registry.ApexServer{Name: registry.DomainName(parts[0])}
		for _, address := range parts[1:] {
			server.Addresses = append(server.Addresses, netip.MustParseAddr(address))
		}
		list = append(list, server)
	}
	return list
}

func newKey(t *testing.T) *dns.DNSKEY {
	key := &dns.DNSKEY{Hdr: dns.RR_Header{Name: "example."}, Flags: 257, Protocol: 3, Algorithm: dns.ECDSAP256SHA256}
	if _, err := key.Generate(256); err != nil {
		t.Fatal(err)
	}
	return key
}

func TestOnlyAZoneThatWasDelegatedIsMissed(t *testing.T) {
	for wasDelegated, want := range map[bool]string{false: "note ParentServersWrong", true: "soon ParentServersWrong"} {
		child := observe.Child{Name: "example", Servers: servers("ns.provider.test"), WasDelegated: wasDelegated}
		if got := summary(child.Compare(&observe.Delegation{HasServers: true}, observe.Reach{})); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestDelegationIsCompared(t *testing.T) {
	const all = "a.nic.example/192.0.2.1/2001:db8::1 b.nic.example/192.0.2.2 ns.provider.test"
	key := newKey(t)
	own, foreign := key.ToDS(dns.SHA384), newKey(t).ToDS(dns.SHA256)
	ofUnknownAlgorithm, ofUnknownDigest := *own, *own
	ofUnknownAlgorithm.Algorithm = 200
	ofUnknownDigest.DigestType = 200
	for name, c := range map[string]struct {
		ds                      []dns.RR
		servers                 string
		isUnsigned, isFollowing bool
		reach                   observe.Reach
		want, text              string
	}{
		"all is well":                {ds: []dns.RR{own}, servers: all},
		"glue of another zone":       {ds: []dns.RR{own}, servers: all + "/198.51.100.1"},
		"a resolver's answer":        {ds: []dns.RR{own}},
		"a rollover":                 {ds: []dns.RR{foreign, own}, servers: all},
		"no DS record":               {servers: all},
		"an unsigned zone":           {servers: all, isUnsigned: true},
		"another's DS record":        {ds: []dns.RR{foreign}, servers: all, want: "now ParentDSWrong", text: "key ds example"},
		"the same, from a resolver":  {ds: []dns.RR{foreign}, want: "now ParentDSWrong"},
		"DS of an unsigned zone":     {ds: []dns.RR{own}, servers: all, isUnsigned: true, want: "now ParentDSWrong", text: "remove them"},
		"a TLD that follows":         {ds: []dns.RR{foreign}, servers: "ns.provider.test", isFollowing: true, want: "note ParentDSWrong, note ParentServersWrong", text: "runbook.md"},
		"another operator's servers": {ds: []dns.RR{foreign}, servers: "ns.old.test a.nic.example/198.51.100.1", want: "note ParentServersWrong"},
		"their zone is broken": {
			ds: []dns.RR{foreign}, servers: "ns.old.test", reach: observe.Reach{IsServed: true},
			want: "now ParentDSWrong, note ParentServersWrong", text: "operator of those servers",
		},
		"their zone at our servers":      {ds: []dns.RR{foreign}, servers: all, reach: observe.Reach{IsServed: true, Works: true}, want: "note ParentDSWrong"},
		"a live zone's servers are gone": {servers: "ns.old.test", reach: observe.Reach{IsLive: true}, want: "soon ParentServersWrong"},
		"an unknown algorithm":           {ds: []dns.RR{&ofUnknownAlgorithm}, reach: observe.Reach{Works: true}, want: "now ParentDSWrong", text: "as unsigned"},
		"an unknown digest type":         {ds: []dns.RR{&ofUnknownDigest}, want: "now ParentDSWrong", text: "as unsigned"},
		"the same beside another's":      {ds: []dns.RR{&ofUnknownDigest, foreign}, want: "now ParentDSWrong", text: "reject"},
		"SHA-1 alone":                    {ds: []dns.RR{key.ToDS(dns.SHA1)}, servers: all},
		"SHA-1 beside another's SHA-256": {ds: []dns.RR{key.ToDS(dns.SHA1), foreign}, servers: all, want: "now ParentDSWrong"},
		"a server too many":              {servers: all + " c.nic.example/192.0.2.3", want: "soon ParentServersWrong", text: "unknown name server c.nic.example"},
		"a server is missing":            {servers: strings.TrimSuffix(all, "ns.provider.test"), want: "soon ParentServersWrong", text: "lacks the name server ns.provider.test"},
		"old glue": {
			servers: strings.Replace(all, ".2.2", ".2.9", 1), want: "soon ParentServersWrong", text: "192.0.2.9 for b.nic.example instead of 192.0.2.2",
		},
		"no glue": {servers: strings.Replace(all, "/192.0.2.2", "", 1), want: "soon ParentServersWrong", text: "no address for b.nic.example"},
	} {
		child := observe.Child{Name: "example", Servers: servers(all), Keys: []*dns.DNSKEY{key}, IsFollowing: c.isFollowing}
		if c.isUnsigned {
			child.Keys = nil
		}
		findings := child.Compare(&observe.Delegation{DS: c.ds, Servers: servers(c.servers), HasServers: c.servers != ""}, c.reach)
		if summary(findings) != c.want || (c.text != "" && !strings.Contains(findings[0].GetText()+findings[0].GetCommand(), c.text)) {
			t.Errorf("%s: got %v, want %q with %q", name, findings, c.want, c.text)
		}
	}
}
