package store

import (
	"cmp"
	"encoding/hex"
	"slices"
	"strconv"
	"time"

	"cadastre/registry"
)

// Payment requests to direct customers.
const (
	tablePaymentRequest table = 0xc4 // reference → request
	tablePaymentIndex   table = 0xc5 // a RequestList, what orders it, reference
	tableRequestPayment table = 0xc6 // reference, ledger row of a payment
)

// RequestList is one of the lists that payment requests are on. Its bytes are stored.
type RequestList string

// The lists of the whole registry.
const (
	// OpenRequests have open items, and are ordered by the earliest expiry among those items.
	// Requests with a debt come first.
	OpenRequests RequestList = "o"
	// RequestsWithMoney show a balance, or have a debt of their own.
	RequestsWithMoney RequestList = "m"
	// RequestsToInvoice have sales that are on no invoice yet.
	RequestsToInvoice RequestList = "i"
	// HeldRequests have a name that waits for staff. They are ordered by PaymentItem.HeldSince.
	HeldRequests RequestList = "w"
	// RequestsToCheck has all requests, ordered by CheckAt.
	RequestsToCheck RequestList = "t"
)

// RequestsOf lists the requests to a contact, the newest first.
func RequestsOf(contact registry.ROID) RequestList { return RequestList("c" + contact + "\x00") }

// RequestsOfCustomer lists the requests of a customer, the newest first.
func RequestsOfCustomer(number uint64) RequestList { return customerList("a", number) }

// OpenRequestsOfCustomer lists a customer's requests that have an open item, the oldest first.
func OpenRequestsOfCustomer(number uint64) RequestList { return customerList("b", number) }

// RequestsWithMoneyOf lists the requests that show a customer's balances, one request for each
// currency.
func RequestsWithMoneyOf(number uint64) RequestList { return customerList("e", number) }

// OwnDebtsOf lists a customer's requests that have a debt of their own, the oldest first.
func OwnDebtsOf(number uint64) RequestList { return customerList("f", number) }

func customerList(letter string, number uint64) RequestList {
	return RequestList(letter + strconv.FormatUint(number, 10) + "\x00")
}

// PastRequestsFor lists all requests that have an item for a registered name, the newest first.
func PastRequestsFor(domain registry.ROID) RequestList { return RequestList("h" + domain + "\x00") }

// RequestsFor lists the requests that have an open item for a registered name.
func RequestsFor(domain registry.ROID) RequestList { return RequestList("n" + domain + "\x00") }

// RequestsForNew lists the requests that offer to register a name.
func RequestsForNew(name registry.DomainName) RequestList { return RequestList("x" + name + "\x00") }

func (l RequestList) key() key { return tablePaymentIndex.key().tail(string(l)) }

// paymentRequestKeys returns the request's rows in tablePaymentIndex, one for each RequestList that
// the request is on.
func paymentRequestKeys(p *registry.PaymentRequest) (keys []key) {
	if p == nil {
		return nil
	}
	add := func(isOn bool, list RequestList, order int64) {
		if isOn {
			keys = append(keys, list.key().uint(uint64(order)).tail(p.Reference))
		}
	}
	created := p.CreatedAt.UnixMilli()
	isOpen := p.Has(registry.ItemOpen)
	var first, held time.Time
	for _, item := range p.Items {
		add(item.ROID != "", PastRequestsFor(item.ROID), -created)
		if item.State == registry.ItemOpen && item.ROID != "" {
			add(true, RequestsFor(item.ROID), created)
			if first.IsZero() || item.ExpiresAt.Before(first) {
				first = item.ExpiresAt
			}
			held = cmp.Or(held, item.HeldSince())
		}
	}
	add(true, RequestsToCheck, p.CheckAt.UnixMilli())
	add(p.AwaitsInvoice(), RequestsToInvoice, created)
	add(p.Customer != "", RequestsOf(p.Customer), -created)
	if p.CustomerNumber == 0 {
		addListsOfMoney(p, first, add)
		return keys
	}
	for _, item := range p.Items {
		add(item.State == registry.ItemOpen && item.ROID == "", RequestsForNew(item.Name), created)
	}
	add(p.ShowsDebt || (p.DebtMinor > 0 && !isOpen), OpenRequests, 0)
	add(p.DebtMinor > 0, OwnDebtsOf(p.CustomerNumber), created)
	add(isOpen, OpenRequests, first.UnixMilli()) // the zero time of a new name sorts last
	add(!held.IsZero(), HeldRequests, held.UnixMilli())
	add(p.ShowsAccount || p.DebtMinor > 0, RequestsWithMoney, created)
	add(p.ShowsAccount, RequestsWithMoneyOf(p.CustomerNumber), created)
	add(true, RequestsOfCustomer(p.CustomerNumber), -created)
	add(isOpen, OpenRequestsOfCustomer(p.CustomerNumber), created)
	return keys
}

func requestReferenceOf(rest []byte) string {
	return string(rest[max(0, len(rest)-registry.RequestReferenceLength):])
}

// PaymentRequest returns the request with the reference. The caller may change it.
func (tx *ReadTx) PaymentRequest(reference string) (*registry.PaymentRequest, bool) {
	if len(reference) != registry.RequestReferenceLength {
		return nil, false
	}
	value, found := tx.get(tablePaymentRequest.key().tail(reference))
	if !found {
		return nil, false
	}
	return decodePaymentRequest(value), true
}

// EachPaymentRequest calls fn for the requests on a list, until it returns false.
func (tx *ReadTx) EachPaymentRequest(list RequestList, fn func(*registry.PaymentRequest) bool) {
	tx.PaymentRequestsAfter(list, "", func(_ string, p *registry.PaymentRequest) bool { return fn(p) })
}

// EachRequestByReference is EachPaymentRequest in the order in which requests are stored, which is
// faster for a caller that reads the whole list.
func (tx *ReadTx) EachRequestByReference(list RequestList, fn func(*registry.PaymentRequest) bool) {
	var references []string
	tx.walkFrom(list.key(), list.key(), func(rest, _ []byte) bool {
		references = append(references, requestReferenceOf(rest))
		return true
	})
	slices.Sort(references)
	tx.InOrder(func(inOrder *ReadTx) {
		for _, reference := range references {
			if p, found := inOrder.PaymentRequest(reference); found && !fn(p) {
				return
			}
		}
	})
}

// PaymentRequestsAfter is like EachPaymentRequest, but gives fn a cursor with each request, and
// begins behind the request whose cursor is after. If after is empty, it starts at the beginning of
// the list.
func (tx *ReadTx) PaymentRequestsAfter(list RequestList, after string, fn func(cursor string, p *registry.PaymentRequest) bool) {
	last, _ := hex.DecodeString(after) // any bytes are a place in the list
	tx.scan(list.key(), append(list.key().bytes(last), 0), func(rest, _ []byte) bool {
		p, found := tx.PaymentRequest(requestReferenceOf(rest))
		return !found || fn(hex.EncodeToString(rest), p)
	})
}

// PaymentRequests returns up to limit requests from the beginning of a list.
func (tx *ReadTx) PaymentRequests(list RequestList, limit int) []*registry.PaymentRequest {
	return tx.PaymentRequestsIf(list, limit, func(*registry.PaymentRequest) bool { return true })
}

// PaymentRequestsIf returns the first requests of a list that pass a filter, up to limit.
func (tx *ReadTx) PaymentRequestsIf(list RequestList, limit int, passes func(*registry.PaymentRequest) bool) (some []*registry.PaymentRequest) {
	tx.EachPaymentRequest(list, func(p *registry.PaymentRequest) bool {
		if passes(p) {
			some = append(some, p)
		}
		return len(some) < limit
	})
	return some
}

// PutPaymentRequest writes a request.
func (tx *Tx) PutPaymentRequest(p *registry.PaymentRequest) {
	old, _ := tx.PaymentRequest(p.Reference)
	tx.set(tablePaymentRequest.key().tail(p.Reference), writeRow(p, paymentRequestFields))
	tx.moveIndexes(paymentRequestKeys(old), paymentRequestKeys(p))
}

// DeletePaymentRequest forgets a request. Its rows stay in the ledger.
func (tx *Tx) DeletePaymentRequest(reference string) {
	old, _ := tx.PaymentRequest(reference)
	keys := append(paymentRequestKeys(old), tablePaymentRequest.key().tail(reference))
	for _, row := range tx.RequestPayments(reference) {
		keys = append(keys, requestPaymentKey(row))
	}
	tx.moveIndexes(keys, nil)
}

func requestPaymentKey(row *LedgerRow) key {
	return tableRequestPayment.key().str(row.Request).uint(row.Number)
}

// RequestPayments returns the payments and repayments of a request, the oldest first.
func (tx *ReadTx) RequestPayments(reference string) (rows []*LedgerRow) {
	tx.scan(tableRequestPayment.key().str(reference), nil, func(rest, _ []byte) bool {
		if row, found := tx.LedgerRow(decodeUint("payment of a request", rest)); found {
			rows = append(rows, row)
		}
		return true
	})
	return rows
}

func decodePaymentRequest(value []byte) *registry.PaymentRequest {
	return new(readValue("payment request", value, paymentRequestFields))
}

func paymentRequestFields(f *fields, p *registry.PaymentRequest) {
	text(f, 1, &p.Reference)
	text(f, 2, &p.Registrar)
	text(f, 3, &p.Contact)
	text(f, 4, &p.Customer)
	text(f, 5, &p.Application)
	text(f, 6, &p.Language)
	text(f, 7, &p.Currency)
	messages(f, 8, &p.Items, paymentItemFields)
	message(f, 9, &p.Tax, true, taxFields)
	f.signed(10, &p.PaidMinor)
	f.signed(11, &p.MovedMinor)
	f.signed(12, &p.CreditedMinor)
	f.flag(13, &p.HasNewPayment)
	f.time(14, &p.CreatedAt)
	f.time(15, &p.EndsAt)
	f.time(16, &p.KeepUntil)
	f.time(17, &p.CheckAt)
	f.signed(18, &p.RefundMinor)
	number(f, 19, &p.CustomerNumber)
	f.signed(20, &p.AskedMinor)
	f.time(21, &p.AskedAt)
	f.flag(22, &p.ShowsAccount)
	f.flag(23, &p.ShowsDebt)
	f.signed(24, &p.DebtMinor)
}

func paymentItemFields(f *fields, i *registry.PaymentItem) {
	text(f, 1, &i.Operation)
	text(f, 2, &i.Name)
	text(f, 3, &i.ROID)
	f.time(4, &i.ExpiresAt)
	number(f, 5, &i.Years)
	f.signed(6, &i.GrossMinor)
	f.signed(7, &i.FeeMinor)
	text(f, 8, &i.State)
	f.signed(9, &i.NetMinor)
	number(f, 10, &i.Invoice)
	number(f, 11, &i.Refusal)
	number(f, 12, &i.Want)
	f.time(13, &i.LastDay)
	number(f, 14, &i.DaysWaited)
	number(f, 15, &i.Warnings)
	f.time(20, &i.PaidOn)
	f.time(21, &i.MissedAt)
	f.signed(22, &i.WaivedMinor)
	f.flag(23, &i.IsReleased)
	f.time(24, &i.RefusedAt)
	f.signed(35, &i.LeastAskedMinor)
	text(f, 36, &i.Withdrawal)
	f.time(37, &i.ChoiceAwaitedAt)
	f.time(38, &i.LastCallAt)
}

func policyDirectFields(f *fields, p *registry.TLDPolicy) {
	f.flag(5910, &p.DirectEnabled)
	f.signed(5911, &p.DirectCreatePriceMinor)
	f.signed(5912, &p.DirectRenewPriceMinor)
	f.signed(5913, &p.DirectRestorePriceMinor)
	text(f, 5914, &p.DirectPaymentLink)
	number(f, 5915, &p.DirectInvoiceYears)
}
