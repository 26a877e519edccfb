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
	// derivedROIDChars is the length of the hash in a derived ROID, in base32 characters. That is
	// 120 bits.
	derivedROIDChars = 24
	// maxROIDUniqueChars and maxROIDSuffixChars are the limits on the two parts of roidType (RFC
	// 5730 section 4.2).
	maxROIDUniqueChars = 80
	maxROIDSuffixChars = 8
	// maxROIDZeros limits the leading zeros of an imported ROID. An imported ROID can force new
	// ROIDs to begin with zeros, and the limit leaves them room for a position in the log.
	maxROIDZeros = 48
)

// derivedID returns the unique part of a ROID for an imported object that cannot use a ROID of its
// own. It is the same whenever the object is imported, and cannot be mistaken for an id made from a
// position in the log.
func derivedID(o *fsmpb.ImportedObject) string {
	owner := o.GetRoid()
	if owner == "" {
		owner = o.GetSponsor()
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%d\x00%s\x00%s\x00%d", o.GetKind(), o.GetKey(), owner, o.GetCreatedAtMs()))
	return "I" + base32.StdEncoding.EncodeToString(sum[:])[:derivedROIDChars]
}

// OtherContactID returns the id for an imported contact whose own id is taken here, or is not valid
// by the rules of EPP.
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
// before. The object keeps its own ROID unless another object has ever had that ROID, because the
// two would then share a history.
func (m *importer) identify(o *fsmpb.ImportedObject, suffix string) (registry.ROID, *store.Version, error) {
	isContested := false
	if IsImportableROID(o.GetRoid()) {
		roid := registry.ROID(o.GetRoid())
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
	if first != nil && isContested && m.isThirdContact(o, roid) {
		return "", nil, Refuse(registry.CodeConflict, "roid", o.GetRoid(), "two other contacts came with this id and ROID: give it a created_at")
	}
	if o.GetRoid() != "" {
		m.lose(LossROID, "its ROID is %s here: %s is that of another object, or not of the form of RFC 5730 section 2.8", roid, o.GetRoid())
	}
	return roid, first, nil
}

// isStranger reports whether an imported contact without a date may be different from the contact
// that has the same id and ROID here. This happens because two registries that run the same
// software give out the same identifiers.
func (m *importer) isStranger(o *fsmpb.ImportedObject, suffix string) bool {
	if o.GetKind() != uint32(registry.KindContact) || o.GetCreatedAtMs() != 0 {
		return false
	}
	if !m.has(registry.LevelOneImport) {
		return m.isStrangerByLikeness(o, suffix)
	}
	return !m.hadKey(o, registry.ROID(o.GetRoid())) || m.wasSamePerson(o, registry.ROID(derivedID(o)+"-"+suffix))
}

// isThirdContact reports whether a stranger (see isStranger) also differs from the contact that has
// its derived ROID here.
func (m *importer) isThirdContact(o *fsmpb.ImportedObject, derived registry.ROID) bool {
	if !m.has(registry.LevelOneImport) {
		return m.likeness(o, derived) == unlike
	}
	return !m.hadKey(o, derived) && !m.wasSamePerson(o, derived)
}

// wasSamePerson reports whether an import once gave a contact the file's name and e-mail address.
func (m *importer) wasSamePerson(o *fsmpb.ImportedObject, roid registry.ROID) bool {
	return wasImportedAs(m, roid, func(c *registry.Contact) bool { return hasImportedEmail(c, o) && hasImportedName(c, o) }, (*store.Version).Contact)
}

// hadKey reports whether a contact ever had the file's registrar, and its date of creation if it has one.
func (m *importer) hadKey(o *fsmpb.ImportedObject, roid registry.ROID) (had bool) {
	m.tx.History(roid, func(v *store.Version) bool {
		if !v.Deleted {
			c := v.Contact()
			had = string(c.Sponsor) == o.GetSponsor() && (o.GetCreatedAtMs() == 0 || c.CreatedAt.UnixMilli() == o.GetCreatedAtMs())
		}
		return !had
	})
	return had
}

// hasImportedEmail reports whether the contact has the e-mail address of the file. Unrelated
// contacts share the placeholder address (StandInEmail), so for that address the name must match
// too.
func hasImportedEmail(c *registry.Contact, o *fsmpb.ImportedObject) bool {
	isStandIn := o.GetStandInEmail() != "" && c.Email == o.GetStandInEmail()
	return c.Email == o.GetContact().GetEmail() && (!isStandIn || hasImportedName(c, o))
}

func hasImportedName(c *registry.Contact, o *fsmpb.ImportedObject) bool {
	return len(c.Postal) > 0 && slices.ContainsFunc(o.GetContact().GetPostal(), func(p *fsmpb.PostalInfo) bool { return c.Postal[0].Name == p.GetName() })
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

// isUntouched reports whether imports wrote every version of the object.
func (m *importer) isUntouched(roid registry.ROID) (untouched bool) {
	m.tx.History(roid, func(v *store.Version) bool {
		untouched = m.wrote(v)
		return untouched
	})
	return untouched
}
