package invoice

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// The states of a PaymentRequest.
const (
	RequestUnpaid = "unpaid"
	RequestPaid   = "paid"
	RequestDone   = "done"
	RequestVoid   = "void"
)

// PaymentRequest is what a direct customer was asked to pay, and what became of it. It has no personal data.
type PaymentRequest struct {
	Reference   string           `json:"reference"`
	State       string           `json:"state" enum:"unpaid,paid,done,void" doc:"A paid one waits for a review, a transfer, the end of a freeze or, if credit covers it, the expiry of its names."`
	Customer    uint64           `json:"customer,omitempty" doc:"The number of the customer whose account pays for it."`
	Contact     string           `json:"contact,omitempty" doc:"The registrant. An applicant is none yet."`
	Application string           `json:"application,omitempty"`
	CreatedOn   string           `json:"created_on"`
	PayBy       string           `json:"pay_by,omitempty" doc:"The next day on which a name expires or is lost, or the request lapses."`
	Currency    string           `json:"currency"`
	Due         string           `json:"due" doc:"What is still to be paid, with tax and less the customer's credit."`
	Balance     string           `json:"balance" doc:"The customer's money that has bought nothing, shown with their request that was paid last. It is negative if a payment was taken back after its sale."`
	Reserved    string           `json:"reserved,omitempty" doc:"The part of the balance that pays for orders which have to wait, or keeps names until the customer chooses. If you pay it back, those names can be lost."`
	Items       []RequestItem    `json:"items"`
	Payments    []RequestPayment `json:"payments"`
	Invoices    []Invoice        `json:"invoices"`
	Held        []UnpaidName     `json:"held,omitempty" doc:"Its names that wait for staff: they have outlasted their deadline, or are paid and refused."`
	CanCancel   bool             `json:"cancellable,omitempty" doc:"It is an unpaid order, which staff or the customer can cancel."`
	Order       string           `json:"order,omitempty" doc:"The customer's unpaid order for some of its names. The customer is asked to pay that order instead."`
}

// RequestItem is a registry.PaymentItem as the command line and the API show it.
type RequestItem struct {
	Operation string `json:"operation" enum:"create,renew,restore"`
	Name      string `json:"name"`
	Years     uint32 `json:"years"`
	Price     string `json:"price" doc:"With tax."`
	Fee       string `json:"fee,omitempty" doc:"The part of the price that is a restore fee."`
	State     string `json:"state" enum:"open,review,done,void"`
	Refusal   string `json:"refusal,omitempty" doc:"Why the rules refused it although it was paid."`
	Waived    string `json:"waived,omitempty" doc:"What staff have taken off the price."`
	Withdrawn string `json:"withdrawn,omitempty" enum:"replaced,cancelled" doc:"Why it is void. A payment of its price still buys one that a later order has replaced."`
}

// RequestPayment is money that came or went with the reference of a request.
type RequestPayment struct {
	Row         uint64 `json:"row" doc:"Its row in the ledger of the house registrar."`
	Day         string `json:"day"`
	Amount      string `json:"amount" doc:"It is negative for a repayment or a reversal."`
	Reference   string `json:"reference,omitempty" doc:"That of the bank or the payment provider."`
	BankPayment uint64 `json:"bank_payment,omitempty" doc:"Its number among the payments of bank statements, if it came from one."`
}

// StateOf returns the state of the request p with the standing s: RequestUnpaid, RequestPaid,
// RequestDone or RequestVoid.
func StateOf(p *registry.PaymentRequest, s house.Standing) string {
	switch {
	case s.Due.IsPositive():
		return RequestUnpaid
	case s.IsCovered() || p.Has(registry.ItemInReview):
		return RequestPaid
	case p.Has(registry.ItemDone):
		return RequestDone
	default:
		return RequestVoid
	}
}

// reservedText returns the reserved credit in the account of a request, or "" if there is none.
func reservedText(tx *store.ReadTx, p *registry.PaymentRequest) string {
	reserved := house.ReservedCredit(tx, p)
	if reserved.IsZero() {
		return ""
	}
	return reserved.Format(p.Currency)
}

// Repayable returns what can be paid back of a customer's money without costing them a name, or "" if nothing can.
// The amounts are written as in a PaymentRequest or a CustomerAccount.
func Repayable(has, reserved, currency string) string {
	free := writtenAmount(has, currency).Minus(writtenAmount(cmp.Or(reserved, "0"), currency))
	if !free.IsPositive() {
		return ""
	}
	return free.Format(currency)
}

// Remarks returns the sentences that staff should read beside the request.
func (r *PaymentRequest) Remarks() (sentences []string) {
	for _, h := range r.Held {
		sentences = append(sentences, h.Sentence())
	}
	if r.Order != "" {
		sentences = append(sentences, "The customer is asked to pay the order "+r.Order+" instead of "+r.Reference+".")
	}
	if r.Reserved != "" {
		sentences = append(sentences, "Do not pay back "+r.Reserved+" "+r.Currency+" of the balance of "+r.Reference+": names wait with that money.")
	}
	return sentences
}

// RequestOf describes a request.
func RequestOf(tx *store.ReadTx, p *registry.PaymentRequest) PaymentRequest {
	bill, amount, calendar := BillOf(tx, p), registry.UnitOf(p.Currency).Format, tx.Calendar()
	r := PaymentRequest{
		Reference: p.Reference, State: StateOf(p, bill.Standing), Contact: string(p.Contact), Application: p.Application, Currency: p.Currency,
		CreatedOn: calendar.Day(p.CreatedAt).Format(time.DateOnly), Due: amount(bill.Due.Minor()), Balance: amount(bill.Balance.Minor()),
		Customer: p.CustomerNumber, Held: HeldNamesOf(tx, p), Payments: []RequestPayment{}, Invoices: []Invoice{},
	}
	if p.ShowsAccount {
		r.Reserved = reservedText(tx, p)
	}
	if r.State == RequestUnpaid {
		r.PayBy = calendar.Day(bill.PayBy).Format(time.DateOnly)
		r.CanCancel = house.CanCancel(tx, p)
		if order := UnpaidOrderBeside(tx, p, bill); order != nil {
			r.Order = order.Reference
		}
	}
	for _, item := range p.Items {
		if item.State == registry.ItemOpen && !slices.Contains(bill.Items, item) {
			item.State = registry.ItemVoid
		}
		shown := RequestItem{Operation: string(item.Operation), Name: string(item.Name), Years: item.Years, Price: amount(item.GrossMinor), State: string(item.State)}
		if item.Refusal != 0 {
			shown.Refusal = item.Refusal.Error()
		}
		if item.State == registry.ItemVoid {
			shown.Withdrawn = string(item.Withdrawal)
		}
		if item.FeeMinor != 0 {
			shown.Fee = amount(item.FeeMinor)
		}
		if item.WaivedMinor != 0 {
			shown.Waived = amount(item.WaivedMinor)
		}
		r.Items = append(r.Items, shown)
	}
	for _, row := range tx.RequestPayments(p.Reference) {
		bankPayment := tx.BankPaymentOfRow(row)
		if row.To == store.AccountBank {
			row.Amount = row.Amount.Neg()
		}
		day := cmp.Or(row.BookedOn, calendar.Day(row.At)).Format(time.DateOnly)
		r.Payments = append(r.Payments, RequestPayment{row.Number, day, amount(row.Amount.Minor()), row.Reference, bankPayment})
	}
	for _, i := range tx.RequestInvoices(p.Reference) {
		r.Invoices = append(r.Invoices, Summary(i))
	}
	return r
}

// Names returns the domain names of the request's items.
func (r *PaymentRequest) Names() (names []string) {
	for _, item := range r.Items {
		names = append(names, item.Name)
	}
	return names
}

// OffersChoice reports whether the customer may want only some of the request's names, or has to say that they want one.
func (r *PaymentRequest) OffersChoice() bool {
	open := 0
	for _, item := range r.Items {
		if item.State == string(registry.ItemOpen) && item.Operation != string(registry.OperationCreate) {
			open++
		}
	}
	isStanding := r.State == RequestUnpaid && !r.CanCancel
	return (isStanding && open > 1) || slices.ContainsFunc(r.Held, func(h UnpaidName) bool { return h.AwaitsChoice })
}

// Booking returns the command that books a payment to the request, or a repayment. The amount is above zero for both.
func (r *PaymentRequest) Booking(book *fsmpb.BillingBook, amount string, isRepayment bool) (*fsmpb.Command, error) {
	minor, err := registry.ParseAmount(amount, cmp.Or(book.GetCurrency(), r.Currency))
	if err != nil || minor <= 0 {
		return nil, cmp.Or(err, refuse(registry.CodeParameterRange, "amount", amount, "want an amount above zero"))
	}
	if isRepayment {
		minor = -minor
	}
	book.Registrar = r.Reference
	book.Kind = billing.BookPayment
	book.AmountMinor = minor
	book.Currency = cmp.Or(book.GetCurrency(), r.Currency)
	return &fsmpb.Command{Body: &fsmpb.Command_BillingBook{BillingBook: book}}, nil
}

// IsPartlyPaid reports whether the request has a shortfall that staff can waive.
func (r *PaymentRequest) IsPartlyPaid() bool {
	covered := writtenAmount(r.Due, r.Currency).Neg()
	for _, item := range r.Items {
		if item.State == string(registry.ItemOpen) {
			covered = covered.Plus(writtenAmount(item.Price, r.Currency))
		}
	}
	return r.State == RequestUnpaid && covered.IsPositive()
}

// RestoreFee returns the fee in what the request still has to sell, or "" if there is none.
func (r *PaymentRequest) RestoreFee() string {
	var fee money.Amount
	for _, item := range r.Items {
		if item.State == string(registry.ItemOpen) && item.Fee != "" {
			fee = fee.Plus(writtenAmount(item.Fee, r.Currency))
		}
	}
	if fee.IsZero() {
		return ""
	}
	return fee.Format(r.Currency)
}

// Waiver returns the command that waives the shortfall or the restore fee of the request. amount must be
// equal to one of them.
func (r *PaymentRequest) Waiver(amount string) (*fsmpb.Command, error) {
	minor, err := registry.ParseAmount(amount, r.Currency)
	if err != nil {
		return nil, err
	}
	waive := &fsmpb.BillingWaive{PaymentRequest: r.Reference, AmountMinor: minor}
	return &fsmpb.Command{Body: &fsmpb.Command_BillingWaive{BillingWaive: waive}}, nil
}

// Cancellation returns the command that cancels the order with a reference, as people type it.
func Cancellation(reference string) *fsmpb.Command {
	return &fsmpb.Command{Body: &fsmpb.Command_BillingCancel{BillingCancel: &fsmpb.BillingCancel{PaymentRequest: TypedPayer(reference)}}}
}

// TypedPayer returns text in the stored form if it is the reference of a payment request, however
// it was spaced or capitalised. Any other text is returned unchanged.
func TypedPayer(text string) string {
	if reference := strings.ToUpper(strings.Join(strings.Fields(text), "")); registry.IsRequestReference(reference) {
		return reference
	}
	return text
}
