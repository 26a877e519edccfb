package registry

import (
	"slices"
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

// Erasure says which fields leave which versions of a contact. It holds no personal data, so that
// it can be kept beside backups and repeated after a restore.
type Erasure struct {
	ROID   ROID          `json:"roid"`
	At     time.Time     `json:"at"`
	Fields []ErasedField `json:"fields"`
}

// ErasedField is a field that is erased in all versions before a place in the log.
type ErasedField struct {
	Field  PersonalField `json:"field"`
	Before LogPlace      `json:"before"`
}

// IsWhole reports whether the whole contact is erased, and not only its former values.
func (e *Erasure) IsWhole() bool {
	return slices.ContainsFunc(e.Fields, func(f ErasedField) bool { return f.Field == AllFields })
}

// FieldsAt returns the fields that are erased in the version of that place.
func (e *Erasure) FieldsAt(place LogPlace) (fields []PersonalField) {
	for _, f := range e.Fields {
		if place.Precedes(f.Before) {
			fields = append(fields, f.Field)
		}
	}
	return fields
}

// Equal reports whether both are the same erasure.
func (e *Erasure) Equal(other *Erasure) bool {
	return e.ROID == other.ROID && e.At.Equal(other.At) && slices.Equal(e.Fields, other.Fields)
}
