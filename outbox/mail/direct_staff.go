package mail

import (
	"cmp"
	"time"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// heldNoticeDays is how long before a name stops waiting for the books the bookkeepers are told. A weekly
// import of the statements causes hardly any mail.
const heldNoticeDays = 6

func isUrgent(tx *store.ReadTx, until string) bool {
	return until <= tx.Calendar().Day(tx.Now()).AddDate(0, 0, heldNoticeDays).Format(time.DateOnly)
}

func keepsBooks(person *registry.Person) bool {
	return person.Has(registry.FinanceRole) && len(person.TLDs) == 0
}

// findHeldNames has one occasion for each day on which the first of the names would stop waiting.
func findHeldNames(_ *Sender, tx *store.ReadTx) (found []occasion) {
	var first string
	tx.EachPaymentRequest(store.HeldRequests, func(p *registry.PaymentRequest) bool {
		for _, h := range invoice.HeldNamesOf(tx, p) {
			first = min(cmp.Or(first, h.Until), h.Until)
		}
		return first == ""
	})
	if first == "" || !isUrgent(tx, first) {
		return nil
	}
	for _, person := range mailedStaff(tx) {
		if keepsBooks(person) {
			found = append(found, occasion{registry.StaffRecipient(person.Name), first, first})
		}
	}
	return found
}

func describeHeldNames(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	_, name := n.Recipient.Parts()
	person, isKnown := tx.Person("", name)
	var item Item
	for _, h := range invoice.HeldNames(tx) {
		item.Lines = append(item.Lines, h.Sentence())
	}
	if s.Console != "" {
		item.Link = s.Console + "billing/requests?show=held"
	}
	return item, isKnown && keepsBooks(person) && len(item.Lines) > 0
}
