package registry

import "testing"

func TestNeedsDSChoice(t *testing.T) {
	servers := []DomainName{"a.test", "b.test"}
	signed := &Domain{NameServers: servers, DS: []DelegationSigner{{KeyTag: 1}}}
	withKeys := &Domain{HostAttributes: []HostAttribute{{Name: "ns.shop.example"}}, Keys: []PublicKey{{Flags: 257}}}
	for name, c := range map[string]struct {
		domain  *Domain
		servers []string
		want    bool
	}{
		"all servers":          {signed, []string{"c.test"}, true},
		"one stays":            {signed, []string{"c.test", "a.test"}, false},
		"no servers":           {signed, nil, false},
		"unsigned":             {&Domain{NameServers: servers}, []string{"c.test"}, false},
		"after none":           {&Domain{DS: signed.DS}, []string{"c.test"}, true},
		"keys and attributes":  {withKeys, []string{"c.test"}, true},
		"only another address": {withKeys, []string{"ns.shop.example 192.0.2.2"}, false},
	} {
		if got := c.domain.NeedsDSChoice(c.servers); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
