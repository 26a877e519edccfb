package core

import (
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// An import recognises an object by its ROID, registrar and date of creation, and a corrected file
// may change each of them. So from registry.LevelImportCorrection on, the import also looks among
// the objects that earlier imports created under the same name, including objects that have been
// deleted since.

// earlierImports returns the ROIDs of the imported objects that had the name key, the latest first.
// It leaves out objects that were imported with a different ROID from the one in the current file.
func (m *importer) earlierImports(o *fsmpb.ImportedObject, key string) []registry.ROID {
	if !m.has(registry.LevelImportCorrection) {
		return nil
	}
	roids := slices.DeleteFunc(m.tx.ROIDsOf(registry.ObjectKind(o.GetKind()), key), func(roid registry.ROID) bool {
		first := m.firstVersion(roid)
		return first == nil || !m.wrote(first) || first.Key != o.GetKey() || (o.GetRoid() != "" && o.GetRoid() != string(roid) && !isDerivedROID(roid))
	})
	slices.Reverse(roids)
	return roids
}

// isDerivedROID reports whether the ROID has the form that derivedID gives.
func isDerivedROID(roid registry.ROID) bool {
	unique, _, _ := strings.Cut(string(roid), "-")
	return len(unique) == 1+derivedROIDChars && unique[0] == 'I'
}

// existedAt reports whether the object in the file can be the object that was imported under the
// ROID. It cannot if the other registry created it only after that import.
func (m *importer) existedAt(o *fsmpb.ImportedObject, roid registry.ROID) bool {
	return !importedTime(o.GetCreatedAtMs()).After(m.firstVersion(roid).At)
}

// wasImportedAndDeleted reports whether an earlier file had a domain or host that is not here.
func (m *importer) wasImportedAndDeleted(o *fsmpb.ImportedObject) bool {
	return slices.ContainsFunc(m.earlierImports(o, o.GetKey()), func(roid registry.ROID) bool { return m.existedAt(o, roid) })
}

// staysDeleted returns the outcome for an object that matches a deleted object only by its name.
// The match may be wrong, so it is reported as a loss and not only as a remark.
func (m *importer) staysDeleted() ImportOutcome {
	m.lose(LossOtherData, "it was imported before, with another registrar, ROID or date, and has been deleted since: it is not imported again")
	return ImportDeleted
}

// earlierContact returns the ROID of the contact that an earlier file had under the same id, or ""
// if there is none. isHere reports whether that contact still exists.
//
// If the registrar or the date of creation differs, it is the same contact if name and e-mail
// address both match, and another contact if both differ. If only one matches, or after an erasure,
// nobody can tell, and doubt is the refusal that says so.
func (m *importer) earlierContact(o *fsmpb.ImportedObject) (_ registry.ROID, isHere bool, doubt error) {
	if !m.has(registry.LevelOneImport) {
		roid, isHere := m.earlierContactByLikeness(o)
		return roid, isHere, nil
	}
	id := registry.ContactID(o.GetKey())
	for _, roid := range m.earlierImports(o, id.Key()) {
		have, found := m.tx.Contact(id)
		switch isHere := found && have.ROID == roid; {
		case isHere && hasImportedEmail(have, o) && hasImportedName(have, o):
			return roid, true, nil
		case !m.existedAt(o, roid):
		case m.hadKey(o, roid), m.wasSamePerson(o, roid):
			return roid, isHere, nil
		case m.mayBeSamePerson(o, roid):
			doubt = Refuse(registry.CodeConflict, "id", "", "it may be the contact that was imported under this id with another registrar or created_at: "+
				"if so, import it with those as they were, or with its name and e-mail address as they were; if not, give it another id")
		}
	}
	return "", false, doubt
}

// mayBeSamePerson reports whether a contact ever had the file's name or e-mail address, or has lost values to an erasure.
func (m *importer) mayBeSamePerson(o *fsmpb.ImportedObject, roid registry.ROID) (may bool) {
	m.tx.History(roid, func(v *store.Version) bool {
		may = v.IsErased || (!v.Deleted && (hasImportedEmail(v.Contact(), o) || hasImportedName(v.Contact(), o)))
		return !may
	})
	return may
}

// requireSamePerson refuses a contact that has only its id and registrar in common with an earlier one.
// The files of two TLDs may number their holders alike.
func (m *importer) requireSamePerson(o *fsmpb.ImportedObject, roid registry.ROID) error {
	if o.GetCreatedAtMs() != 0 || !m.has(registry.LevelOneImport) || m.mayBeSamePerson(o, roid) {
		return nil
	}
	return Refuse(registry.CodeConflict, "id", "", "a contact with another name and e-mail address was imported under this id: "+
		"give this one another id, or, if it is the same person, correct first the one and then the other")
}

// hasErasedVersion reports whether an erasure or a retention period has taken values out of the
// history of the object. A file may still have them.
func (m *importer) hasErasedVersion(roid registry.ROID) (has bool) {
	m.tx.History(roid, func(v *store.Version) bool {
		has = v.IsErased
		return !has
	})
	return has
}

// scrubAgain arranges for this entry to be removed from the log, as after an erasure, if the entry
// may contain a contact's erased values.
func (m *importer) scrubAgain(roid registry.ROID) {
	if m.writer != nil && m.has(registry.LevelErasure) && (m.hasErasedVersion(roid) || len(m.tx.UnmetErasures(roid)) > 0) {
		m.writer.tx.NoteErased(m.now)
	}
}

// staysErased reports whether a contact that is new to this state was imported and erased in a part
// of the log that a restore has lost. If so, it adds a remark.
func (m *importer) staysErased(roid registry.ROID) bool {
	isErased := slices.ContainsFunc(m.tx.UnmetErasures(roid), func(e registry.Erasure) bool { return e.IsWhole() })
	if isErased {
		m.remark("it has been erased here, and stays so")
	}
	return isErased
}

// redactImported handles erasures that were made in a part of the log that a restore has lost. Like
// a restore, it puts placeholders into the fields in which values were erased. Nothing tells which
// values those were, so only a row that is newer than the erasure is spared.
func (m *importer) redactImported(imported *registry.Contact) *registry.Contact {
	for _, e := range m.tx.UnmetErasures(imported.ROID) {
		var fields []registry.PersonalField
		for _, f := range e.Fields {
			fields = append(fields, f.Field)
		}
		if !imported.UpdatedAt.After(e.At) && imported.HasValuesIn(fields...) {
			imported = imported.Without(fields...)
			m.lose(LossOtherData,
				"without its values in %s, which may be those that were erased before a restore; give it an updated_at after %s, or have its registrar update it",
				strings.Join(e.FieldNames(), ", "), e.At.UTC().Format(time.RFC3339))
		}
	}
	return imported
}

// isByAnyImport reports whether an import of objects or of a zone file wrote the version.
func isByAnyImport(v *store.Version) bool {
	return isImported(v) || CauseVerb(&v.Cause) == "domain_import"
}

// predatesTLD reports whether the version is from before the TLD was removed and created again.
func (m *importer) predatesTLD(v *store.Version, name registry.DomainName) bool {
	tld, found := m.tx.TLD(name)
	if !found || v.At.After(tld.CreatedAt) {
		return false
	}
	created := m.firstVersion(tld.ROID) // under a manual clock both can have the same time
	return created != nil && v.Index < created.Index
}
