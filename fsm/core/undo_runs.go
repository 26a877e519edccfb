package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// changeRun is a series of the actor's changes of one part.
type changeRun[T any] struct {
	first, last  *fsmpb.LogPlace
	former, left *T
	// isOver is set while the part has a value that somebody else has given it.
	isOver bool
	// undoneAt is set while that value comes from a shorter undo, which continues the run.
	undoneAt *fsmpb.LogPlace
	// isMixed is set if somebody else has changed the part in between, and has kept something that the actor added.
	isMixed bool
}

func (run *changeRun[T]) goesOn() bool { return run != nil && (!run.isOver || run.undoneAt != nil) }

// absence is a time that an object has spent at other registrars.
type absence[T any] struct {
	// after is nil until the object is back.
	before, after *T
	// links are the runs that a domain's registrant and contacts continue on its return. There are
	// none unless the actor had a part in the transfer, or if staff have chosen a registrant since.
	links map[string]*changeRun[T]
}

// runFinder reads the versions of one object, from the actor's first on. It is no part of Apply.
type runFinder[T any] struct {
	undoKind[T]
	*undoSearch
	roid registry.ROID
	// present is the latest version that has been read, and home its registrar in the beginning.
	present  *T
	home     registry.RegistrarID
	runs     map[string]*changeRun[T]
	absences []*absence[T]
}

// findParts notes in the item the actor's last run of changes of each part, and what cannot be undone.
// An object that the actor created goes back to its first version.
func (k undoKind[T]) findParts(s *undoSearch, item *fsmpb.PlanItem) {
	tx := s.tx
	u := s.undo
	f := &runFinder[T]{undoKind: k, undoSearch: s, roid: registry.ROID(item.GetRoid()), runs: map[string]*changeRun[T]{}}
	begin := func(v *store.Version) bool {
		f.present = k.decode(v)
		item.Name = v.Key
		f.home = k.sponsor(f.present)
		if v.IsErased && v.Kind == registry.KindContact {
			addRemark(item, "", registry.LeftErased)
		}
		return false
	}
	from := placeFromProto(item.GetSeen())
	tx.VersionsBack(f.roid, from.Index, from.InEntry, begin)
	isNew := f.present == nil
	hasTakenName := false
	if isNew {
		addRemark(item, "", registry.LeftNew)
	}
	tx.HistoryFrom(f.roid, from, func(v *store.Version) bool {
		hasTakenName = hasTakenName || isNew && f.hasNameOfOlder(v, from)
		switch {
		case v.Deleted && f.present != nil && isToUndo(u, v):
			item.Parts = append(item.Parts, &fsmpb.UndoPart{Part: partDeletion, First: placeOfVersion(v), Last: placeOfVersion(v)})
		case v.Deleted:
		case f.present == nil:
			begin(v)
		default:
			f.read(v)
		}
		return !v.Deleted
	})
	if f.present != nil {
		f.noteRuns(item)
		f.noteAbsences(item)
	}
	if hasTakenName && len(item.GetParts()) > 0 { // the item of the older object decides what the name stands for
		item.Parts = nil
		addRemark(item, "", registry.LeftConflict)
	}
}

// hasNameOfOlder reports whether an older host or contact may have lost the version's name in the undo's time.
func (f *runFinder[T]) hasNameOfOlder(v *store.Version, created registry.LogPlace) bool {
	key := v.Key
	if v.Kind == registry.KindContact {
		key = registry.ContactID(key).Key()
	}
	return v.Kind != registry.KindDomain && slices.ContainsFunc(f.tx.ROIDsOf(v.Kind, key), func(other registry.ROID) bool {
		first := f.tx.FirstVersionOf(other)
		return first != nil && first.Place().Precedes(created) && f.tx.LastVersionOf(other).At.UnixMilli() >= f.undo.GetSinceMs()
	})
}

func (f *runFinder[T]) isInForce(part string) bool {
	return f.runs[part] != nil && !f.runs[part].isOver
}

func (f *runFinder[T]) read(v *store.Version) {
	next := f.decode(v)
	from := f.sponsor(f.present)
	to := f.sponsor(next)
	if from == f.home && to != f.home {
		f.leave(v)
	}
	isOwn := isToUndo(f.undo, v) || f.isInForce(partRequest) && grantsRequest(f.tx, f.undo, f.roid, v)
	f.extendRuns(next, v, isOwn && from == to)
	if (from != f.home || to != f.home) && f.isRegistrantChosen(v) {
		f.absences[len(f.absences)-1].links = nil
	}
	if from != f.home && to == f.home {
		f.comeBack(next, v)
	}
	f.present = next
}

// extendRuns takes in one version. It also counts as the actor's if it follows the actor's name servers,
// or requests a transfer while the actor's code is set.
func (f *runFinder[T]) extendRuns(next *T, v *store.Version, isOwn bool) {
	isOwn = isOwn || f.isAskedByActor(v)
	for _, part := range f.parts {
		switch run := f.runs[part.name]; {
		case part.same(f.present, next):
		case isOwn && (run.goesOn() || run != nil && part.keepsAdded != nil && part.keepsAdded(f.present, run.former, run.left)):
			*run = changeRun[T]{first: run.first, last: placeOfVersion(v), former: run.former, left: next, isMixed: run.isMixed || !run.goesOn()}
		case isOwn:
			f.runs[part.name] = &changeRun[T]{first: placeOfVersion(v), last: placeOfVersion(v), former: f.present, left: next}
		case part.name == partTransfer && f.isInForce(partCode) && part.same(f.present, new(T)):
			f.runs[part.name] = &changeRun[T]{first: f.runs[partCode].last, last: placeOfVersion(v), former: f.present, left: next}
		case run.goesOn() && part.isValue() && isOfShorterUndo(f.tx, f.undo, f.roid, v):
			run.isOver, run.undoneAt = true, placeOfVersion(v)
		case run != nil:
			run.isOver = !part.same(run.left, next)
			run.undoneAt = nil
		}
	}
}

func (f *runFinder[T]) leave(v *store.Version) {
	away := &absence[T]{before: f.present, links: map[string]*changeRun[T]{}}
	f.absences = append(f.absences, away)
	if v.Kind != registry.KindDomain || !isToUndo(f.undo, v) && !f.isInForce(partTransfer) && !f.isInForce(partCode) {
		return
	}
	for _, part := range []string{partRegistrant, partContacts} {
		away.links[part] = &changeRun[T]{first: placeOfVersion(v), former: f.present}
		if run := f.runs[part]; run.goesOn() {
			away.links[part] = &changeRun[T]{first: run.first, former: run.former}
		}
	}
}

// isRegistrantChosen reports whether staff other than the actor have given a domain another registrant
// in a version. The copy that a transfer makes is not their choice.
func (f *runFinder[T]) isRegistrantChosen(v *store.Version) bool {
	before, isDomain := any(f.present).(*registry.Domain)
	if !isDomain || fsmpb.ActorKind(v.ActorKind) != fsmpb.ActorKind_ACTOR_KIND_OPERATOR || isToUndo(f.undo, v) {
		return false
	}
	after := v.Domain()
	if after.Registrant == before.Registrant || after.Registrant == "" {
		return false
	}
	first := contactAt(f.tx, after.Registrant, v.Place())
	return after.Sponsor == before.Sponsor || first == nil || !first.IsCopy
}

// hasReusedID reports whether a contact id of a part has come to stand for another object during a run.
func (f *runFinder[T]) hasReusedID(part string, run *changeRun[T]) bool {
	d, isDomain := any(run.left).(*registry.Domain)
	return isDomain && slices.ContainsFunc(linkedContacts(d, part), func(id registry.ContactID) bool {
		was := contactAt(f.tx, id, placeFromProto(run.first))
		is := contactAt(f.tx, id, placeFromProto(run.last))
		return is != nil && (was == nil || was.ROID != is.ROID)
	})
}

// comeBack counts the contacts with which staff have returned a name as the actor's, since they are
// copies of what the name had elsewhere.
func (f *runFinder[T]) comeBack(next *T, v *store.Version) {
	away := f.absences[len(f.absences)-1]
	away.after = next
	if len(away.links) == 0 || !isStaffTransfer(v) {
		return
	}
	for _, part := range f.parts {
		if run := away.links[part.name]; run != nil {
			run.last = placeOfVersion(v)
			run.left = next
			f.runs[part.name] = run
		}
	}
}

func (f *runFinder[T]) noteRuns(item *fsmpb.PlanItem) {
	sponsor := f.sponsor(f.present)
	for _, part := range f.parts {
		run := f.runs[part.name]
		if run != nil && run.undoneAt != nil {
			run.last = run.undoneAt
			run.left = f.present
		}
		if run != nil && run.isMixed {
			addRemark(item, part.name, registry.LeftConflict)
		}
		switch {
		case run == nil, sponsor != f.home && f.sponsor(run.left) != sponsor:
		case part.onlyEnds && part.same(run.left, new(T)):
			if part.name != partCode && !part.same(run.former, run.left) {
				addRemark(item, part.name, registry.LeftUncovered) // the actor has ended somebody's request
			}
		case !part.onlyEnds && part.same(run.former, run.left) && !f.hasReusedID(part.name, run):
		case part.stays == "":
			item.Parts = append(item.Parts, &fsmpb.UndoPart{Part: part.name, First: run.first, Last: run.last})
		case !part.same(run.former, f.present):
			addRemark(item, part.name, part.stays)
		}
	}
}

// noteAbsences lists the values that the object has brought back from another registrar, and that stay.
func (f *runFinder[T]) noteAbsences(item *fsmpb.PlanItem) {
	if f.sponsor(f.present) != f.home {
		addRemark(item, "", registry.LeftTransferred)
		return
	}
	for _, part := range f.parts {
		if !part.isValue() || findPart(item.GetParts(), part.name) != nil {
			continue
		}
		if slices.ContainsFunc(f.absences, func(away *absence[T]) bool {
			return !part.same(away.before, away.after) && part.same(away.after, f.present)
		}) {
			addRemark(item, part.name, registry.LeftConflict)
		}
	}
}
