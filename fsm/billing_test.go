package fsm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const billingSettings = `operator billing_settings {"seller": {"name": "Registry", "country": "NL", "tax_number": "NL000099998B57", "registration_number": "1"},
	"tax": {"category": "S", "rate": 2100}, "terms_days": 14, "number_prefix": "{year}-"`

// billingWorld has, in January 2000, a registrar that paid in advance and one that pays afterwards.
func billingWorld(t *testing.T) *world {
	w := newWorld(t)
	w.must(`operator tld_put @tld.json`)
	w.must(billingSettings + `}`)
	w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 9000, "public": {"country_code": "NL"}}`)
	w.must(`operator registrar_create {"id": "reg-b", "roid": "RB", "currency": "EUR", "tlds": ["example"], "credit_limit_minor": 9000}`)
	w.must(`operator registrar_update {"id": "reg-b", "billing": {"party": {"country": "DE", "tax_number": "DE123456789"}, "tax": {"category": "AE"}}}`)
	w.must(`reg-a contact_create @contact.json`)
	w.must(`reg-a domain_create {"name": "one.example", "registrant": "c-one", "period_years": 2}`)
	w.must(`reg-a domain_create {"name": "two.example", "registrant": "c-one"}`)
	w.must(`reg-a domain_delete {"name": "two.example"}`)
	w.must(`operator billing_book {"registrar": "reg-a", "kind": "fee", "amount_minor": 250, "text": "a lock"}`)
	w.must(`operator billing_book {"registrar": "reg-b", "kind": "fee", "amount_minor": 5000, "text": "accreditation"}`)
	return w
}

func (w *world) closeMonth(month string) {
	w.t.Helper()
	m, _ := registry.ParseMonth(month)
	if w.now.Before(m.End()) {
		w.now = m.End()
	}
	w.must(`operator billing_close {"month": "` + month + `"}`)
	w.tickAll()
}

func (w *world) invoices() (all []*store.Invoice) {
	w.view(func(tx *store.ReadTx) {
		tx.InvoicesBack("", func(i *store.Invoice) bool { all = append(all, i); return true })
	})
	slices.Reverse(all)
	return all
}

// wantInvoices takes for each document its number, registrar, and net, tax and due amounts.
func (w *world) wantInvoices(want ...string) {
	w.t.Helper()
	var got []string
	for _, i := range w.invoices() {
		got = append(got, fmt.Sprint(i.Number, " ", i.Registrar, " ", i.Net.Minor(), " ", i.TaxAmount.Minor(), " ", i.Due.Minor()))
	}
	if !slices.Equal(got, want) {
		w.t.Errorf("invoices:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestReferenceIsBookedOnce(t *testing.T) {
	w := billingWorld(t)
	w.must(`operator registrar_update {"id": "reg-b", "deposit_minor": 700, "deposit_reference": "R-1"}`) // row 7
	w.wantAnswer(`operator registrar_update {"id": "reg-b", "name": "B", "deposit_minor": 700, "deposit_reference": "R-1"}`, "already booked as ledger row 7 (7.00 EUR, reg-b")
	w.wantAnswer(`operator billing_book {"registrar": "reg-a", "kind": "payment", "amount_minor": 1, "reference": "R-1"}`, "already booked")
	w.wantAnswer(`show balance reg-b`, "-43.00")
	const reverse = `operator billing_book {"kind": "reversal", "text": "wrong", `
	w.wantAnswer(reverse+`"registrar": "reg-a", "undoes": 7}`, "no such row")
	w.wantAnswer(reverse+`"registrar": "reg-a", "undoes": 2}`, "only payments, fees")
	w.wantAnswer(reverse+`"registrar": "reg-b", "undoes": 7, "amount_minor": 1}`, "the whole row")
	w.must(reverse + `"registrar": "reg-b", "undoes": 7}`)
	w.wantAnswer(reverse+`"registrar": "reg-b", "undoes": 7}`, "already reversed by row 8")
	w.wantAnswer(reverse+`"registrar": "reg-b", "undoes": 8}`, "only payments, fees")
	w.wantAnswer(`operator billing_book {"registrar": "reg-b", "kind": "payment", "amount_minor": 700, "reference": "R-1"}`, "already booked")
	w.wantAnswer(`operator billing_book {"registrar": "reg-b", "kind": "fee", "amount_minor": 700}`, "say what the fee is for")
	w.wantAnswer(`show balance reg-b`, "-50.00")
	w.checkInvariants()
}

func TestAccountForEachCurrency(t *testing.T) {
	w := billingWorld(t)
	w.must(billingSettings + `, "count_tax_from": "2000-02"}`)
	w.must("operator tld_put " + strings.NewReplacer(`example"`, `dollar"`, `"T1"`, `"T2"`, `"EX"`, `"DO"`, `"EUR"`, `"USD"`).Replace(w.fileWith("tld.json")))
	w.wantAnswer(`operator registrar_update {"id": "reg-a", "add_tlds": ["dollar"]}`, "--add-currency USD")
	w.must(`operator registrar_update {"id": "reg-a", "add_tlds": ["dollar"], "add_currencies": ["USD"], "account_currency": "USD", "deposit_minor": 600, "low_balance_minor": 100}`)
	const create = `reg-a domain_create {"name": "one.dollar", "registrant": "c-one"}`
	w.wantAnswer(create, "do not cover 10.00 USD") // the euros do not count
	w.must(`operator registrar_update {"id": "reg-a", "account_currency": "USD", "credit_limit_minor": 400}`)
	result := w.apply(w.command("reg-a", "domain_create", `{"name": "one.dollar", "registrant": "c-one"}`))
	if want := (&fsmpb.Account{BalanceMinor: -400, CreditLimitMinor: 400, Currency: "USD"}); !proto.Equal(result.GetAccount(), want) || result.GetQueueCount() != 1 {
		t.Errorf("got %v, want %v and a message about the low balance", result, want)
	}
	w.wantAnswer(`show balance reg-a`, "67.50")
	w.closeMonth("2000-01")
	w.wantInvoices("2000-000001 reg-a 2250 473 0", "2000-000002 reg-a 1000 210 610", "2000-000003 reg-b 5000 0 5000")
	w.checkInvariants()
}

func TestMonthsCloseInOrder(t *testing.T) {
	w := billingWorld(t)
	w.wantAnswer(`operator billing_close {"month": "2000-01"}`, "not over")
	w.closeMonth("2000-01") // 21 percent of 22.50 is 4.725
	w.wantAnswer(`operator billing_close {"month": "2000-01"}`, "already closed")
	w.wantAnswer(`show balance reg-a`, "62.77")
	const credit = `operator billing_book {"registrar": "reg-a", "kind": "credit", "text": "no lock", "invoice": "2000-000001"`
	w.must(credit + `, "amount_minor": 250}`)
	w.wantAnswer(credit+`, "amount_minor": 2001}`, "at most 20.00 EUR")
	w.must(`operator billing_book {"registrar": "reg-b", "kind": "credit", "amount_minor": 100, "text": "goodwill"}`)
	w.now = time.Date(2000, 4, 2, 0, 0, 0, 0, time.UTC)
	w.wantAnswer(`operator billing_close {"month": "2000-03"}`, "the next one is 2000-02")
	w.must(billingSettings + `, "close_on_day": 3}`)
	w.tickAll()
	w.wantInvoices("2000-000001 reg-a 2250 473 0", "2000-000002 reg-b 5000 0 5000", "2000-000003 reg-a -250 -53 0", "2000-000004 reg-b -100 0 0")
	for _, want := range []string{"2000-02", "2000-03"} {
		w.view(func(tx *store.ReadTx) {
			if got := tx.Books().Closed.String(); got != want {
				t.Errorf("on %s the last closed month is %s, want %s", w.now, got, want)
			}
		})
		w.now = w.now.AddDate(0, 0, 1)
		w.tickAll()
	}
	w.wantAnswer(billingSettings+`, "first_number": 50}`, "cannot change")
	w.checkInvariants()
}

func TestInvoiceIsGivenBackOnce(t *testing.T) {
	const book = `operator billing_book {"registrar": "reg-b", "text": "x", `
	const credit, reverse = book + `"kind": "credit", "invoice": "2000-000002"`, book + `"kind": "reversal", "undoes": `
	// reg-b is invoiced 55.00: fees of 50.00 (row 6) and 8.00 (row 7), a credit of 3.00 (row 8), and
	// a fee that was reversed within the month.
	january := func(t *testing.T) *world {
		w := billingWorld(t)
		w.must(book + `"kind": "fee", "amount_minor": 800}`)
		w.must(book + `"kind": "credit", "amount_minor": 300}`)
		w.must(book + `"kind": "fee", "amount_minor": 900}`)
		w.must(reverse + `9}`)
		return w
	}
	t.Run("credit note first", func(t *testing.T) {
		w := january(t)
		w.closeMonth("2000-01")
		w.must(credit + `, "amount_minor": 501}`)
		w.wantAnswer(reverse+`6}`, "fee of 50.00 EUR is on invoice 2000-000002, of which only 49.99 EUR is left")
		w.must(reverse + `8}`) // charges 3.00 again
		w.must(reverse + `6}`)
		w.closeMonth("2000-02")
		w.wantAnswer(reverse+`7}`, "only 2.99 EUR is left")
		w.wantAnswer(`show balance reg-b`, "-2.99")
		w.checkInvariants()
	})
	t.Run("reversal first", func(t *testing.T) {
		w := january(t)
		w.now = registry.MonthOf(w.now).End()
		w.must(reverse + `6}`) // before the invoice is issued
		w.must(`operator billing_book {"registrar": "reg-a", "kind": "reversal", "undoes": 5, "text": "of another account"}`)
		w.closeMonth("2000-01")
		w.wantAnswer(credit+`, "amount_minor": 501}`, "at most 5.00 EUR")
		w.must(credit + `}`)
		w.wantAnswer(credit+`}`, "at most 0.00 EUR")
		w.wantAnswer(`show balance reg-b`, "reg-b 0.00")
		w.checkInvariants()
	})
}

func TestClosingWaitsForAnAddress(t *testing.T) {
	w := billingWorld(t)
	w.must(`operator registrar_update {"id": "reg-b", "billing": {}}`)
	w.closeMonth("2000-01")
	w.wantInvoices("2000-000001 reg-a 2250 473 0")
	w.must(`operator registrar_update {"id": "reg-b", "billing": {"party": {"country": "US"}, "tax": {"category": "O"}}}`)
	w.tickAll()
	w.wantInvoices("2000-000001 reg-a 2250 473 0", "2000-000002 reg-b 5000 0 5000")
	w.checkInvariants()
}

// stateAfter returns another node that has applied only the first entries of the log.
func (w *world) stateAfter(entries int) *world {
	st, err := store.Open(store.InMemory)
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { _ = st.Close() })
	other := &world{t: w.t, store: st, machine: fsm.New(st), index: uint64(entries), now: w.now, counter: w.counter, log: slices.Clone(w.log[:entries])}
	other.machine.Apply(w.log[:entries])
	return other
}

// TestClosingSurvivesAtEveryStep has a new leader, and a restored registry, take over after each
// entry of a closing that takes many steps.
func TestClosingSurvivesAtEveryStep(t *testing.T) {
	w := billingWorld(t)
	var commands []*fsmpb.Command
	for i := range 30 {
		commands = append(commands, w.command("operator", "registrar_create", fmt.Sprintf(`{"id": "reg-%02d", "roid": "R%[1]d", "currency": "EUR", "public": {"country_code": "NL"}}`, i)))
	}
	for i := range 800 { // one account has more lines than a step reads
		commands = append(commands, w.command("operator", "billing_book", fmt.Sprintf(`{"registrar": "reg-%02d", "kind": "fee", "amount_minor": %d, "text": "x"}`, min(i%100, 29), i+1)))
	}
	w.apply(commands...)
	beforeLastFee := len(w.log)
	w.must(`operator billing_book {"registrar": "reg-a", "kind": "fee", "amount_minor": 100, "text": "the last"}`)
	w.closeMonth("2000-01")
	closed, issued := len(w.log), w.invoices()
	w.must(`operator billing_book {"registrar": "reg-b", "kind": "credit", "text": "x", "invoice": "2000-000032"}`)
	seen := w.invoices()
	if len(seen) != 33 || closed-beforeLastFee < 7 {
		t.Fatalf("%d documents in %d entries", len(seen), closed-beforeLastFee)
	}
	for entries := beforeLastFee; entries <= closed; entries++ {
		if entries >= beforeLastFee+2 {
			leader := w.stateAfter(entries)
			leader.tickAll()
			if got := leader.invoices(); fmt.Sprint(values(got)) != fmt.Sprint(values(issued)) {
				t.Errorf("a leader after entry %d issues %v", entries, values(got))
			}
		}
		restored := w.stateAfter(entries)
		restored.resumeWith(seen)
		got := restored.invoices()
		if entries == beforeLastFee { // the fee was invoiced and is lost, so it is credited
			own := seen[slices.IndexFunc(seen, func(i *store.Invoice) bool { return i.Registrar == "reg-a" })]
			if last := got[len(got)-1]; last.Number != "2000-000034" || last.Net.Minor() != -100 || last.Registrar != "reg-a" || last.Undoes != own.Number {
				t.Errorf("the last document is %+v", last)
			}
			got = got[:len(got)-1]
		}
		if !slices.EqualFunc(got, seen, func(a, b *store.Invoice) bool { return a.Number == b.Number && a.Gross() == b.Gross() }) {
			t.Errorf("restored to entry %d, the documents are %v", entries, values(got))
		}
		restored.wantAnswer(`show balance reg-b`, "reg-b 0.00")
		restored.checkInvariants()
	}
}

func values(invoices []*store.Invoice) (all []store.Invoice) {
	for _, i := range invoices {
		all = append(all, *i)
	}
	return all
}

// resumeWith does what follows a restore, with the documents that others have seen, and closes January.
func (w *world) resumeWith(seen []*store.Invoice) {
	w.t.Helper()
	w.apply(asOffline(w.command("operator", "numbers_raise", `{"floor": 100000}`)))
	known := len(w.invoices())
	if w.tickAll(); len(w.invoices()) != known {
		w.t.Error("invoices are issued right after a restore")
	}
	w.wantAnswer(fmt.Sprintf(`operator billing_resume {"last_number": %d}`, len(seen)), "the restore lost it")
	resume := w.command("operator", "billing_resume", fmt.Sprintf(`{"last_number": %d}`, len(seen)))
	for _, i := range seen[known:] {
		resume.GetBillingResume().Invoices = append(resume.GetBillingResume().Invoices, &fsmpb.RecoveredInvoice{
			Number: i.Number, Registrar: string(i.Registrar), Currency: i.Currency, Month: i.Month.String(), Corrects: i.Corrects, IssuedAtMs: i.IssuedAt.UnixMilli(),
			Tax: &fsmpb.BillingTax{Category: string(i.Details.Tax.Category), Rate: i.Details.Tax.Rate}, NetMinor: i.Net.Minor(), TaxMinor: i.TaxAmount.Minor(), DueMinor: i.Due.Minor(),
		})
	}
	if err := fsm.ResultError(w.apply(resume)); err != nil {
		w.t.Fatal(err)
	}
	w.run(`operator billing_close {"month": "2000-01"}`) // refused if the backup had begun it
	w.tickAll()
}
