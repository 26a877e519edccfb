package invoice

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/house"
	"cadastre/internal/shellword"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// What helps staff with a payer's slip, and with their own.

// maxRowsAfterShare bounds the rows of a customer's account among which a share's sales are looked for.
const maxRowsAfterShare = 200

// SuggestedRequests returns the open requests whose references are one slip away from one in the text
// of a waiting payment. Each has the amount that it asks for.
func SuggestedRequests(tx *store.ReadTx, p *store.BankPayment) (suggested []PaymentShare) {
	for _, reference := range billing.NearReferences(p) {
		request, found := tx.PaymentRequest(reference)
		hasShare := slices.ContainsFunc(p.Shares, func(s store.BankShare) bool { return string(s.PaidFor) == reference })
		if !found || hasShare || request.Currency != p.Currency {
			continue
		}
		due := dueFor(tx, request)
		if due.IsPositive() {
			share := PaymentShare{To: reference, Amount: due.Format(p.Currency)}
			share.describe(request)
			suggested = append(suggested, share)
		}
	}
	return suggested
}

// dueFor returns what a request asks for, or else the one that has taken its place, as that for a
// restore does when a name is deleted.
func dueFor(tx *store.ReadTx, p *registry.PaymentRequest) money.Amount {
	due := house.StandingOf(tx, p).Due
	for _, item := range p.Items {
		d, found := tx.Domain(item.Name)
		if due.IsPositive() || !found {
			continue
		}
		open := house.OpenRequestOf(tx, d)
		if open != nil && open.CustomerNumber == p.CustomerNumber {
			due = house.StandingOf(tx, open).Due
		}
	}
	return due
}

// suggestionText continues the reason why a payment waits.
func (p *BankPayment) suggestionText() string {
	var labels []string
	for _, share := range p.Suggested {
		labels = append(labels, share.Label())
	}
	switch len(labels) {
	case 0:
		return ""
	case 1:
		return "; it may mean " + labels[0]
	default:
		return "; it may mean " + strings.Join(labels, " or ") + ", so ask the payer"
	}
}

// Asked says in a sentence what the request asks for.
func (r *PaymentRequest) Asked() string {
	var items []string
	for _, item := range r.Items {
		if item.State == string(registry.ItemOpen) {
			items = append(items, fmt.Sprintf("%s %s (%dy, %s)", item.Operation, item.Name, item.Years, item.Price))
		}
	}
	if len(items) == 0 {
		items = r.Names()
	}
	what := strings.Join(items, ", ")
	if r.State != RequestUnpaid {
		return fmt.Sprintf("%s is %s, and asks for nothing: %s.", r.Reference, r.State, what)
	}
	return fmt.Sprintf("%s asks for %s %s: %s.", r.Reference, r.Due, r.Currency, what)
}

// Purchase is an invoice that a direct customer has got since a share was booked to her.
type Purchase struct {
	Invoice string   `json:"invoice"`
	Request string   `json:"payment_request"`
	Names   []string `json:"names"`
	Net     string   `json:"net" doc:"What credit notes have left of it, without tax."`
	Tax     string   `json:"tax" doc:"The tax on that."`
}

// purchasesSince returns those of a request's customer after a ledger row: first those of the request
// itself, and then the oldest.
func purchasesSince(tx *store.ReadTx, request *registry.PaymentRequest, after uint64) (purchases []Purchase) {
	firstSale := map[string]time.Time{}
	references := []string{request.Reference}
	read := 0
	tx.AccountRowsAfter(store.CreditAccount(request.CustomerNumber), after, func(row *store.LedgerRow) bool {
		isSale := row.Kind == store.LedgerCustomerSale && row.Currency == request.Currency
		if isSale && firstSale[row.Request].IsZero() {
			firstSale[row.Request] = row.At
			if row.Request != request.Reference {
				references = append(references, row.Request)
			}
		}
		read++
		return read < maxRowsAfterShare
	})
	for _, reference := range references {
		since, hasSale := firstSale[reference]
		for _, i := range tx.RequestInvoices(reference) {
			net, tax := tx.UncreditedDirect(i)
			if !hasSale || i.Corrects != "" || i.IssuedAt.Before(since) || !net.IsPositive() {
				continue
			}
			purchase := Purchase{Invoice: i.Number, Request: reference, Names: []string{}, Net: net.Format(i.Currency), Tax: tax.Format(i.Currency)}
			for _, item := range i.Direct.Items {
				purchase.Names = append(purchase.Names, string(item.Name))
			}
			purchases = append(purchases, purchase)
		}
	}
	return purchases
}

// creditNotesFor returns a sentence with the command of each credit note that it takes to cancel a debt.
func creditNotesFor(debt money.Amount, currency string, purchases []Purchase) (sentences []string) {
	var credited []string
	for _, p := range purchases {
		if !debt.IsPositive() || slices.Contains(credited, p.Invoice) {
			continue
		}
		net := writtenAmount(p.Net, currency)
		tax := writtenAmount(p.Tax, currency)
		cancelled := money.Min(debt, net.Plus(tax))
		command := fmt.Sprintf("cadastre billing credit %s --invoice %s", p.Request, shellword.Quote(p.Invoice))
		if cancelled.Less(net.Plus(tax)) {
			command += fmt.Sprintf(" --amount %s --currency %s", netCovering(debt, net, tax, currency).Format(currency), currency)
		}
		sentences = append(sentences,
			fmt.Sprintf("If the customer did not order %s, this credit note cancels %s of the debt: %s --reason 'Payment assigned in error'",
				strings.Join(p.Names, ", "), cancelled.FormatWithCurrency(currency), command))
		credited = append(credited, p.Invoice)
		debt = debt.Minus(cancelled)
	}
	return sentences
}

// netCovering returns the least part of an invoice's net amount that covers a debt with its tax.
func netCovering(debt, net, tax money.Amount, currency string) money.Amount {
	unit := registry.UnitOf(currency)
	part := net.Prorate(debt, net.Plus(tax), unit)
	withTax := part.Plus(tax.Prorate(part, net, unit))
	return part.Plus(debt.Minus(withTax).AtLeastZero())
}
