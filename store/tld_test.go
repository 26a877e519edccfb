package store_test

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/filled"
)

// TestRecordsOfTLDsAreReadOnce: commands and views that change no TLD share what was decoded,
// whatever else changes, and what is changed shows at once.
func TestRecordsOfTLDsAreReadOnce(t *testing.T) {
	st := open(t, t.TempDir())
	put := func(tx *store.Tx, name registry.DomainName, currency string) {
		tx.PutTLD(&registry.TLD{Name: name, ROID: registry.ROID(name), Policy: registry.TLDPolicy{Currency: currency}})
	}
	currencies := func(tlds []*registry.TLD) (all []string) {
		for _, tld := range tlds {
			all = append(all, string(tld.Name)+" "+tld.Policy.Currency)
		}
		return all
	}
	write(t, st, 1, func(tx *store.Tx) { put(tx, "one", "EUR"); put(tx, "two", "EUR") })
	var applied, viewed []*registry.TLD
	write(t, st, 2, func(tx *store.Tx) { applied = tx.TLDs() })
	view(t, st, func(tx *store.ReadTx) { viewed = tx.TLDs() })
	write(t, st, 3, func(tx *store.Tx) {
		tx.PutPollMessage(&registry.PollMessage{Registrar: "reg-a"})
		if !slices.Equal(applied, tx.TLDs()) {
			t.Error("a command decodes the TLDs anew")
		}
	})
	view(t, st, func(tx *store.ReadTx) {
		one, _ := tx.TLD("one")
		if !slices.Equal(viewed, tx.TLDs()) || one != viewed[0] {
			t.Error("a view after a message for a registrar decodes the TLDs anew")
		}
	})
	want := []string{"one USD", "two EUR", "zero EUR"}
	write(t, st, 4, func(tx *store.Tx) {
		put(tx, "one", "USD")
		put(tx, "zero", "EUR")
		if got := currencies(tx.TLDs()); !slices.Equal(got, want) {
			t.Errorf("the command that changes TLDs sees %q, want %q", got, want)
		}
	})
	write(t, st, 5, func(tx *store.Tx) {
		if got := currencies(tx.TLDs()); !slices.Equal(got, want) || tx.TLDs()[1] != applied[1] {
			t.Errorf("the next command sees %q, want %q, and the one that did not change as before", got, want)
		}
	})
	view(t, st, func(tx *store.ReadTx) {
		if got := currencies(tx.TLDs()); !slices.Equal(got, want) {
			t.Errorf("a view sees %q, want %q", got, want)
		}
	})
}

// TestEverySettingIsKept: each field of a policy is in the row of its TLD.
func TestEverySettingIsKept(t *testing.T) {
	st := open(t, t.TempDir())
	want := &registry.TLD{Name: "example", ROID: "T1-EX"}
	filled.Fill(&want.Policy)
	write(t, st, 1, func(tx *store.Tx) { tx.PutTLD(want) })
	view(t, st, func(tx *store.ReadTx) {
		got, _ := tx.TLD("example")
		if diff := cmp.Diff(want.Policy, got.Policy, cmpopts.EquateComparable(netip.Addr{})); diff != "" {
			t.Errorf("policyFields lacks a setting (-written +read):\n%s", diff)
		}
	})
}
