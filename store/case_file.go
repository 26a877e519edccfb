package store

import (
	"slices"

	"cadastre/registry"
)

// Cases and what they are about.
const (
	tableCase     table = 0x99 // id → case
	tableCaseName table = 0x9A // id, name → what was done once for the name
	// tableCaseReleased has the names that were taken out of a case after its further year, or out of a secret one.
	tableCaseReleased table = 0xe5 // id, name → nothing if it was renewed, else one byte
	tableNameCase     table = 0x9B // name, id: open cases about a name
)

// metaOpenCases counts the open cases, so that a registry without any looks for none.
const metaOpenCases = "open-cases"

// CaseFile is a case as it is stored. Cause says who acted on it last and why. The history gives
// that cause for all changes that follow from the action.
type CaseFile struct {
	registry.CaseFile
	Cause Cause
}

// CaseName records the one-time measures taken for a name of a case.
type CaseName struct {
	Name registry.DomainName
	// IsRenewed is set if the name has got the further year that the case grants.
	IsRenewed bool
}

// CaseFile returns the case of the id.
func (tx *ReadTx) CaseFile(id string) (*CaseFile, bool) {
	return getRow(tx, tableCase.key().tail(id), func(value []byte) *CaseFile { return decodeCase(id, value) })
}

// EachCaseFile calls fn for all cases, by id, until it returns false.
func (tx *ReadTx) EachCaseFile(fn func(*CaseFile) bool) {
	tx.scan(tableCase.key(), nil, func(rest, value []byte) bool { return fn(decodeCase(string(rest), value)) })
}

// EachCaseFileFrom is EachCaseFile from an id on.
func (tx *ReadTx) EachCaseFileFrom(id string, fn func(*CaseFile) bool) {
	tx.scan(tableCase.key(), tableCase.key().tail(id), func(rest, value []byte) bool { return fn(decodeCase(string(rest), value)) })
}

// PutCaseFile writes a case.
func (tx *Tx) PutCaseFile(c *CaseFile) {
	old, found := tx.CaseFile(c.ID)
	wasOpen := found && old.ClosedAt.IsZero()
	isOpen := c.ClosedAt.IsZero()
	if wasOpen != isOpen {
		by := int64(1)
		if wasOpen {
			by = -1
			tx.beginKeptTexts(c.ID)
		}
		tx.count(tableMeta.key().tail(metaOpenCases), by)
	}
	row := writeRow(c, caseFields)
	tx.set(tableCase.key().tail(c.ID), row)
	tx.addHistory(registry.KindCase, CaseROID(c.ID), c.ID, row)
}

// CaseROID returns the key under which the history keeps a case. It cannot collide with a real
// ROID, because no ROID has a slash.
func CaseROID(id string) registry.ROID { return registry.ROID("case/" + id) }

// CaseFile returns the case as of this version.
func (v *Version) CaseFile() *CaseFile { return decodeCase(v.Key, v.row) }

// HasOpenCases reports whether any case is open.
func (tx *ReadTx) HasOpenCases() bool { return tx.OpenCases() > 0 }

// OpenCases returns the number of open cases.
func (tx *ReadTx) OpenCases() uint64 { return tx.counted(tableMeta.key().tail(metaOpenCases)) }

// IsInCase reports whether an open case is about the name, or redirects other names to a name
// server below it.
func (tx *ReadTx) IsInCase(name registry.DomainName) bool {
	return tx.HasOpenCases() && (tx.anyRow(tableNameCase.key().str(string(name))) || tx.servesRedirect(name))
}

// IsInKnownCase is IsInCase without the secret cases about the name.
func (tx *ReadTx) IsInKnownCase(name registry.DomainName) bool {
	return slices.ContainsFunc(tx.CasesOf(name), func(c *CaseFile) bool { return !c.IsSecret }) || tx.servesRedirect(name)
}

// CasesOf returns the open cases about a name, by id.
func (tx *ReadTx) CasesOf(name registry.DomainName) []*CaseFile {
	var cases []*CaseFile
	tx.scan(tableNameCase.key().str(string(name)), nil, func(rest, _ []byte) bool {
		if c, found := tx.CaseFile(string(rest)); found {
			cases = append(cases, c)
		}
		return true
	})
	return cases
}

// CaseNamesAfter returns up to limit names of a case after the given one.
func (tx *ReadTx) CaseNamesAfter(id string, after registry.DomainName, limit int) []CaseName {
	prefix := tableCaseName.key().str(id)
	var start key
	if after != "" {
		start = append(tableCaseName.key().str(id).tail(string(after)), 0)
	}
	var names []CaseName
	tx.scan(prefix, start, func(rest, value []byte) bool {
		names = append(names, CaseName{Name: registry.DomainName(rest), IsRenewed: len(value) > 0})
		return len(names) < limit
	})
	return names
}

// HasCaseName reports whether the case is about the name.
func (tx *ReadTx) HasCaseName(id string, name registry.DomainName) bool {
	return tx.has(tableCaseName.key().str(id).tail(string(name)))
}

// PutCaseName adds a name to an open case, or notes what was done for it.
func (tx *Tx) PutCaseName(id string, n CaseName) {
	tx.noteCaseTLD(id, n.Name.Parent())
	tx.recordInCase(n.Name)
	var value []byte
	if n.IsRenewed {
		value = []byte{1}
	}
	tx.set(tableCaseName.key().str(id).tail(string(n.Name)), value)
	tx.set(tableNameCase.key().str(string(n.Name)).tail(id), nil)
	if tx.FeatureLevel() >= registry.LevelConfirmedErasure {
		tx.set(caseOfNameRow(string(n.Name), id), nil)
	}
}

// DeleteCaseName takes a name out of an open case.
func (tx *Tx) DeleteCaseName(id string, name registry.DomainName) {
	row := tableCaseName.key().str(id).tail(string(name))
	if isRenewed, _ := tx.get(row); len(isRenewed) > 0 {
		tx.set(tableCaseReleased.key().str(id).tail(string(name)), nil)
	} else if file, found := tx.CaseFile(id); found && file.IsSecret && tx.FeatureLevel() >= registry.LevelReleasedNames {
		tx.set(tableCaseReleased.key().str(id).tail(string(name)), []byte{1})
	}
	if ofName := caseOfNameRow(string(name), id); tx.has(ofName) {
		tx.del(ofName)
	}
	tx.del(row)
	tx.LeaveCase(id, name)
}

// WasRenewedInCase reports whether a name that was taken out of the case had got its further year.
func (tx *ReadTx) WasRenewedInCase(id string, name registry.DomainName) bool {
	value, found := tx.get(tableCaseReleased.key().str(id).tail(string(name)))
	return found && len(value) == 0
}

// SecretCaseHadName reports whether a secret case is or was about the name.
func (tx *ReadTx) SecretCaseHadName(id string, name registry.DomainName) bool {
	return tx.HasCaseName(id, name) || tx.has(tableCaseReleased.key().str(id).tail(string(name)))
}

// SecretCaseHadContact reports whether a name that the secret case id is or was about uses or used
// a contact with the given id.
func (tx *ReadTx) SecretCaseHadContact(id string, contact registry.ContactID) bool {
	return slices.ContainsFunc([]table{tableCaseName, tableCaseReleased}, func(names table) bool {
		_, found := tx.findNameOfContact(names.key().str(id), contact, func(string) bool { return true })
		return found
	})
}

// LeaveCase makes a case no longer apply to a name. The name stays in the case's list of names.
func (tx *Tx) LeaveCase(id string, name registry.DomainName) {
	tx.recordInCase(name)
	tx.del(tableNameCase.key().str(string(name)).tail(id))
	tx.forgetCaseVariant(name)
}

func decodeCase(id string, value []byte) *CaseFile {
	c := &CaseFile{CaseFile: registry.CaseFile{ID: id}}
	readRow("case", value, c, caseFields)
	return c
}

// This number is also read without caseFields.
const fieldCaseClosedAt = 7

func caseFields(f *fields, c *CaseFile) {
	text(f, 1, &c.Type)
	f.flag(2, &c.IsSecret)
	text(f, 3, &c.Reason)
	text(f, 4, &c.OpenedBy)
	f.time(5, &c.OpenedAt)
	f.time(6, &c.ReviewAt)
	f.time(fieldCaseClosedAt, &c.ClosedAt)
	f.flag(8, &c.Locks)
	f.flag(9, &c.Holds)
	optional(f, 10, &c.Redirect, redirectFields)
	f.flag(11, &c.Renews)
	number(f, 12, &c.Names)
	number(f, 13, &c.Cause.ActorKind)
	text(f, 14, &c.Cause.Actor)
	text(f, 15, &c.Cause.Reason)
	number(f, 16, &c.Cause.VerbNumber)
}

func redirectFields(f *fields, r *registry.Redirect) {
	f.time(1, &r.At)
	texts(f, 2, &r.NameServers)
	messages(f, 3, &r.DS, delegationSignerFields)
}
