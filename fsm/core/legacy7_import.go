package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Below registry.LevelOneImport, an import scores how alike two contacts are.

// These scores say how much a contact in an imported file has in common with a contact that exists
// or existed here.
const (
	unlike = iota
	// perhapsAlike is for a contact of the same registrar, and for an erased contact, which must
	// not come back as a new contact.
	perhapsAlike
	alike
)

// isStrangerByLikeness reports whether an imported contact without a date is different from the
// contact that has the same id and ROID here. This happens because two registries that run the same
// software give out the same identifiers.
func (m *importer) isStrangerByLikeness(o *fsmpb.ImportedObject, suffix string) bool {
	if !m.has(registry.LevelImportedStrangers) {
		return false
	}
	own := m.likeness(o, registry.ROID(o.GetRoid()))
	return own == unlike || (own == perhapsAlike && m.likeness(o, registry.ROID(derivedID(o)+"-"+suffix)) == alike)
}

func (m *importer) likeness(o *fsmpb.ImportedObject, roid registry.ROID) int {
	best := unlike
	m.tx.History(roid, func(v *store.Version) bool {
		if v.Deleted || v.Kind != registry.KindContact {
			return true
		}
		if c := v.Contact(); hasImportedEmail(c, o) && !m.isOtherPerson(c, o) {
			best = alike
		} else if string(c.Sponsor) == o.GetSponsor() || c.Email == registry.ErasedEmail {
			best = perhapsAlike
		}
		return best != alike
	})
	return best
}

// isOtherPerson reports whether the imported contact o is a different person from c even if id and
// e-mail address are the same, as they can be for a reseller's customers. That takes two
// differences among name, registrar and date of creation. A date that differs only by a corrected
// time zone is no difference, and an identical date outweighs both other differences.
func (m *importer) isOtherPerson(c *registry.Contact, o *fsmpb.ImportedObject) bool {
	if !m.has(registry.LevelImportedStrangers) {
		return false
	}
	// otherwise c only has the date of its import
	isDated := o.GetCreatedAtMs() != 0 && !c.CreatedAt.Equal(m.firstVersion(c.ROID).At)
	gap := c.CreatedAt.Sub(importedTime(o.GetCreatedAtMs())).Abs()
	hasOtherName := !hasImportedName(c, o) && !m.hasErasedVersion(c.ROID)
	hasOtherSponsor := string(c.Sponsor) != o.GetSponsor()
	if isDated && gap > Day {
		return hasOtherName || hasOtherSponsor
	}
	return hasOtherName && hasOtherSponsor && (!isDated || gap != 0)
}

// earlierContactByLikeness returns the ROID of the contact that an earlier import had under the
// same id, or "" if there is none. isHere reports whether that contact still exists. The e-mail
// address distinguishes it from an unrelated contact of another registry. If the address has been
// erased, a deleted contact counts as the same, and so does a contact with the same registrar or
// date.
func (m *importer) earlierContactByLikeness(o *fsmpb.ImportedObject) (_ registry.ROID, isHere bool) {
	id := registry.ContactID(o.GetKey())
	for _, roid := range m.earlierImports(o, id.Key()) {
		have, found := m.tx.Contact(id)
		isHere := found && have.ROID == roid
		isSame := func(c *registry.Contact) bool {
			return (hasImportedEmail(c, o) && !m.isOtherPerson(c, o)) || (c.Email == registry.ErasedEmail &&
				(!isHere || string(c.Sponsor) == o.GetSponsor() || c.CreatedAt.UnixMilli() == o.GetCreatedAtMs()))
		}
		if (isHere && isSame(have)) || ((isHere || m.existedAt(o, roid)) && wasImportedAs(m, roid, isSame, (*store.Version).Contact)) {
			return roid, isHere
		}
	}
	return "", false
}

// changedHereAtLevel7 is changedHere below registry.LevelOneImport.
func (m *importer) changedHereAtLevel7(changed ImportFacts, wasAsTold bool) ImportOutcome {
	if wasAsTold {
		return ImportPresent
	}
	return m.stays(changed, "it has been changed here since it was imported")
}
