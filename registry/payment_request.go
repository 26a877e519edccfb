package registry

import (
	"slices"
	"strings"
	"time"
)

// The kinds of notices to direct customers. Their subject is the reference of a request, or the
// number of an invoice.
const (
	NoticePayment = "payment"
	NoticeCredit  = "credit"
	NoticeReceipt = "receipt"
)

// RequestReferenceLength is more than the id of a registrar can have.
const RequestReferenceLength = 20

// RequestReference returns the creditor reference (ISO 11649) of a payment request. It follows from
// what is asked for, so a request that a restore has lost gets the same one when it is made again.
func RequestReference(subject string) string {
	return creditorReference("payment request " + subject)
}

// IsRequestReference reports whether the text has the form that RequestReference gives.
func IsRequestReference(text string) bool {
	return len(text) == RequestReferenceLength && strings.HasPrefix(text, "RF") && Mod97(text) == 1
}

// ItemState is how far an item of a payment request has come. Stored.
type ItemState string

// The states.
const (
	ItemOpen ItemState = "open"
	// ItemInReview is paid, and its registration waits for manual review.
	ItemInReview ItemState = "review"
	ItemDone     ItemState = "done"
	// ItemVoid can no longer be bought, and costs nothing.
	ItemVoid ItemState = "void"
)

// PaymentItem is the registration, renewal or restore of one name.
type PaymentItem struct {
	Operation Operation
	Name      DomainName
	// ROID and ExpiresAt are those of the name when the request was made, so that no term is sold twice.
	ROID      ROID
	ExpiresAt time.Time
	// Years is 0 for the restore of a name that does not expire in its redemption period.
	Years uint32
	// GrossMinor is the price with tax. FeeMinor is the part of it that pays for a restore itself.
	GrossMinor, FeeMinor int64
	State                ItemState
	// NetMinor is what the ledger was charged, and Invoice the place in the sequence of its invoice.
	NetMinor int64
	Invoice  uint64
	// Refusal is why the rules refused an item that was paid.
	Refusal Code
}

// AwaitsInvoice reports whether the item is sold, and on no invoice yet.
func (i *PaymentItem) AwaitsInvoice() bool {
	return i.State == ItemDone && i.Invoice == 0 && i.GrossMinor != 0
}

// PaymentRequest asks a direct customer for money, and accounts for all that was paid with its
// reference. In the ledger, that money is on the account of the house registrar.
type PaymentRequest struct {
	Reference string
	Registrar RegistrarID
	// Contact and Customer are the id and the ROID of the registrant. An applicant has neither until
	// the name is registered, and is reached through the PortalRequest that Application names.
	Contact     ContactID
	Customer    ROID
	Application string
	Language    string
	Currency    string
	Items       []PaymentItem
	// Tax is that of the day of the first sale.
	Tax Tax
	// PaidMinor is the sum of its payments, less repayments. MovedMinor is the credit that it took from
	// the customer's other requests, less what it gave them. CreditedMinor is the sum of its credit notes.
	PaidMinor, MovedMinor, CreditedMinor int64
	// RefundMinor is the part of the balance that buys nothing, and waits to be paid back, such as that of credit notes.
	RefundMinor int64
	// HasNewPayment is set until the customer has been told what became of a payment.
	HasNewPayment bool
	CreatedAt     time.Time
	// EndsAt is when its prices lapse. It is zero if they hold for as long as its items can be bought.
	EndsAt time.Time
	// KeepUntil is when it is deleted, if nothing is open and no money is left by then.
	KeepUntil time.Time
	// CheckAt is when ticks look at it next.
	CheckAt time.Time
}

// Has reports whether any item is in the state.
func (p *PaymentRequest) Has(state ItemState) bool {
	return slices.ContainsFunc(p.Items, func(i PaymentItem) bool { return i.State == state })
}

// SumMinor returns the price of the items in a state.
func (p *PaymentRequest) SumMinor(state ItemState) (minor int64) {
	for i := range p.Items {
		if p.Items[i].State == state {
			minor = Sum(minor, p.Items[i].GrossMinor)
		}
	}
	return minor
}

// BalanceMinor returns the money that has bought nothing. It is negative if a payment was taken back after its sale.
func (p *PaymentRequest) BalanceMinor() int64 {
	return Sum(p.PaidMinor, p.MovedMinor, p.CreditedMinor, -p.SumMinor(ItemDone), -p.SumMinor(ItemInReview))
}

// SpendableMinor returns the balance without what waits to be paid back.
func (p *PaymentRequest) SpendableMinor() int64 { return Sum(p.BalanceMinor(), -p.RefundMinor) }

// CreditedRefundMinor returns the part of RefundMinor that credit notes gave.
func (p *PaymentRequest) CreditedRefundMinor() int64 { return Least(p.RefundMinor, p.CreditedMinor) }

// AddCreditNote counts the total of a credit note. It cancels a debt first, and the rest is to be paid back.
func (p *PaymentRequest) AddCreditNote(minor int64) {
	p.CreditedMinor = Sum(p.CreditedMinor, minor)
	p.RefundMinor = Least(Sum(p.RefundMinor, minor), max(0, p.BalanceMinor()))
}

// AwaitsInvoice reports whether any item does.
func (p *PaymentRequest) AwaitsInvoice() bool {
	return slices.ContainsFunc(p.Items, func(i PaymentItem) bool { return i.AwaitsInvoice() })
}

// NetOf returns the part of an amount with tax that is not tax.
func (t Tax) NetOf(grossMinor int64, unit Unit) int64 {
	return unit.Share(grossMinor, WholeTaxRate, WholeTaxRate+int64(t.Rate))
}
