package privacy

import (
	"fmt"
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Below registry.LevelConfirmedErasure a command names one contact, and Apply looks for the person in its
// versions and its copies.

// planUnlisted plans an erasure whose command does not list its contacts. From
// registry.LevelConfirmedErasure on, an older proposal or program may still send such a command. It
// is then accepted only if Apply does not have to guess which versions are the person's.
func planUnlisted(tx *store.ReadTx, c *fsmpb.ContactErase, named registry.ROID) ([]PlannedErasure, error) {
	related, isComplete := tx.RelatedContacts(named)
	if !isComplete {
		return nil, core.Refuse(registry.CodeParameterPolicy, "id", c.GetId(),
			"the contact has more than %d copies, which is more than one erasure covers: set a retention period instead", len(related))
	}
	if tx.FeatureLevel() >= registry.LevelConfirmedErasure && (len(related) > 0 || (!c.GetFormer() && hasChangedName(tx, named))) {
		return nil, core.Refuse(registry.CodeParameterPolicy, "id", c.GetId(),
			"the contact has copies or has had other names, so the order must list what goes: order it again with the program of this release")
	}
	kept, err := ContactsToKeep(tx, related, c.GetKeep())
	if err != nil {
		return nil, err
	}
	plan, err := planErasureOfAll(tx, c, append([]registry.ROID{named}, related...), kept)
	if err == nil {
		err = RequireSomethingToErase(c.GetId(), plan)
	}
	if err != nil {
		return nil, err
	}
	return plan, nil
}

func hasChangedName(tx *store.ReadTx, roid registry.ROID) bool {
	versions, _ := LatestVersions(tx, roid)
	return slices.ContainsFunc(versions, func(v ContactVersion) bool {
		return !v.Contact.IsNameless() && !core.KeepsName(v.Contact, versions[0].Contact)
	})
}

// planErasureOfAll plans the erasure of each of the contacts. The first one must be the contact
// that the command names.
func planErasureOfAll(tx *store.ReadTx, c *fsmpb.ContactErase, contacts, kept []registry.ROID) (plan []PlannedErasure, err error) {
	named, isLimited := contacts[0], tx.FeatureLevel() >= registry.LevelOwnVersions
	person, versions, isComplete := personToErase(tx, named, c.GetFormer())
	for _, roid := range contacts {
		isErased := tx.IsErased(roid)
		if isErased && (roid != named || !isLimited) {
			continue
		}
		planned, obstacle := planErasureOf(tx, roid, c.GetFormer())
		if planned.isDone, planned.IsKept = isErased, slices.Contains(kept, roid); planned.isDone || planned.IsKept {
			planned.leaveAlone()
		}
		switch {
		case roid == named && obstacle != "":
			return nil, refuseInUse(c, obstacle)
		case isErased || !isLimited:
		case roid == named:
			planned.limitNamed(versions, isComplete, c.GetFormer())
		default:
			if err := planned.limitRelated(tx, person); err != nil {
				return nil, err
			}
		}
		if err := planned.requireNoCase(tx, c); err != nil {
			return nil, err
		}
		plan = append(plan, planned)
	}
	return plan, nil
}

// limitNamed reduces the plan for the contact that staff have named to the person's versions.
// versions is ordered latest first. With onlyFormer, the former values are erased no matter whose
// they were, because this is the way to erase the other versions.
func (p *PlannedErasure) limitNamed(versions []ContactVersion, isComplete, onlyFormer bool) {
	p.count(versions)
	switch {
	case onlyFormer && p.otherVersions > 0:
		p.Remark = fmt.Sprintf("this includes versions that may be another person's, %d of %d", p.otherVersions, p.versions)
		return
	case onlyFormer, isComplete && p.otherVersions == 0:
		return
	case isComplete:
		p.Remark = "the other versions may be another person's, and stay unless you erase them with --former"
	default:
		p.Remark = fmt.Sprintf("only the latest %d versions are compared, and the others stay unless you erase them with --former", maxRelatedVersions)
	}
	hasData := slices.ContainsFunc(versions, func(v ContactVersion) bool { return v.IsOwn && v.Contact.HasValuesIn(registry.AllFields) })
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
	if p.IsKept {
		// Staff may know that the contact is somebody else's, so its values must not be added to
		// the person.
		person = person.Clone()
	} else if !isComplete {
		return core.Refuse(registry.CodeParameterPolicy, "keep", string(p.ID),
			"this related contact has more than %d versions, which is more than one erasure compares: leave it out with --keep, and erase it by itself",
			maxRelatedVersions)
	}
	tenures := tenuresOf(versions)
	grounds := recognise(person, tenures)
	for i, t := range tenures {
		if t[0].IsOwn && (p.IsKept || (p.Stays && i == 0)) {
			p.spared = append(p.spared, store.SparedVersion{ROID: p.ROID, Place: t[0].Place})
		}
	}
	if p.IsKept {
		return nil
	}
	p.count(versions)
	p.Remark = grounds
	switch len(p.numbers) {
	case 0:
		p.leaveAlone()
	case p.versions:
	default:
		slices.Reverse(versions)
		p.limitToVersions(versions)
	}
	return nil
}

// contactAtLevel6 chooses the contact to erase among all, the contacts that have had the id. all
// must not be empty.
func contactAtLevel6(tx *store.ReadTx, c *fsmpb.ContactErase, all []registry.ROID) (registry.ROID, error) {
	if present, found := tx.Contact(registry.ContactID(c.GetId())); found && c.GetFormer() {
		return present.ROID, nil
	}
	left := slices.DeleteFunc(slices.Clone(all), tx.IsErased)
	switch len(left) {
	case 0:
		return all[len(all)-1], nil
	case 1:
		return left[0], nil
	default:
		return "", core.Refuse(registry.CodeConflict, "id", c.GetId(),
			"%d contacts have had this id, the latest being %s: name one by its ROID; see: cadastre history", len(left), left[len(left)-1])
	}
}
