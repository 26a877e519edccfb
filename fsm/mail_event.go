package fsm

import (
	"fmt"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// A notice to a contact tells of something that has happened, and goes to the address that the
// contact had before. Whoever takes a name, or changes or deletes a contact, cannot keep it back.

// eventOf returns the event of a notice that is being queued. It is nil for a notice with a link,
// which proves the address that the contact has when it is followed, and for one with its present data.
func (r *applier) eventOf(n *registry.Notice) *registry.NoticeEvent {
	kind, id := n.Recipient.Parts()
	if n.Kind == registry.NoticePayment || n.Kind == registry.NoticeCredit || n.Kind == registry.NoticeReceipt {
		return nil // it warns of no change, and the contact may be as new as the notice
	}
	isOfPresent := n.Kind == registry.NoticeVerification || n.Kind == registry.NoticeLogin || n.Kind == registry.NoticeDetails
	if n.Event != nil || kind != registry.ToContact || isOfPresent || !r.has(registry.LevelFixedRecipients) {
		return n.Event
	}
	c, found := r.tx.Contact(registry.ContactID(id))
	if !found {
		return nil
	}
	return &registry.NoticeEvent{Contact: c.ROID, Place: r.tx.Place()}
}

// tellHolder queues a notice of an event for the registrant of d, if the TLD wants that. Equal events
// of one day share a notice. One that is still open stays as it is, so repeating an event does not put
// off its mail.
func (r *applier) tellHolder(d *registry.Domain, kind string, event registry.NoticeEvent) {
	if !r.mailsRegistrant(d, kind) {
		return
	}
	c, _ := r.tx.Contact(d.Registrant) // mailsRegistrant has found it
	event.Contact, event.Place = c.ROID, r.tx.Place()
	var changed registry.LogPlace
	r.tx.VersionsBack(c.ROID, event.Place.Index, event.Place.InEntry, func(v *store.Version) bool {
		changed = v.Place()
		return false
	})
	key := fmt.Sprintf("%s/%s/%d.%d/%s/%s", d.Name, r.now.UTC().Format(time.DateOnly), changed.Index, changed.InEntry, event.Losing, event.Gaining)
	n := &registry.Notice{Recipient: registry.ContactRecipient(c.ID), Kind: kind, Key: key, Subject: string(d.Name), Event: &event}
	if old, found := r.tx.Notice(n.Recipient, kind, key); !found || !old.IsOpen() {
		r.queueNotice(n, r.tx.LeaderNow())
	}
}

// tellHolderOf passes on what a registrar is told of a name, where it concerns the registrant. The end
// of a transfer is told by tellOfNewSponsor.
func (r *applier) tellHolderOf(d *registry.Domain, m *registry.PollMessage) {
	switch {
	case !r.has(registry.LevelFixedRecipients):
		r.tellRegistrantOf(d, m)
	case (m.Kind == registry.PollExpiryNotice || m.Kind == registry.PollExpired || m.Kind == registry.PollRedemption) && r.remindCustomer(d.Name):
	case m.Kind == registry.PollExpiryNotice:
		r.tellHolder(d, registry.NoticeExpiry, registry.NoticeEvent{})
	case m.Kind == registry.PollExpired, m.Kind == registry.PollRedemption:
		r.tellHolder(d, registry.NoticeExpired, registry.NoticeEvent{})
	case m.Kind == registry.PollTransfer && m.Transfer.IsPending() && r.tx.Cause().SecretCase == "":
		tld, _ := r.tx.TLD(d.TLD) // a TLD with names cannot be removed
		for _, moved := range append([]*registry.Domain{d}, r.variantsInTransfer(tld, d)...) {
			r.tellHolder(moved, registry.NoticeTransferRequested, registry.NoticeEvent{Losing: d.Sponsor, Gaining: m.Transfer.Requester, Date: m.Transfer.ActAt})
		}
	}
}

// tellOfNewSponsor tells whoever holds a name that is about to go to another registrar. A secret case
// may be against the holder, who is then not told.
func (r *applier) tellOfNewSponsor(old *registry.Domain, to registry.RegistrarID, at time.Time) {
	if r.has(registry.LevelFixedRecipients) && r.tx.Cause().SecretCase == "" {
		r.tellHolder(old, registry.NoticeTransferred, registry.NoticeEvent{Losing: old.Sponsor, Gaining: to, Date: at})
	}
}

// hasLeftNotices reports whether the recipient is a contact with notices, which may have outlived it.
func hasLeftNotices(tx *store.ReadTx, to registry.Recipient) (found bool) {
	if kind, _ := to.Parts(); kind == registry.ToContact {
		tx.EachNoticeOf(to, func(*registry.Notice) bool {
			found = true
			return false
		})
	}
	return found
}
