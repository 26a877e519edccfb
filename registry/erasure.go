package registry

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// ScrubDeadline is the time within which erased data leaves the files of every running node.
const ScrubDeadline = 7 * 24 * time.Hour

// LogPlace is where a command stands in the log.
type LogPlace struct {
	Index   uint64 `json:"index"`
	InEntry uint32 `json:"in_entry"`
}

// Precedes reports whether the place comes before the other.
func (p LogPlace) Precedes(other LogPlace) bool {
	return p.Index < other.Index || p.Index == other.Index && p.InEntry < other.InEntry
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
)

// Erasure says which fields leave which versions of a contact, or which other record is erased. It
// holds no personal data, so that it can be kept beside backups and repeated after a restore.
type Erasure struct {
	Kind ErasureKind `json:"kind,omitempty"`
	// ROID and Fields are those of a contact.
	ROID   ROID          `json:"roid"`
	At     time.Time     `json:"at"`
	Fields []ErasedField `json:"fields"`
	// From is the first version that is erased, if the contact has been other people's too. Of a
	// reason it is the version that has it.
	From LogPlace `json:"from,omitzero"`
	// Subject is the reference of a report or a request, what a note is about, or the ROID of the
	// object whose version has the reason.
	Subject string `json:"subject,omitempty"`
	// Note is the number of a note.
	Note uint64 `json:"note,omitempty"`
}

// ErasedField is a field that is erased in all versions before a place in the log.
type ErasedField struct {
	Field  PersonalField `json:"field"`
	Before LogPlace      `json:"before"`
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

// FieldsAt returns the fields that are erased in the version of that place.
func (e *Erasure) FieldsAt(place LogPlace) (fields []PersonalField) {
	for _, f := range e.Fields {
		if !place.Precedes(e.From) && place.Precedes(f.Before) {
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
