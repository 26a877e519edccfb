package bankfile_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/admin/bankfile"
	"cadastre/registry"
)

const yesterday, today = "2027-01-19", "2027-01-20"

func TestOverlappingStatementsOfOneFile(t *testing.T) {
	for _, references := range [][2]string{{"", ""}, {"B-1", ""}, {"", "T-1"}} {
		entries := []bankEntry{{monday, references[0], []transfer{{500, regA, true, references[1]}}}}
		day, week := camtStatement{id: "DAY", entries: entries}, camtStatement{id: "WEEK", entries: entries}
		w := newBooks(t, registry.MaxFeatureLevel)
		w.wantImport(camtOf(day, week), bankfile.Options{}, bookedA, doubledA)
		wantRefusal(t, w.assign(2, regA, 0), "as ledger row 1;")

		w = newBooks(t, registry.MaxFeatureLevel)
		w.wantImport(camtOf(day), bankfile.Options{}, bookedA)
		w.wantImport(camtOf(day, week), bankfile.Options{}, "imported before, as payment 1", doubledA)
	}
}

func TestBookingByHandAfterAnImport(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.mustImport(tableOf(0, []bankEntry{paying("2027-01-15", "", 750, regA)}, false, false))
	for _, day := range []string{"", "2027-01-10", "2027-01-16"} {
		wantRefusal(t, w.byHand(regA, 750, "B-9", day), "--differs-from 1")
	}
	w.must(w.byHand(regA, 750, "", "2027-01-09"))
	w.must(w.byHand(regB, 750, "", ""))
	const pay = `"registrar": "reg-a", "kind": "payment", "amount_minor": 750, "differs_from_row": %d`
	wantRefusal(t, w.do("billing_book", pay, 2), "--differs-from 1")
	w.must(w.do("billing_book", pay, 1))
	w.must(w.do("registrar_update", `"id": "reg-a", "deposit_minor": 750, "deposit_differs_from_row": 1`))
	wantRefusal(t, w.do("registrar_update", `"id": "reg-a", "deposit_differs_from_row": 1`), "only a payment")
	w.wantPaid(5 * 750)
}

func TestSameAccountAndAmountWithinFiveDaysWaits(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.wantImport(statementOf(0, paying(monday, "B-1", 750, regA)), bankfile.Options{}, bookedA)
	w.wantImport(statementOf(750, paying("2027-01-09", "B-2", 750, regA), paying("2027-01-09", "B-3", 750, regB)), bankfile.Options{}, doubledA, "booked to reg-b")
	wantRefusal(t, w.assign(2, regA, 0), "as ledger row 1;")
	w.must(w.assign(2, regA, 1))
	wantRefusal(t, w.byHand(regA, 750, "B-4", "2027-01-14"), "--differs-from 3")
	w.wantImport(statementOf(2250, paying("2027-01-15", "B-5", 750, regA), paying("2027-01-18", "B-6", 750, regA)), bankfile.Options{}, bookedA, bookedA)
	w.wantPaid(5 * 750)
}

func TestAnotherReferenceOfTheBankIsAnotherPaymentAtLevel7(t *testing.T) {
	w := newBooks(t, registry.LevelFiveDayTwins-1)
	w.wantImport(statementOf(0, paying(yesterday, "B-17a", 750, regA)), bankfile.Options{}, bookedA)
	wantRefusal(t, w.byHand(regA, 750, "B-17a", ""), "already booked")
	wantRefusal(t, w.byHand(regA, 750, "2027-0044", ""), "is in the books already")
	w.must(w.byHand(regA, 750, "B-18f", ""))
	w.must(w.byHand(regA, 750, "B-190", yesterday))
	w.wantPaid(3 * 750)
}

func TestReturnIsTakenOnce(t *testing.T) {
	paid, returned := statementOf(0, paying(monday, "B-1", 500, regA)), statementOf(500, paying(yesterday, "B-2", -500, regA))
	for _, day := range []string{"", yesterday, monday} {
		w := newBooks(t, registry.MaxFeatureLevel)
		w.mustImport(paid, bankfile.Options{})
		w.must(w.reverse(regA, 1, day, 0))
		w.mustImport(returned, bankfile.Options{})
		wantRefusal(t, w.assign(2, regA, 0), "as ledger row 2;")
		w.wantPaid(0)

		w = newBooks(t, registry.MaxFeatureLevel)
		w.mustImport(paid, bankfile.Options{})
		w.mustImport(returned, bankfile.Options{})
		w.must(w.assign(2, regA, 0))
		wantRefusal(t, w.reverse(regA, 1, day, 0), "--differs-from 2")
		w.wantPaid(0)
		w.must(w.reverse(regA, 1, day, 2))
	}
}

func TestSplitPaymentIsNotAssignedWholeAtLevel12(t *testing.T) {
	w := newBooks(t, registry.LevelNoGuessedParts-1)
	w.mustImport(statementOf(0, bankEntry{yesterday, "B-3", []transfer{{minor: 900, to: regA}}}), bankfile.Options{})
	w.must(w.byHand(regA, 100, "", "")) // before the dismissal, so no part of it
	w.must(w.assign(1, "", 0))
	w.must(w.byHand(regA, 400, "B-3/1", yesterday))
	w.must(w.byHand(regB, 500, "", ""))
	wantRefusal(t, w.assign(1, regA, 0), "as ledger row 2 or 3;")
	table, options := tableOf(0, []bankEntry{paying(yesterday, "", 900, regA)}, false, false)
	w.wantImport(table, options, doubledA)
	wantRefusal(t, w.assign(2, regA, 0), "as ledger row 2 or 3;")
	w.must(w.reverse(regA, 2, "", 0))
	w.must(w.reverse(regB, 3, "", 0))
	w.must(w.assign(1, regA, 0))
	w.wantPaid(1000)
}

// TestPageAfterTheUpgrade has two payments to which version 0.3.0 gives one id.
func TestPageAfterTheUpgrade(t *testing.T) {
	for _, references := range [][2]string{{"T-1", "T-2"}, {"", ""}} {
		page := func(number int) string {
			entries := []bankEntry{{monday, "", []transfer{{1000, regA, true, references[number-1]}}}}
			return camtOf(camtStatement{id: "S", page: number, pages: 2, opening: int64(number) * 1000, entries: entries})
		}
		w := newBooks(t, registry.LevelPaymentIdentity-1)
		w.wantImport(page(1), bankfile.Options{}, bookedA)
		w.must(w.do("feature_level_raise", `"level": %d`, registry.LevelPaymentIdentity))
		w.wantImport(page(2), bankfile.Options{}, doubledA)
		w.wantImport(page(1), bankfile.Options{}, "imported before, as payment 1")
	}
}

func TestEqualRowsOfTwoAccounts(t *testing.T) {
	for _, level := range []uint32{registry.LevelPaymentIdentity - 1, registry.LevelPaymentIdentity} {
		w := newBooks(t, level)
		table, options := tableOf(0, []bankEntry{paying(monday, "", 444, regA)}, false, false)
		options.Account = ownIBAN
		w.wantImport(table, options, bookedA)
		if level < registry.LevelPaymentIdentity {
			w.must(w.do("feature_level_raise", `"level": %d`, registry.LevelPaymentIdentity))
		}
		w.wantImport(table, options, "imported before, as payment 1")
		options.Account = otherIBAN
		w.wantImport(table, options, doubledA)
	}
}

func TestDayThatIsStillToCome(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.wantImport(statementOf(0, paying("2027-01-21", "B-1", 5, regA)), bankfile.Options{}, bookedA) // a bank further east
	late := statementOf(5, paying(today, "B-2", 6, regA), paying("2027-01-22", "B-3", 7, regA))
	_, _, err := w.plan(late, bankfile.Options{})
	wantRefusal(t, err, "still to come")
	wantRefusal(t, w.do("billing_import", `"payments": [{"id": "AAAAAAAAAAAAAAAAAAAAAA==", "day": "2027-01-22", "currency": "EUR", "amount_minor": 7,
		"reference": "B-3"}]`), "still to come")
	w.wantPaid(5)
	newBooks(t, registry.LevelPaymentIdentity-1).wantImport(late, bankfile.Options{}, bookedA, bookedA)
}

func TestBookingTimeInTheRegistrysZone(t *testing.T) {
	for written, want := range map[string]string{
		"2027-01-20T23:30:00Z": "2027-01-21", "2027-01-21T01:30:00+09:00": today, "2027-01-20T23:30:00": today, "2027-01-21T00:00:00+09:00": "2027-01-21",
	} {
		for _, inTable := range []string{written[:10], want} {
			w := newBooks(t, registry.MaxFeatureLevel)
			w.must(w.do("billing_settings", `"no_invoices": true, "time_zone": "Europe/Amsterdam", "offsets": [{"from_ms": 1000, "seconds": 3600}]`))
			camt := strings.Replace(statementOf(0, paying(today, "B-1", 55, regA)), "<Dt>"+today+"</Dt>", "<DtTm>"+written+"</DtTm>", 1)
			if got := w.mustImport(camt, bankfile.Options{}).Payments[0].Day; got != want {
				t.Errorf("%s is on %s, want %s", written, got, want)
			}
			w.wantImport(camt, bankfile.Options{}, "imported before, as payment 1")
			table, options := tableOf(0, []bankEntry{paying(inTable, "", 55, regA)}, false, false)
			w.wantImport(table, options, doubledA)
			wantRefusal(t, w.assign(2, regA, 0), "as ledger row 1;")
		}
	}
}

func TestFractionOfAWholeCurrencyWaits(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.must(w.do("registrar_update", `"id": "reg-a", "add_currencies": ["JPY"]`))
	inYen := strings.ReplaceAll(statementOf(0, paying(monday, "B-1", 1000_50, regA), paying(monday, "B-2", 70_00, regA)), "EUR", "JPY")
	w.wantImport(inYen, bankfile.Options{}, "waits: the bank has 1000.50, for reg-a", bookedA)
	w.must(w.assign(1, regA, 0))
	w.wantImport(inYen, bankfile.Options{}, "imported before, as payment 1", "imported before, as payment 2")
	if got := w.payments(false)[0].Amount; got != "1000" {
		t.Errorf("%s yen are booked", got)
	}
}

func TestStatementInAnEnvelope(t *testing.T) {
	document := statementOf(0, paying(monday, "B-1", 100, regA))
	for _, form := range []string{"<BizMsgEnvlp><AppHdr/>%s</BizMsgEnvlp>", `<BizMsgEnvlp xmlns="urn:x"><Hdr><AppHdr/></Hdr><Doc>%s</Doc></BizMsgEnvlp>`} {
		w := newBooks(t, registry.MaxFeatureLevel)
		w.wantImport(fmt.Sprintf(form, document), bankfile.Options{}, bookedA)
		w.wantImport(document, bankfile.Options{}, "imported before, as payment 1")
		_, err := bankfile.Read(fmt.Appendf(nil, form, document+document), bankfile.Options{})
		wantRefusal(t, err, "has 2 documents")
		_, err = bankfile.Read(fmt.Appendf(nil, form, strings.Replace(document, "camt.053", "camt.052", 1)), bankfile.Options{})
		wantRefusal(t, err, "camt.052")
	}
}

func TestReferenceOfADismissedCopyIsNotNew(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.wantImport(statementOf(0, paying(yesterday, "B-1", 500, regA)), bankfile.Options{}, bookedA)
	w.wantImport(statementOf(0, paying(yesterday, "C-9", 500, regA)), bankfile.Options{}, doubledA)
	w.must(w.assign(2, "", 0))
	wantRefusal(t, w.byHand(regA, 500, "C-9", yesterday), "--differs-from 1")
	w.wantPaid(500)
}

func TestDismissedPaymentThatWasBookedWholeAtLevel12(t *testing.T) {
	w := newBooks(t, registry.LevelNoGuessedParts-1)
	w.mustImport(statementOf(0, bankEntry{yesterday, "B-3", []transfer{{minor: 900, to: regA}}}), bankfile.Options{})
	w.must(w.assign(1, "", 0))
	w.must(w.byHand(regB, 900, "", ""))
	wantRefusal(t, w.assign(1, regA, 0), "as ledger row 1;")
}

func TestBookingByHandIsNoPartOfADismissedCopy(t *testing.T) {
	for _, level := range []uint32{registry.LevelNoGuessedParts - 1, registry.LevelNoGuessedParts} {
		w := newBooks(t, level)
		entries := []bankEntry{{yesterday, "", []transfer{{minor: 777, to: regA}}}}
		w.mustImport(statementOf(0, entries...), bankfile.Options{})
		w.mustImport(tableOf(0, entries, false, false))
		w.must(w.assign(2, "", 0))
		w.must(w.byHand(regB, 10, "", ""))
		if level < registry.LevelNoGuessedParts {
			wantRefusal(t, w.assign(1, regA, 0), "as ledger row 1;")
			w.must(w.do("feature_level_raise", `"level": %d`, registry.LevelNoGuessedParts))
		}
		w.must(w.assign(1, regA, 0))
		w.wantPaid(787)
	}
}

func TestReturnWeeksAfterTheReversal(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.mustImport(statementOf(0, paying(today, "B-1", 500, regA)), bankfile.Options{})
	w.must(w.reverse(regA, 1, "", 0))
	w.Now = w.Now.AddDate(0, 0, 21)
	w.must(w.byHand(regB, 1, "", "")) // moves the registry's time
	w.mustImport(statementOf(500, paying("2027-02-10", "B-2", -500, regA)), bankfile.Options{})
	wantRefusal(t, w.assign(2, regA, 0), "as ledger row 2;")
}

func TestReferenceInAnotherCaseIsNotNew(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.mustImport(statementOf(0, paying(monday, "B-1", 500, regA)), bankfile.Options{})
	wantRefusal(t, w.byHand(regA, 500, "b-1", monday), "--differs-from 1")
	w.must(w.byHand(regA, 70, "c-1", "2027-01-05"))
	wantRefusal(t, w.byHand(regA, 70, "C-1", ""), "--differs-from 2")
	w.mustImport(statementOf(500, paying(yesterday, "C-1", 70, regA)), bankfile.Options{})
	w.wantPaid(570)
}

func TestOneRowOverridesAllDoubtsAboutAPayment(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	book := func(reference string, differsFrom int) error {
		return w.do("registrar_update", `"id": %q, "deposit_minor": 500, "deposit_reference": %q, "deposit_booked_on": %q, "deposit_differs_from_row": %d`,
			regA, reference, monday, differsFrom)
	}
	w.mustImport(statementOf(0, paying(monday, "B-1", 500, regA)), bankfile.Options{})
	w.must(book("cash", 1))
	wantRefusal(t, book("CASH", 1), "--differs-from 2")
	w.must(book("CASH", 2))
	w.wantPaid(1500)
}
