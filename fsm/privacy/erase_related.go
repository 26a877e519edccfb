package privacy

import (
	"fmt"
	"slices"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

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

// Summary says in words what happens to the contact, and why. It has no personal data.
func (p *PlannedErasure) Summary() string {
	if p.remark == "" {
		return p.outcome()
	}
	return p.outcome() + " (" + p.remark + ")"
}

func (p *PlannedErasure) outcome() string {
	switch {
	case p.isKept:
		return "nothing; it is left out"
	case p.isDone:
		return "nothing; this person's versions are erased already"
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

// count notes how many of the versions are the person's, and how many others still have personal data.
func (p *PlannedErasure) count(versions []contactVersion) {
	p.versions = len(versions)
	for _, v := range versions {
		if v.isOwn {
			p.ownVersions++
		} else if v.Contact.HasValuesIn(registry.AllFields) {
			p.otherVersions++
		}
	}
}

// limitNamed reduces the plan for the contact that staff have named to the person's versions, given the
// latest first. Former values go whoever's they were: that is the way to erase the other versions.
func (p *PlannedErasure) limitNamed(versions []contactVersion, isComplete, onlyFormer bool) {
	p.count(versions)
	switch {
	case onlyFormer && p.otherVersions > 0:
		p.remark = fmt.Sprintf("this includes versions that may be another person's, %d of %d", p.otherVersions, p.versions)
		return
	case onlyFormer, isComplete && p.otherVersions == 0:
		return
	case isComplete:
		p.remark = "the other versions may be another person's, and stay unless you erase them with --former"
	default:
		p.remark = fmt.Sprintf("only the latest %d versions are compared, and the others stay unless you erase them with --former", maxRelatedVersions)
	}
	hasData := slices.ContainsFunc(versions, func(v contactVersion) bool { return v.isOwn && v.Contact.HasValuesIn(registry.AllFields) })
	if p.isDone = !hasData && !p.IsDeleted; p.isDone {
		p.leaveAlone()
		return
	}
	slices.Reverse(versions)
	p.limitToVersions(versions)
}

// limitRelated reduces the plan for a copy or an original to the versions that describe the person.
func (p *PlannedErasure) limitRelated(tx *store.ReadTx, person *registry.KnownPerson) error {
	versions, isComplete := LatestVersions(tx, p.ROID)
	if p.isKept {
		person = person.Clone() // staff may know that it is somebody else's
	} else if !isComplete {
		return core.Refuse(registry.CodeParameterPolicy, "keep", string(p.ID),
			"this related contact has more than %d versions, which is more than one erasure compares: leave it out with --keep, and erase it by itself", maxRelatedVersions)
	}
	tenures := tenuresOf(versions)
	grounds := recognise(person, tenures)
	for i, t := range tenures {
		if t[0].isOwn && (p.isKept || p.Stays && i == 0) {
			p.spared = append(p.spared, store.SparedVersion{ROID: p.ROID, Place: t[0].Place})
		}
	}
	if p.isKept {
		return nil
	}
	p.count(versions)
	switch p.remark = grounds; p.ownVersions {
	case 0:
		p.leaveAlone()
	case p.versions:
	default:
		slices.Reverse(versions)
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
			from = v.Place
		case !v.isOwn && wasOwn:
			stretches = append(stretches, registry.Erasure{ROID: p.ROID, From: from, Fields: []registry.ErasedField{{Field: registry.AllFields, Before: v.Place}}})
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
			return nil, core.Refuse(registry.CodeParameterPolicy, "keep", name, "only a copy or an original of the contact can be left out: give an id or a ROID from its list")
		}
	}
	return kept, nil
}
