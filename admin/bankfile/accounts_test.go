package bankfile_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/admin/bankfile"
	"cadastre/fsm"
	"cadastre/fsm/billing"
	"cadastre/registry"
	"cadastre/store"
)

const wednesday, thursday = "2027-01-06", "2027-01-07"

func (w *books) lists(accounts ...string) {
	var listed []string
	for _, account := range accounts {
		listed = append(listed, fmt.Sprintf(`{"currency": "EUR", "iban": %q}`, account))
	}
	w.must(w.do("billing_settings", `"no_invoices": true, "bank_accounts": [%s]`, strings.Join(listed, ", ")))
}

func (w *books) raise() {
	w.must(w.do("feature_level_raise", `"level": %d`, registry.LevelStatementAccount))
}

// csvOf is a table with its two balances, and with the account if that is not "".
func csvOf(account string, opening int64, entries ...bankEntry) (string, bankfile.Options) {
	text, o := tableOf(opening, entries, false, false)
	o.Account = account
	return text, o
}

// wantDays compares the days of January that are stored for an account.
func (w *books) wantDays(account string, want ...int) {
	w.T.Helper()
	var got []int
	w.View(func(tx *store.ReadTx) {
		for _, b := range tx.AllBankBalances() {
			if b.Account == account {
				got = append(got, b.Day.UTC().Day())
			}
		}
	})
	if !slices.Equal(got, want) {
		w.T.Errorf("%q has the days %v, want %v", account, got, want)
	}
}

func (w *books) wantGaps(want int) {
	w.T.Helper()
	gaps := w.missing()
	if len(gaps) != want {
		w.T.Errorf("the gaps are %q, want %d", gaps, want)
	}
}

// twoAccounts has 11.00 on the first account and 52.00 on the second, both on Monday.
func twoAccounts(t *testing.T) *books {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.lists(ownIBAN, otherIBAN)
	w.mustImport(csvOf(ownIBAN, 1000, paying(monday, "", 100, regA)))
	w.mustImport(csvOf(otherIBAN, 5000, paying(monday, "", 200, regB)))
	return w
}

func TestTableGoesToTheAccountThatItContinues(t *testing.T) {
	w := twoAccounts(t)
	plan := w.mustImport(csvOf("", 5200, paying(tuesday, "", 300, regA)))
	if plan.Account != otherIBAN || len(plan.Gaps) > 0 {
		t.Errorf("the plan is %+v", plan)
	}
	w.mustImport(csvOf("", 1100, paying(friday, "", 400, regA)))
	w.wantDays(ownIBAN, 4, 8)
	w.wantDays(otherIBAN, 4, 5)
	w.wantDays("")
	w.wantPaid(1000)
}

func TestTableOfAnUnknownAccountIsRefused(t *testing.T) {
	w := twoAccounts(t)
	next := paying(tuesday, "", 300, regA)
	_, _, err := w.plan(csvOf("", 7000, next))
	wantRefusal(t, err, "70.00 EUR on 2027-01-05 continues no account: "+ownIBAN+" had 11.00 on 2027-01-04, "+otherIBAN+" had 52.00 on 2027-01-04")

	text, o := csvOf("", 7000, next)
	file, err := bankfile.Read([]byte(text), o)
	w.must(err)
	_, command, err := w.plan(csvOf("", 1100, next))
	w.must(err)
	command.GetBillingImport().Days = file.Import.GetDays()
	wantRefusal(t, w.apply(command), "--account") // Apply decides, whatever was planned

	_, _, err = w.plan(text, bankfile.Options{Currency: "EUR", Unchecked: true})
	wantRefusal(t, err, "has no balances that tell")
	w.wantPaid(300)
	w.wantImport(text, bankfile.Options{Currency: "EUR", Unchecked: true, Account: otherIBAN}, bookedA)
}

func TestTableThatContinuesTwoAccountsIsRefused(t *testing.T) {
	w := twoAccounts(t)
	w.mustImport(csvOf("", 1100, paying(tuesday, "", 4100, regA))) // now both have 52.00
	next := paying(friday, "", 300, regB)
	_, _, err := w.plan(csvOf("", 5200, next))
	wantRefusal(t, err, "continues more than one account")
	w.mustImport(csvOf(otherIBAN, 5200, next))
	again := w.mustImport(csvOf("", 5200, next))
	if again.HasNews() || again.Account != otherIBAN {
		t.Errorf("the same file again: %+v", again)
	}
}

func TestEarlierBalanceOfAnAccountIsNotContinued(t *testing.T) {
	w := twoAccounts(t)
	w.mustImport(csvOf("", 1100, paying(tuesday, "", 300, regA)))
	_, _, err := w.plan(csvOf("", 1100, paying(friday, "", 7, regA)))
	wantRefusal(t, err, "continues no account")
}

func TestOverlappingTablesWithAndWithoutTheirAccount(t *testing.T) {
	entries := []bankEntry{paying(monday, "", 200, regB), paying(tuesday, "", 300, regA), paying(friday, "", 400, regA)}
	w := twoAccounts(t)
	for n, account := range []string{"", "532013000", otherIBAN, ""} { // the second is the number within the IBAN
		count := min(n+2, len(entries))
		plan := w.mustImport(csvOf(account, 5000, entries[:count]...))
		if int(plan.Known) != min(n+1, len(entries)) || plan.Waiting > 0 {
			t.Errorf("file %d: %+v", n, plan.ImportCounts)
		}
	}
	w.wantPaid(1000)
	w.wantGaps(0)
}

func TestAccountsWithEqualBalancesKeepTheirOwn(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.lists(ownIBAN, otherIBAN)
	entry := paying(monday, "", 100, regA)
	w.mustImport(csvOf(ownIBAN, 0, entry))
	text, o := csvOf(otherIBAN, 0, entry)
	w.wantImport(text, o, doubledA) // it is not lost as imported before
	w.wantDays(ownIBAN, 4)
	w.wantDays(otherIBAN, 4)
}

func TestStatementStaysWithItsAccount(t *testing.T) {
	entry := paying(monday, "", 100, regA)
	for _, level := range []uint32{registry.LevelStatementAccount - 1, registry.LevelStatementAccount} {
		w := newBooks(t, level)
		w.mustImport(csvOf("", 1000, entry))
		if level < registry.LevelStatementAccount {
			w.wantDays("", 4)
			w.raise()
		}
		w.lists(otherIBAN) // the registry changes its bank
		w.mustImport(csvOf("", 0, paying(tuesday, "", 200, regA)))
		again := w.mustImport(csvOf("", 1000, entry))
		if again.HasNews() {
			t.Errorf("level %d, the former bank's file again: %+v", level, again)
		}
		w.wantDays(ownIBAN, 4)
		w.wantDays(otherIBAN, 5)
		w.wantGaps(0)
	}
}

func TestStatementGetsTheAccountThatIsListedFirst(t *testing.T) {
	w := newBooks(t, registry.MaxFeatureLevel)
	w.lists()
	w.mustImport(csvOf("", 1000, paying(monday, "", 100, regA)))
	w.wantDays("", 4)
	w.lists(ownIBAN, otherIBAN)
	w.lists(otherIBAN, ownIBAN)
	w.wantDays(ownIBAN, 4)
}

// TestGapOfAForgottenAccountIsClosed has a statement of the second account on a day that the first has too.
func TestGapOfAForgottenAccountIsClosed(t *testing.T) {
	stray := paying(tuesday, "", 150, regB)
	for _, wasRepeated := range []bool{false, true} {
		w := newBooks(t, registry.LevelStatementAccount-1)
		w.lists(ownIBAN, otherIBAN)
		w.mustImport(csvOf("", 1000, paying(monday, "", 100, regA), paying(tuesday, "", 200, regA)))
		w.mustImport(csvOf("", 90000, stray))
		if wasRepeated {
			_, command, err := w.plan(csvOf(otherIBAN, 90000, stray))
			w.must(err)
			levels, err := fsm.NewLevels()
			w.must(err)
			w.must(levels.CheckLevel(command, registry.LevelStatementAccount-1))
			w.must(w.apply(command))
		}
		w.raise()
		w.wantGaps(1)
		plan := w.mustImport(csvOf(otherIBAN, 90000, stray))
		want := "The statements from 2027-01-05 to 2027-01-05 leave a gap in those of " + ownIBAN + ", so they move to " + otherIBAN + "."
		if !plan.HasNews() || plan.Known != 1 || !slices.Equal(plan.Warnings(), []string{want}) {
			t.Errorf("the plan is %+v", plan)
		}
		w.wantGaps(0)
		w.wantDays(ownIBAN, 4, 5)
		w.wantDays(otherIBAN, 5)
		w.wantPaid(450)
	}
}

func TestGapOfAFormerBankIsClosedByOneOfItsFiles(t *testing.T) {
	w := newBooks(t, registry.LevelStatementAccount-1)
	middle := paying(tuesday, "", 200, regA)
	w.mustImport(csvOf("", 1000, paying(monday, "", 100, regA)))
	w.mustImport(csvOf("", 1100, middle))
	w.mustImport(csvOf("", 1300, paying(wednesday, "", 300, regA)))
	w.lists(otherIBAN)
	w.mustImport(csvOf("", 0, paying(thursday, "", 400, regA)))
	w.raise()
	w.wantGaps(1)
	w.mustImport(csvOf(ownIBAN, 1100, middle))
	w.wantGaps(0)
	w.wantDays(ownIBAN, 4, 5, 6)
	w.wantDays(otherIBAN, 7)
	w.wantPaid(1000)
}

func TestWrongAccountIsCorrected(t *testing.T) {
	w := twoAccounts(t)
	entry := paying(tuesday, "", 300, regA)
	w.mustImport(csvOf(ownIBAN, 5200, entry))
	w.wantGaps(1)
	text, o := csvOf(otherIBAN, 5200, entry)
	w.wantImport(text, o, "imported before, as payment 3")
	w.wantGaps(0)
	w.wantDays(ownIBAN, 4)
	w.wantDays(otherIBAN, 4, 5)
}

func TestMissingStatementIsNotClosedByAnotherAccount(t *testing.T) {
	w := twoAccounts(t)
	w.mustImport(csvOf(ownIBAN, 2000, paying(friday, "", 300, regA)))
	w.mustImport(csvOf(otherIBAN, 5200, paying(friday, "", 400, regB)))
	w.wantGaps(1)
}

func TestClosingDayOfATable(t *testing.T) {
	quiet := bankfile.Options{Currency: "EUR", Opening: "52.00", Closing: "52.00", ClosingDay: friday}
	for _, text := range []string{"date,amount,text\n", ""} {
		w := twoAccounts(t)
		rows, o := csvOf("", 1100, paying(tuesday, "", 300, regA))
		o.ClosingDay = "8.1.2027"
		w.mustImport(rows, o)
		w.wantDays(ownIBAN, 4, 5, 8)
		wantBehind := func(want string) {
			w.View(func(tx *store.ReadTx) {
				missing, _ := billing.AccountBehind(tx, "EUR", time.Date(2027, 1, 7, 0, 0, 0, 0, time.UTC))
				if missing.Account != want {
					t.Errorf("%q is behind, want %q", missing.Account, want)
				}
			})
		}
		wantBehind(otherIBAN)
		w.mustImport(text, quiet)
		wantBehind("")
		w.wantGaps(0)

		early := quiet
		early.ClosingDay = "2027-02-01"
		plan := w.mustImport(text, early)
		if plan.HasNews() || !strings.Contains(strings.Join(plan.Warnings(), " "), "not recorded for 2027-02-01") {
			t.Errorf("with a day to come, the plan is %+v", plan)
		}
	}
}

func TestATableWithoutPaymentsOrDayRecordsNothing(t *testing.T) {
	file, err := bankfile.Read([]byte("date,amount,text\n"), bankfile.Options{Currency: "EUR", Opening: "5", Closing: "5"})
	if err != nil {
		t.Fatal(err)
	}
	if len(file.Import.GetDays()) > 0 || !strings.Contains(strings.Join(file.Notes, " "), "not recorded. Give the day with --closing-day") {
		t.Errorf("the days are %v, and the notes %q", file.Import.GetDays(), file.Notes)
	}
}

func TestClosingDayIsRefused(t *testing.T) {
	const empty, oneRow = "date,amount,text\n", "date,amount,text\n2027-01-05,1.00,x\n"
	for _, test := range []struct {
		text, want string
		options    bankfile.Options
	}{
		{empty, "entries are missing", bankfile.Options{Currency: "EUR", Opening: "5", Closing: "6"}},
		{empty, "give it with --currency", bankfile.Options{Opening: "5", Closing: "5", ClosingDay: monday}},
		{empty, "needs both", bankfile.Options{Currency: "EUR", Unchecked: true, ClosingDay: monday}},
		{"", "entries are missing", bankfile.Options{Currency: "EUR", Opening: "5", Closing: "6", ClosingDay: monday}},
		{oneRow, "has a row of 2027-01-05", bankfile.Options{Currency: "EUR", Opening: "5", Closing: "6", ClosingDay: monday}},
		{oneRow, "the closing day: ", bankfile.Options{Currency: "EUR", Opening: "5", Closing: "6", ClosingDay: "soon"}},
		{statementOf(0), "this is XML", bankfile.Options{ClosingDay: monday}},
	} {
		_, err := bankfile.Read([]byte(test.text), test.options)
		wantRefusal(t, err, test.want)
	}
}
