package privacy

import (
	"fmt"
	"math"
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// PlannedErasure is what an erasure does to one contact.
type PlannedErasure struct {
	ID      registry.ContactID
	ROID    registry.ROID
	Sponsor registry.RegistrarID
	Extent  ErasureExtent
	// IsDeleted is set if the contact still exists and the erasure deletes it. Stays is set if the
	// contact keeps its present values. If neither is set, the contact was deleted earlier.
	IsDeleted, Stays bool
	// IsKept is set if staff have left the contact out of the erasure. isDone is set if the
	// person's versions are already erased.
	IsKept, isDone bool
	// leavesLatest is set if the latest version is not the person's.
	leavesLatest bool
	// Own has the versions that are taken for the person's, the oldest first.
	Own []*registry.Contact
	// numbers are the numbers of the person's versions. The contact's oldest version has the number
	// 1.
	numbers []int
	// otherVersions counts the versions that are not the person's and have personal data. versions
	// counts all versions.
	otherVersions, versions int
	// Remark says why versions are taken for the person's, or why they stay.
	Remark string
	// spared has the last version of each of the person's tenures that the erasure leaves in place.
	// A tenure is a series of consecutive versions that describe one person.
	spared []store.SparedVersion
	// erasures are the erasures to begin. Their time is not set yet, and they use untilDeletion for
	// the log position of a deletion that has yet to happen.
	erasures []registry.Erasure
}

// untilDeletion is a placeholder for the log index at which contactErase deletes the contact.
const untilDeletion = math.MaxUint64

// PlanErasure returns what the command does to each contact, beginning with the one that it names, or why it
// is refused.
func PlanErasure(tx *store.ReadTx, c *fsmpb.ContactErase) (plan []PlannedErasure, err error) {
	named, err := ContactToErase(tx, c)
	if err != nil {
		return nil, err
	}
	if len(c.GetContacts()) == 0 {
		return planUnlisted(tx, c, named)
	}
	isListed := map[registry.ROID]bool{}
	for i, confirmed := range c.GetContacts() {
		roid := registry.ROID(confirmed.GetRoid())
		last := tx.LastVersionOf(roid)
		if last == nil || last.Kind != registry.KindContact || (i == 0 && roid != named) || isListed[roid] {
			return nil, core.Refuse(registry.CodeParameterPolicy, "contacts", string(roid), "list each contact once by its ROID, beginning with the one that is named")
		}
		isListed[roid] = true
		if last.Index != confirmed.GetLastIndex() {
			return nil, core.Refuse(registry.CodeConflict, "id", c.GetId(), "the contact %s has changed since the erasure was planned: order it again", last.Key)
		}
		planned, obstacle := planErasureOf(tx, roid, c.GetFormer())
		planned.limitToConfirmed(tx, confirmed)
		if i == 0 && obstacle != "" && !planned.leavesLatest {
			return nil, refuseInUse(c, obstacle)
		}
		if err := planned.requireNoCase(tx, c); err != nil {
			return nil, err
		}
		plan = append(plan, planned)
	}
	return plan, nil
}

// PlanNothing returns the plan for a related contact that an erasure leaves alone.
func PlanNothing(tx *store.ReadTx, roid registry.ROID) PlannedErasure {
	planned, _ := planErasureOf(tx, roid, false)
	planned.limitToConfirmed(tx, &fsmpb.ConfirmedContact{})
	return planned
}

// limitToConfirmed reduces the plan to the versions that staff have confirmed as the person's.
func (p *PlannedErasure) limitToConfirmed(tx *store.ReadTx, confirmed *fsmpb.ConfirmedContact) {
	versions, _ := LatestVersions(tx, p.ROID)
	hasData := false
	for i := range versions {
		v := &versions[i]
		v.IsOwn = confirmed.GetIsWhole() || slices.Contains(confirmed.GetVersions(), uint32(len(versions)-i))
		hasData = hasData || (v.IsOwn && v.Contact.HasValuesIn(registry.AllFields))
		if (i == 0 && v.IsOwn && p.Stays) || slices.Contains(confirmed.GetSpared(), uint32(len(versions)-i)) {
			p.spared = append(p.spared, store.SparedVersion{ROID: p.ROID, Place: v.Place})
		}
	}
	p.count(versions)
	p.leavesLatest = len(versions) > 0 && !versions[0].IsOwn && !tx.IsErased(p.ROID)
	p.isDone = tx.IsErased(p.ROID) || (!confirmed.GetIsWhole() && len(p.numbers) > 0 && !hasData && (p.leavesLatest || !p.IsDeleted))
	switch {
	case p.isDone || len(p.numbers) == 0:
		p.leaveAlone()
	case !confirmed.GetIsWhole():
		slices.Reverse(versions)
		p.limitToVersions(versions)
	}
}

// planErasureOf plans the erasure of one contact, or only of its former values if onlyFormer is
// set. If the contact should be deleted but cannot be, obstacle says why.
func planErasureOf(tx *store.ReadTx, roid registry.ROID, onlyFormer bool) (planned PlannedErasure, obstacle string) {
	last := tx.LastVersionOf(roid)
	planned = PlannedErasure{ID: registry.ContactID(last.Key), ROID: roid, Extent: ErasesAll}
	if !last.Deleted {
		contact := last.Contact()
		if !onlyFormer {
			obstacle = obstacleToDeletion(tx, contact)
		}
		planned.Sponsor = contact.Sponsor
		planned.Stays = onlyFormer || obstacle != ""
		planned.IsDeleted = !planned.Stays
	}
	fields := []registry.ErasedField{{Field: registry.AllFields, Before: registry.LogPlace{Index: untilDeletion}}}
	if !planned.IsDeleted {
		fields = tx.FormerFields(roid, last)
	}
	if len(fields) > 0 {
		planned.erasures = []registry.Erasure{{ROID: roid, Fields: fields}}
	}
	if planned.Stays {
		planned.Extent = ErasesFormer
	}
	return planned, obstacle
}

func refuseInUse(c *fsmpb.ContactErase, obstacle string) error {
	return core.Refuse(registry.CodeAssociationForbids, "id", c.GetId(), "%s; to erase only its former values, use --former", obstacle)
}

func (p *PlannedErasure) requireNoCase(tx *store.ReadTx, c *fsmpb.ContactErase) error {
	if name, isHeld := tx.NameInOpenCase(p.ROID); isHeld && p.Extent != ErasesNone {
		return core.Refuse(registry.CodeStatusProhibits, "id", c.GetId(), "%s uses or used the contact %s and is in an open case: close the case first", name, p.ID)
	}
	return nil
}

// RequireSomethingToErase refuses a plan that changes nothing.
func RequireSomethingToErase(id string, plan []PlannedErasure) error {
	if slices.ContainsFunc(plan, func(p PlannedErasure) bool { return len(p.erasures) > 0 }) {
		return nil
	}
	return core.Refuse(registry.CodeParameterPolicy, "id", id,
		"there is nothing to erase: the contact has no former values, or is erased already%s", whatStays(plan))
}

// whatStays returns a suffix for an error message. The suffix names the first contact with versions
// that are not taken for the person's.
func whatStays(plan []PlannedErasure) string {
	for i, p := range plan {
		switch {
		case p.Extent != ErasesNone || p.IsKept:
		case i == 0 && p.Remark != "":
			return "; " + p.Remark
		case p.otherVersions > 0:
			return "; the related contact " + string(p.ROID) + " may be another person's, and stays unless you erase it by that ROID"
		}
	}
	return ""
}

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
	if p.Remark == "" {
		return p.outcome()
	}
	return p.outcome() + " (" + p.Remark + ")"
}

func (p *PlannedErasure) outcome() string {
	switch {
	case p.IsKept:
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
		versions = fmt.Sprintf("only %s of %d", NameVersions(p.numbers), p.versions)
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
	p.Extent = ErasesNone
	p.erasures = nil
	p.IsDeleted, p.Stays = false, p.Stays || p.IsDeleted
}

// count notes how many of the versions are the person's, and how many others still have personal data.
func (p *PlannedErasure) count(versions []ContactVersion) {
	p.versions = len(versions)
	for i, v := range slices.Backward(versions) {
		if v.IsOwn {
			p.Own = append(p.Own, v.Contact)
			p.numbers = append(p.numbers, len(versions)-i)
		} else if v.Contact.HasValuesIn(registry.AllFields) {
			p.otherVersions++
		}
	}
}

// limitToVersions plans one erasure for each stretch of consecutive versions that are the person's.
// versions is ordered oldest first. If the latest version is the person's, the last stretch is
// treated like a contact that was always theirs.
func (p *PlannedErasure) limitToVersions(versions []ContactVersion) {
	var stretches []registry.Erasure
	var from registry.LogPlace
	for i, v := range versions {
		switch wasOwn := i > 0 && versions[i-1].IsOwn; {
		case v.IsOwn && !wasOwn:
			from = v.Place
		case !v.IsOwn && wasOwn:
			stretches = append(stretches, registry.Erasure{ROID: p.ROID, From: from, Fields: []registry.ErasedField{{Field: registry.AllFields, Before: v.Place}}})
		}
	}
	if !versions[len(versions)-1].IsOwn {
		p.leaveAlone()
	}
	for _, last := range p.erasures {
		last.From, last.Fields = from, slices.DeleteFunc(last.Fields, func(f registry.ErasedField) bool { return !from.Precedes(f.Before) })
		if len(last.Fields) > 0 {
			stretches = append(stretches, last)
		}
	}
	p.Extent = ErasesSome
	p.erasures = stretches
}
