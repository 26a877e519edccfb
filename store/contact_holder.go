package store

import (
	"slices"
	"time"

	"cadastre/registry"
)

// The id of a deleted contact can go to another contact. Notes, messages and the index of former
// uses record only the id, so their time has to tell which contact they are about.

// ContactWithID returns the ROID of the latest contact that had got the id by the given time, or ""
// if none had.
func (tx *ReadTx) ContactWithID(id registry.ContactID, at time.Time) registry.ROID {
	for _, roid := range slices.Backward(tx.ROIDsOf(registry.KindContact, id.Key())) {
		if first := tx.FirstVersionOf(roid); first != nil && !first.At.After(at) {
			return roid
		}
	}
	return ""
}

// deletedContactUntil returns the last instant at which the id stood for the given deleted contact,
// or zero if no other contact has got the id since. An instant in which both contacts existed
// counts for both.
func (tx *ReadTx) deletedContactUntil(id registry.ContactID, contact registry.ROID) time.Time {
	holders := tx.ROIDsOf(registry.KindContact, id.Key())
	if next := slices.Index(holders, contact) + 1; next > 0 && next < len(holders) && tx.LastVersionOf(contact).Deleted {
		if first := tx.FirstVersionOf(holders[next]); first != nil {
			if first.At.After(tx.LastVersionOf(contact).At) {
				return first.At.Add(-time.Millisecond)
			}
			return first.At
		}
	}
	return time.Time{}
}

// wasIDOfEarlierContact reports whether the contact's id still stood for an earlier contact at the given time.
func (s *search) wasIDOfEarlierContact(at time.Time) bool {
	holders := s.tx.ROIDsOf(registry.KindContact, s.id.Key())
	own := slices.Index(holders, s.roid)
	return own > 0 && !at.After(s.tx.deletedContactUntil(s.id, holders[own-1]))
}

// isOfOtherHolder reports whether a record is about an earlier or a later contact with the same id.
func (s *search) isOfOtherHolder(q *Quote) bool {
	if (s.level < registry.LevelOwnContactID && s.write != nil) || registry.ROID(q.Subject) == s.roid {
		return false
	}
	*s.budget -= 2 * costScan
	holders := s.tx.ROIDsOf(registry.KindContact, s.id.Key())
	switch {
	case len(holders) < 2:
		return false
	case registry.ContactID(q.Subject).Key() != s.id.Key() || s.tx.namesOtherThanContact(q.Subject):
		return slices.Contains(holders, registry.ROID(q.Subject))
	case q.At.Before(s.since):
		return holders[0] != s.roid
	}
	until := s.tx.deletedContactUntil(s.id, s.roid)
	return !until.IsZero() && q.At.After(until)
}

// isUseOf reports whether an object named the contact, and not only other contacts with its id.
func (tx *ReadTx) isUseOf(use FormerUse, contact registry.ROID) (is bool) {
	created := tx.FirstVersionOf(contact)
	if created == nil || use.Until.Before(created.At) {
		return false
	}
	id := registry.ContactID(created.Key)
	until := tx.deletedContactUntil(id, contact)
	if tx.FeatureLevel() < registry.LevelOwnContactID || until.IsZero() || !use.Until.After(until) {
		return true
	}
	deleted := tx.LastVersionOf(contact).Place()
	seen := 0
	tx.VersionsBack(use.ROID, deleted.Index, deleted.InEntry, func(v *Version) bool {
		if v.At.Before(created.At) {
			return false
		}
		seen++
		is = seen == maxComparedVersions || missingContacts([]registry.ContactID{id}, contactsOfVersion(use.ROID, v)) == nil
		return !is
	})
	return is
}

func contactsOfVersion(roid registry.ROID, v *Version) []registry.ContactID {
	switch {
	case v.Deleted:
	case v.Kind == registry.KindDomain:
		return contactsOfDomain(v.Domain())
	case v.Kind == registry.KindApplication:
		return contactsOfDomain(&v.Application(string(roid)).Domain)
	case v.Kind == registry.KindOrg:
		return contactsOfOrg(v.Org())
	}
	return nil
}
