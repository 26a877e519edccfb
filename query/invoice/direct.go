package invoice

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/query/invoice/epcqr"
	"cadastre/query/texts"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Bill is what a payment request asks for at this moment, and how to pay it.
type Bill struct {
	house.Standing
	Reference, Currency string
	// PayBy is the next date at which a name expires or is lost, or the request lapses.
	PayBy time.Time
	// IBAN and BIC are empty if the settings have no account in the currency.
	Payee, IBAN, BIC string
	// Link leads to the payment provider, and Note is the TLD's own line about paying. Each may be empty.
	Link, Note string
	// IsDebt is set if what was paid for the items was taken back.
	IsDebt bool
	// IsMistake is set while the request has a debt because staff had assigned a wrong payment to it.
	IsMistake bool
	// AwaitsChoice is set if the customer's credit would pay for a name, once they choose it. IsKeptForChoice is
	// set if that name is past its deadline too. The customer is then asked only to choose, and not for money.
	AwaitsChoice, IsKeptForChoice bool
	// Calendar is the calendar of the books, which determines the days in the bill's PDF.
	Calendar registry.Calendar
}

// BillOf returns the bill of a payment request. The bill has no items if nothing can be bought with
// the request any more, and nothing is owed.
func BillOf(tx *store.ReadTx, p *registry.PaymentRequest) *Bill {
	settings := tx.SettingsInForce()
	b := &Bill{
		Standing: house.StandingOf(tx, p), Reference: p.Reference, Currency: p.Currency, PayBy: p.EndsAt, Payee: settings.Seller.Name, Calendar: tx.Calendar(),
	}
	for _, a := range settings.BankAccounts {
		if a.Currency == p.Currency && b.IBAN == "" {
			b.IBAN = a.IBAN
			b.BIC = a.BIC
		}
	}
	if application, found := tx.PortalRequest(p.Application); found {
		// Waiting for the books gives the customer no more time.
		b.PayBy = cmp.Or(p.Items[0].LastDay, application.EndsAt)
	}
	b.IsMistake = p.DebtMinor > 0
	b.AwaitsChoice = house.AwaitsChoice(p) && len(b.Items) > 0
	b.IsKeptForChoice = house.IsKeptForChoice(p) && len(b.Items) > 0
	if b.IsDebt = len(b.Items) == 0 && b.Due.IsPositive(); b.IsDebt {
		b.PayBy, b.Price = house.DebtDueAt(tx, p), money.Max(b.Due, money.Of(p.SumMinor(registry.ItemDone)))
		b.Items = slices.DeleteFunc(slices.Clone(p.Items), func(i registry.PaymentItem) bool { return i.State != registry.ItemDone && p.Has(registry.ItemDone) })
	}
	for _, item := range b.Items {
		if tld, found := tx.TLDOf(item.Name); found {
			b.Link = cmp.Or(b.Link, policy.PaymentLink(tld, p.Reference, b.Due, p.Currency))
			b.Note = cmp.Or(b.Note, tld.Policy.PortalPayment)
		}
		if d, found := tx.Domain(item.Name); found && !b.IsDebt {
			if lastDay := house.LastDayOf(tx, p, d); b.PayBy.IsZero() || lastDay.Before(b.PayBy) {
				b.PayBy = lastDay
			}
		}
	}
	return b
}

// HowToPay returns the TLD's own line about paying, but only if there is no IBAN, so that a
// customer is given only one account.
func (b *Bill) HowToPay() string {
	if b.IBAN != "" {
		return ""
	}
	return b.Note
}

// InGroups splits an IBAN or a reference into groups of four, as ISO 13616 and ISO 11649 have them printed.
// A national account number has groups of its own, and stays as it is.
func InGroups(number string) (groups []string) {
	if number != "" && (number[0] <= '9' || strings.Contains(number, "-")) {
		return []string{number}
	}
	for group := range slices.Chunk([]rune(strings.ReplaceAll(number, " ", "")), 4) {
		groups = append(groups, string(group))
	}
	return groups
}

// Code returns the rows of the QR code for banking apps, nil unless euros are due to an IBAN.
func (b *Bill) Code() [][]bool {
	if b.Currency != "EUR" {
		return nil
	}
	cents := b.Due.Hundredths()
	// On an error there is no code, but the payment details are still shown.
	rows, _ := epcqr.Transfer{Name: b.Payee, IBAN: b.IBAN, BIC: b.BIC, Reference: b.Reference, Cents: cents}.Modules()
	return rows
}

// ItemText is ProductText followed by the item's name.
func ItemText(l texts.Locale, item *registry.PaymentItem, day func(time.Time) string) string {
	return ProductText(l, item, day) + ", " + l.Isolate(idn.Display(string(item.Name))) // last, as in describe
}

// ProductText says what an item is, with the term that it pays for: its days if they are known, and otherwise
// its years. day writes the day of an instant.
func ProductText(l texts.Locale, item *registry.PaymentItem, day func(time.Time) string) string {
	text := l.Text("product." + string(item.Operation))
	switch {
	case item.Years == 0:
	case !item.ExpiresAt.IsZero():
		text += ", " + l.Text("invoice.from_to", "first", day(item.ExpiresAt), "last", day(policy.AddYears(item.ExpiresAt, item.Years)))
	default:
		text += ", " + yearsText(l, item.Years)
	}
	return text
}

// Document returns the bill in the form of an invoice, with prices that include tax. It has personal data.
func (b *Bill) Document(tx *store.ReadTx, p *registry.PaymentRequest) *InvoiceDocument {
	settings := tx.SettingsInForce()
	amount := registry.UnitOf(p.Currency).Format
	day := func(at time.Time) string { return tx.Calendar().Day(at).Format(time.DateOnly) }
	return &InvoiceDocument{
		Invoice: Invoice{
			Request: p.Reference, IssuedOn: day(tx.Now()), DueOn: day(b.PayBy), Currency: p.Currency, Total: amount(b.Price.Minor()), Due: amount(b.Due.Minor()),
		},
		Seller: partyOf(&settings.Seller), Buyer: BillingDetails{Party: partyOf(new(house.BuyerOf(tx, p)))}, Prepaid: amount(b.Price.Minus(b.Due).Minor()),
		PaymentReference: p.Reference, Footer: settings.Footer, Language: settings.Language, Texts: textsOf(settings.Texts), Logo: settings.Logo, Bill: b,
	}
}

// completeDirect gives a direct customer's document its buyer and its lines.
func (d *InvoiceDocument) completeDirect(i *store.Invoice, calendar registry.Calendar) {
	d.Buyer.Party = partyOf(&i.Direct.Buyer)
	d.PaymentReference = i.Direct.Request
	d.BankAccounts = []BillingBankAccount{}
	l := d.Locale()
	day := func(at time.Time) string { return l.Date(calendar.DayAsOf(at, i.IssuedAt)) }
	for _, item := range i.Direct.Items {
		lines := []registry.PaymentItem{item}
		if parts := WithFeeApart(item); i.Direct.HasFeesApart && len(parts) > 1 {
			// The ledger divides the net price in the same way.
			fee := money.Of(item.NetMinor).Minus(money.Of(parts[1].GrossMinor).WithoutTax(i.Details.Tax, i.Unit)).AtLeastZero()
			parts[0].NetMinor = fee.Minor()
			parts[1].NetMinor = money.Of(item.NetMinor).Minus(fee).Minor()
			lines = parts
		}
		for _, line := range lines {
			net := i.Unit.Format(line.NetMinor)
			d.Lines = append(d.Lines, InvoiceLine{Description: ItemText(l, &line, day), Quantity: 1, UnitPrice: net, Sum: net})
		}
	}
}

// WithFeeApart returns a restore that has both a fee and years as two items: the restore at its fee, and the
// renewal at the rest of the price. It returns any other item alone.
func WithFeeApart(item registry.PaymentItem) []registry.PaymentItem {
	rest := money.Of(item.GrossMinor).Minus(money.Of(item.FeeMinor))
	if item.FeeMinor == 0 || item.Years == 0 || !rest.IsPositive() {
		return []registry.PaymentItem{item}
	}
	restore, renewal := item, item
	restore.Years, restore.GrossMinor = 0, item.FeeMinor
	renewal.Operation, renewal.GrossMinor = registry.OperationRenew, rest.Minor()
	return []registry.PaymentItem{restore, renewal}
}

// directSales lists what direct customers were invoiced and credited in the month, without their names.
func (e *export) directSales() {
	e.row("month", "invoice", "issued_on", "corrects", "payment_request", "country", "currency", "operation", "name", "years",
		"tax_category", "tax_rate", "net", "tax", "total", "paid_on")
	e.tx.InvoicesOf(e.closed.Month, func(i *store.Invoice) bool {
		if i.Direct == nil || !e.covers(i.Registrar) {
			return true
		}
		items, tax := i.Direct.Items, taxOf(i.Details.Tax)
		var net money.Amount
		for _, item := range items {
			net = net.Plus(money.Of(item.NetMinor))
		}
		if len(items) == 0 || net != i.Net { // a repeated sale may have had another tax than its recovered invoice
			items = []registry.PaymentItem{{NetMinor: i.Net.Minor(), GrossMinor: i.Gross().Minor()}}
		}
		for _, item := range items {
			e.row(i.Month.String(), i.Number, i.Day().Format(time.DateOnly), i.Corrects, i.Direct.Request, i.Direct.Buyer.Country, i.Currency,
				string(item.Operation), string(item.Name), unlessZero(item.Years), tax.Category, tax.Rate,
				i.Unit.Format(item.NetMinor), money.Of(item.GrossMinor).Minus(money.Of(item.NetMinor)).FormatIn(i.Unit), i.Unit.Format(item.GrossMinor), e.paidOn(i))
		}
		return e.err == nil
	})
}

// paidOn returns the day on which the bank booked the last payment before an invoice. It returns ""
// for a credit note, and if all the money came from other requests.
func (e *export) paidOn(i *store.Invoice) (day string) {
	for _, row := range e.tx.RequestPayments(i.Direct.Request) {
		entered := e.tx.Calendar().Day(row.At)
		booked := cmp.Or(row.BookedOn, entered)
		// After a restore, the payment is entered again.
		isBefore := !entered.After(i.Day()) || (i.IsRecovered && !booked.After(i.Day()))
		if i.Corrects == "" && row.From == store.AccountBank && isBefore {
			day = max(day, booked.Format(time.DateOnly))
		}
	}
	return day
}

// directInvoiceOf returns the number of the invoice that has a charge to a direct customer, "" for other rows.
func (e *export) directInvoiceOf(row *store.LedgerRow) string {
	if row.Request == "" {
		return ""
	}
	for _, i := range e.tx.RequestInvoices(row.Request) {
		for _, item := range i.Direct.Items {
			if string(item.Name) == row.Object {
				return i.Number
			}
		}
	}
	return ""
}

// directWarnings names what keeps direct customers from getting proper invoices.
func directWarnings(tx *store.ReadTx) (all []string) {
	house, hasHouse := tx.HouseRegistrar()
	settings := tx.SettingsInForce()
	today := tx.Calendar().Day(tx.Now())
	for _, tld := range tx.TLDs() {
		about := "The direct customers of ." + idn.Display(string(tld.Name))
		switch _, lacksRate := settings.ExchangeRateOf(tld.Policy.Currency, registry.MonthOf(today)); {
		case !tld.Policy.DirectEnabled:
		case !hasHouse || !core.BillsCustomers(tx, tld):
			all = append(all, about+" are not billed, because that needs a house registrar and settings that issue invoices.")
		case settings.Lacks(&registry.Party{Country: settings.Seller.Country}, settings.TaxOn(house, today)) != "":
			all = append(all, about+" have the house registrar's tax, which needs a tax number that their invoices lack. Give it another category.")
		case lacksRate:
			all = append(all, about+" are invoiced at once. Add this month's exchange rate; until then the latest earlier one is used, or none.")
		}
	}
	accounts := settings.BankAccounts
	if slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return tld.Policy.DirectEnabled }) {
		if at := slices.IndexFunc(accounts, func(a registry.BankAccount) bool { return a.Currency == "EUR" }); at >= 0 {
			if err := epcqr.CheckAccount(accounts[at].IBAN, accounts[at].BIC); err != nil {
				all = append(all, "Payment requests have no QR code: "+err.Error()+".")
			}
		}
	}
	return all
}

// maxLostSalesShown bounds the invoices that one warning names.
const maxLostSalesShown = 20

// lostSaleWarnings names the invoices that were recovered after a restore, and whose sale has been
// neither credited nor repeated.
func lostSaleWarnings(tx *store.ReadTx) []string {
	var numbers []string
	tx.EachInvoiceWithoutSale(func(i *store.Invoice) bool {
		if house.MayBeRepeatedAt(i, tx.Now()) && tx.Returnable(i).IsPositive() {
			numbers = append(numbers, i.Number)
		}
		return true
	})
	if len(numbers) > 0 {
		isRepeated := house.RepeatedSales(tx)
		numbers = slices.DeleteFunc(numbers, func(number string) bool { return isRepeated[number] })
	}
	if len(numbers) == 0 {
		return nil
	}
	slices.Sort(numbers)
	list := strings.Join(numbers[:min(len(numbers), maxLostSalesShown)], ", ")
	if more := len(numbers) - maxLostSalesShown; more > 0 {
		list += fmt.Sprintf(" and %d more", more)
	}
	return []string{"A restore lost the direct sales on " + list +
		". Repeat each with the same buyer, names and total, or cancel its invoice in your accounting system."}
}
