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

// SuggestedRequests returns the open requests whose references are one slip away from one in the text
// of a waiting payment. If there are none, it returns the rival orders for a name in the text. Each has
// the amount that it asks for.
func SuggestedRequests(tx *store.ReadTx, p *store.BankPayment) []PaymentShare {
	if near := describeUnpaid(tx, p, billing.NearReferences(p)); len(near) > 0 {
		return near
	}
	return describeUnpaid(tx, p, findRivalOrders(tx, p))
}

// maxRivalOrders bounds the orders that a payment's row names.
const maxRivalOrders = 5

// findRivalOrders returns the references of the orders for the first name in a payment's text that
// several customers want to register.
func findRivalOrders(tx *store.ReadTx, p *store.BankPayment) (references []string) {
	if p.Doubt != store.DoubtNoReference {
		return nil
	}
	for _, name := range findNames(p.Text) {
		orders := tx.PaymentRequests(store.RequestsForNew(name), maxRivalOrders)
		isRival := func(order *registry.PaymentRequest) bool { return order.CustomerNumber != orders[0].CustomerNumber }
		if slices.ContainsFunc(orders, isRival) {
			for _, order := range orders {
				references = append(references, order.Reference)
			}
			return references
		}
	}
	return nil
}

// describeUnpaid returns those of the requests that a payment can still pay.
func describeUnpaid(tx *store.ReadTx, p *store.BankPayment, references []string) (suggested []PaymentShare) {
	for _, reference := range references {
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
			items = append(items, describeItem(&item))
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

// describeItem returns a text such as "register shop.example (1 year, 24.20)".
func describeItem(item *RequestItem) string {
	verb := strings.Replace(item.Operation, "create", "register", 1)
	switch item.Years {
	case 0:
		return fmt.Sprintf("%s %s (%s)", verb, item.Name, item.Price)
	case 1:
		return fmt.Sprintf("%s %s (1 year, %s)", verb, item.Name, item.Price)
	default:
		return fmt.Sprintf("%s %s (%d years, %s)", verb, item.Name, item.Years, item.Price)
	}
}

// ShareDebt is what one request of a direct customer owes if a share is taken back.
type ShareDebt struct {
	Request   string     `json:"payment_request"`
	Amount    string     `json:"amount"`
	Purchases []Purchase `json:"purchases" doc:"The request's invoices, first those that are newer than the share. A credit note for one cancels the debt."`
}

// Purchase is an invoice of a direct customer that credit notes have not wholly cancelled.
type Purchase struct {
	Invoice string   `json:"invoice"`
	Names   []string `json:"names"`
	Net     string   `json:"net" doc:"What credit notes have left of it, without tax."`
	Tax     string   `json:"tax" doc:"The tax on that."`
}

// foreseeDebts fills in the debts that taking back a share leaves. It does nothing unless the share is money that
// came in, and the customer's requests can have debts of their own.
func (s *PaymentShare) foreseeDebts(tx *store.ReadTx, request *registry.PaymentRequest) {
	payment, found := tx.LedgerRow(s.Row)
	isIncoming := found && payment.From == store.AccountBank
	if !isIncoming || request.CustomerNumber == 0 || tx.FeatureLevel() < registry.LevelMistakenDebt {
		return
	}
	var total money.Amount
	for _, debt := range house.DebtsWithout(tx, request, payment) {
		owed := debt.Amount.Minus(debt.Credited)
		if owed.IsPositive() {
			total = total.Plus(owed)
			s.Debts = append(s.Debts, ShareDebt{
				Request:   debt.Request,
				Amount:    owed.Format(request.Currency),
				Purchases: purchasesOf(tx, debt.Request, payment.At),
			})
		}
	}
	s.Debt = total.Format(request.Currency)
}

// purchasesOf returns the purchases of a request. Those from the given time on come first.
func purchasesOf(tx *store.ReadTx, reference string, since time.Time) []Purchase {
	newer := []Purchase{}
	var older []Purchase
	for _, i := range tx.RequestInvoices(reference) {
		net, tax := tx.UncreditedDirect(i)
		if i.Corrects != "" || !net.IsPositive() {
			continue
		}
		purchase := Purchase{Invoice: i.Number, Names: []string{}, Net: net.Format(i.Currency), Tax: tax.Format(i.Currency)}
		for _, item := range i.Direct.Items {
			purchase.Names = append(purchase.Names, string(item.Name))
		}
		if i.IssuedAt.Before(since) {
			older = append(older, purchase)
		} else {
			newer = append(newer, purchase)
		}
	}
	return append(newer, older...)
}

// MistakeReason is the reason of a Remedy.
const MistakeReason = "Payment assigned in error"

// Remedy is a credit note that cancels a debt which staff have caused by a wrong assignment.
type Remedy struct {
	Request, Invoice, Currency string
	// Net is the amount of the credit note, or "" for all that is left of the invoice.
	Net string
	// Sentence says when it is right and what it cancels. It has no full stop.
	Sentence string
}

func (r *Remedy) command() string {
	command := fmt.Sprintf("cadastre billing credit %s --invoice %s", r.Request, shellword.Quote(r.Invoice))
	if r.Net != "" {
		command += fmt.Sprintf(" --amount %s --currency %s", r.Net, r.Currency)
	}
	return command + " --reason " + shellword.Quote(MistakeReason)
}

// creditNotesFor returns the credit notes that it takes to cancel the debts. Several shares may
// leave debts on one request.
func creditNotesFor(debts []ShareDebt, currency string) (remedies []Remedy) {
	owed := map[string]money.Amount{}
	for _, debt := range debts {
		owed[debt.Request] = owed[debt.Request].Plus(writtenAmount(debt.Amount, currency))
	}
	for _, debt := range debts {
		left := owed[debt.Request]
		delete(owed, debt.Request)
		for _, p := range debt.Purchases {
			if !left.IsPositive() {
				break
			}
			net := writtenAmount(p.Net, currency)
			tax := writtenAmount(p.Tax, currency)
			cancelled := money.Min(left, net.Plus(tax))
			r := Remedy{Request: debt.Request, Invoice: p.Invoice, Currency: currency}
			if cancelled.Less(net.Plus(tax)) {
				r.Net = netCovering(left, net, tax, currency).Format(currency)
			}
			r.Sentence = fmt.Sprintf("If the customer did not order %s, a credit note cancels %s of the debt",
				strings.Join(p.Names, ", "), cancelled.FormatWithCurrency(currency))
			remedies = append(remedies, r)
			left = left.Minus(cancelled)
		}
	}
	return remedies
}

// netCovering returns the least part of an invoice's net amount that covers a debt with its tax.
func netCovering(debt, net, tax money.Amount, currency string) money.Amount {
	unit := registry.UnitOf(currency)
	part := net.Prorate(debt, net.Plus(tax), unit)
	withTax := part.Plus(tax.Prorate(part, net, unit))
	return part.Plus(debt.Minus(withTax).AtLeastZero())
}
