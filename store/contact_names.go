package store

import "cadastre/registry"

// From registry.LevelContactNames on, searches find contacts by all their names, which are folded
// differently than below that level. Ticks rewrite the index rows of the existing contacts. Until
// that is done, the contacts after the cursor of TaskContactNames have the old rows.

// contactNamesStep bounds the contacts whose rows one tick writes again. With five ticks a second a
// million take seven minutes.
const contactNamesStep = 500

// BeginContactNames starts TaskContactNames, so that the following ticks rewrite the name index
// rows of all contacts.
func (tx *Tx) BeginContactNames() { tx.PutTask(TaskContactNames, "", "") }

// BackfillContactNames writes the rows of further contacts again.
func (tx *Tx) BackfillContactNames() {
	cursor, found := tx.Task(TaskContactNames, "")
	if !found {
		return
	}
	var contacts []*registry.Contact // collected first, so that the writes do not disturb the scan
	tx.EachContactFrom("", cursor, func(c *registry.Contact) bool {
		contacts = append(contacts, c)
		return len(contacts) < contactNamesStep
	})
	for _, c := range contacts {
		tx.moveSearchRows(contactNameKeys(c, c.SearchNamesBelow5()), contactNameKeys(c, c.SearchNames()))
	}
	if len(contacts) < contactNamesStep {
		tx.EndTask(TaskContactNames, "")
		return
	}
	tx.PutTask(TaskContactNames, "", contacts[len(contacts)-1].ID.Key())
}

// ContactNameFolds returns the functions by which names are folded in the index rows for searches.
// There are two while the rows are being rewritten.
func (tx *ReadTx) ContactNameFolds() []func(string) string {
	if tx.FeatureLevel() < registry.LevelContactNames {
		return []func(string) string{registry.FoldNameBelow5}
	}
	if _, underway := tx.Task(TaskContactNames, ""); underway {
		return []func(string) string{registry.FoldNamePrefix, registry.FoldNameBelow5}
	}
	return []func(string) string{registry.FoldNamePrefix}
}

// SearchNamesOf returns the names by which searches find the contact now.
func (tx *ReadTx) SearchNamesOf(c *registry.Contact) []registry.SearchName {
	if tx.FeatureLevel() < registry.LevelContactNames {
		return c.SearchNamesBelow5()
	}
	if cursor, underway := tx.Task(TaskContactNames, ""); underway && c.ID.Key() > cursor {
		return c.SearchNamesBelow5()
	}
	return c.SearchNames()
}

// contactNameKeys returns the rows by which searches find a contact by its names.
func contactNameKeys(c *registry.Contact, names []registry.SearchName) []key {
	var keys []key
	for _, n := range names {
		for _, among := range []ContactNames{NamesWithConsent(n.Consent), NamesSponsoredBy(c.Sponsor)} {
			keys = append(keys, tableContactName.key().tail(string(among)).str(n.Name).tail(c.ID.Key()))
		}
	}
	return keys
}
