package mail

import (
	"bytes"
	"testing"
	"time"
)

func TestInvoicesAreMailedOnce(t *testing.T) {
	w := newWorld(t, "")
	w.must(`operator "billing_settings": {"seller": {"name": "R", "country": "NL", "registration_number": "1"}, "tax": {"category": "O"}, "terms_days": 10, "number_prefix": "INV-"}`)
	w.must(`operator "registrar_update": {"id": "reg-a", "billing": {"party": {"country": "BE", "email": "books@acme.test"}}}`)
	w.must(`operator "billing_book": {"registrar": "reg-a", "kind": "fee", "amount_minor": 100500, "text": "A fee"}`)
	w.mails(31*day, 0)
	w.must(`operator "billing_close": {"month": "2027-03"}`)
	for w.must(`system "tick": {}`).GetMoreDue() {
	}
	m := w.mails(time.Hour, 1)[0]
	has(t, m, "books@acme.test", "Subject: Invoice INV-000001", "1005.00 EUR", "pay 5.00 EUR by 2027-04-11")
	if !bytes.HasPrefix(m.Attachments["INV-000001.pdf"], []byte("%PDF")) || !bytes.Contains(m.Attachments["INV-000001.xml"], []byte("<cbc:ID>INV-000001<")) {
		t.Errorf("the mail has %d attachments, want the PDF and the UBL", len(m.Attachments))
	}
	w.must(`operator "billing_book": {"registrar": "reg-a", "kind": "credit", "amount_minor": 500, "invoice": "INV-000001", "text": "Less"}`)
	has(t, w.mails(time.Hour, 1)[0], "Subject: Credit note INV-000002", "5.00 EUR")
	w.mails(29*day, 0)
	w.mails(29*day, 0)
}
