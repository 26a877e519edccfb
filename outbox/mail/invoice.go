package mail

import (
	"cadastre/query/invoice"
	"cadastre/query/invoice/pdf"
	"cadastre/registry"
	"cadastre/store"
)

// invoiceMailTime is for how long after its issue a document is still mailed. It is shorter than
// registry.NoticeMemory, so that none is mailed twice.
const invoiceMailTime = 30 * day

// findInvoices returns the recent invoices to mail to registrars. It leaves out invoices that a
// restore had lost, because they were mailed before.
func findInvoices(_ *Sender, tx *store.ReadTx) (found []occasion) {
	// Go by registrar, because most of all documents may be those of direct customers.
	for _, r := range tx.Registrars() {
		tx.InvoicesBack(r.ID, func(i *store.Invoice) bool {
			isRecent := tx.Now().Sub(i.IssuedAt) < invoiceMailTime
			if isRecent && !i.IsRecovered && invoiceAddress(tx, i) != "" {
				found = append(found, occasion{registry.RegistrarRecipient(i.Registrar), i.Number, i.Number})
			}
			return isRecent || i.IsRecovered
		})
	}
	return found
}

// invoiceAddress returns the registrar's present address for invoices, or else its address for all
// mail.
func invoiceAddress(tx *store.ReadTx, i *store.Invoice) string {
	if r, found := tx.Registrar(i.Registrar); found && r.Billing != nil && r.Billing.Party.Email != "" {
		return r.Billing.Party.Email
	}
	return addresseeOfSettings(tx, registry.RegistrarRecipient(i.Registrar)).Address
}

func describeInvoice(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	_, id := n.Recipient.Parts()
	i, found := tx.Invoice(n.Subject)
	d, err := invoice.Read(tx, registry.RegistrarID(id), n.Subject)
	if !found || err != nil {
		return Item{}, false
	}
	item := Item{
		Name: i.Number, Registrar: id, Amount: d.Printed(d.Invoice.Total) + " " + i.Currency,
		Text: d.PaymentReference, IsOver: d.IsCreditNote(), address: invoiceAddress(tx, i),
	}
	if i.Due.IsPositive() {
		item.Limit, item.Date = d.Invoice.Due+" "+i.Currency, i.DueAt()
	}
	item.attach = func() ([]Attachment, error) { return s.filesOf(d) }
	return item, true
}

// filesOf returns a document as PDF and, unless it is a payment request, as UBL.
func (s *Sender) filesOf(d *invoice.InvoiceDocument) ([]Attachment, error) {
	content, missing, err := pdf.NewPrinter().Print(d)
	if len(missing) > 0 {
		s.Log.Warn("an invoice has characters for which this node has no font", "invoice", d.FileName())
		s.unprintable = append(s.unprintable, d.FileName())
	}
	files := []Attachment{{Name: d.FileName() + ".pdf", ContentType: "application/pdf", Data: content}}
	if d.Bill == nil {
		files = append(files, Attachment{Name: d.FileName() + ".xml", ContentType: "application/xml", Data: d.UBL()})
	}
	return files, err
}

// hasRecentInvoice reports whether the last document may still have to be mailed.
func hasRecentInvoice(tx *store.ReadTx) bool {
	i, found := tx.InvoiceAt(tx.Books().LastInvoice)
	return found && tx.Now().Sub(i.IssuedAt) < invoiceMailTime
}
