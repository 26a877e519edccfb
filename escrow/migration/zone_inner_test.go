package migration_test

import (
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/escrow/migration"
	"cadastre/fsm"
	"cadastre/store"
)

// addTLD creates a TLD with the policy of the TLD example.
func (w *world) addTLD(name string) {
	var policy []byte
	w.view(func(tx *store.ReadTx) {
		tld, _ := tx.TLD("example")
		p := tld.Policy
		p.ROIDSuffix, p.SacrificialDomain = "CO", ""
		policy = must(protojson.Marshal(fsm.PolicyToProto(&p)))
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
