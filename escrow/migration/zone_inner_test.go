package migration_test

import (
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/escrow/migration"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// addTLD creates a TLD with the policy of the TLD example.
func (w *world) addTLD(name string, changes ...func(*registry.TLDPolicy)) {
	var policy []byte
	w.View(func(tx *store.ReadTx) {
		tld, _ := tx.TLD("example")
		p := tld.Policy
		p.ROIDSuffix, p.SacrificialDomain = "CO", ""
		for _, change := range changes {
			change(&p)
		}
		policy = must(protojson.Marshal(core.PolicyToProto(&p)))
	})
	w.do("operator", "tld_put", `"name": %q, "roid": "T2", "policy": %s`, name, policy)
}

func TestOneOldZoneWithTwoLevels(t *testing.T) {
	const head = "$TTL 60\n@ SOA a.nic.test. h 7 1 1 1 1\n@ NS a.nic.test.\nshop NS ns.shop.co\nns.shop.co A 192.0.2.1\n"
	w := newWorld(t, date("2027-03-01"))
	source := tables(t, "shop.example,acme,2028-01-01,,ns.shop.co.example\nshop.co.example,acme,2028-01-01,,ns.shop.co.example\n", "", "ns.shop.co.example,acme,192.0.2.1\n")
	_, report, _ := w.try(source, migration.Options{DryRun: true})
	wantAll(t, report, "create co.example as one first")
	w.addTLD("co.example")
	w.take(source, migration.Options{DryRun: true, Zone: writeFile(t, "delegating", head+"co NS a.nic.test.\n")})
	w.take(source, migration.Options{DryRun: true, Zone: writeFile(t, "other", head+"blog.co NS ns.shop.co\n")},
		"blog.co.example NS ns.shop.co.example is in the zone file", "shop.co.example NS ns.shop.co.example is published here")
	s := w.take(source, migration.Options{Zone: writeFile(t, "single", head+"shop.co NS ns.shop.co\n")})
	want(t, "0 2 co.example", s.Zone.Differences, s.Domains.Created, w.domain("shop.co.example").TLD)
}

// TestFollowKeepsTheLockOfAHostBelowATLDWithAttributes: only the deposits of its users have such a host.
func TestFollowKeepsTheLockOfAHostBelowATLDWithAttributes(t *testing.T) {
	withAttributes := func(p *registry.TLDPolicy) { p.HostAttributes = true }
	old := newWorld(t, date("2027-03-01"))
	old.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	old.enable("acme")
	old.do("acme", "host_create", `"name": "ns.a.late", "roid": "x"`)
	old.do("acme", "host_update", `"name": "ns.a.late", "add_statuses": ["clientDeleteProhibited"]`)
	old.do("acme", "domain_create", `"name": "a.example", "roid": "x", "name_servers": ["ns.a.late"]`)
	old.addTLD("late", withAttributes)
	w := newFollower(t, old.now())
	w.setPolicy(func(p *registry.TLDPolicy) { p.RegistrantRequired = false })
	w.addTLD("late", withAttributes)
	w.take(deposits(old.depositNow()), migration.Options{})
	w.View(func(tx *store.ReadTx) {
		h, _ := tx.Host("ns.a.late")
		want(t, "[clientDeleteProhibited]", h.Statuses)
	})
}
