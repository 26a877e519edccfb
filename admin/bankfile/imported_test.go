package bankfile_test

import (
	"fmt"
	"testing"

	"cadastre/admin/bankfile"
	"cadastre/registry"
)

func dropBalances(o bankfile.Options) bankfile.Options {
	return bankfile.Options{Currency: o.Currency, Account: o.Account, Unchecked: true}
}

// The first import is that of the last release, at its feature level.
func TestTableIsKnownWithAndWithoutItsBalances(t *testing.T) {
	entries := []bankEntry{
		paying(monday, "", 500, regA), paying(monday, "", 500, regA), paying(monday, "B-3", 70, regB), paying(tuesday, "", -250, regB),
	}
	table, checked := tableOf(1000, entries, true, false)
	named := checked
	named.Account = ownIBAN
	ways := []bankfile.Options{checked, named, dropBalances(checked), dropBalances(named)}
	for i, first := range ways {
		for j, second := range ways {
			t.Run(fmt.Sprint(i, " then ", j), func(t *testing.T) {
				w := newBooks(t, registry.PreviousReleaseLevel)
				w.mustImport(table, first)
				w.must(w.do("feature_level_raise", `"level": %d`, registry.MaxFeatureLevel))
				plan := w.mustImport(table, second)
				if bringsBalances := first.Unchecked && !second.Unchecked; plan.Known != 4 || (plan.NewDays == 2) != bringsBalances {
					t.Errorf("the second import: %+v", plan)
				}
				for _, again := range []bankfile.Options{first, second} {
					if plan := w.mustImport(table, again); plan.HasNews() {
						t.Errorf("a third import has news: %+v", plan)
					}
				}
				if stored := len(w.payments(false)); stored != 4 {
					t.Errorf("%d payments are stored", stored)
				}
				w.wantPaid(1070)
			})
		}
	}
}

func TestRowWithoutBalancesStandsForOnePayment(t *testing.T) {
	const known = "imported before, as payment 1"
	rent := []bankEntry{paying(monday, "", 5500, regA)}
	table, morning := tableOf(0, rent, false, false)
	_, evening := tableOf(5500, rent, false, false)
	w := newBooks(t, registry.MaxFeatureLevel)
	w.wantImport(table, dropBalances(morning), bookedA)
	w.wantImport(table, morning, known)
	w.wantImport(table, evening, doubledA)
	w.wantImport(table, morning, known)
	w.wantImport(table, evening, "imported before, as payment 2")
}

func TestRowWithoutBalancesIsNotThatOfAnotherAccount(t *testing.T) {
	table, own := tableOf(0, []bankEntry{paying(monday, "", 444, regA)}, false, false)
	other := own
	other.Account = otherIBAN
	for _, ways := range [][2]bankfile.Options{{dropBalances(own), other}, {other, dropBalances(own)}, {own, dropBalances(other)}} {
		w := newBooks(t, registry.MaxFeatureLevel)
		w.wantImport(table, ways[0], bookedA)
		w.wantImport(table, ways[1], doubledA)
	}
}

func TestRowThatTheFirstImportLackedIsNew(t *testing.T) {
	entries := []bankEntry{paying(monday, "", 500, regA), paying(monday, "", 500, regA), paying(monday, "", 70, regB)}
	cut, checked := tableOf(0, entries[:1], false, false)
	w := newBooks(t, registry.MaxFeatureLevel)
	w.wantImport(cut, dropBalances(checked), bookedA)
	whole, checked := tableOf(0, entries, false, false)
	w.wantImport(whole, checked, "imported before, as payment 1", bookedA, "booked to reg-b")
	w.wantPaid(1070)
}
