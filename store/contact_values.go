package store

import (
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// tableContactValue finds contacts by their telephone, fax and identity numbers and their e-mail
// addresses, ignoring case, from registry.LevelConfirmedErasure on. It leaves out the address that
// tableContactAddress already has.
const tableContactValue table = 0x6c // key of the value, contact

// TaskContactValues adds the contacts from before registry.LevelConfirmedErasure to
// tableContactValue. The contacts after its cursor have no rows yet.
const TaskContactValues TaskKind = 83

// valueKey returns the key of a value in tableContactValue. It leaves out the calling code of a
// telephone number, as people do when they quote a number.
func valueKey(value string) registry.AddressKey {
	if _, national, found := strings.Cut(value, "."); found && value[0] == '+' && !strings.Contains(value, "@") {
		value = national
	}
	return registry.AddressKeyOf(unicode15.Lower(value))
}

func contactValueRows(c *registry.Contact) (rows []key) {
	for _, value := range []string{c.Voice.Number, c.Fax.Number, c.Identity.Number, c.Email, c.AdditionalEmail.Address} {
		if value == "" {
			continue
		}
		if k := valueKey(value); value != c.MailAddress() || k != c.AddressKey() {
			rows = appendNewKey(rows, tableContactValue.key().bytes(k[:]).tail(c.ID.Key()))
		}
	}
	return rows
}

// contactValueKeys returns the rows that the contact has now.
func (tx *ReadTx) contactValueKeys(c *registry.Contact) []key {
	if tx.FeatureLevel() < registry.LevelConfirmedErasure {
		return nil
	}
	if cursor, isUnderWay := tx.Task(TaskContactValues, ""); isUnderWay && c.ID.Key() > cursor {
		return nil
	}
	return contactValueRows(c)
}

// BeginContactValues indexes the contacts that exist. In a small registry that is done at once.
func (tx *Tx) BeginContactValues() {
	tx.PutTask(TaskContactValues, "", "")
	tx.BackfillContactValues()
}

// IsIndexingForErasures reports whether the indexing that BeginContactValues or BeginCasesOfNames
// has started is still under way.
func (tx *ReadTx) IsIndexingForErasures() bool {
	_, lacksValues := tx.Task(TaskContactValues, "")
	_, lacksCases := tx.Task(TaskCasesOfNames, "")
	return lacksValues || lacksCases
}

// BackfillContactValues indexes further contacts.
func (tx *Tx) BackfillContactValues() { tx.indexContacts(TaskContactValues, contactValueRows) }

// EachContactWithValue calls fn for the contacts that have the number or the e-mail address,
// ignoring case, until fn returns false.
func (tx *ReadTx) EachContactWithValue(value string, fn func(*registry.Contact) bool) {
	k := valueKey(value)
	goesOn := true
	for _, t := range []table{tableContactAddress, tableContactValue} {
		tx.scan(t.key().bytes(k[:]), nil, func(id, _ []byte) bool {
			c, found := tx.Contact(registry.ContactID(id))
			goesOn = !found || fn(c)
			return goesOn
		})
		if !goesOn {
			return
		}
	}
}

// isSharedValue reports whether a contact that is not the person's has the name, address or number.
func (tx *ReadTx) isSharedValue(value string, isName bool, isOwn func(registry.ContactID) bool) (isShared bool) {
	visit := func(id registry.ContactID) bool {
		isShared = isShared || !isOwn(id)
		return !isShared
	}
	if !isName {
		tx.EachContactWithValue(value, func(c *registry.Contact) bool { return visit(c.ID) })
		return isShared
	}
	return slices.ContainsFunc([]registry.Consent{registry.ConsentOpen, registry.ConsentGiven, registry.ConsentRefused}, func(consent registry.Consent) bool {
		tx.EachContactNamed(NamesWithConsent(consent), registry.FoldName(value)+"\x00", "", func(_ string, id registry.ContactID) bool { return visit(id) })
		return isShared
	})
}
