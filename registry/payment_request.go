package registry

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// The kinds of notices to direct customers. Their subject is the reference of a request, or the
// number of an invoice. That of NoticeChoice is a currency.
const (
	NoticePayment = "payment"
	NoticeCredit  = "credit"
	NoticeReceipt = "receipt"
	NoticeChoice  = "choice"
)

// RequestReferenceLength is the length of a payment request's reference. No registrar's id can be
// that long.
const RequestReferenceLength = 20

// RequestReference returns the creditor reference (ISO 11649) of a payment request. It follows from
// subject, which describes what is asked for, so a request that a restore has lost gets the same
// reference when it is made again.
func RequestReference(subject string) string {
	return creditorReference("payment request " + subject)
}

// IsRequestReference reports whether the text has the form that RequestReference gives.
func IsRequestReference(text string) bool {
	return len(text) == RequestReferenceLength && strings.HasPrefix(text, "RF") && Mod97(text) == 1
}

// ItemState is how far an item of a payment request has come. The values are stored.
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

// Withdrawal is why an item of an order is void although its name has not changed. The values are stored.
type Withdrawal string

// The reasons.
const (
	// ItemReplaced has given way to a later order. A payment of its price opens it again.
	ItemReplaced  Withdrawal = "replaced"
	ItemCancelled Withdrawal = "cancelled"
)

// Want is how clearly a customer has shown that they want an item. The values are stored.
type Want uint8

// The degrees, in rising order.
const (
	WantUnknown Want = iota
	// WantOrdered is for an item that the customer or staff have asked for.
	WantOrdered
	// WantQuoted is for a name whose reference a payment has quoted, or that is on an invoice which a restore has lost.
	WantQuoted
	// WantPaid is like WantQuoted, where the payment was for the whole amount that was asked.
	WantPaid
)

// PaymentItem is the registration, renewal or restore of one name.
type PaymentItem struct {
	Operation Operation
	Name      DomainName
	// ROID and ExpiresAt are those of the name when the request was made, so that no term is sold twice.
	// The years count from ExpiresAt, which a registration gets when it is granted (LevelRegistrationTerm).
	ROID      ROID
	ExpiresAt time.Time
	// Years is 0 for the restore of a name that does not expire in its redemption period.
	Years uint32
	// GrossMinor is the price with tax. FeeMinor is the part of it that pays for a restore itself.
	GrossMinor, FeeMinor int64
	State                ItemState
	// NetMinor is the amount that was charged in the ledger. Invoice is the place of the item's
	// invoice in the sequence of invoices.
	NetMinor int64
	Invoice  uint64
	// Refusal is why the rules refused an item that was paid.
	Refusal Code
	Want    Want
	// LastDay is set for a name that is past its deadline for payment, and is that deadline.
	// DaysWaited is for how many days the name has since waited for the books.
	LastDay    time.Time
	DaysWaited uint32
	// Warnings is how often the deadline was moved because the amount was new to the customer.
	Warnings uint32
	// PaidOn is the bank's day of the payment that completed the price of a new name. For a renewal, it
	// is that of the first payment of at least LeastAskedMinor.
	PaidOn time.Time
	// MissedAt is, for a restore, when the name was deleted because it had expired. It is zero
	// until that matters.
	MissedAt time.Time
	// WaivedMinor is what staff have taken off its price.
	WaivedMinor int64
	// IsReleased is set once staff have ended the name's wait for the books, or for its holder's choice.
	IsReleased bool
	// RefusedAt is when the rules first refused a restore or a renewal that was paid.
	RefusedAt time.Time
	// LeastAskedMinor is, for a renewal, the least that its whole request has asked for while the item
	// was open. It is 0 if that is not known.
	LeastAskedMinor int64
	Withdrawal      Withdrawal
	// ChoiceAwaitedAt is set while the customer's money would pay for the name, but nobody has said
	// that the money is for this name. It is when that began.
	ChoiceAwaitedAt time.Time
	// LastCallAt is when the customer was told that credit will soon stop keeping the deleted name.
	LastCallAt time.Time
}

// HeldSince returns since when the item's name waits for staff, or zero. It waits once it has outlasted its
// deadline, once its paid order is refused, and while it is deleted and awaits a choice.
func (i *PaymentItem) HeldSince() time.Time {
	since := cmp.Or(i.LastDay, i.RefusedAt)
	if i.Operation == OperationRestore {
		return cmp.Or(since, i.ChoiceAwaitedAt)
	}
	return since
}

// AwaitsInvoice reports whether the item is sold, and on no invoice yet.
func (i *PaymentItem) AwaitsInvoice() bool {
	return i.State == ItemDone && i.Invoice == 0 && i.GrossMinor != 0
}

// PaymentRequest is a list of names and prices that a direct customer is asked to pay.
type PaymentRequest struct {
	Reference string
	Registrar RegistrarID
	// CustomerNumber says whose account pays for it. It is 0 below LevelCustomers.
	CustomerNumber uint64
	// Contact and Customer are the id and the ROID of the registrant. An applicant has neither until
	// the name is registered, and is reached through the PortalRequest that Application names.
	Contact     ContactID
	Customer    ROID
	Application string
	Language    string
	Currency    string
	Items       []PaymentItem
	// Tax is the tax on the items that are sold and wait for an invoice.
	Tax Tax
	// AskedMinor is the amount that the customer was last told to pay. AskedAt is when that amount
	// last rose, or when the customer last paid into their account.
	AskedMinor int64
	AskedAt    time.Time
	// ShowsAccount is set on the one request with which the customer's balance is listed: the last
	// that had a payment or a credit note. ShowsDebt is set if the request asks for nothing but
	// that balance.
	ShowsAccount, ShowsDebt bool
	// DebtMinor is the price of what was bought with a payment that staff had assigned to the
	// request and have taken back. It is no part of the customer's balance, and no other request
	// asks for it.
	DebtMinor int64
	// The next four sums are 0 once the request has a CustomerNumber.
	//
	// PaidMinor is the sum of its payments, less repayments. MovedMinor is the credit that it took
	// from the customer's other requests, less what it gave them. CreditedMinor is the sum of its
	// credit notes.
	PaidMinor, MovedMinor, CreditedMinor int64
	// RefundMinor is the part of the balance that cannot be spent and waits to be paid back, such
	// as money from credit notes.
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

// AwaitsInvoice reports whether any item is sold and on no invoice yet.
func (p *PaymentRequest) AwaitsInvoice() bool {
	return slices.ContainsFunc(p.Items, func(i PaymentItem) bool { return i.AwaitsInvoice() })
}

// NetOf returns the part of an amount with tax that is not tax.
func (t Tax) NetOf(grossMinor int64, unit Unit) int64 {
	return unit.Share(grossMinor, WholeTaxRate, WholeTaxRate+int64(t.Rate))
}
