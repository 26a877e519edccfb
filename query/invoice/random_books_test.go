package invoice_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
	"cadastre/test/billingtest"
	"cadastre/test/logtest"
	"cadastre/test/size"
)

// randomBooks is a year in which taxes change on random days, and everything that is sold is undone
// later. "prepaid" has no credit and buys all that it is allowed to. "postpaid" is charged fees that
// are reversed, and "credited" fees whose invoices are credited in parts. With an odd seed, some
// months have no invoices, and "credited" buys nothing. With an even one, "both" has its invoices
// credited and its names refunded too, so that it gets more back than it was charged, but never more tax.
type randomBooks struct {
	*billingtest.World
	*rand.Rand
	// changes has the changes of tax of each registrar, and under "" those of the settings.
	changes    map[string][]string
	noInvoices bool
	// undoings has the commands that undo sales, by the day on which they are sent.
	undoings map[int][]*fsmpb.Command
	paid     map[string]int64
	names    int
}

const (
	sellingDays = 200
	// lastDay leaves time to undo the last sales, and to close their months.
	lastDay = sellingDays + 130
)

// steps has a currency with each number of decimals, and the smallest amount in it as thousandths.
func steps() map[string]int64 { return map[string]int64{"JPY": 1000, "EUR": 10, "KWD": 1} }

func currencies() []string { return []string{"EUR", "JPY", "KWD"} }

func buyers() []string { return []string{"credited", "postpaid", "prepaid"} }

func newRandomBooks(t testing.TB, seed uint64) *randomBooks {
	b := &randomBooks{
		World: billingtest.New(t), Rand: rand.New(rand.NewPCG(seed, 0)), changes: map[string][]string{}, undoings: map[int][]*fsmpb.Command{}, paid: map[string]int64{},
	}
	var policy registry.TLDPolicy
	b.Read(func(tx *store.ReadTx) error { policy = tx.TLDs()[0].Policy; return nil })
	for _, currency := range currencies() {
		policy.ROIDSuffix, policy.Currency, policy.AddGraceDays, policy.PremiumNames = currency, currency, 60, nil
		policy.CreatePriceMinor, policy.RenewPriceMinor, policy.TransferPriceMinor = registry.FromThousandths(1003*steps()[currency]), 700, 900
		policy.SacrificialDomain = ""
		b.Do("operator", "tld_put", `"name": %q, "roid": "T%s", "policy": %s`, strings.ToLower(currency), currency, protojson.Format(core.PolicyToProto(&policy)))
	}
	for n, id := range buyers() {
		b.Do("operator", "registrar_create", `"id": %q, "roid": "R%d", "currency": "EUR"`, id, n)
		b.Do("operator", "registrar_update", `"id": %q, "add_currencies": ["JPY", "KWD"], "add_tlds": ["eur", "jpy", "kwd"]`, id)
		b.sendTaxes(id)
	}
	b.Do("operator", "registrar_create", `"id": "both", "roid": "RB", "currency": "EUR", "tlds": ["eur"], "credit_limit_minor": 10000000,
		"public": {"country_code": "NL"}`)
	b.Do("operator", "registrar_update", `"id": "both", "billing": {"party": {"country": "DE", "tax_number": "DE123456789"}}`)
	b.sendTaxes("")
	for day := range lastDay {
		b.live(day, seed%2 == 1)
	}
	return b
}

func (b *randomBooks) sendTaxes(id string) {
	changes := strings.Join(b.changes[id], ", ")
	if id != "" {
		b.Do("operator", "registrar_update", `"id": %q, "billing": {"party": {"country": "DE", "tax_number": "DE123456789"}, "tax_changes": [%s]}`, id, changes)
		return
	}
	var rates []string
	for n := range 12 {
		rates = append(rates, fmt.Sprintf(`{"month": "2026-%02d", "currency": "JPY", "rate": "0.006%d"}`, n+1, n),
			fmt.Sprintf(`{"month": "2026-%02d", "currency": "KWD", "rate": "3.0%d"}`, n+1, n))
	}
	b.Do("operator", "billing_settings", `"seller": {"name": "Registry", "country": "NL", "tax_number": "NL000099998B57", "registration_number": "12345678"},
		"tax": {"category": "S", "rate": 2100}, "terms_days": 14, "number_prefix": "INV-", "tax_changes": [%s], "no_invoices": %v,
		"tax_currency": "EUR", "exchange_rates": [%s]`, changes, b.noInvoices, strings.Join(rates, ", "))
}

// try sends a command that may be refused for want of money.
func (b *randomBooks) try(c *fsmpb.Command) *fsmpb.Result {
	results := b.Apply(c)
	result := results[0]
	if registry.Code(result.GetCode()) == registry.CodeBilling {
		return nil
	}
	logtest.Check(b.T, fsm.ResultError(result))
	return result
}

func (b *randomBooks) live(day int, switchesInvoices bool) {
	b.Now = b.Now.Add(24 * time.Hour)
	for _, c := range b.undoings[day] {
		b.MustApply(c)
	}
	if day < sellingDays {
		b.sell(day)
	}
	if id := append(buyers(), "")[b.IntN(4)]; b.IntN(5) == 0 && len(b.changes[id]) < 16 {
		taxes := []string{
			`"S", "rate": 2100`, `"S", "rate": 810`, `"S", "rate": 1900`, `"Z"`, `"AE"`, `"O"`, `"E", "note": "Exempt by law"`, `"E", "note": "Exempt by treaty"`,
		}
		tomorrow := b.Now.AddDate(0, 0, 1).Format(time.DateOnly)
		b.changes[id] = append(b.changes[id], fmt.Sprintf(`{"from": %q, "tax": {"category": %s}}`, tomorrow, taxes[b.IntN(len(taxes))]))
		b.sendTaxes(id)
	}
	if b.Now.Day() == 4 {
		b.noInvoices = switchesInvoices && b.IntN(3) == 0
		b.sendTaxes("")
		b.Close(registry.MonthOf(b.Now).Add(-1))
	}
	if !switchesInvoices {
		b.credit("credited")
		b.sellAndCredit(day)
	}
	b.Read(func(tx *store.ReadTx) error {
		for _, currency := range currencies() {
			if balance := tx.AccountBalance(store.RegistrarAccount("prepaid"), currency).Minor(); balance < 0 {
				return fmt.Errorf("on %s the prepaid account has %d %s", b.Now, balance, currency)
			}
		}
		return nil
	})
	if !switchesInvoices && day < sellingDays && b.IntN(4) == 0 {
		currency := currencies()[b.IntN(3)]
		b.Do("operator", "billing_book", `"registrar": "credited", "kind": "fee", "currency": %q, "amount_minor": %d, "text": "x"`, currency, b.amount(currency))
	}
}

func (b *randomBooks) amount(currency string) int64 {
	return registry.FromThousandths((1 + b.Int64N(2000)) * steps()[currency])
}

func (b *randomBooks) sell(day int) {
	currency := currencies()[b.IntN(3)]
	undoOn := func(days int, c *fsmpb.Command) {
		on := day + 1 + b.IntN(days)
		b.undoings[on] = append(b.undoings[on], c)
	}
	if b.IntN(3) == 0 {
		amount := b.amount(currency)
		b.paid[currency] = registry.Sum(b.paid[currency], amount)
		b.Do("operator", "billing_book", `"registrar": "prepaid", "kind": "payment", "currency": %q, "amount_minor": %d`, currency, amount)
	}
	for range 2 {
		b.names++
		name := fmt.Sprintf("name%d.%s", b.names, strings.ToLower(currency))
		if b.try(b.Build("prepaid", "domain_create", `"name": %q, "roid": "D%d", "period_years": 1`, name, b.names)) != nil {
			undoOn(58, b.Build("prepaid", "domain_delete", `"name": %q`, name))
		}
	}
	fee := b.Do("operator", "billing_book", `"registrar": "postpaid", "kind": "fee", "currency": %q, "amount_minor": %d, "text": "x"`,
		currency, b.amount(currency))
	undoOn(80, b.Build("operator", "billing_book", `"registrar": "postpaid", "kind": "reversal", "undoes": %d, "text": "y"`, fee.GetLedgerRow()))
}

// sellAndCredit is a day of "both".
func (b *randomBooks) sellAndCredit(day int) {
	if day < sellingDays {
		name, on := fmt.Sprintf("both%d.eur", day), day+1+b.IntN(58)
		b.Do("both", "domain_create", `"name": %q, "roid": "B%d", "period_years": 1`, name, day)
		b.undoings[on] = append(b.undoings[on], b.Build("both", "domain_delete", `"name": %q`, name))
	}
	if b.IntN(4) == 0 {
		b.credit("both")
	}
}

// checkReturns reads the documents alone: their lines add up, and no credit note gives back more than
// the invoice that it names has left.
func checkReturns(t *testing.T, documents []*invoice.InvoiceDocument) {
	t.Helper()
	left := map[string]int64{}
	for _, d := range documents {
		amount := func(text string) int64 {
			minor, err := registry.ParseAmount(text, d.Invoice.Currency)
			logtest.Check(t, err)
			return minor
		}
		var lines int64
		for _, line := range d.Lines {
			lines = registry.Sum(lines, amount(line.Sum))
		}
		named := cmp.Or(d.Invoice.Corrects, d.Invoice.Undoes, d.Invoice.Number)
		if left[named] = registry.Sum(left[named], amount(d.Invoice.Net)); left[named] < 0 || lines != amount(d.Invoice.Net) {
			t.Errorf("%+v has lines of %d, and leaves %d of %s", d.Invoice, lines, left[named], named)
		}
	}
}

// checkExactInUBL wants a restored registry to read the amounts of the books from the file.
func checkExactInUBL(t *testing.T, d *invoice.InvoiceDocument) {
	t.Helper()
	read, err := invoice.ParseUBL(d.UBL())
	logtest.Check(t, err)
	i, format := d.Invoice, registry.UnitOf(d.Invoice.Currency).Format
	if format(read.GetNetMinor()) != i.Net || format(read.GetTaxMinor()) != i.Tax || format(read.GetDueMinor()) != i.Due ||
		(d.ConvertedTax != nil && read.GetExchangeRate() != d.ConvertedTax.Rate) {
		t.Errorf("%+v is read as %v", i, read)
	}
}

// credit gives back a part of the registrar's oldest invoice that has something left, or all of that.
func (b *randomBooks) credit(id registry.RegistrarID) {
	var oldest *store.Invoice
	var left int64
	b.Read(func(tx *store.ReadTx) error {
		tx.InvoicesBack(id, func(i *store.Invoice) bool {
			if rest := tx.Returnable(i).Minor(); rest > 0 {
				oldest, left = i, rest
			}
			return true
		})
		return nil
	})
	if oldest != nil {
		b.Do("operator", "billing_book", `"registrar": %q, "kind": "credit", "invoice": %q, "amount_minor": %d, "text": "z"`,
			id, oldest.Number, registry.Least(left, b.amount(oldest.Currency)))
	}
}

func TestTaxOfSalesAndUndoingsAddsUpToNothing(t *testing.T) {
	for _, seed := range size.Of([]uint64{1}, []uint64{0, 1}) {
		b := newRandomBooks(t, seed)
		b.Read(func(tx *store.ReadTx) error {
			tx.EachBalance(func(account store.Account, currency string, balance money.Amount) {
				want := map[store.Account]int64{store.RegistrarAccount("prepaid"): b.paid[currency], store.AccountBank: -b.paid[currency]}[account]
				if account == store.AccountRevenue && currency == "EUR" {
					want = tx.Balance("both").Neg().Minor()
				}
				if balance.Minor() != want && account != store.RegistrarAccount("both") {
					t.Errorf("seed %d: all is undone, and %s has %d %s, want %d", seed, account, balance.Minor(), currency, want)
				}
			})
			return nil
		})
		documents := b.Documents()
		checkReturns(t, documents)
		for _, d := range documents {
			checkExactInUBL(t, d)
			if (d.Invoice.Registrar == "prepaid" && d.Invoice.DueOn != "") || (d.Invoice.Currency == "JPY" && strings.Contains(d.Invoice.Tax, ".")) {
				t.Errorf("seed %d: a prepaid account owes, or a yen is split: %+v", seed, d.Invoice)
			}
		}
		if !slices.ContainsFunc(documents, func(d *invoice.InvoiceDocument) bool { return len(d.Taxes) > 1 && d.Invoice.Undoes != "" }) {
			t.Errorf("seed %d: none of %d documents takes back several rates", seed, len(documents))
		}
		b.CheckBooks()
	}
}
