package check

import (
	"time"

	"cadastre/registry"
	"cadastre/store"
)

func (c *checker) indexes() {
	c.tx.VerifyIndexes(c.next, func(m store.IndexMismatch) {
		report := c.problem
		message := "the index of %s has a row for it that should not be there"
		if m.IsMissing {
			message = "it is missing from the index of %s"
		}
		if c.isLeftByEarlierLevels(m) {
			report = c.repairable
		}
		report(WrongIndex, c.indexedObject(m), message, m.Index)
	})
	c.tx.EachUnscheduledSettlement(c.next, func(account store.AddGraceAccount, month time.Time) {
		c.problem(WrongIndex, "registrar "+string(account.Registrar), "its deletions in the add grace period under .%s in %s will never be settled",
			account.TLD, month.Format("2006-01"))
	})
}

// isLeftByEarlierLevels reports whether a wrong index row is one that the repair after a raise of
// the feature level fixes: a host under a former parent, or the due time of a transfer that waited
// for staff.
func (c *checker) isLeftByEarlierLevels(m store.IndexMismatch) bool {
	name := registry.DomainName(m.Key)
	switch m.Index {
	case store.IndexOfSubordinateHosts:
		return !m.IsMissing && c.tx.HasHost(name)
	case store.IndexOfDueDomains:
		d, found := c.tx.Domain(name)
		return !m.IsMissing || (found && d.Pending != nil)
	default:
		return false
	}
}

// indexedObject names the object of an index row. It names a contact by its ROID, because the id of
// a contact may be a person's name.
func (c *checker) indexedObject(m store.IndexMismatch) string {
	switch m.Kind {
	case 0:
		return m.Key
	case registry.KindContact:
		if contact, found := c.tx.Contact(registry.ContactID(m.Key)); found {
			return "contact " + string(contact.ROID)
		}
		return "a deleted contact"
	case registry.KindOrg:
		return "organisation " + m.Key
	default:
		return m.Kind.String() + " " + m.Key
	}
}

func (c *checker) counters() {
	c.tx.VerifyCounters(c.next, func(m store.CounterMismatch) {
		c.problem(WrongCounter, "count of "+m.Counter, "it is %d, but there are %d", m.Stored, m.Actual)
	})
}
