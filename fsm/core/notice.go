package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// The state machine sends no mail. It queues notices, as it queues poll messages, and package
// outbox/mail turns them into mail.

// MaxNoticeKeyBytes is above a domain name with a date.
const MaxNoticeKeyBytes = 300

// LinkReference begins the reference of a check that a link has made.
const LinkReference = "link in mail "

// QueueNotice has a notice sent as a new mail.
func (r *Context) QueueNotice(n *registry.Notice, at time.Time) {
	r.tx.PutNotice(&registry.Notice{
		Recipient: n.Recipient, Kind: n.Kind, Key: n.Key, Subject: n.Subject, State: registry.NoticeWaiting, QueuedAt: r.tx.LeaderNow(), At: at, Links: n.Links,
		Event: r.eventOf(n),
	})
}

// eventOf returns the event of a notice that is being queued. It is nil for a notice with a link,
// which proves the address that the contact has when it is followed, and for one with its present
// data.
func (r *Context) eventOf(n *registry.Notice) *registry.NoticeEvent {
	kind, id := n.Recipient.Parts()
	if n.Kind == registry.NoticePayment || n.Kind == registry.NoticeCredit || n.Kind == registry.NoticeReceipt {
		return nil // it warns of no change, and the contact may be as new as the notice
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

// MayConfirmByLink reports whether a link could verify the contact's address now. What staff found
// wrong, only they can take back.
func MayConfirmByLink(tx *store.ReadTx, c *registry.Contact) bool {
	return !FailedByStaff(tx, c.Checks.Of(registry.CheckedEmail)) && slices.Contains(DueFields(tx, c), registry.CheckedEmail)
}

// EndLinks ends all links of a contact, so that none answers a later request.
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
