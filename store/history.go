package store

import (
	"encoding/binary"
	"time"

	"cadastre/registry"
)

// Cause is who changed something, with what and why; every history row carries it.
type Cause struct {
	Verb      string // the command, such as "domain_create"; below level 5
	ActorKind uint32 // a fsmpb.ActorKind
	Actor     string
	CLTRID    string
	Reason    string
	At        time.Time
	// VerbNumber is that of the command in the language of the log, in the place of Verb.
	VerbNumber uint32
	// Person is who of a registrar's people acted for it, "" if its software did.
	Person string
	// Node took the command, by its own word; "" before level 5.
	Node string
	// Approver is the second person, where one was asked.
	Approver string
	// SecretCase is the id of the secret case that Reason belongs to, "" for none. Such a reason is
	// only for staff who see the case.
	SecretCase string
	// Case is the id of the case that Reason belongs to, secret or not; "" for none, and before registry.LevelCaseOfReason.
	Case string
	// Plan is the number of the plan that made the change, 0 for none.
	Plan uint64
	// Report is what the registrar said to explain a restore, nil for all else.
	Report *registry.RestoreReport
	// AuctionUntil is, of a purge, until when the name is held for an auction; zero if it is not.
	AuctionUntil time.Time
}

// SetCause says who and what is behind the writes that follow.
func (tx *Tx) SetCause(c Cause) { tx.cause = c }

// SetCauseTime says that the writes that follow happen at another time than those before.
func (tx *Tx) SetCauseTime(at time.Time) { tx.cause.At = at }

// SetReport adds the report of a restore to what the writes that follow are caused by.
func (tx *Tx) SetReport(r *registry.RestoreReport) { tx.cause.Report = r }

// Version is one version of an object.
type Version struct {
	Cause
	Index, Term uint64
	InEntry     uint32
	Kind        registry.ObjectKind
	Key         string // name or id
	Deleted     bool
	// IsErased is set if personal data was erased from the version or from its reason.
	IsErased bool
	row      []byte
}

// Domain returns the domain as of this version.
func (v *Version) Domain() *registry.Domain { return decodeDomain(v.row) }

// Host returns the host as of this version.
func (v *Version) Host() *registry.Host { return decodeHost(v.row) }

// Contact returns the contact as of this version.
func (v *Version) Contact() *registry.Contact { return decodeContact(v.row) }

// Registrar returns the registrar as of this version.
func (v *Version) Registrar() *registry.Registrar { return decodeRegistrar(v.row) }

// TLD returns the TLD as of this version.
func (v *Version) TLD() *registry.TLD { return decodeTLD(v.row) }

// addHistory keeps a version; row nil means deleted.
func (tx *Tx) addHistory(kind registry.ObjectKind, roid registry.ROID, objectKey string, row []byte) {
	v := Version{Cause: tx.cause, Index: tx.at.Index, Term: tx.at.Term, InEntry: tx.at.InEntry, Kind: kind, Key: objectKey, Deleted: row == nil, row: row}
	if index, inEntry, ok := placeOf(roid); ok && index == tx.at.Index && inEntry == tx.at.InEntry {
		if v.Approver != "" && tx.FeatureLevel() < registry.LevelFirstApprover {
			v.Approver = ""
		}
		tx.cache.packed.putVersion(&packedVersion{roid: roid, Version: v})
		return
	}
	tx.insert(tx.versionKey(roid), writeRow(&v, versionFields))
	tx.cache.packed.putChange(roid, tx.at.InEntry)
}

// versionKey is the row for the version that the present command makes of an object.
func (tx *Tx) versionKey(roid registry.ROID) key {
	return tableHistory.key().str(string(roid)).uint(tx.at.Index).uint32(tx.at.InEntry)
}

// IsChanged says whether the present command has changed an object that was there before it. A
// further change would replace that version.
func (tx *Tx) IsChanged(roid registry.ROID) bool { return tx.staged.find(tx.versionKey(roid)) != nil }

// History calls fn for every version of the object, oldest first, until it returns false.
func (tx *ReadTx) History(roid registry.ROID, fn func(*Version) bool) {
	if first := tx.firstVersion(roid); first != nil && !fn(first) {
		return
	}
	tx.scan(tableHistory.key().str(string(roid)), nil, func(rest, value []byte) bool {
		return fn(placedVersion(rest, value))
	})
}

// HistoryFrom is History from a place of the log on.
func (tx *ReadTx) HistoryFrom(roid registry.ROID, from registry.LogPlace, fn func(*Version) bool) {
	tx.versionsFrom(roid, from, fn)
}

// placedVersion decodes a version; place is its key after the object.
func placedVersion(place, value []byte) *Version {
	if len(place) != 12 {
		corrupt("history", errRow)
	}
	v := decodeVersion(value)
	v.Index, v.InEntry = decodeUint("history", place[:8]), binary.BigEndian.Uint32(place[8:])
	return v
}

// HistoryBack calls fn for the versions of the object, the latest first, until it returns false. The first one is not
// among them if it is kept with its entry.
func (tx *ReadTx) HistoryBack(roid registry.ROID, fn func(*Version) bool) {
	tx.scanBack(tableHistory.key().str(string(roid)), nil, func(rest, value []byte) bool { return fn(placedVersion(rest, value)) })
}

func decodeVersion(value []byte) *Version {
	v := &Version{}
	readRow("history", value, v, versionFields)
	return v
}

// These numbers are also read without versionFields.
const (
	fieldVersionKind = 8
	fieldVersionKey  = 9
	fieldVersionRow  = 11
)

// versionFields are those of a version and, apart from each other, of what versions have in common and of what is each one's own.
func versionFields(f *fields, v *Version) {
	text(f, 1, &v.Verb)
	number(f, 2, &v.ActorKind)
	text(f, 3, &v.Actor)
	text(f, 4, &v.CLTRID)
	text(f, 5, &v.Reason)
	f.time(6, &v.At)
	number(f, 7, &v.Term)
	number(f, fieldVersionKind, &v.Kind)
	text(f, fieldVersionKey, &v.Key)
	f.flag(10, &v.Deleted)
	f.bytes(fieldVersionRow, &v.row)
	optional(f, 12, &v.Report, restoreReportFields)
	number(f, 15, &v.VerbNumber) // 13 and 14 are those of packed versions
	text(f, 16, &v.Approver)
	text(f, 17, &v.Node)
	text(f, 350, &v.Person)
	text(f, 471, &v.SecretCase)
	f.flag(620, &v.IsErased)
	f.time(1100, &v.AuctionUntil)
	number(f, 1140, &v.Plan)
	text(f, 1300, &v.Case)
}

// restoreReportFields are those of the report that a version of a domain came with.
func restoreReportFields(f *fields, r *registry.RestoreReport) {
	text(f, 1, &r.PreData)
	text(f, 2, &r.PostData)
	f.time(3, &r.DeletedAt)
	f.time(4, &r.RestoredAt)
	text(f, 5, &r.Reason)
	texts(f, 6, &r.Statements)
	text(f, 7, &r.Other)
}
