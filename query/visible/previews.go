package visible

import (
	"slices"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// This file tries commands about money on a copy of the state, so that a preview shows the amounts
// that the command will give.

// AskedFor returns the request that a command to renew or restore would send, and the item that
// would keep each of its names, in their order.
func (v *View) AskedFor(c *fsmpb.BillingRequest) (*invoice.PaymentRequest, []registry.PaymentItem, error) {
	result, after, err := v.preview(&fsmpb.Command{Body: &fsmpb.Command_BillingRequest{BillingRequest: c}})
	if err != nil {
		return nil, nil, err
	}
	p, _ := after.PaymentRequest(result.GetPaymentRequest()) // the command has written it
	var items []registry.PaymentItem
	for _, name := range c.GetNames() {
		d, _ := after.Domain(registry.DomainName(name)) // the command has found it
		offered := slices.Clone(p.Items)
		for _, other := range house.RequestsOfName(after, d) {
			offered = append(offered, other.Items...)
		}
		isOpen := func(i registry.PaymentItem) bool { return i.Name == d.Name && i.State == registry.ItemOpen }
		if at := slices.IndexFunc(offered, isOpen); at >= 0 {
			items = append(items, offered[at])
		}
	}
	return new(invoice.RequestOf(after, p)), items, nil
}

// CreditNoteOf returns the credit note that a booking would issue, without its buyer. If it is for
// a direct customer, customer is their number.
func (v *View) CreditNoteOf(book *fsmpb.BillingBook) (note *store.Invoice, customer uint64, err error) {
	result, after, err := v.preview(&fsmpb.Command{Reason: book.GetText(), Body: &fsmpb.Command_BillingBook{BillingBook: book}})
	if err != nil {
		return nil, 0, err
	}
	note, _ = after.Invoice(result.GetInvoice()) // the command has issued it
	if note.Direct != nil {
		note.Direct.Buyer = registry.Party{}
		p, _ := after.PaymentRequest(note.Direct.Request) // no credit note is issued without it
		customer = p.CustomerNumber
	}
	return note, customer, nil
}

func (v *View) preview(command *fsmpb.Command) (*fsmpb.Result, *store.ReadTx, error) {
	if !v.seesAllTLDs() {
		return nil, nil, &registry.Error{Code: registry.CodeAuthorization, Reason: "this needs a role for all TLDs"}
	}
	return fsm.Rules().Preview(v.tx, command)
}

// OriginOfPayment says whether a ledger row is a payment that nobody has reversed. If a statement
// brought it, bankPayment is the number of that statement's payment.
func (v *View) OriginOfPayment(number uint64) (stands bool, bankPayment uint64) {
	row, found := v.tx.LedgerRow(number)
	_, isReversed := v.tx.ReversalOf(number)
	if !found || !v.seesAllTLDs() || !row.IsReversible() || isReversed {
		return false, 0
	}
	return true, v.tx.BankPaymentOfRow(row)
}
