package fsm

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// derivedROIDChars of a hash are 120 bits.
	derivedROIDChars = 24
	// maxROIDUniqueChars and maxROIDSuffixChars are those of roidType (RFC 5730 section 4.2).
	maxROIDUniqueChars = 80
	maxROIDSuffixChars = 8
	// maxROIDZeros bounds the zeros that an imported ROID can make new ones begin with, which
	// leaves room for a place in the log.
	maxROIDZeros = 48
)

// derivedID is the same whenever the object is imported, and looks like no place in the log.
func derivedID(o *fsmpb.ImportedObject) string {
	owner := o.GetRoid()
	if owner == "" {
		owner = o.GetSponsor()
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%d\x00%s\x00%s\x00%d", o.GetKind(), o.GetKey(), owner, o.GetCreatedAtMs()))
	return "I" + base32.StdEncoding.EncodeToString(sum[:])[:derivedROIDChars]
}

// OtherContactID is the id of an imported contact whose own is taken here, or is none by the rules
// of EPP.
func OtherContactID(o *fsmpb.ImportedObject) registry.ContactID {
	return registry.ContactID(derivedID(o)[:registry.MaxClientIDChars])
}

func isImportableROID(s string) bool {
	const word = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"
	unique, suffix, _ := strings.Cut(s, "-")
	return unique != "" && len(unique) <= maxROIDUniqueChars && suffix != "" && len(suffix) <= maxROIDSuffixChars &&
		strings.Trim(unique, word) == "" && strings.Trim(suffix, word) == "" && !strings.Contains(suffix, "_") &&
		len(unique[1:])-len(strings.TrimLeft(unique[1:], "0")) <= maxROIDZeros
}

// identify returns the ROID that the object has here, and its first version if it has been here
// before. It keeps its own unless another object ever had that: two would share a history.
func (m *importer) identify(o *fsmpb.ImportedObject, suffix string) (registry.ROID, *store.Version, error) {
	if roid := registry.ROID(o.GetRoid()); isImportableROID(o.GetRoid()) {
		if first := m.firstVersion(roid); first == nil || isVersionOf(first, o) {
			return roid, first, nil
		}
	}
	roid := registry.ROID(derivedID(o) + "-" + suffix)
	first := m.firstVersion(roid)
	if first != nil && !isVersionOf(first, o) {
		return "", nil, refuse(registry.CodeConflict, "roid", string(roid), "the object identifier is taken")
	}
	if o.GetRoid() != "" {
		m.lose(LossROID, "its ROID is %s here: %s is that of another object, or not of the form of RFC 5730 section 2.8", roid, o.GetRoid())
	}
	return roid, first, nil
}

func (m *importer) firstVersion(roid registry.ROID) (first *store.Version) {
	m.tx.History(roid, func(v *store.Version) bool {
		first = v
		return false
	})
	return first
}

func isVersionOf(v *store.Version, o *fsmpb.ImportedObject) bool {
	switch {
	case uint32(v.Kind) != o.GetKind() || v.Deleted:
		return false
	case v.Kind != registry.KindContact:
		return v.Key == o.GetKey()
	default: // two registries may have given the same id and ROID to different people
		return (v.Key == o.GetKey() || v.Key == string(OtherContactID(o))) &&
			(o.GetCreatedAtMs() == 0 || v.Contact().CreatedAt.UnixMilli() == o.GetCreatedAtMs())
	}
}

// isUntouched reports whether nothing but imports made the object what it is.
func (m *importer) isUntouched(roid registry.ROID) bool { return isUntouched(m.tx, roid) }

func isUntouched(tx *store.ReadTx, roid registry.ROID) bool {
	untouched := false
	tx.History(roid, func(v *store.Version) bool {
		untouched = isImported(v)
		return untouched
	})
	return untouched
}
