package bankfile_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"cadastre/admin/bankfile"
	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
)

const monday, tuesday, friday = "2027-01-04", "2027-01-05", "2027-01-08"

// paying is an entry of one transfer that quotes its registrar.
func paying(day, reference string, minor int64, to registry.RegistrarID) bankEntry {
	return bankEntry{day, reference, []transfer{{minor: minor, to: to, isQuoted: true}}}
}

func statementOf(opening int64, entries ...bankEntry) string {
	return camtOf(camtStatement{id: "S", opening: opening, entries: entries})
}

// wantImport imports a file, and compares what becomes of its payments.
func (w *books) wantImport(text string, o bankfile.Options, want ...string) {
	w.T.Helper()
	var got []string
	for _, p := range w.mustImport(text, o).Payments {
		got = append(got, p.Planned())
	}
	if !slices.Equal(got, want) {
		w.T.Errorf("got %q, want %q", got, want)
	}
}

func (w *books) wantPaid(minor int64) {
	w.T.Helper()
	w.View(func(tx *store.ReadTx) {
		if paid := tx.AccountBalance(store.AccountBank, "EUR").Neg().Minor(); paid != minor {
			w.T.Errorf("%d are booked, want %d", paid, minor)
		}
	})
}

func wantRefusal(t *testing.T, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		t.Errorf("got %v, want a refusal with %q", err, part)
	}
}

const bookedA, doubledA, doubledB = "booked to reg-a", "waits: may be a duplicate, for reg-a", "waits: may be a duplicate, for reg-b"

func TestAssignmentIsJudgedAgain(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.wantImport(statementOf(0, bankEntry{monday, "B-1", []transfer{{minor: 5000, to: regA}}}), bankfile.Options{}, "waits: no known reference")
	w.must(w.byHand(regA, 5000, "B-1", ""))
	if got := w.payments(true)[0].Outcome(); got != "waits: may be a duplicate of ledger row 1" {
		t.Errorf("the queue says: %s", got)
	}
	wantRefusal(t, w.assign(1, regB, 0), "as ledger row 1;")
	w.must(w.byHand(regA, 5000, "", ""))
	wantRefusal(t, w.assign(1, regA, 1), "as ledger row 1 or 2;")
	w.wantPaid(10000)
	w.must(w.assign(1, regA, 2))
	w.wantPaid(15000)
}

func TestReversedRowStopsNoAssignment(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.must(w.byHand(regB, 5000, "B-1", ""))
	w.wantImport(statementOf(0, paying(monday, "B-1", 5000, regA)), bankfile.Options{}, doubledA)
	w.must(w.do("billing_book", `"registrar": %q, "kind": "reversal", "undoes": 1, "text": "wrong registrar"`, regB))
	w.must(w.assign(1, regA, 0))
	w.wantPaid(5000)
}

func TestEqualPaymentsOnTwoPages(t *testing.T) {
	page := func(number int, to registry.RegistrarID) string {
		return camtOf(camtStatement{id: "S", page: number, pages: 3, opening: int64(number) * 1000, entries: []bankEntry{paying(monday, "", 1000, to)}})
	}
	w := newBooks(t, registry.MaxFeatureLevel)
	w.wantImport(page(1, regA), bankfile.Options{}, bookedA)
	w.wantImport(page(3, regA), bankfile.Options{}, doubledA)
	if gaps := w.missing(); len(gaps) != 1 {
		t.Errorf("without page 2: %q", gaps)
	}
	w.wantImport(page(2, regB), bankfile.Options{}, doubledB)
	w.wantImport(page(2, regB), bankfile.Options{}, "imported before, as payment 3")
	if gaps := w.missing(); len(gaps) != 0 {
		t.Errorf("with all pages: %q", gaps)
	}
}

func TestBatchAndItsSum(t *testing.T) {
	batch := bankEntry{monday, "B-5", []transfer{{300, regA, true, "T-1"}, {200, regA, true, "T-2"}}}
	for _, hasID := range []bool{true, false} {
		table, options := tableOf(0, []bankEntry{batch}, hasID, false)
		w := newBooks(t, registry.MaxFeatureLevel)
		w.wantImport(statementOf(0, batch), bankfile.Options{}, bookedA, bookedA)
		w.wantImport(table, options, doubledA)
		wantRefusal(t, w.assign(3, regA, 0), "as ledger row 1 or 2;")
		for _, reference := range []string{"B-5", "B-5/2", "T-2"} {
			wantRefusal(t, w.byHand(regA, 200, reference, ""), "already booked")
		}
		w.wantPaid(500)

		w = newBooks(t, registry.MaxFeatureLevel)
		w.wantImport(table, options, bookedA)
		w.wantImport(statementOf(0, batch), bankfile.Options{}, doubledA, doubledA)
		wantRefusal(t, w.byHand(regA, 500, "another", monday), "is in the books already")
		w.wantPaid(500)
	}
}

func TestPartOfABatchIsAssignedAfterTheOthers(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	batch := bankEntry{monday, "B-5", []transfer{{300, regA, true, "T-1"}, {300, regB, false, "T-2"}}}
	w.wantImport(statementOf(0, batch), bankfile.Options{}, bookedA, "waits: no known reference")
	w.must(w.assign(2, regB, 0))
	w.wantPaid(600)
}

func TestPaymentThatWasBookedByHand(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.must(w.byHand(regB, 4990, "T-1", "")) // only the reference is right
	w.must(w.byHand(regA, 700, "", tuesday))
	inDetails := bankEntry{monday, "", []transfer{{5000, regA, true, "T-1"}}}
	w.wantImport(statementOf(0, inDetails, paying(monday, "B-2", 700, regA), paying("2027-01-18", "B-3", 700, regA)),
		bankfile.Options{}, doubledA, doubledA, bookedA)
	if got := w.payments(true)[0].Reference; got != "T-1" {
		t.Errorf("the reference is %s", got)
	}
}

// TestPaymentsOfTheLastRelease imports files before the cluster's upgrade is complete, and again after it.
func TestPaymentsOfTheLastRelease(t *testing.T) {
	entries := []bankEntry{
		paying(monday, "", 1000, regA), paying(monday, "B-2", 70, regB), {monday, "", []transfer{{minor: 80, to: regA, reference: "T-3"}}},
		{monday, "B-5", []transfer{{300, regA, true, "T-4"}, {200, regA, true, "T-5"}}},
	}
	table, options := tableOf(1650, []bankEntry{paying(tuesday, "", 10, regA), paying(tuesday, "", 10, regA)}, false, false)
	w := newBooks(t, registry.LevelPaymentIdentity-1)
	levels, err := fsm.NewLevels()
	w.must(err)
	_, command, err := w.plan(statementOf(0, entries...), bankfile.Options{})
	w.must(err)
	w.must(levels.CheckLevel(command, registry.LevelPaymentIdentity-1))
	w.must(w.apply(command))
	w.mustImport(table, options)
	w.must(w.assign(3, regB, 0))
	w.must(w.do("feature_level_raise", `"level": %d`, registry.LevelPaymentIdentity))
	if camt, csv := w.mustImport(statementOf(0, entries...), bankfile.Options{}), w.mustImport(table, options); camt.Known != 5 || csv.Known != 2 {
		t.Errorf("the same files again: %+v and %+v", camt, csv)
	}
	w.wantImport(statementOf(1650, paying(monday, "", 1000, regB)), bankfile.Options{}, doubledB) // the first entry of another page
	table, options = tableOf(1150, entries[3:], true, false)
	w.wantImport(table, options, doubledA)
	w.wantPaid(1670)
}

// TestIDsNeverChange has the ids that version 0.3.0 gave, and the full ones.
func TestIDsNeverChange(t *testing.T) {
	var got []string
	for text, o := range map[string]bankfile.Options{
		statementOf(0, paying(monday, "", 1000, regA), paying(monday, "B-2", 70, regB)): {},
		"date,amount,payer,text,balance\n2027-01-05,5.00,A b,c,12.50\n":                 {Currency: "EUR", Unchecked: true},
	} {
		f, err := bankfile.Read([]byte(text), o)
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range f.Import.GetPayments() {
			got = append(got, fmt.Sprintf("%x %x", p.GetId()[:8], p.GetFullId()[:8]))
		}
	}
	want := []string{"6f00fffa89395f23 ff335324106a1e84", "86efc04ae3afca9a 374e641ba41b3924", "ae271ee6a323d506 38fc95f6ccf5983f"}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}

func TestAccountsOfAFile(t *testing.T) {
	own := camtStatement{id: "S", entries: []bankEntry{paying(monday, "B-1", 100, regA)}}
	other := camtStatement{id: "S", account: otherIBAN, entries: []bankEntry{paying(monday, "B-2", 200, regA)}}
	w := newBooks(t, registry.MaxFeatureLevel)
	_, _, err := w.plan(camtOf(other), bankfile.Options{})
	wantRefusal(t, err, "the billing settings have "+ownIBAN)
	_, _, err = w.plan(camtOf(own), bankfile.Options{Account: otherIBAN})
	wantRefusal(t, err, "no statement of this account")

	inFrancs := strings.ReplaceAll(camtOf(other), "EUR", "CHF")
	inFrancs = strings.Replace(camtOf(other, own), "<Stmt>", inFrancs[strings.Index(inFrancs, "<Stmt>"):strings.Index(inFrancs, "</Bk")]+"<Stmt>", 1)
	if got := w.mustImport(inFrancs, bankfile.Options{}).Warnings(); len(got) != 2 || !strings.Contains(got[0], "no registrar has an account in CHF") {
		t.Errorf("the warnings are %q", got)
	}
	w.wantPaid(100)
	w.wantImport(camtOf(other, own), bankfile.Options{Account: "de89 3704 0044 0532 0130 00"}, bookedA, "imported before, as payment 1")
	w.wantImport(camtOf(camtStatement{id: "T", account: "417164300", opening: 100, entries: []bankEntry{paying(tuesday, "B-3", 5, regA)}}),
		bankfile.Options{}, bookedA)
	if gaps := w.missing(); len(gaps) != 0 {
		t.Errorf("two accounts: %q", gaps)
	}
}

func TestMissingStatement(t *testing.T) {
	const want = "A statement of " + ownIBAN + " is missing: the balance was 1.00 on 2027-01-04, and the next statement begins with 3.00 on 2027-01-08. " +
		"Import the one between them. If one of the two is of another account, import it again with --account."
	first, last := statementOf(0, paying(monday, "B-1", 100, regA)), statementOf(300, paying(friday, "B-3", 400, regA))
	for _, files := range [][2]string{{first, last}, {last, first}} {
		w := newBooks(t, registry.MaxFeatureLevel)
		w.mustImport(files[0], bankfile.Options{})
		if got := w.mustImport(files[1], bankfile.Options{}).Warnings(); !slices.Equal(got, []string{want}) || !slices.Equal(w.missing(), got) {
			t.Errorf("the import says %q, and the status %q", got, w.missing())
		}
		if got := w.mustImport(tableOf(100, []bankEntry{paying(tuesday, "", 200, regB)}, false, false)).Warnings(); len(got)+len(w.missing()) > 0 {
			t.Errorf("with the day between them, the import says %q, and the status %q", got, w.missing())
		}
		w.wantPaid(700)
	}
}
