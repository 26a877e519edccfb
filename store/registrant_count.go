package store

import (
	"crypto/sha256"
	"hash/maphash"
	"strings"

	"cadastre/registry"
)

// Counts of names by registrant, for the TLDs with registry.TLD.CountsRegistrants.
const (
	tableNamesOfContact  table = 0x64 // TLD, contact → how many names it holds
	tableNamesOfIdentity table = 0x65 // TLD, SHA-256 of an identity number → how many names its contacts hold
)

// TaskRegistrantCounts counts the names that a TLD had before its first limit for registrants. Its
// cursor is the last name that it has looked at.
const TaskRegistrantCounts TaskKind = 160

func contactCountKey(tld registry.DomainName, id registry.ContactID) key {
	return tableNamesOfContact.key().str(string(tld)).tail(id.Key())
}

func identityCountKey(tld registry.DomainName, number registry.IdentityNumber) key {
	sum := sha256.Sum256([]byte(number.Key()))
	return tableNamesOfIdentity.key().str(string(tld)).bytes(sum[:])
}

// NamesOfContact returns how many names under the TLD have the contact as their registrant.
func (tx *ReadTx) NamesOfContact(tld registry.DomainName, id registry.ContactID) uint64 {
	return tx.counted(contactCountKey(tld, id))
}

// NamesOfRegistrant returns how many names under the TLD belong to the contacts that have the same
// identity number as c, or to c alone if it has no identity number.
func (tx *ReadTx) NamesOfRegistrant(tld registry.DomainName, c *registry.Contact) uint64 {
	if c.Identity.IsZero() {
		return tx.NamesOfContact(tld, c.ID)
	}
	return tx.counted(identityCountKey(tld, c.Identity))
}

// countsRegistrantOf reports whether the domain is part of the counts.
func (tx *ReadTx) countsRegistrantOf(d *registry.Domain) bool {
	if tld, found := tx.TLD(d.TLD); !found || !tld.CountsRegistrants {
		return false
	}
	cursor, isUnderway := tx.Task(TaskRegistrantCounts, string(d.TLD))
	return !isUnderway || string(d.Name) <= cursor
}

// registrantCountKeys returns the counts of which a domain is part.
func (tx *ReadTx) registrantCountKeys(d *registry.Domain) []key {
	if d == nil || d.Registrant == "" || !tx.countsRegistrantOf(d) {
		return nil
	}
	keys := []key{contactCountKey(d.TLD, d.Registrant)}
	if c, found := tx.Contact(d.Registrant); found && !c.Identity.IsZero() {
		keys = append(keys, identityCountKey(d.TLD, c.Identity))
	}
	return keys
}

// countRegistrant updates the registrants' counts of names for a change from old to d. old is nil
// for a new domain, and d is nil for a removed one.
func (tx *Tx) countRegistrant(old, d *registry.Domain) {
	if old != nil && d != nil && old.Registrant == d.Registrant {
		return
	}
	for _, k := range tx.registrantCountKeys(old) {
		tx.count(k, -1)
	}
	for _, k := range tx.registrantCountKeys(d) {
		tx.count(k, 1)
	}
}

// moveIdentityCounts moves the names of a contact from the count of its old identity number to the
// count of its new one.
func (tx *Tx) moveIdentityCounts(old, c *registry.Contact) {
	if old == nil || old.Identity == c.Identity {
		return
	}
	for _, tld := range tx.TLDs() {
		if !tld.CountsRegistrants {
			continue
		}
		names := int64(tx.NamesOfContact(tld.Name, c.ID))
		if names > 0 && !old.Identity.IsZero() {
			tx.count(identityCountKey(tld.Name, old.Identity), -names)
		}
		if names > 0 && !c.Identity.IsZero() {
			tx.count(identityCountKey(tld.Name, c.Identity), names)
		}
	}
}

// CountRegistrants continues a TaskRegistrantCounts with up to limit further domains.
func (tx *Tx) CountRegistrants(task Task, limit int) {
	var domains []*registry.Domain
	tx.EachDomainAfter(task.Cursor, func(d *registry.Domain) bool {
		domains = append(domains, d)
		return len(domains) < limit
	})
	if len(domains) < limit {
		tx.EndTask(TaskRegistrantCounts, task.Subject)
	} else {
		tx.PutTask(TaskRegistrantCounts, task.Subject, string(domains[limit-1].Name))
	}
	for _, d := range domains {
		if string(d.TLD) == task.Subject {
			tx.countRegistrant(nil, d)
		}
	}
}

// registrantSumsAgree reports whether the counts of names by registrant are right. It adds a hash
// of the count's key for every name that should be counted, and subtracts it for every name that is
// counted, so the sum must be zero. This needs no memory per registrant, and reads the contacts in
// their stored order.
func (c *counterCheck) registrantSumsAgree() bool {
	seed := maphash.MakeSeed()
	sum := uint64(0)
	c.tx.WalkDomains(func(d *registry.Domain) bool {
		if d.Registrant != "" && c.tx.countsRegistrantOf(d) {
			sum += maphash.Bytes(seed, contactCountKey(d.TLD, d.Registrant))
		}
		return c.next()
	})
	c.tx.eachStoredRowIn(tableNamesOfContact.key(), (tableNamesOfIdentity + 1).key(), func(k, value []byte) bool {
		names := decodeUint("count", value)
		sum -= names * maphash.Bytes(seed, k)
		if table(k[0]) == tableNamesOfContact {
			tld, id := cutKey("count", k[1:])
			if contact, found := c.tx.Contact(registry.ContactID(id)); found && !contact.Identity.IsZero() {
				sum += names * maphash.Bytes(seed, identityCountKey(registry.DomainName(tld), contact.Identity))
			}
		}
		return c.next()
	})
	return sum == 0
}

// registrants recounts the names of each registrant, and compares the results with the stored
// counts.
func (c *counterCheck) registrants() {
	actual := map[string]uint64{}
	for _, tld := range c.tx.TLDs() {
		if tld.CountsRegistrants {
			if c.registrantSumsAgree() {
				return
			}
			c.tx.EachDomain(func(d *registry.Domain) bool {
				for _, k := range c.tx.registrantCountKeys(d) {
					actual[string(k)]++
				}
				return c.next()
			})
			break
		}
	}
	c.compareTables(actual, func(k string) string {
		tld, contact, _ := strings.Cut(k[1:], string(rune(separator)))
		if table(k[0]) == tableNamesOfIdentity {
			return "names of an identity number under ." + tld
		}
		return "names of the registrant " + contact + " under ." + tld
	}, tableNamesOfContact, tableNamesOfIdentity)
}
