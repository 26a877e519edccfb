package store

import (
	"cmp"
	"slices"

	"cadastre/registry"
)

// A notice about an event holds no address. It points into the history of its contact, which no
// registrar can change, and from which erasures and retention remove the address.

// addresseeVersion returns the version of the contact from before the event, or its first one if the
// event made the contact.
func (tx *ReadTx) addresseeVersion(e *registry.NoticeEvent) (version *Version) {
	tx.VersionsBack(e.Contact, e.Place.Index, e.Place.InEntry, func(v *Version) bool {
		version = v
		return false
	})
	if version == nil {
		return tx.FirstVersionOf(e.Contact)
	}
	return version
}

// AddresseeOf returns the contact that a notice is for, as the contact was at the notice's event.
// If the notice has no event, it returns the contact as it is now.
func (tx *ReadTx) AddresseeOf(n *registry.Notice) (*registry.Contact, bool) {
	if n.Event == nil {
		_, id := n.Recipient.Parts()
		return tx.Contact(registry.ContactID(id))
	}
	v := tx.addresseeVersion(n.Event)
	if v == nil || v.Deleted {
		return nil, false
	}
	return v.Contact(), true
}

// WithoutAddressee sorts notices that have an event, and returns those for which AddresseeOf finds
// nobody. It reads the history in its order, and each version once.
func (tx *ReadTx) WithoutAddressee(notices []*registry.Notice) (lacking []*registry.Notice) {
	slices.SortStableFunc(notices, func(a, b *registry.Notice) int {
		return cmp.Or(cmp.Compare(a.Event.Contact, b.Event.Contact), cmp.Compare(b.Event.Place.Index, a.Event.Place.Index),
			cmp.Compare(b.Event.Place.InEntry, a.Event.Place.InEntry))
	})
	var v *Version
	for i, n := range notices {
		hasSameVersion := v != nil && notices[i-1].Event.Contact == n.Event.Contact && v.Place().Precedes(n.Event.Place)
		if !hasSameVersion {
			v = tx.addresseeVersion(n.Event)
		}
		if v == nil || v.Deleted {
			lacking = append(lacking, n)
		}
	}
	return lacking
}

// forgetErasedNotices deletes the notices whose address the job is about to take out of the versions.
func (tx *Tx) forgetErasedNotices(job *erasureJob, versions []*Version) {
	if len(versions) == 0 {
		return
	}
	tx.forgetNotices(registry.ContactRecipient(registry.ContactID(versions[0].Key)), func(n *registry.Notice) bool {
		if n.Event == nil || n.Event.Contact != job.ROID {
			return false
		}
		v := tx.addresseeVersion(n.Event)
		if v == nil || v.Deleted || versions[len(versions)-1].Place().Precedes(v.Place()) {
			return false
		}
		c := v.Contact()
		return c.Without(job.FieldsAt(v.Place())...).MailAddress() != c.MailAddress()
	})
}

func noticeEventFields(f *fields, e *registry.NoticeEvent) {
	text(f, 1, &e.Contact)
	message(f, 2, &e.Place, true, placeFields)
	text(f, 3, &e.Losing)
	text(f, 4, &e.Gaining)
	f.time(5, &e.Date)
}
