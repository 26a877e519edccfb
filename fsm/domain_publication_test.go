package fsm_test

import (
	"slices"
	"testing"

	"cadastre/store"
)

// TestNewHostGivesGlueToOtherTLDs has a domain use a name server as an attribute before the host
// exists. Whichever command then makes the host, its addresses are published.
func TestNewHostGivesGlueToOtherTLDs(t *testing.T) {
	const host = `"addresses": ["wQACAg=="]`
	for verb, command := range map[string]string{
		"host_create":   `reg-a host_create {"name": "ns.hoster.example", ` + host + `}`,
		"object_import": `operator! object_import {"objects": [{"kind": 2, "key": "ns.hoster.example", "sponsor": "reg-a", "host": {` + host + `}}]}`,
	} {
		t.Run(verb, func(t *testing.T) {
			s := newScenario(t, `"registrant_required": false`)
			s.addAttributeTLD()
			s.register("hoster.example")
			s.do(`reg-a domain_create {"name": "bank.other", "registrant": "c-one", "host_attributes": [{"name": "ns.hoster.example"}, {"name": "ns.other.test"}]}`)
			s.publishAll()
			s.must(command)
			s.view(func(tx *store.ReadTx) {
				if dirty := tx.Dirty("example", 9); !slices.Contains(dirty, "ns.hoster.example") {
					t.Errorf("only %v wait for publication", dirty)
				}
			})
		})
	}
}

func TestHostImportedBeforeItsDomainGetsGlue(t *testing.T) {
	s := newScenario(t, `"registrant_required": false`)
	s.do(`operator! object_import {"objects": [{"kind": 2, "key": "ns.hoster.example", "sponsor": "reg-a", "host": {"addresses": ["wQACAg=="]}}]}`)
	s.do(`reg-a domain_create {"name": "bank.third", "registrant": "c-one", "name_servers": ["ns.hoster.example", "ns1.net.test"]}`)
	s.publishAll()
	s.register("hoster.example")
	s.view(func(tx *store.ReadTx) {
		if dirty := tx.Dirty("example", 9); !slices.Contains(dirty, "ns.hoster.example") {
			t.Errorf("only %v wait for publication", dirty)
		}
	})
}

func TestTLDWithAnImportedHostIsNotRemoved(t *testing.T) {
	s := newScenario(t, `"registrant_required": false`)
	s.do(`operator! object_import {"objects": [{"kind": 2, "key": "ns.hoster.third", "sponsor": "reg-a", "host": {"addresses": ["wQACAg=="]}}]}`)
	s.tickAll()
	s.expect("object association prohibits operation: the host ns.hoster.third", `operator! tld_remove {"tld": "third"}`)
	s.do(`reg-a host_delete {"name": "ns.hoster.third"}`)
	s.do(`operator! tld_remove {"tld": "third"}`)
}
