package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// The state machine sends no mail. It queues notices, as it queues poll messages, and package
// outbox/mail turns them into mail.

// MaxNoticeKeyBytes limits the key of a notice. It is more than a domain name and a date need.
const MaxNoticeKeyBytes = 300

// LinkReference is the prefix of a check's reference if the check was made by following a link in a
// mail.
const LinkReference = "link in mail "

// QueueNotice has a notice sent as a new mail.
func (r *Context) QueueNotice(n *registry.Notice, at time.Time) {
	r.tx.PutNotice(&registry.Notice{
		Recipient: n.Recipient, Kind: n.Kind, Key: n.Key, Subject: n.Subject, State: registry.NoticeWaiting, QueuedAt: r.tx.LeaderNow(), At: at, Links: n.Links,
		Event: r.eventOf(n),
	})
}

// eventOf returns the event to store with a notice that is being queued. For a notice to a contact,
// the event records the contact and the current place in the log. It is nil for a notice with a
// link, which proves the address that the contact has when the link is followed, and for a notice
// that shows the contact's current data.
func (r *Context) eventOf(n *registry.Notice) *registry.NoticeEvent {
	kind, id := n.Recipient.Parts()
	if n.Kind == registry.NoticePayment || n.Kind == registry.NoticeCredit || n.Kind == registry.NoticeReceipt || n.Kind == registry.NoticeChoice {
		return nil // these warn of no change, and the contact may be as new as the notice
	}
	isOfPresent := n.Kind == registry.NoticeVerification || n.Kind == registry.NoticeLogin || n.Kind == registry.NoticeDetails
	if n.Event != nil || kind != registry.ToContact || isOfPresent || !r.Has(registry.LevelFixedRecipients) {
		return n.Event
	}
	c, found := r.tx.Contact(registry.ContactID(id))
	if !found {
		return nil
	}
	return &registry.NoticeEvent{Contact: c.ROID, Place: r.tx.Place()}
}

// MayConfirmByLink reports whether a link in a mail could verify the contact's address now. If
// staff found the address wrong, only staff can reverse that.
func MayConfirmByLink(tx *store.ReadTx, c *registry.Contact) bool {
	return !FailedByStaff(tx, c.Checks.Of(registry.CheckedEmail)) && slices.Contains(DueFields(tx, c), registry.CheckedEmail)
}

// EndLinks invalidates all links that were mailed to a contact, so that none of them can answer a
// later request.
func (r *Context) EndLinks(id registry.ContactID) {
	if r.tx.NoticeSweepAt().IsZero() {
		return
	}
	var linked []*registry.Notice
	r.tx.EachNoticeOf(registry.ContactRecipient(id), func(n *registry.Notice) bool {
		if len(n.Links) > 0 {
			linked = append(linked, n)
		}
		return true
	})
	for _, n := range linked {
		n.Links = nil
		r.tx.PutNotice(n)
	}
}
