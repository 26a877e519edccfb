package core

import (
	"crypto/sha256"
	"encoding/base32"
	"fmt"
	"slices"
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

func IsImportableROID(s string) bool {
	const word = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"
	unique, suffix, _ := strings.Cut(s, "-")
	return unique != "" && len(unique) <= maxROIDUniqueChars && suffix != "" && len(suffix) <= maxROIDSuffixChars &&
		strings.Trim(unique, word) == "" && strings.Trim(suffix, word) == "" && !strings.Contains(suffix, "_") &&
		len(unique[1:])-len(strings.TrimLeft(unique[1:], "0")) <= maxROIDZeros
}

// identify returns the ROID that the object has here, and its first version if it has been here
// before. It keeps its own unless another object ever had that: two would share a history.
func (m *importer) identify(o *fsmpb.ImportedObject, suffix string) (registry.ROID, *store.Version, error) {
	isContested := false
	if roid := registry.ROID(o.GetRoid()); IsImportableROID(o.GetRoid()) {
		if first := m.firstVersion(roid); first == nil || isVersionOf(first, o) {
			if isContested = first != nil && m.isStranger(o, suffix); !isContested {
				return roid, first, nil
			}
		}
	}
	roid := registry.ROID(derivedID(o) + "-" + suffix)
	first := m.firstVersion(roid)
	if first != nil && !isVersionOf(first, o) {
		return "", nil, Refuse(registry.CodeConflict, "roid", string(roid), "the object identifier is taken")
	}
	if first != nil && isContested && m.likeness(o, roid) == unlike {
		return "", nil, Refuse(registry.CodeConflict, "roid", o.GetRoid(), "two other contacts came with this id and ROID: give it a created_at")
	}
	if o.GetRoid() != "" {
		m.lose(LossROID, "its ROID is %s here: %s is that of another object, or not of the form of RFC 5730 section 2.8", roid, o.GetRoid())
	}
	return roid, first, nil
}

// How much a contact of a file has in common with one that is or was here.
const (
	unlike = iota
	// perhapsAlike is for the same registrar, and for an erased contact, which must not come back as a new one.
	perhapsAlike
	alike
)

// isStranger reports whether a contact without a date is another than the one that has its id and ROID
// here. Two registries that run the same software give out the same ones.
func (m *importer) isStranger(o *fsmpb.ImportedObject, suffix string) bool {
	if o.GetKind() != uint32(registry.KindContact) || o.GetCreatedAtMs() != 0 || !m.has(registry.LevelImportedStrangers) {
		return false
	}
	own := m.likeness(o, registry.ROID(o.GetRoid()))
	return own == unlike || own == perhapsAlike && m.likeness(o, registry.ROID(derivedID(o)+"-"+suffix)) == alike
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

// hasImportedEmail reports whether the contact has the e-mail address of the file. Strangers share a
// stand-in, so with that the name must be the same too.
func hasImportedEmail(c *registry.Contact, o *fsmpb.ImportedObject) bool {
	isStandIn := o.GetStandInEmail() != "" && c.Email == o.GetStandInEmail()
	return c.Email == o.GetContact().GetEmail() && (!isStandIn || hasImportedName(c, o))
}

func hasImportedName(c *registry.Contact, o *fsmpb.ImportedObject) bool {
	return len(c.Postal) > 0 && slices.ContainsFunc(o.GetContact().GetPostal(), func(p *fsmpb.PostalInfo) bool { return c.Postal[0].Name == p.GetName() })
}

// isOtherPerson reports whether the contact of the file is another one even if id and e-mail address are
// the same, as those of a reseller's customers are. That takes two differences among name, registrar and
// date of creation. A corrected time zone is none, and the very same date outweighs both others.
func (m *importer) isOtherPerson(c *registry.Contact, o *fsmpb.ImportedObject) bool {
	if !m.has(registry.LevelImportedStrangers) {
		return false
	}
	isDated := o.GetCreatedAtMs() != 0 && !c.CreatedAt.Equal(m.firstVersion(c.ROID).At) // otherwise it has that of its import
	gap := c.CreatedAt.Sub(importedTime(o.GetCreatedAtMs())).Abs()
	hasOtherName, hasOtherSponsor := !hasImportedName(c, o) && !m.hasErasedVersion(c.ROID), string(c.Sponsor) != o.GetSponsor()
	if isDated && gap > Day {
		return hasOtherName || hasOtherSponsor
	}
	return hasOtherName && hasOtherSponsor && (!isDated || gap != 0)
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
