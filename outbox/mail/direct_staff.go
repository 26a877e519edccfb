package mail

import (
	"cmp"
	"slices"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// findHeldNames returns an occasion for each bookkeeper if the first of the held names is about to
// stop waiting. The occasion's key is the day on which that would happen.
func findHeldNames(_ *Sender, tx *store.ReadTx) (found []occasion) {
	var first string
	tx.EachPaymentRequest(store.HeldRequests, func(p *registry.PaymentRequest) bool {
		for _, h := range invoice.HeldNamesOf(tx, p) {
			if !h.IsPaid || invoice.IsUrgent(tx, h.Until) { // a refused renewal can be listed long before its deadline
				first = min(cmp.Or(first, h.Until), h.Until)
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
