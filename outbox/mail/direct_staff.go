package mail

import (
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// findHeldNames returns an occasion for each bookkeeper if staff should soon act on the first of the
// held names. The occasion's key is the day by which they should.
func findHeldNames(_ *Sender, tx *store.ReadTx) (found []occasion) {
	var first string
	tx.EachPaymentRequest(store.HeldRequests, func(p *registry.PaymentRequest) bool {
		for _, w := range house.WaitsOf(tx, p) {
			day := tx.Calendar().Day(w.ActBy).Format(time.DateOnly)
			if w.Refusal == 0 || invoice.IsUrgent(tx, day) { // a refused renewal can be listed long before its deadline
				first = min(cmp.Or(first, day), day)
			}
		}
		return first == ""
	})
	if first == "" || !invoice.IsUrgent(tx, first) {
		return nil
	}
	for _, recipient := range invoice.MailedBookkeepers(tx) {
		found = append(found, occasion{recipient, first, first})
	}
	return found
}

func describeHeldNames(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	var item Item
	for _, h := range invoice.HeldNames(tx) {
		item.Lines = append(item.Lines, h.Sentence())
	}
	if s.Console != "" {
		item.Link = s.Console + "billing/requests?show=held"
	}
	return item, slices.Contains(invoice.MailedBookkeepers(tx), n.Recipient) && len(item.Lines) > 0
}

// findUnprintable returns an occasion for each bookkeeper and each document that was mailed with letters missing.
func findUnprintable(s *Sender, tx *store.ReadTx) (found []occasion) {
	for _, number := range s.unprintable {
		for _, recipient := range invoice.MailedBookkeepers(tx) {
			found = append(found, occasion{recipient, number, number})
		}
	}
	s.unprintable = nil
	return found
}

func describeUnprintable(_ *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	return Item{Name: n.Subject}, slices.Contains(invoice.MailedBookkeepers(tx), n.Recipient)
}
