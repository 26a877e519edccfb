package fsm

import (
	"fmt"
	"math"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// maxRelatedVersions bounds the versions of one contact among which an erasure looks for the person.
const maxRelatedVersions = 1000

// ErasureExtent says how much of a contact an erasure removes.
type ErasureExtent string

// The extents, as the command line and the API print them.
const (
	ErasesAll ErasureExtent = "all"
	// ErasesFormer leaves the present values.
	ErasesFormer ErasureExtent = "former"
	// ErasesSome leaves the versions of other people.
	ErasesSome ErasureExtent = "some"
	ErasesNone ErasureExtent = "none"
)

// Summary says in words what happens to the contact. It has no personal data.
func (p *PlannedErasure) Summary() string {
	switch {
	case p.isKept:
		return "nothing; it is left out"
	case p.Extent == ErasesNone:
		return "nothing; no version is recognised as this person's"
	case p.Extent == ErasesFormer:
		return "former values only; it keeps its present ones"
	}
	versions := "all versions"
	if p.Extent == ErasesSome {
		versions = fmt.Sprintf("only this person's versions, %d of %d", p.ownVersions, p.versions)
	}
	switch {
	case p.IsDeleted:
		return versions + "; it is deleted"
	case p.Stays:
		return versions + "; it keeps its present values"
	default:
		return versions + "; it was deleted before"
	}
}

// leaveAlone takes the contact out of the erasure.
func (p *PlannedErasure) leaveAlone() {
	p.Extent, p.erasures = ErasesNone, nil
	p.IsDeleted, p.Stays = false, p.Stays || p.IsDeleted
}

// contactVersion is a version of a contact, and whether it describes the person who is erased.
type contactVersion struct {
	contact *registry.Contact
	place   registry.LogPlace
	isOwn   bool
}

// latestVersions returns the latest versions of a contact without its deletion, the latest first, and
// whether those are all.
func latestVersions(tx *store.ReadTx, roid registry.ROID) (versions []contactVersion, isComplete bool) {
	isComplete = true
	tx.VersionsBack(roid, math.MaxUint64, 0, func(v *store.Version) bool {
		if isComplete = len(versions) < maxRelatedVersions; isComplete && !v.Deleted {
			versions = append(versions, contactVersion{contact: v.Contact(), place: v.Place()})
		}
		return isComplete
	})
	return versions, isComplete
}

// personOf returns the person whom a contact describes now, or did when it was deleted, under the
// names that its earlier versions show too.
func personOf(tx *store.ReadTx, roid registry.ROID) *registry.KnownPerson {
	person := &registry.KnownPerson{}
	if versions, _ := latestVersions(tx, roid); len(versions) > 0 && !tx.IsErased(roid) {
		person.Add(versions[0].contact)
		recognise(person, versions)
	}
	return person
}

// recognise marks the versions that describe the person, and learns from each for those that follow.
func recognise(person *registry.KnownPerson, versions []contactVersion) {
	for i := range versions {
		if v := &versions[i]; !v.isOwn && person.Matches(v.contact) {
			person.Add(v.contact)
			v.isOwn = true
		}
	}
}

// limitTo reduces the plan for a copy or an original to the versions that describe the person.
func (p *PlannedErasure) limitTo(tx *store.ReadTx, person *registry.KnownPerson) error {
	versions, isComplete := latestVersions(tx, p.ROID)
	if !isComplete {
		return refuse(registry.CodeParameterPolicy, "keep", string(p.ID),
			"this related contact has more than %d versions, which is more than one erasure compares: leave it out with --keep, and erase it by itself", maxRelatedVersions)
	}
	recognise(person, versions)
	slices.Reverse(versions)
	recognise(person, versions)
	for i := len(versions) - 1; i >= 0; i-- {
		if i+1 < len(versions) && versions[i].contact.IsNameless() { // an earlier erasure left only values that the next one has too
			versions[i].isOwn = versions[i+1].isOwn
		}
		if versions[i].isOwn {
			p.ownVersions++
		}
	}
	switch p.versions = len(versions); p.ownVersions {
	case 0:
		p.leaveAlone()
	case p.versions:
	default:
		p.limitToVersions(versions)
	}
	return nil
}

// limitToVersions plans one erasure for each stretch of the person's versions, given the oldest
// first. If the last version is theirs, it is treated like a contact that was always theirs.
func (p *PlannedErasure) limitToVersions(versions []contactVersion) {
	var stretches []registry.Erasure
	var from registry.LogPlace
	for i, v := range versions {
		switch wasOwn := i > 0 && versions[i-1].isOwn; {
		case v.isOwn && !wasOwn:
			from = v.place
		case !v.isOwn && wasOwn:
			stretches = append(stretches, registry.Erasure{ROID: p.ROID, From: from, Fields: []registry.ErasedField{{Field: registry.AllFields, Before: v.place}}})
		}
	}
	if !versions[len(versions)-1].isOwn {
		p.leaveAlone()
	}
	for _, last := range p.erasures {
		last.From, last.Fields = from, slices.DeleteFunc(last.Fields, func(f registry.ErasedField) bool { return !from.Precedes(f.Before) })
		if len(last.Fields) > 0 {
			stretches = append(stretches, last)
		}
	}
	p.Extent, p.erasures = ErasesSome, stretches
}

// contactsToKeep returns the related contacts that ids or ROIDs stand for.
func contactsToKeep(tx *store.ReadTx, related []registry.ROID, names []string) (kept []registry.ROID, err error) {
	for _, name := range names {
		hadID, count := tx.ROIDsOf(registry.KindContact, registry.ContactID(name).Key()), len(kept)
		for _, roid := range related {
			if string(roid) == name || slices.Contains(hadID, roid) {
				kept = append(kept, roid)
			}
		}
		if len(kept) == count {
			return nil, refuse(registry.CodeParameterPolicy, "keep", name, "only a copy or an original of the contact can be left out: give an id or a ROID from its list")
		}
	}
	return kept, nil
}
