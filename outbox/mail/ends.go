package mail

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// reminderDays lists how many days before the expiry of a certificate or a token a reminder is
// mailed, in ascending order.
var reminderDays = []int{3, 14, 30}

// reminderOf returns the reminder that is due for something that expires at end, if one is due.
func (s *Sender) reminderOf(to registry.Recipient, subject string, end time.Time) []occasion {
	left := end.Sub(s.now())
	for _, days := range reminderDays {
		if left > 0 && left < time.Duration(days)*day {
			return []occasion{{to: to, key: fmt.Sprint(subject, "/", days), subject: subject}}
		}
	}
	return nil
}

func pinnedEnds(r *registry.Registrar) (ends []time.Time) {
	for _, c := range r.DatedCertificates() {
		ends = append(ends, c.ExpiresAt.Truncate(time.Second))
	}
	return ends
}

// findCertificates returns the reminders that are due for the certificate that each registrar uses,
// and for all that it has pinned.
func findCertificates(s *Sender, tx *store.ReadTx) (found []occasion) {
	for _, r := range mailedRegistrars(tx) {
		ends := append(pinnedEnds(r), s.certificates[r.ID])
		slices.SortFunc(ends, time.Time.Compare)
		for _, end := range ends {
			found = append(found, s.reminderOf(registry.RegistrarRecipient(r.ID), end.UTC().Format(time.RFC3339), end)...)
		}
	}
	return slices.Compact(found)
}

func describeCertificate(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	_, id := n.Recipient.Parts()
	end, err := time.Parse(time.RFC3339, n.Subject)
	r, found := tx.Registrar(registry.RegistrarID(id))
	if err != nil || !found {
		return Item{}, false
	}
	isRenewed := s.certificates[r.ID].Truncate(time.Second).After(end)
	return Item{Name: id, Date: end}, !isRenewed || slices.ContainsFunc(pinnedEnds(r), end.Equal)
}

func findTokens(s *Sender, tx *store.ReadTx) (found []occasion) {
	tx.EachLogins(func(l *registry.Logins) {
		for _, t := range l.APITokens {
			if t.NeedsSuccessor(s.now()) && addresseeOfSettings(tx, l.Recipient()).Address != "" {
				found = append(found, s.reminderOf(l.Recipient(), t.ID()+"/"+l.Name, t.ExpiresAt)...)
			}
		}
	})
	return found
}

func describeToken(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
	var employer registry.RegistrarID
	if kind, id := n.Recipient.Parts(); kind == registry.ToRegistrar {
		employer = registry.RegistrarID(id)
	}
	id, owner, _ := strings.Cut(n.Subject, "/")
	for _, t := range tx.LoginsOf(employer, owner).APITokens {
		if t.ID() == id {
			return Item{Name: owner, Reference: id, Text: t.Label, Date: t.ExpiresAt}, t.IsInUse(s.now())
		}
	}
	return Item{}, false
}
