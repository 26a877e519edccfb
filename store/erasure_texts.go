package store

import (
	"slices"

	"cadastre/registry"
)

// MaxErasedCaseVersions bounds the versions of a case from which one command erases a reason.
const MaxErasedCaseVersions = 1000

// HasRecordToErase reports whether EraseRecord would find anything to remove.
func (tx *ReadTx) HasRecordToErase(e *registry.Erasure) bool { return tx.findToErase(e) != nil }

// findNote returns a function that erases the text of a note, or nil if there is nothing to erase.
// Who wrote the note, and when, stay.
func findNote(tx *ReadTx, e *registry.Erasure) func(*Tx) {
	k := tableNote.key().str(e.Subject).uint(e.Note)
	value, found := tx.get(k)
	note := readValue("note", value, noteFields)
	if !found || note.At.After(e.At) || note.Text == registry.ErasedText {
		return nil
	}
	return func(tx *Tx) {
		note.Text = registry.ErasedText
		tx.set(k, writeRow(&note, noteFields))
	}
}

// VersionMadeAt returns the version that the command at a place of the log made of an object, nil if it made none.
func (tx *ReadTx) VersionMadeAt(roid registry.ROID, place registry.LogPlace) (version *Version) {
	tx.versionsFrom(roid, place, func(v *Version) bool {
		if v.Place() == place {
			version = v
		}
		return false
	})
	return version
}

// findReason returns a function that erases the reason of a version from all that the version's
// command has recorded, or nil if there is nothing to erase.
func findReason(tx *ReadTx, e *registry.Erasure) func(*Tx) {
	v := tx.VersionMadeAt(registry.ROID(e.Subject), e.From)
	if v == nil || v.At.After(e.At) {
		return nil
	}
	reason := v.Reason
	if reason == "" && v.Report != nil {
		reason = v.Report.Reason
	}
	if reason == "" || reason == registry.ErasedText {
		return nil
	}
	return func(tx *Tx) {
		tx.eraseReason(e.From, reason)
		if v.Plan != 0 && tx.FeatureLevel() >= registry.LevelReasonsOfPlans {
			tx.eraseReasonOfPlan(v.Plan, reason)
		}
	}
}

// ChangesAt returns the versions that the command at a place of the log made.
func (tx *ReadTx) ChangesAt(place registry.LogPlace) []Change {
	made, _ := tx.get(tableVersions.key().uint(place.Index))
	changes := firstChanges(place.Index, made)
	tx.scan(tableChanges.key().uint(place.Index), nil, func(rest, value []byte) bool {
		changes = append(changes, tx.laterChanges(place.Index, entryRow{rest: rest, value: value})...)
		return true
	})
	return slices.DeleteFunc(changes, func(c Change) bool { return c.InEntry != place.InEntry || c.Content == nil })
}

func (tx *Tx) eraseReason(place registry.LogPlace, reason string) {
	for _, c := range tx.ChangesAt(place) {
		if c.Kind == registry.KindCase {
			tx.eraseReasonOfCase(c.Key, reason)
		}
		if v := c.Content; c.Kind != registry.KindCase && (eraseEqual(reason, &v.Reason) || (v.Report != nil && eraseEqual(reason, &v.Report.Reason))) {
			tx.rewriteVersion(c.ROID, v)
		}
	}
	entry := tx.changesOfEntry(place.Index)
	for i := range entry.changes {
		if c := &entry.changes[i]; c.InEntry == place.InEntry && eraseEqual(reason, &c.Reason) {
			tx.set(tableChanges.key().uint(place.Index), writeRow(&entry, entryChangesFields))
		}
	}
}

// eraseReasonOfCase erases a reason from a case and from all its versions. A case needs this
// because it holds its reasons itself, and so do its later versions.
func (tx *Tx) eraseReasonOfCase(id, reason string) {
	if file, found := tx.CaseFile(id); found && eraseEqual(reason, &file.Reason, &file.Cause.Reason) {
		tx.set(tableCase.key().tail(id), writeRow(file, caseFields))
	}
	versions, _ := tx.VersionsOfCase(id) // the command has already refused a case with too many versions
	for _, v := range versions {
		if file := v.CaseFile(); eraseEqual(reason, &v.Reason, &file.Reason, &file.Cause.Reason) {
			v.row = writeRow(file, caseFields)
			tx.rewriteVersion(CaseROID(id), v)
		}
	}
}

// VersionsOfCase returns up to MaxErasedCaseVersions versions of a case, and whether those are all.
func (tx *ReadTx) VersionsOfCase(id string) (versions []*Version, isComplete bool) {
	isComplete = true
	tx.History(CaseROID(id), func(v *Version) bool {
		if isComplete = len(versions) < MaxErasedCaseVersions; isComplete {
			versions = append(versions, v)
		}
		return isComplete
	})
	return versions, isComplete
}

// eraseEqual replaces each of the texts that equals reason with registry.ErasedText, and reports
// whether there was any.
func eraseEqual(reason string, texts ...*string) (found bool) {
	for _, text := range texts {
		if *text == reason {
			*text, found = registry.ErasedText, true
		}
	}
	return found
}
