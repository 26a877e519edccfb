package store

import "cadastre/registry"

// tableContactAddress finds contacts by the address at which they get mail, from
// registry.LevelPortal on.
const tableContactAddress table = 0x66 // address key, contact

// TaskContactAddresses adds the contacts from before registry.LevelPortal to tableContactAddress.
// The contacts after its cursor have no row yet.
const TaskContactAddresses TaskKind = 81

// BeginContactAddresses starts TaskContactAddresses, so that the following ticks index the existing
// contacts.
func (tx *Tx) BeginContactAddresses() { tx.PutTask(TaskContactAddresses, "", "") }

// KnowsAddresses reports whether EachContactWithAddress finds all contacts.
func (tx *ReadTx) KnowsAddresses() bool {
	_, isUnderWay := tx.Task(TaskContactAddresses, "")
	_, hasOlderKeys := tx.Task(TaskAddressKeys, indexOfContacts)
	return tx.FeatureLevel() >= registry.LevelPortal && !isUnderWay && !hasOlderKeys
}

// BackfillContactAddresses indexes further contacts.
func (tx *Tx) BackfillContactAddresses() {
	tx.indexContacts(TaskContactAddresses, func(c *registry.Contact) []key { return []key{tx.contactAddressKey(c)} })
}

// indexContacts does one step of a task: it writes the index rows that rowsOf returns for up to
// contactNamesStep contacts after the task's cursor.
func (tx *Tx) indexContacts(task TaskKind, rowsOf func(*registry.Contact) []key) {
	cursor, found := tx.Task(task, "")
	if !found {
		return
	}
	var keys []key
	seen := 0
	tx.EachContactFrom("", cursor, func(c *registry.Contact) bool {
		keys, cursor, seen = append(keys, rowsOf(c)...), c.ID.Key(), seen+1
		return seen < contactNamesStep
	})
	for _, k := range keys {
		tx.set(k, nil)
	}
	if seen < contactNamesStep {
		tx.EndTask(task, "")
	} else {
		tx.PutTask(task, "", cursor)
	}
}

func (tx *ReadTx) contactAddressKey(c *registry.Contact) key {
	return contactAddressRow(tx.indexedAddressKey(indexOfContacts, c.ID.Key(), c.MailAddress()), c)
}

func contactAddressRow(address registry.AddressKey, c *registry.Contact) key {
	return tableContactAddress.key().bytes(address[:]).tail(c.ID.Key())
}

// contactAddressKeys returns the row that the contact has now, if any.
func (tx *ReadTx) contactAddressKeys(c *registry.Contact) []key {
	if tx.FeatureLevel() < registry.LevelPortal {
		return nil
	}
	if cursor, isUnderWay := tx.Task(TaskContactAddresses, ""); isUnderWay && c.ID.Key() > cursor {
		return nil
	}
	return []key{tx.contactAddressKey(c)}
}

// EachContactWithAddress calls fn for the contacts that get mail at the address, by id, until it
// returns false.
func (tx *ReadTx) EachContactWithAddress(address registry.AddressKey, fn func(*registry.Contact) bool) {
	tx.scan(tableContactAddress.key().bytes(address[:]), nil, func(id, _ []byte) bool {
		c, found := tx.Contact(registry.ContactID(id))
		return !found || fn(c)
	})
}

func objectOfContactAddressRow(rest []byte) (registry.ObjectKind, string) {
	return registry.KindContact, string(skipBytes(rest, len(registry.AddressKey{})))
}
