package migration_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/migration"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

func TestDepositsKeepTheLinksBetweenVariants(t *testing.T) {
	offerVariants := func(p *registry.TLDPolicy) { p.IDNTables, p.IDNVariantsForRegistrar = []string{"de"}, true }
	old := twoRegistrars(t)
	old.setPolicy(offerVariants)
	for _, name := range []string{"strasse", "xn--strae-oqa"} {
		old.do("acme", "domain_create", `"name": "%s.example", "roid": "x"`, name)
	}
	midnight := old.now().Truncate(24*time.Hour).AddDate(0, 0, 1)
	old.pass(midnight)
	then := string(must(os.ReadFile(old.deposit(escrow.Full, midnight))))
	old.do("acme", "domain_delete", `"name": "xn--strae-oqa.example"`)
	old.pass(midnight.AddDate(0, 0, 60))
	file := old.deposit(escrow.Full, midnight)
	sameLines(t, "the deposits before and after the purge", then, string(must(os.ReadFile(file))))

	requireVariants := func(w *world, count int) {
		t.Helper()
		d := w.domain("strasse.example")
		w.View(func(tx *store.ReadTx) {
			if held := policy.VariantsOfSameHolder(tx, d); len(held) != count {
				t.Errorf("%d variants go with the name, want %d", len(held), count)
			}
		})
	}
	for _, isOlderAtFirst := range []bool{false, true} {
		w := newWorld(t, midnight)
		w.setPolicy(offerVariants)
		if isOlderAtFirst {
			w.take(deposits(file), migration.Options{Level: registry.LevelVariantSets - 1, Accept: []string{"elements"}}, "without the link to its variants")
			requireVariants(w, 0)
		}
		w.take(deposits(file), migration.Options{})
		requireVariants(w, 1)
	}

	// The link holds even if another object has the ROID of the first name here.
	w := twoRegistrars(t)
	w.pass(midnight)
	w.setPolicy(offerVariants)
	w.do("acme", "domain_create", `"name": "other.example", "roid": "x"`)
	taken := strings.NewReplacer(string(old.domain("strasse.example").ROID), string(w.domain("other.example").ROID))
	if err := os.WriteFile(file, []byte(taken.Replace(then)), 0o600); err != nil {
		t.Fatal(err)
	}
	w.take(deposits(file), migration.Options{Accept: []string{"roid"}}, "is that of another object")
	requireVariants(w, 1)
}
