package disclose_test

import (
	"testing"
	"time"

	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
)

// TestAvailabilityIsThatOfACheck: what is said to be available can be registered by whoever asks a registrar.
func TestAvailabilityIsThatOfACheck(t *testing.T) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	public := registry.RDDSPolicy{Availability: true}
	example := &registry.TLD{Name: "example", ROID: "T1-EX", Policy: registry.TLDPolicy{RDDS: public, IDNTables: []string{"und-Latn", "el"}, ReservedLabels: []string{"nic"}}}
	ascii := func(name string) registry.DomainName {
		out, err := idn.ASCII(name)
		if err != nil {
			t.Fatal(err)
		}
		return registry.DomainName(out)
	}
	accented := ascii("άλφα.example")
	named, err := policy.IDNOf(example, accented, "", "")
	if err != nil {
		t.Fatal(err)
	}
	later := []registry.LaunchPhase{{Phase: registry.Phase{Type: registry.PhaseOpen}, StartsAt: now.AddDate(0, 0, 1)}}
	if err := st.Update(func(tx *store.Tx) error {
		tx.BeginEntry(1, 1)
		tx.SetNow(now)
		tx.SetFeatureLevel(5)
		tx.PutTLD(example)
		tx.PutApplication(&registry.Application{ID: "A1-EX", Status: registry.ApplicationPendingAllocation, Domain: registry.Domain{Name: "wish.example", TLD: "example"}})
		tx.PutApplication(&registry.Application{ID: "A2-EX", Status: registry.ApplicationRejected, Domain: registry.Domain{Name: "lost.example", TLD: "example"}})
		tx.PutTLD(&registry.TLD{Name: "quiet", ROID: "T2-EX"})
		tx.PutTLD(&registry.TLD{Name: "soon", ROID: "T3-EX", Policy: registry.TLDPolicy{RDDS: public, LaunchPhases: later}})
		tx.PutDomain(nil, &registry.Domain{Provenance: registry.Provenance{ROID: "D1-EX", Sponsor: "reg-a"}, Name: "taken.example", TLD: "example"})
		tx.PutDomain(nil, &registry.Domain{Provenance: registry.Provenance{ROID: "D2-EX", Sponsor: "reg-a"}, Name: accented, TLD: "example", IDN: named})
		tx.EndEntry()
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		name               registry.DomainName
		available, offered bool
		why                string
	}{
		{"free.example", true, true, ""},
		{ascii("bücher.example"), true, true, ""},
		{"taken.example", false, true, "it is registered"},
		{"nic.example", false, true, "it is reserved"},
		{"wish.example", false, true, "somebody has applied for it"},
		{"lost.example", true, true, ""},
		{"a.free.example", false, true, "it is too deep"},
		{ascii("ж.example"), false, true, "no table has the character"},
		{"xn--a-zlb.example", false, true, "its characters are of two scripts"},
		{"xn--a.example", false, true, "it is no A-label"},
		{ascii("αλφα.example"), false, true, "a variant is registered"},
		{"free.soon", false, true, "the TLD has not opened yet"},
		{"free.quiet", false, false, "the TLD does not tell"},
		{"free.elsewhere", false, false, "the TLD is not served here"},
	} {
		if err := st.View(func(tx *store.ReadTx) error {
			if available, offered := disclose.IsAvailable(tx, test.name); available != test.available || offered != test.offered {
				t.Errorf("%s is said to be available %t, and told %t, although %s", test.name, available, offered, test.why)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
}
