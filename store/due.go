package store

import (
	"slices"
	"time"

	"cadastre/registry"
)

// Due is something that time makes happen to a domain or, where one of the others is set, to
// that.
type Due struct {
	At          time.Time
	Domain      registry.DomainName
	Contact     registry.ContactID // in the form of its key
	Maintenance string
	AddGrace    AddGraceAccount
}

func dueKey(at time.Time, name registry.DomainName) key {
	return tableDue.key().uint(uint64(at.UnixMilli())).tail(string(name))
}

func dueContactKey(at time.Time, id registry.ContactID) key {
	return tableDueContact.key().uint(uint64(at.UnixMilli())).tail(id.Key())
}

// DueUntil returns up to limit items due at or before the given time, earliest first and of
// the same instant domains first, then contacts.
func (tx *ReadTx) DueUntil(until time.Time, limit int) []Due {
	due := make([]Due, 0, 2)
	tx.scanDue(tableDue, until, limit, func(at time.Time, name string) {
		due = append(due, Due{At: at, Domain: registry.DomainName(name)})
	})
	domains := len(due)
	tx.scanDue(tableDueContact, until, limit, func(at time.Time, id string) {
		due = append(due, Due{At: at, Contact: registry.ContactID(id)})
	})
	contacts := len(due) - domains
	tx.scanDue(tableDueMaint, until, limit, func(at time.Time, id string) {
		due = append(due, Due{At: at, Maintenance: id})
	})
	tx.scanDue(tableDueAddGrace, until, limit, func(at time.Time, rest string) {
		registrar, tld := cutKey("due add grace", []byte(rest))
		due = append(due, Due{At: at, AddGrace: AddGraceAccount{Registrar: registry.RegistrarID(registrar), TLD: registry.DomainName(tld)}})
	})
	if len(due) > max(domains, contacts) {
		slices.SortStableFunc(due, func(a, b Due) int { return a.At.Compare(b.At) })
	}
	return due[:min(limit, len(due))]
}

// scanDue calls fn for up to limit rows of a table of due items, earliest first.
func (tx *ReadTx) scanDue(t table, until time.Time, limit int, fn func(at time.Time, rest string)) {
	bound, seen := uint64(until.UnixMilli()), 0
	isFirst := true
	tx.scan(t.key(), tx.floor(t), func(rest, _ []byte) bool {
		if len(rest) < 8 {
			corrupt("due row", errRow)
		}
		if isFirst {
			tx.raiseFloor(t, t.key().bytes(rest))
			isFirst = false
		}
		at := decodeUint("due row", rest[:8])
		if at > bound || seen == limit {
			return false
		}
		fn(time.UnixMilli(int64(at)).UTC(), string(rest[8:]))
		seen++
		return true
	})
}

// EachDueDomain calls fn for the domains in the order in which time next changes them, after the one given, until it returns false.
func (tx *ReadTx) EachDueDomain(at time.Time, after registry.DomainName, fn func(time.Time, registry.DomainName) bool) {
	tx.scan(tableDue.key(), append(dueKey(at, after), 0), func(rest, _ []byte) bool {
		if len(rest) < 8 {
			corrupt("due row", errRow)
		}
		return fn(time.UnixMilli(int64(decodeUint("due row", rest[:8]))).UTC(), registry.DomainName(rest[8:]))
	})
}

// EachDueContact calls fn for the contacts whose transfer is pending, until it returns false.
func (tx *ReadTx) EachDueContact(fn func(registry.ContactID) bool) {
	tx.scan(tableDueContact.key(), nil, func(rest, _ []byte) bool {
		if len(rest) < 8 {
			corrupt("due row", errRow)
		}
		return fn(registry.ContactID(rest[8:]))
	})
}
