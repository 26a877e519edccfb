package check

import (
	"time"

	"cadastre/registry"
	"cadastre/store"
)

func (c *checker) indexes() {
	c.tx.VerifyIndexes(c.next, func(m store.IndexMismatch) {
		switch {
		case m.IsMissing:
			c.problem(WrongIndex, c.indexedObject(m), "it is missing from the index of %s", m.Index)
		case m.Index == store.IndexOfSubordinateHosts && c.tx.HasHost(registry.DomainName(m.Key)):
			c.repairable(WrongIndex, c.indexedObject(m), "the index of %s still has it under a former parent", m.Index)
		default:
			c.problem(WrongIndex, c.indexedObject(m), "the index of %s has a row for it that should not be there", m.Index)
		}
	})
	c.tx.EachUnscheduledSettlement(c.next, func(account store.AddGraceAccount, month time.Time) {
		c.problem(WrongIndex, "registrar "+string(account.Registrar), "its deletions in the add grace period under .%s in %s will never be settled",
			account.TLD, month.Format("2006-01"))
	})
}

// indexedObject names the object of an index row. The id of a contact may be a person's name, and
// the key of a token is a secret's hash.
func (c *checker) indexedObject(m store.IndexMismatch) string {
	switch m.Kind {
	case 0:
		return "an allocation token"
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
