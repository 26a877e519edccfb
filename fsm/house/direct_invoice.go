package house

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A sale never waits for its invoice. After a backup is restored, the invoice follows once staff have said
// which invoice numbers are taken.

func canIssue(tx *store.ReadTx) bool {
	books := tx.Books()
	return books.IssuesInvoices && !books.IsStopped
}

// hasUnfinishedSale reports whether a request has sold an item that waits for its review or its invoice.
func hasUnfinishedSale(p *registry.PaymentRequest) bool {
	return p.AwaitsInvoice() || p.Has(registry.ItemInReview)
}

// hasInvoiceWork reports whether an invoice can be issued now, or an old invoice has to lose its buyer.
func hasInvoiceWork(tx *store.ReadTx) bool {
	isAwaited := len(tx.PaymentRequests(store.RequestsToInvoice, 1)) > 0
	if isAwaited && canIssue(tx) {
		return true
	}
	return len(tx.InvoicesPastKeeping(1)) > 0
}

// continueDirectInvoices issues the invoices that had to wait, and removes the buyers from old invoices. It
// reports whether there is more to do.
func continueDirectInvoices(ctx *core.Context) bool {
	for _, i := range ctx.Tx().InvoicesPastKeeping(ctx.Bound(tickSalesLimit)) {
		ctx.Tx().RemoveBuyer(i)
	}
	if canIssue(ctx.Read()) {
		for _, listed := range ctx.Tx().PaymentRequests(store.RequestsToInvoice, ctx.Bound(tickSalesLimit)) {
			p, _ := ctx.Tx().PaymentRequest(listed.Reference) // an earlier request of the batch may have settled its debt
			invoiceRequest(ctx, p)
			if p.CustomerNumber == 0 {
				settleDebts(ctx, p) // a recovered invoice may bring credit notes
			}
			ctx.Tx().PutPaymentRequest(p)
		}
	}
	return hasInvoiceWork(ctx.Read())
}

// invoiceRequest puts the sold items of a request on an invoice, and has the invoice mailed. The caller writes the request.
func invoiceRequest(ctx *core.Context, p *registry.PaymentRequest) {
	if !p.AwaitsInvoice() || !canIssue(ctx.Read()) {
		return
	}
	books := ctx.Tx().Books()
	settings := ctx.Tx().SettingsInForce()
	month := ctx.Tx().Calendar().MonthOf(ctx.Now())
	sale := &store.DirectSale{
		Request:      p.Reference,
		Contact:      p.Contact,
		Customer:     p.Customer,
		Buyer:        BuyerOf(ctx.Read(), p),
		KeepUntil:    keepInvoiceUntil(ctx, p),
		HasFeesApart: ctx.Has(registry.LevelFeesApart),
	}
	sum := store.TaxedSum{SoldIn: month, Tax: p.Tax}
	for _, item := range p.Items {
		if item.AwaitsInvoice() {
			sale.Items = append(sale.Items, item)
			sum.Net = sum.Net.Plus(money.Of(item.NetMinor))
			sum.TaxAmount = sum.TaxAmount.Plus(money.Of(item.GrossMinor)).Minus(money.Of(item.NetMinor))
		}
	}
	invoice := adoptRecovered(ctx, p, sale)
	if invoice == nil {
		invoice = &store.Invoice{
			Registrar: p.Registrar,
			Currency:  p.Currency,
			Month:     month,
			Net:       sum.Net,
			Sums:      store.TaxedSums{sum},
			Direct:    sale,
			Details:   registry.BillingDetails{Tax: p.Tax, BuyerReference: p.Reference},
		}
		if rate := latestExchangeRate(settings, p.Currency, month); rate != "" && !sum.TaxAmount.IsZero() {
			invoice.TaxCurrency = settings.TaxCurrency
			invoice.ExchangeRate = rate
		}
		billing.Issue(ctx, &books, settings, invoice)
		ctx.Tx().PutBooks(&books)
		tellOfInvoice(ctx, p, invoice)
	}
	for n := range p.Items {
		if p.Items[n].AwaitsInvoice() {
			p.Items[n].Invoice = invoice.Sequence
		}
	}
	p.KeepUntil = core.Later(p.KeepUntil, sale.KeepUntil)
}

// latestExchangeRate returns the rate of the month, or else of the latest earlier month that has a rate. The
// invoice of a direct sale cannot wait for the end of its month.
func latestExchangeRate(settings *registry.BillingSettings, currency string, month registry.Month) string {
	var latest registry.Month
	for _, e := range settings.ExchangeRates {
		if e.Currency == currency && e.Month <= month {
			latest = max(latest, e.Month)
		}
	}
	rate, _ := settings.ExchangeRateOf(currency, latest)
	return rate
}

// keepInvoiceUntil returns until when an invoice keeps its buyer. The years count from the end of the present
// year, as they do in tax laws.
func keepInvoiceUntil(ctx *core.Context, p *registry.PaymentRequest) time.Time {
	years := 0
	for _, item := range p.Items {
		tld, _ := ctx.Tx().TLDOf(item.Name)
		years = max(years, policy.InvoiceYears(tld))
	}
	return time.Date(ctx.Tx().Calendar().Day(ctx.Now()).Year()+1+years, time.January, 1, 0, 0, 0, 0, time.UTC)
}

// BuyerOf returns the present name and address of a request's customer. If both the contact and the application
// are gone, an id stands in for the name.
func BuyerOf(tx *store.ReadTx, p *registry.PaymentRequest) registry.Party {
	var postal registry.PostalInfo
	if c := contactOf(tx, p); c != nil && len(c.Postal) > 0 {
		local := slices.IndexFunc(c.Postal, func(info registry.PostalInfo) bool { return info.Type == "loc" })
		postal = c.Postal[max(0, local)] // the first form, if there is no local form
	} else if application, found := tx.PortalRequest(p.Application); found && application.Holder != nil {
		postal = application.Holder.Postal
	}
	return registry.Party{
		Name:       cmp.Or(postal.Organization, postal.Name, string(p.Contact), p.Application),
		Street:     postal.Street,
		PostalCode: postal.PostalCode,
		City:       postal.City,
		Region:     postal.StateProvince,
		Country:    cmp.Or(postal.CountryCode, tx.SettingsInForce().Seller.Country),
	}
}

// contactOf returns the contact of a request, or nil. If the contact was deleted while a sale waits for its
// invoice, contactOf returns the contact's last version.
func contactOf(tx *store.ReadTx, p *registry.PaymentRequest) (last *registry.Contact) {
	if c, found := tx.Contact(p.Contact); found && c.ROID == p.Customer {
		return c
	}
	if p.Customer != "" && p.AwaitsInvoice() {
		tx.VersionsBack(p.Customer, math.MaxUint64, 0, func(v *store.Version) bool {
			if !v.Deleted {
				last = v.Contact()
			}
			return v.Deleted
		})
	}
	return last
}

// adoptRecovered gives a sale that is repeated after the restore of a backup the invoice that the sale had
// before, together with that invoice's credit notes. It returns the invoice, or nil if there is none.
func adoptRecovered(ctx *core.Context, p *registry.PaymentRequest, sale *store.DirectSale) *store.Invoice {
	i := recoveredInvoiceOf(ctx.Read(), p, nil)
	if i == nil {
		return nil
	}
	net, tax := ctx.Tx().UncreditedDirect(i)
	for _, note := range ctx.Tx().RequestInvoices(i.Direct.Request) {
		if note.Corrects == i.Number && note.Direct.Request != p.Reference {
			ctx.Tx().SetDirectSale(note, &store.DirectSale{Request: p.Reference})
		}
	}
	ctx.Tx().SetDirectSale(i, sale)
	addRefund(ctx, p, i.Gross().Minus(net).Minus(tax))
	return i
}

// recoveredInvoiceOf returns the recovered invoice that fits the uninvoiced sales of a request, or nil.
// It passes over the invoice numbers in isTaken.
func recoveredInvoiceOf(tx *store.ReadTx, p *registry.PaymentRequest, isTaken map[string]bool) *store.Invoice {
	var names []string
	var gross money.Amount
	for _, item := range p.Items {
		if item.AwaitsInvoice() {
			names = append(names, string(item.Name))
			gross = gross.Plus(money.Of(item.GrossMinor))
		}
	}
	digest := SaleDigest(BuyerOf(tx, p).Name, names)
	alike := slices.DeleteFunc(tx.InvoicesAwaiting(digest), func(i *store.Invoice) bool {
		return i.Registrar != p.Registrar || i.Currency != p.Currency || !MayBeRepeatedAt(i, p.CreatedAt)
	})
	for _, i := range append(tx.RequestInvoices(p.Reference), alike...) {
		awaitsSale := i.IsRecovered && i.Corrects == "" && len(i.Direct.Items) == 0
		if awaitsSale && i.Gross() == gross && !isTaken[i.Number] {
			return i
		}
	}
	return nil
}

// RepeatedSales returns the numbers of the recovered invoices that the next ticks will give to sales
// which wait for an invoice. It is no part of Apply.
func RepeatedSales(tx *store.ReadTx) map[string]bool {
	numbers := map[string]bool{}
	tx.EachPaymentRequest(store.RequestsToInvoice, func(p *registry.PaymentRequest) bool {
		if i := recoveredInvoiceOf(tx, p, numbers); i != nil {
			numbers[i.Number] = true
		}
		return true
	})
	return numbers
}

// SaleDigest returns a number that identifies a sale even if its request got another reference after the restore
// of a backup. The number is never 0.
func SaleDigest(buyer string, names []string) uint32 {
	sum := sha256.Sum256([]byte(unicode15.Lower(buyer) + "\n" + strings.Join(slices.Sorted(slices.Values(names)), " ")))
	return max(1, binary.BigEndian.Uint32(sum[:]))
}

// repeatedSaleDays is how long after its invoice a sale may be repeated. The time ends well before the next
// year's renewal, which has the same digest.
const repeatedSaleDays = 180

// MayBeRepeatedAt reports whether a new request made at that time can be for the sale of a recovered invoice.
func MayBeRepeatedAt(i *store.Invoice, at time.Time) bool {
	return at.Before(i.IssuedAt.AddDate(0, 0, repeatedSaleDays))
}

// Recover enters a lost invoice or credit note of a direct customer again, with its tax.
func (Customers) Recover(ctx *core.Context, books *store.Books, invoice *store.Invoice, c *fsmpb.RecoveredInvoice) {
	invoice.Month = min(invoice.Month, max(registry.MonthOf(invoice.IssuedAt), books.Closed.Add(1)))
	invoice.Direct = &store.DirectSale{Request: c.GetPaymentRequest()}
	invoice.TaxCurrency = c.GetTaxCurrency()
	invoice.ExchangeRate = c.GetExchangeRate()
	invoice.Sums = store.TaxedSums{
		{SoldIn: invoice.Month, Tax: invoice.Details.Tax, Net: invoice.Net, TaxAmount: invoice.TaxAmount},
	}
	corrected, isCorrection := ctx.Tx().Invoice(invoice.Corrects)
	if isCorrection {
		invoice.Sums[0].SoldIn = ctx.Tx().SoldIn(corrected)
	}
	if invoice.Corrects == "" {
		invoice.Direct.AwaitedDigest = c.GetSaleDigest()
		billing.AddInvoice(ctx, books, invoice)
		quoteInvoicedNames(ctx, invoice, c.GetNames())
		return
	}

	correctsDirectSale := isCorrection && corrected.Direct != nil
	if correctsDirectSale {
		// The corrected invoice may have moved to another request before its credit note is recovered.
		invoice.Direct.Request = corrected.Direct.Request
	}
	billing.AddInvoice(ctx, books, invoice)
	billing.BookCreditNote(ctx, invoice, &store.LedgerRow{Request: invoice.Direct.Request})
	p, found := ctx.Tx().PaymentRequest(invoice.Direct.Request)
	if found && correctsDirectSale && len(corrected.Direct.Items) > 0 {
		addRefund(ctx, p, invoice.Gross().Neg())
		checkSoon(ctx, p)
	}
}

// quoteInvoicedNames has a recovered invoice quote its names, as a payment does. The buyer was told that these names
// are paid, so the money that staff book again must not buy other names first.
//
// For example, a customer's spare 72.60 had brought back two.example for 12.10. After the restore of a backup, that
// name is not yet deleted. The money renews it, and does not restore one.example, which costs 72.60.
func quoteInvoicedNames(ctx *core.Context, invoice *store.Invoice, names []string) {
	tx := ctx.Read()
	quote := func(p *registry.PaymentRequest, name registry.DomainName) {
		if MayBeRepeatedAt(invoice, p.CreatedAt) {
			item := itemFor(p, name)
			item.Want = max(item.Want, registry.WantQuoted)
			checkSoon(ctx, p)
		}
	}
	var unasked unaskedNames
	for _, name := range names {
		d, found := tx.Domain(registry.DomainName(name))
		if !found {
			continue
		}
		holder, found := tx.Contact(d.Registrant)
		if !found {
			continue
		}
		buyer := BuyerOf(tx, &registry.PaymentRequest{Contact: holder.ID, Customer: holder.ROID})
		if SaleDigest(buyer.Name, names) == invoice.Direct.AwaitedDigest {
			unasked.visit(ctx, d, quote)
		}
	}
	unasked.offerAll(ctx, quote)
}

// Credit completes the credit note for a direct customer's invoice, and sets its total aside to be paid back.
func (Customers) Credit(ctx *core.Context, books *store.Books, invoice, note *store.Invoice, row *store.LedgerRow) error {
	p, found := ctx.Tx().PaymentRequest(invoice.Direct.Request)
	if !found || invoice.Direct.Customer == "" || !books.IssuesInvoices {
		return core.Refuse(registry.CodeStatusProhibits, "invoice", invoice.Number,
			"no valid credit note can be issued without the buyer of the invoice and %s", billing.InvoicingSettings)
	}
	net, tax := ctx.Tx().UncreditedDirect(invoice)
	sum := store.TaxedSum{SoldIn: ctx.Tx().SoldIn(invoice), Tax: invoice.Details.Tax, Net: note.Net}
	sum.TaxAmount = tax.Neg().Prorate(note.Net.Neg(), net, invoice.Unit)
	if !sum.Tax.Allows(sum.Net.Minor(), sum.TaxAmount.Minor()) {
		sum.TaxAmount = money.Max(tax.Neg(), sum.Net.Tax(sum.Tax, invoice.Unit))
	}
	sale := *invoice.Direct
	sale.Items = nil
	sale.KeepUntil = keepInvoiceUntil(ctx, p)
	note.Direct = &sale
	note.Details = invoice.Details
	note.Details.BuyerReference = p.Reference
	note.Sums = store.TaxedSums{sum}
	note.TaxCurrency = invoice.TaxCurrency
	note.ExchangeRate = invoice.ExchangeRate
	row.Request = p.Reference
	billing.Issue(ctx, books, ctx.Tx().SettingsInForce(), note)
	ctx.Tx().PutBooks(books)
	billing.BookCreditNote(ctx, note, row)
	addRefund(ctx, p, note.Gross().Neg())
	p.KeepUntil = core.Later(p.KeepUntil, sale.KeepUntil)
	checkSoon(ctx, p)
	if IsOfItsContact(ctx.Read(), p) {
		tellOfInvoice(ctx, p, note)
	}
	return nil
}

// requireDirectSalesClosed refuses to make the house registrar an ordinary registrar while closing a month would
// then invoice the registrar for what its customers have bought.
func requireDirectSalesClosed(ctx *core.Context, old, next *registry.Registrar) (err error) {
	if !old.House || next.House || !ctx.Has(registry.LevelDirectSales) {
		return nil
	}
	books := ctx.Tx().Books()
	first := ctx.Tx().FirstLedgerMonth()
	present := ctx.Tx().Calendar().MonthOf(ctx.Now())
	for month := present; err == nil && month >= first && month > books.Closed; month = month.Add(-1) {
		ctx.Tx().InvoicesOf(month, func(i *store.Invoice) bool {
			if i.Direct != nil && i.Registrar == old.ID && i.Corrects == "" {
				err = core.Refuse(registry.CodeStatusProhibits, "house", string(old.ID),
					"its direct sales of %s would be invoiced a second time; switch off direct.enabled and close that month first",
					month)
			}
			return err == nil
		})
	}
	ctx.Tx().EachPaymentRequest(store.RequestsToCheck, func(p *registry.PaymentRequest) bool {
		if err == nil && p.Registrar == old.ID && hasUnfinishedSale(p) {
			err = core.Refuse(registry.CodeStatusProhibits, "house", string(old.ID),
				"the direct sale %s waits for its review or its invoice; finish it and close its month first", p.Reference)
		}
		// A request with unfinished business is checked within the usual interval, so the later requests do not matter.
		return err == nil && !p.CheckAt.After(ctx.Now().Add(requestCheckInterval))
	})
	return err
}
