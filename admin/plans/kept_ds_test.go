package plans

import (
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func TestKeepsFormerDS(t *testing.T) {
	signed := &registry.Domain{NameServers: []registry.DomainName{"a.test", "b.test"}, DS: []registry.DelegationSigner{{KeyTag: 1}}}
	servers := func(names ...string) *fsmpb.NameServerSet { return &fsmpb.NameServerSet{Names: names} }
	for name, c := range map[string]struct {
		domain *registry.Domain
		set    *fsmpb.DomainServerSet
		want   bool
	}{
		"all servers":    {signed, &fsmpb.DomainServerSet{NameServers: servers("c.test")}, true},
		"one stays":      {signed, &fsmpb.DomainServerSet{NameServers: servers("a.test", "c.test")}, true},
		"one goes":       {signed, &fsmpb.DomainServerSet{NameServers: servers("a.test")}, false},
		"the records go": {signed, &fsmpb.DomainServerSet{NameServers: servers("c.test"), Ds: &fsmpb.DelegationSignerSet{}}, false},
		"unsigned":       {&registry.Domain{}, &fsmpb.DomainServerSet{NameServers: servers("c.test")}, false},
		"another action": {signed, nil, false},
	} {
		if got := KeepsFormerDS(c.domain, c.set); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
