package store

import "cadastre/registry"

// TaskAddressKeys converts the indexes by e-mail address to the keys of registry.LevelMailboxKeys.
// The task's subject names the index. The index rows of the objects after its cursor still have the
// older key.
const TaskAddressKeys TaskKind = 82

// The subjects of TaskAddressKeys.
const (
	indexOfContacts = "contacts"
	indexOfRequests = "requests"
)

// AddressKeyOf returns the key by which this state knows an e-mail address.
func (tx *ReadTx) AddressKeyOf(address string) registry.AddressKey {
	if registry.HasOlderAddressKey(address) && tx.FeatureLevel() < registry.LevelMailboxKeys {
		return registry.AddressKeyAsWritten(address)
	}
	return registry.AddressKeyOf(address)
}

// AddressKey returns the key by which this state knows the address at which the contact gets mail.
func (tx *ReadTx) AddressKey(c *registry.Contact) registry.AddressKey {
	return tx.AddressKeyOf(c.MailAddress())
}

// indexedAddressKey returns the key that the row of an object has now in one of the indexes.
func (tx *ReadTx) indexedAddressKey(index, id, address string) registry.AddressKey {
	if registry.HasOlderAddressKey(address) {
		if cursor, isUnderWay := tx.Task(TaskAddressKeys, index); isUnderWay && id > cursor {
			return registry.AddressKeyAsWritten(address)
		}
	}
	return tx.AddressKeyOf(address)
}

// BeginAddressKeys starts TaskAddressKeys, so that the following ticks move the index rows whose
// keys have changed.
func (tx *Tx) BeginAddressKeys() {
	if tx.anyRow(tableContact.key()) {
		tx.PutTask(TaskAddressKeys, indexOfContacts, "")
	}
	if tx.anyRow(tablePortalRequest.key()) {
		tx.PutTask(TaskAddressKeys, indexOfRequests, "")
	}
}

// BackfillAddressKeys does one step of TaskAddressKeys. It ends the sessions that have an older
// key, since they reach no contact any more.
func (tx *Tx) BackfillAddressKeys() {
	if cursor, found := tx.Task(TaskAddressKeys, indexOfContacts); found {
		for _, c := range nextWithOlderKey(tx, indexOfContacts, tableContact, cursor, decodeContact, (*registry.Contact).MailAddress) {
			older := registry.AddressKeyAsWritten(c.MailAddress())
			tx.moveRow(contactAddressRow(older, c), contactAddressRow(c.AddressKey(), c))
			for _, s := range tx.PortalSessionsOf(older) {
				tx.DeletePortalSession(s)
			}
		}
	}
	if cursor, found := tx.Task(TaskAddressKeys, indexOfRequests); found {
		addressOf := func(r *registry.PortalRequest) string { return r.Address }
		for _, r := range nextWithOlderKey(tx, indexOfRequests, tablePortalRequest, cursor, decodePortalRequest, addressOf) {
			tx.moveRow(requestAddressRow(registry.AddressKeyAsWritten(r.Address), r), requestAddressRow(registry.AddressKeyOf(r.Address), r))
		}
	}
}

// nextWithOlderKey advances the task's cursor by up to contactNamesStep objects, and returns those
// of them whose key changes. It ends the task after the last object.
func nextWithOlderKey[T any](tx *Tx, index string, objects table, cursor string, decode func([]byte) T, addressOf func(T) string) (changed []T) {
	seen := 0
	tx.scan(objects.key(), append(objects.key().tail(cursor), 0), func(id, value []byte) bool {
		object := decode(value)
		if registry.HasOlderAddressKey(addressOf(object)) {
			changed = append(changed, object)
		}
		seen = seen + 1
		cursor = string(id)
		return seen < contactNamesStep
	})
	if seen < contactNamesStep {
		tx.EndTask(TaskAddressKeys, index)
	} else {
		tx.PutTask(TaskAddressKeys, index, cursor)
	}
	return changed
}

// moveRow moves a row without a value, unless TaskContactAddresses has yet to write it.
func (tx *Tx) moveRow(from, to key) {
	if tx.has(from) {
		tx.del(from)
		tx.set(to, nil)
	}
}
