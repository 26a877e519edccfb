package store

import (
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

// The documents of direct customers are numbered in the same sequence as all other invoices, but
// are on no registrar's list.
const (
	tableInvoiceByRequest table = 0xc7 // reference of a payment request, place in the sequence
	tableInvoiceBuyer     table = 0xec // when the buyer is removed, place in the sequence
	tableInvoiceBySale    table = 0xdb // DirectSale.AwaitedDigest, place in the sequence
)

// DirectSale holds the data that only an invoice or credit note of a direct customer has.
type DirectSale struct {
	Request string
	// Items is empty for a credit note, and for a recovered invoice whose sale has not been repeated.
	Items []registry.PaymentItem
	// Contact, Customer and Buyer are removed at KeepUntil. Nothing else changes a document.
	Contact   registry.ContactID
	Customer  registry.ROID
	Buyer     registry.Party
	KeepUntil time.Time
	// AwaitedDigest identifies the sale of a recovered invoice until the sale is repeated.
	// Otherwise it is 0.
	AwaitedDigest uint32
	// HasFeesApart is set if a restore fee has a line of its own (registry.LevelFeesApart).
	HasFeesApart bool
}

// This number is also read without directSaleFields.
const fieldDirectSaleCustomer = 4

func directSaleFields(f *fields, s *DirectSale) {
	text(f, 1, &s.Request)
	messages(f, 2, &s.Items, paymentItemFields)
	text(f, 3, &s.Contact)
	text(f, fieldDirectSaleCustomer, &s.Customer)
	message(f, 5, &s.Buyer, true, partyFields)
	f.time(6, &s.KeepUntil)
	number(f, 1560, &s.AwaitedDigest)
	f.flag(1561, &s.HasFeesApart)
}

func directInvoiceKeys(i *Invoice) []key {
	keys := []key{tableInvoiceByRequest.key().str(i.Direct.Request).uint(i.Sequence)}
	if i.Direct.Customer != "" {
		keys = append(keys, tableInvoiceBuyer.key().uint(uint64(i.Direct.KeepUntil.UnixMilli())).uint(i.Sequence))
	}
	if i.Direct.AwaitedDigest != 0 {
		keys = append(keys, tableInvoiceBySale.key().uint32(i.Direct.AwaitedDigest).uint(i.Sequence))
	}
	return keys
}

// InvoicesAwaiting returns the recovered invoices that wait for a sale with the digest, by number.
func (tx *ReadTx) InvoicesAwaiting(digest uint32) (all []*Invoice) {
	tx.scan(tableInvoiceBySale.key().uint32(digest), nil, tx.indexedInvoices(func(i *Invoice) bool {
		all = append(all, i)
		return true
	}))
	return all
}

// EachInvoiceWithoutSale calls fn for the recovered invoices whose sale has not been repeated, until it returns false.
func (tx *ReadTx) EachInvoiceWithoutSale(fn func(*Invoice) bool) {
	visit := tx.indexedInvoices(fn)
	tx.scan(tableInvoiceBySale.key(), nil, func(rest, value []byte) bool { return visit(skipBytes(rest, 4), value) })
}

// RequestInvoices returns the invoices and credit notes of a payment request, by number.
func (tx *ReadTx) RequestInvoices(reference string) (all []*Invoice) {
	tx.scan(tableInvoiceByRequest.key().str(reference), nil, tx.indexedInvoices(func(i *Invoice) bool {
		all = append(all, i)
		return true
	}))
	return all
}

// SetDirectSale replaces the field Direct of a stored document, both in i and in the store.
func (tx *Tx) SetDirectSale(i *Invoice, sale *DirectSale) {
	before := directInvoiceKeys(i)
	i.Direct = sale
	tx.set(tableInvoice.key().uint(i.Sequence), writeRow(i, invoiceFields))
	tx.moveIndexes(before, directInvoiceKeys(i))
}

// InvoicesPastKeeping returns up to limit documents that still have a buyer although their
// KeepUntil has passed.
func (tx *ReadTx) InvoicesPastKeeping(limit int) (over []*Invoice) {
	tx.scan(tableInvoiceBuyer.key(), nil, func(rest, _ []byte) bool {
		i, found := tx.InvoiceAt(decodeUint("buyer of an invoice", skipBytes(rest, 8)))
		if !found || i.Direct.KeepUntil.After(tx.Now()) {
			return !found
		}
		over = append(over, i)
		return len(over) < limit
	})
	return over
}

// RemoveBuyer takes the personal data out of a document, and has the nodes scrub their files.
func (tx *Tx) RemoveBuyer(i *Invoice) {
	if i.Text != "" {
		i.Text = registry.ErasedText
	}
	tx.del(leftKey(i.Direct.Customer, LeftInInvoice, i.Number))
	sale := *i.Direct
	sale.Contact = ""
	sale.Customer = ""
	sale.Buyer = registry.Party{Name: registry.ErasedText, Country: sale.Buyer.Country}
	tx.SetDirectSale(i, &sale)
	tx.NoteErased(tx.Now())
}

// UncreditedDirect returns the amounts of a direct customer's invoice, less its credit notes.
func (tx *ReadTx) UncreditedDirect(invoice *Invoice) (net, tax money.Amount) {
	for _, i := range tx.RequestInvoices(invoice.Direct.Request) {
		if i.Number == invoice.Number || i.Corrects == invoice.Number {
			net = net.Plus(i.Net)
			tax = tax.Plus(i.TaxAmount)
		}
	}
	return net, tax
}
