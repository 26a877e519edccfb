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

// A sale never waits for its invoice. After a restore, the invoice follows once staff have said which
// numbers are taken.

func canIssue(tx *store.ReadTx) bool {
	books := tx.Books()
	return books.IssuesInvoices && !books.IsStopped
}

func hasInvoiceWork(tx *store.ReadTx) bool {
	return len(tx.PaymentRequests(store.RequestsToInvoice, 1)) > 0 && canIssue(tx) || len(tx.InvoicesPastKeeping(1)) > 0
}

// continueDirectInvoices issues the invoices that had to wait, and removes the buyers from old ones. It
// reports whether there is more to do.
func continueDirectInvoices(ctx *core.Context) bool {
	for _, i := range ctx.Tx().InvoicesPastKeeping(ctx.Bound(tickSalesLimit)) {
		ctx.Tx().RemoveBuyer(i)
	}
	if canIssue(ctx.Read()) {
		for _, listed := range ctx.Tx().PaymentRequests(store.RequestsToInvoice, ctx.Bound(tickSalesLimit)) {
			p, _ := ctx.Tx().PaymentRequest(listed.Reference) // the one before may have settled its debt
			if invoiceRequest(ctx, p); p.CustomerNumber == 0 {
				settleDebts(ctx, p) // a recovered invoice may bring credit notes
			}
			ctx.Tx().PutPaymentRequest(p)
		}
	}
	return hasInvoiceWork(ctx.Read())
}

// invoiceRequest puts what is sold on an invoice, and has that mailed. The caller writes the request.
func invoiceRequest(ctx *core.Context, p *registry.PaymentRequest) {
	if !p.AwaitsInvoice() || !canIssue(ctx.Read()) {
		return
	}
	books, settings, month := ctx.Tx().Books(), ctx.Tx().SettingsInForce(), ctx.Tx().Calendar().MonthOf(ctx.Now())
	sale := &store.DirectSale{Request: p.Reference, Contact: p.Contact, Customer: p.Customer, Buyer: BuyerOf(ctx.Read(), p), KeepUntil: keepInvoiceUntil(ctx, p)}
	sum := store.TaxedSum{SoldIn: month, Tax: p.Tax}
	for _, item := range p.Items {
		if item.AwaitsInvoice() {
			sale.Items, sum.Net, sum.TaxAmount = append(sale.Items, item), sum.Net.Plus(money.Of(item.NetMinor)), sum.TaxAmount.Plus(money.Of(item.GrossMinor)).Minus(money.Of(item.NetMinor))
		}
	}
	invoice := adoptRecovered(ctx, p, sale)
	if invoice == nil {
		invoice = &store.Invoice{
			Registrar: p.Registrar, Currency: p.Currency, Month: month, Net: sum.Net, Sums: store.TaxedSums{sum}, Direct: sale,
			Details: registry.BillingDetails{Tax: p.Tax, BuyerReference: p.Reference},
		}
		if rate := latestExchangeRate(settings, p.Currency, month); rate != "" && !sum.TaxAmount.IsZero() {
			invoice.TaxCurrency, invoice.ExchangeRate = settings.TaxCurrency, rate
		}
		billing.Issue(ctx, &books, settings, invoice)
		ctx.Tx().PutBooks(&books)
		tellCustomer(ctx, p, registry.NoticeReceipt, invoice.Number, "")
	}
	for n := range p.Items {
		if p.Items[n].AwaitsInvoice() {
			p.Items[n].Invoice = invoice.Sequence
		}
	}
	p.KeepUntil = core.Later(p.KeepUntil, sale.KeepUntil)
}

// latestExchangeRate falls back on an earlier month, because these invoices cannot wait for the end of theirs.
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

// keepInvoiceUntil counts from the end of the present year, as tax laws do.
func keepInvoiceUntil(ctx *core.Context, p *registry.PaymentRequest) time.Time {
	years := 0
	for _, item := range p.Items {
		tld, _ := ctx.Tx().TLDOf(item.Name)
		years = max(years, policy.InvoiceYears(tld))
	}
	return time.Date(ctx.Tx().Calendar().Day(ctx.Now()).Year()+1+years, time.January, 1, 0, 0, 0, 0, time.UTC)
}

// BuyerOf returns the present name and address of a request's customer. Without a contact or an application, only an id is left.
func BuyerOf(tx *store.ReadTx, p *registry.PaymentRequest) registry.Party {
	var postal registry.PostalInfo
	if c := contactOf(tx, p); c != nil && len(c.Postal) > 0 {
		postal = c.Postal[max(0, slices.IndexFunc(c.Postal, func(info registry.PostalInfo) bool { return info.Type == "loc" }))]
	} else if application, found := tx.PortalRequest(p.Application); found && application.Holder != nil {
		postal = application.Holder.Postal
	}
	return registry.Party{
		Name: cmp.Or(postal.Organization, postal.Name, string(p.Contact), p.Application), Street: postal.Street, PostalCode: postal.PostalCode, City: postal.City,
		Region: postal.StateProvince, Country: cmp.Or(postal.CountryCode, tx.SettingsInForce().Seller.Country),
	}
}

// contactOf returns the contact of a request, or nil. While a sale waits for its invoice, the last version of a deleted one counts too.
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

// adoptRecovered gives a sale that is repeated after a restore the invoice that it had before, with the
// credit notes for that. It returns nil if there is none.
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

// recoveredInvoiceOf returns the recovered invoice for those items of a request that await one, or nil.
// It passes over the numbers in isTaken.
func recoveredInvoiceOf(tx *store.ReadTx, p *registry.PaymentRequest, isTaken map[string]bool) *store.Invoice {
	var names []string
	var gross money.Amount
	for _, item := range p.Items {
		if item.AwaitsInvoice() {
			names, gross = append(names, string(item.Name)), gross.Plus(money.Of(item.GrossMinor))
		}
	}
	alike := slices.DeleteFunc(tx.InvoicesAwaiting(SaleDigest(BuyerOf(tx, p).Name, names)), func(i *store.Invoice) bool {
		return i.Registrar != p.Registrar || i.Currency != p.Currency || !MayBeRepeatedAt(i, p.CreatedAt)
	})
	for _, i := range append(tx.RequestInvoices(p.Reference), alike...) {
		if i.IsRecovered && i.Corrects == "" && len(i.Direct.Items) == 0 && i.Gross() == gross && !isTaken[i.Number] {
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

// SaleDigest recognises a sale whose request got another reference after a restore. It is never 0.
func SaleDigest(buyer string, names []string) uint32 {
	sum := sha256.Sum256([]byte(unicode15.Lower(buyer) + "\n" + strings.Join(slices.Sorted(slices.Values(names)), " ")))
	return max(1, binary.BigEndian.Uint32(sum[:]))
}

// repeatedSaleDays ends well before the next year's renewal, which has the same digest.
const repeatedSaleDays = 180

// MayBeRepeatedAt reports whether a new request made at that time can be for the sale of a recovered invoice.
func MayBeRepeatedAt(i *store.Invoice, at time.Time) bool {
	return at.Before(i.IssuedAt.AddDate(0, 0, repeatedSaleDays))
}

// Recover enters a lost document of a direct customer again, with its tax.
func (Customers) Recover(ctx *core.Context, books *store.Books, invoice *store.Invoice, c *fsmpb.RecoveredInvoice) {
	invoice.Month = min(invoice.Month, max(registry.MonthOf(invoice.IssuedAt), books.Closed.Add(1)))
	invoice.Direct, invoice.TaxCurrency, invoice.ExchangeRate = &store.DirectSale{Request: c.GetPaymentRequest()}, c.GetTaxCurrency(), c.GetExchangeRate()
	invoice.Sums = store.TaxedSums{{SoldIn: invoice.Month, Tax: invoice.Details.Tax, Net: invoice.Net, TaxAmount: invoice.TaxAmount}}
	corrected, isCorrection := ctx.Tx().Invoice(invoice.Corrects)
	if isCorrection {
		invoice.Sums[0].SoldIn = ctx.Tx().SoldIn(corrected)
	}
	if invoice.Corrects == "" {
		invoice.Direct.AwaitedDigest = c.GetSaleDigest()
	} else if isCorrection && corrected.Direct != nil { // the invoice may have moved to another request between the two
		invoice.Direct.Request = corrected.Direct.Request
	}
	if billing.AddInvoice(ctx, books, invoice); invoice.Corrects == "" {
		return
	}
	billing.BookCreditNote(ctx, invoice, &store.LedgerRow{Request: invoice.Direct.Request})
	if p, found := ctx.Tx().PaymentRequest(invoice.Direct.Request); found && isCorrection && corrected.Direct != nil && len(corrected.Direct.Items) > 0 {
		addRefund(ctx, p, invoice.Gross().Neg())
		checkSoon(ctx, p)
	}
}

// Credit completes the credit note for a direct customer's invoice, and sets its total aside to be paid back.
func (Customers) Credit(ctx *core.Context, books *store.Books, invoice, note *store.Invoice, row *store.LedgerRow) error {
	p, found := ctx.Tx().PaymentRequest(invoice.Direct.Request)
	if !found || invoice.Direct.Customer == "" || !books.IssuesInvoices {
		return core.Refuse(registry.CodeStatusProhibits, "invoice", invoice.Number, "no valid credit note can be issued without the buyer of the invoice and %s", billing.InvoicingSettings)
	}
	net, tax := ctx.Tx().UncreditedDirect(invoice)
	sum := store.TaxedSum{SoldIn: ctx.Tx().SoldIn(invoice), Tax: invoice.Details.Tax, Net: note.Net}
	if sum.TaxAmount = tax.Neg().Prorate(note.Net.Neg(), net, invoice.Unit); !sum.Tax.Allows(sum.Net.Minor(), sum.TaxAmount.Minor()) {
		sum.TaxAmount = money.Max(tax.Neg(), sum.Net.Tax(sum.Tax, invoice.Unit))
	}
	sale := *invoice.Direct
	sale.Items, sale.KeepUntil = nil, keepInvoiceUntil(ctx, p)
	note.Direct, note.Details, note.Sums, note.TaxCurrency, note.ExchangeRate = &sale, invoice.Details, store.TaxedSums{sum}, invoice.TaxCurrency, invoice.ExchangeRate
	note.Details.BuyerReference, row.Request = p.Reference, p.Reference
	billing.Issue(ctx, books, ctx.Tx().SettingsInForce(), note)
	ctx.Tx().PutBooks(books)
	billing.BookCreditNote(ctx, note, row)
	addRefund(ctx, p, note.Gross().Neg())
	p.KeepUntil = core.Later(p.KeepUntil, sale.KeepUntil)
	checkSoon(ctx, p)
	if IsOfItsContact(ctx.Read(), p) {
		tellCustomer(ctx, p, registry.NoticeReceipt, note.Number, "")
	}
	return nil
}

// requireDirectSalesClosed refuses to make the house registrar an ordinary one while a closing would
// then invoice it for what its customers have bought.
func requireDirectSalesClosed(ctx *core.Context, old, next *registry.Registrar) (err error) {
	if !old.House || next.House || !ctx.Has(registry.LevelDirectSales) {
		return nil
	}
	books := ctx.Tx().Books()
	first := ctx.Tx().FirstLedgerMonth()
	for month := ctx.Tx().Calendar().MonthOf(ctx.Now()); err == nil && month >= first && month > books.Closed; month = month.Add(-1) {
		ctx.Tx().InvoicesOf(month, func(i *store.Invoice) bool {
			if i.Direct != nil && i.Registrar == old.ID && i.Corrects == "" {
				err = core.Refuse(registry.CodeStatusProhibits, "house", string(old.ID),
					"its direct sales of %s would be invoiced a second time; switch off direct.enabled and close that month first", month)
			}
			return err == nil
		})
	}
	ctx.Tx().EachPaymentRequest(store.RequestsToCheck, func(p *registry.PaymentRequest) bool {
		if err == nil && p.Registrar == old.ID && (p.AwaitsInvoice() || p.Has(registry.ItemInReview)) {
			err = core.Refuse(registry.CodeStatusProhibits, "house", string(old.ID),
				"the direct sale %s waits for its review or its invoice; finish it and close its month first", p.Reference)
		}
		return err == nil && !p.CheckAt.After(ctx.Now().Add(requestCheckInterval)) // later ones are done with
	})
	return err
}
