package registry

import (
	"net/netip"
	"testing"
)

func TestNeedsDSChoice(t *testing.T) {
	servers := []DomainName{"a.test", "b.test"}
	addresses := []netip.Addr{netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("2001:db8::1")}
	signed := &Domain{NameServers: servers, DS: []DelegationSigner{{KeyTag: 1}}}
	withKeys := &Domain{HostAttributes: []HostAttribute{{Name: "ns.shop.example", Addresses: addresses}}, Keys: []PublicKey{{Flags: 257}}}
	for name, c := range map[string]struct {
		domain  *Domain
		servers []string
		want    bool
	}{
		"all servers":               {signed, []string{"c.test"}, true},
		"one more":                  {signed, []string{"a.test", "b.test", "c.test"}, true},
		"one fewer":                 {signed, []string{"b.test"}, false},
		"no servers":                {signed, nil, false},
		"unsigned":                  {&Domain{NameServers: servers}, []string{"c.test"}, false},
		"after none":                {&Domain{DS: signed.DS}, []string{"c.test"}, true},
		"keys and attributes":       {withKeys, []string{"c.test"}, true},
		"another address":           {withKeys, []string{"ns.shop.example 192.0.2.1 192.0.2.2"}, true},
		"an address fewer":          {withKeys, []string{"ns.shop.example 2001:db8::1"}, false},
		"a host's own address":      {signed, []string{"a.test 192.0.2.1"}, false},
		"the address of other host": {signed, []string{"b.test 192.0.2.1"}, true},
	} {
		if got := c.domain.NeedsDSChoice(c.servers, HostAttribute{Name: "a.test", Addresses: addresses}); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
