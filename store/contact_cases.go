package store

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// A name passes from one registration to the next, and an id from one contact to the next. Cases
// and notes record only the name, so their time has to tell which registration they are about.

// NameInOpenCase returns a name in an open case whose latest registration uses or used the contact.
// A name cannot be registered again while it is in a case.
func (tx *ReadTx) NameInOpenCase(contact registry.ROID) (registry.DomainName, bool) {
	if !tx.HasOpenCases() {
		return "", false
	}
	last := tx.LastVersionOf(contact)
	if last == nil {
		return "", false
	}
	return tx.findNameOfContact(tableNameCase.key(), registry.ContactID(last.Key), func(name string) bool {
		return tx.FeatureLevel() < registry.LevelOwnRegistration || tx.wasNameOfContact(name, contact, time.Time{})
	})
}

// aboutCase is like search.about, for a case. The function that it returns reports whether one of
// the case's names uses or used the contact.
func (s *search) aboutCase(file *CaseFile) func() bool {
	return func() bool {
		*s.budget -= 4 * costScan
		_, found := s.tx.findNameOfContact(tableCaseName.key().str(file.ID), s.id, func(name string) bool {
			return s.level < registry.LevelOwnRegistration ||
				(s.tx.wasNameOfContact(name, s.roid, file.ClosedAt) && s.wasContactDuring(name, file.OpenedAt, cmp.Or(file.ClosedAt, s.tx.Now())))
		})
		return found
	}
}

// isOfOtherTime reports whether a record is about a domain that did not name the contact when the record was
// made. The time of an application's record does not say when its text was written.
func (s *search) isOfOtherTime(q *Quote) bool {
	if s.level < registry.LevelConfirmedErasure || q.Kind == QuoteApplication {
		return false
	}
	name := unicode15.Lower(q.Subject)
	if last := s.tx.LastVersionOf(registry.ROID(q.Subject)); last != nil && last.Kind == registry.KindDomain {
		name = last.Key
	}
	return !s.wasContactDuring(name, q.At, q.At)
}

// wasContactDuring reports whether a domain named the contact at some time between the two
// instants. A deleted domain counts as keeping its last contacts. The result is also true if the
// name had not been registered by until.
func (s *search) wasContactDuring(name string, from, until time.Time) bool {
	if s.level < registry.LevelConfirmedErasure {
		return true
	}
	contactUntil := s.tx.deletedContactUntil(s.id, s.roid)
	isNamed := false
	isPast := false
	seen := 0
	wasRegistered := false
	for _, registration := range slices.Backward(s.tx.ROIDsOf(registry.KindDomain, name)) {
		s.tx.VersionsBack(registration, math.MaxUint64, 0, func(v *Version) bool {
			seen++
			if !v.Deleted && !v.At.After(until) {
				isOurs := !v.At.Before(s.since) && (contactUntil.IsZero() || !v.At.After(contactUntil))
				isNamed = isOurs && missingContacts([]registry.ContactID{s.id}, contactsOfDomain(v.Domain())) == nil
				wasRegistered, isPast = true, v.At.Before(from)
			}
			isPast = isPast || seen >= maxComparedVersions
			return !isNamed && !isPast
		})
		if isNamed || isPast {
			break
		}
	}
	*s.budget -= 2*costScan + seen
	return isNamed || !wasRegistered
}

// isOfLaterRegistration reports whether a record is about a name that had gone from the contact to
// another registration when the record was made.
func (s *search) isOfLaterRegistration(q *Quote) bool {
	if s.level < registry.LevelOwnRegistration {
		return false
	}
	*s.budget -= 2 * costScan
	name := unicode15.Lower(q.Subject)
	at := q.At
	if began := s.tx.FirstVersionOf(registry.ROID(q.Subject)); began != nil && began.Kind == registry.KindDomain {
		name, at = began.Key, began.At.Add(time.Millisecond)
	}
	return s.tx.anyRow(formerUsePrefix(s.id, registry.KindDomain).str(name)) && !s.tx.wasNameOfContact(name, s.roid, at)
}

// findNameOfContact returns the first domain name that follows the prefix names in a key, uses or
// used the contact id, and for which counts returns true.
func (tx *ReadTx) findNameOfContact(names key, id registry.ContactID, counts func(name string) bool) (registry.DomainName, bool) {
	for _, users := range []key{tableContactUse.key().str(id.Key()), formerUsePrefix(id, registry.KindDomain)} {
		// Each list skips to the next name of the other, so that the shorter one bounds the work.
		name, found := tx.firstNameFrom(users, "")
		for other := ""; found; name, found = tx.firstNameFrom(users, other) {
			if other, found = tx.firstNameFrom(names, name); !found {
				break
			}
			if other != name {
				continue
			}
			if counts(name) {
				return registry.DomainName(name), true
			}
			other += "\x01" // sorts after all keys of this name
		}
	}
	return "", false
}

// firstNameFrom returns the first name, at or after from, that follows the prefix in a key.
func (tx *ReadTx) firstNameFrom(prefix key, from string) (name string, found bool) {
	tx.scan(prefix, slices.Clone(prefix).tail(from), func(rest, _ []byte) bool {
		head, _, _ := bytes.Cut(rest, []byte{separator})
		name = string(head)
		found = true
		return false
	})
	return name, found
}

// wasNameOfContact reports whether the contact was used by the registration that the name had at the
// time, or by one after it. The zero time stands for now.
func (tx *ReadTx) wasNameOfContact(name string, contact registry.ROID, at time.Time) bool {
	created := tx.FirstVersionOf(contact)
	last := tx.LastVersionOf(contact)
	id := registry.ContactID(created.Key)
	if !last.Deleted && tx.has(tableContactUse.key().str(id.Key()).tail(name)) {
		return true
	}
	for _, registration := range slices.Backward(tx.ROIDsOf(registry.KindDomain, name)) {
		began := tx.FirstVersionOf(registration)
		if began == nil {
			continue
		}
		until, isUser := tx.get(formerUsePrefix(id, registry.KindDomain).str(name).tail(string(registration)))
		isOfLaterContact := last.Deleted && last.Place().Precedes(began.Place())
		if isUser && !isOfLaterContact &&
			tx.isUseOf(FormerUse{Kind: registry.KindDomain, ROID: registration, Until: decodeTime("former use of a contact", until)}, contact) {
			return true
		}
		if at.IsZero() || began.At.Before(at) {
			break
		}
	}
	return false
}
