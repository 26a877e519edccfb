package registry

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// ScrubDeadline is the time within which erased data is removed from the files of every running
// node.
const ScrubDeadline = 7 * 24 * time.Hour

// LogPlace is where a command stands in the log.
type LogPlace struct {
	Index   uint64 `json:"index"`
	InEntry uint32 `json:"in_entry"`
}

// Precedes reports whether the place comes before the other.
func (p LogPlace) Precedes(other LogPlace) bool {
	return p.Index < other.Index || (p.Index == other.Index && p.InEntry < other.InEntry)
}

// ErasureKind says what an erasure is about. The values are stored.
type ErasureKind string

// The kinds.
const (
	ErasureOfContact       ErasureKind = ""
	ErasureOfAbuseReport   ErasureKind = "abuse_report"
	ErasureOfPortalRequest ErasureKind = "portal_request"
	ErasureOfNote          ErasureKind = "note"
	ErasureOfReason        ErasureKind = "reason"
	ErasureOfPlanReason    ErasureKind = "plan_reason"
)

// Erasure says which fields are erased from which versions of a contact, or which other record is
// erased. It holds no personal data, so that it can be kept beside backups and repeated after a
// restore.
type Erasure struct {
	Kind ErasureKind `json:"kind,omitempty"`
	// ROID and Fields are set for the erasure of a contact.
	ROID   ROID          `json:"roid"`
	At     time.Time     `json:"at"`
	Fields []ErasedField `json:"fields"`
	// From is the first version that is erased, if the contact has described other people too. For
	// ErasureOfReason, it is the version that has the reason.
	From LogPlace `json:"from,omitzero"`
	// Subject is the reference of a report or a request, what a note is about, the ROID of the
	// object whose version has the reason, or a PlanSubject.
	Subject string `json:"subject,omitempty"`
	// Note is the number of a note.
	Note uint64 `json:"note,omitempty"`
}

// ErasedField is a field that is erased in the versions before a place in the log. An erasure may have
// several for one field, if the contact has returned to an earlier value.
type ErasedField struct {
	Field  PersonalField `json:"field"`
	Before LogPlace      `json:"before"`
	// From is the first version that loses the field, or zero if all earlier ones do.
	From LogPlace `json:"from,omitzero"`
}

// About names what is erased, such as "contact C1-EXAMPLE".
func (e *Erasure) About() string {
	switch {
	case e.Kind == ErasureOfContact:
		return "contact " + string(e.ROID)
	case e.Note != 0:
		return fmt.Sprintf("note %d about %s", e.Note, e.Subject)
	case e.Kind == ErasureOfReason:
		return fmt.Sprintf("reason for the change of %s in entry %d", e.Subject, e.From.Index)
	case e.Kind == ErasureOfPlanReason:
		return "reason for " + e.Subject
	default:
		return strings.ReplaceAll(string(e.Kind), "_", " ") + " " + e.Subject
	}
}

// IsWhole reports whether the whole contact is erased, and not only its former values.
func (e *Erasure) IsWhole() bool {
	return !e.IsOfSomeVersions() && slices.ContainsFunc(e.Fields, func(f ErasedField) bool { return f.Field == AllFields })
}

// IsOfSomeVersions reports whether the contact has versions of other people, which stay.
func (e *Erasure) IsOfSomeVersions() bool { return e.Kind == ErasureOfContact && e.From != LogPlace{} }

// Covers reports whether the erasure removes f, one of its fields, from the version made at place.
func (e *Erasure) Covers(f ErasedField, place LogPlace) bool {
	return !place.Precedes(e.From) && !place.Precedes(f.From) && place.Precedes(f.Before)
}

// EndsBefore reports whether the erasure leaves the version made at place, and all later versions,
// untouched.
func (e *Erasure) EndsBefore(place LogPlace) bool {
	return !slices.ContainsFunc(e.Fields, func(f ErasedField) bool { return place.Precedes(f.Before) })
}

// FieldNames lists each field that is erased in whole or in part, once.
func (e *Erasure) FieldNames() []string {
	names := []string{}
	for _, f := range e.Fields {
		if name, _, _ := strings.Cut(string(f.Field), "/"); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// FieldsAt returns the fields that are erased in the version made at place.
func (e *Erasure) FieldsAt(place LogPlace) (fields []PersonalField) {
	for _, f := range e.Fields {
		if e.Covers(f, place) {
			fields = append(fields, f.Field)
		}
	}
	return fields
}

// Equal reports whether both are the same erasure.
func (e *Erasure) Equal(other *Erasure) bool {
	return e.ROID == other.ROID && e.At.Equal(other.At) && slices.Equal(e.Fields, other.Fields) &&
		e.Kind == other.Kind && e.From == other.From && e.Subject == other.Subject && e.Note == other.Note
}
