package cli

import (
	"net/netip"
	"testing"
)

func TestDNSScope(t *testing.T) {
	dev, production := &ConnFlags{Dev: "/tmp/cadastre"}, &ConnFlags{Context: "prod"}
	system := DNSScope{Resolver: systemResolver(), isSystem: true}
	for name, c := range map[string]struct {
		conn  *ConnFlags
		flags DNSFlags
		want  DNSScope
	}{
		"dev":                       {dev, DNSFlags{}, DNSScope{LocalOnly: true}},
		"dev with a resolver":       {dev, DNSFlags{resolver: "127.0.0.1:5300"}, DNSScope{Resolver: "127.0.0.1:5300", LocalOnly: true}},
		"dev with --outside":        {dev, DNSFlags{outside: true}, system},
		"production":                {production, DNSFlags{}, system},
		"production, no resolver":   {production, DNSFlags{resolver: "none"}, DNSScope{}},
		"a resolver without a port": {production, DNSFlags{resolver: "::1"}, DNSScope{Resolver: "[::1]:53"}},
	} {
		if got, err := c.flags.Scope(c.conn); err != nil || got != c.want {
			t.Errorf("%s: %+v, %v; want %+v", name, got, err, c.want)
		}
	}
	if _, err := (&DNSFlags{resolver: "resolver.example"}).Scope(dev); err == nil {
		t.Error("a host name without a port was accepted")
	}
	for address, want := range map[string][2]bool{ // local only, anywhere
		"127.0.0.2": {true, true}, "::1": {true, true}, "::ffff:127.0.0.1": {true, true},
		"10.0.0.1": {false, true}, "192.0.2.1": {false, false},
	} {
		ip := netip.MustParseAddr(address)
		if got := [2]bool{DNSScope{LocalOnly: true}.Allows(ip), DNSScope{}.Allows(ip)}; got != want {
			t.Errorf("%s may be asked: %v, want %v", address, got, want)
		}
	}
}
