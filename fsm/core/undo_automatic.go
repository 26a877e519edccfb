package core

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Whoever has pointed a name to their own servers can make the registry change it further, with CDS
// and CSYNC records. An undo counts these automatic changes as the actor's. This is not part of
// Apply.

// undoSearch is what the search for an undo's objects has found so far.
type undoSearch struct {
	tx     *store.ReadTx
	undo   *fsmpb.Undo
	items  []*fsmpb.PlanItem
	byROID map[registry.ROID]*fsmpb.PlanItem
	// automatic has the positions in the log of the automatic changes that count as the actor's.
	automatic map[registry.LogPlace]bool
}

func newUndoSearch(tx *store.ReadTx, u *fsmpb.Undo, items []*fsmpb.PlanItem) *undoSearch {
	s := &undoSearch{tx: tx, undo: u, items: items, byROID: map[registry.ROID]*fsmpb.PlanItem{}, automatic: map[registry.LogPlace]bool{}}
	for _, item := range items {
		s.byROID[registry.ROID(item.GetRoid())] = item
	}
	return s
}

// include adds an object to the search, so that its history is read from the version v on. If the
// object is already included from an earlier version, that version stays.
func (s *undoSearch) include(roid registry.ROID, v *store.Version) {
	if item := s.byROID[roid]; item == nil {
		s.byROID[roid] = &fsmpb.PlanItem{Kind: uint32(v.Kind), Name: v.Key, Roid: string(roid), Seen: placeOfVersion(v)}
		s.items = append(s.items, s.byROID[roid])
	} else if v.Place().Precedes(placeFromProto(item.GetSeen())) {
		item.Seen = placeOfVersion(v)
	}
}

// includeNewlySigned adds the names that got their first DS records from a host whose addresses the
// actor had set. That can happen after the period that the undo covers, and to names that the actor
// never touched.
func (s *undoSearch) includeNewlySigned(interrupted func() error) (err error) {
	if !slices.ContainsFunc(s.items, func(item *fsmpb.PlanItem) bool { return item.GetKind() == uint32(registry.KindHost) }) {
		return nil
	}
	s.tx.ChangesFrom(s.tx.EntryAfter(time.UnixMilli(s.undo.GetSinceMs()-1)), func(_ uint64, changes []store.Change) bool {
		for i := range changes {
			c := &changes[i]
			if c.Kind != registry.KindDomain || CauseVerb(&c.Cause) != "ds_follow" {
				continue
			}
			item := itemOfChange(c)
			v, found := VersionsOfPart(s.tx, item, &fsmpb.UndoPart{First: item.GetSeen(), Last: item.GetSeen()})
			if found && !v.Before.Domain().IsSigned() && s.hasActorsAddresses(v.Before.Domain(), v.First.Place()) {
				s.include(c.ROID, v.First)
			}
		}
		err = interrupted()
		return err == nil
	})
	return err
}

// hasActorsAddresses reports whether, just before the position at in the log, one of a domain's
// hosts had addresses that the actor had set.
func (s *undoSearch) hasActorsAddresses(d *registry.Domain, at registry.LogPlace) (has bool) {
	for _, name := range d.NameServers {
		for _, roid := range s.tx.ROIDsOf(registry.KindHost, string(name)) {
			var newer *store.Version
			s.tx.VersionsBack(roid, at.Index, at.InEntry, func(v *store.Version) bool {
				switch {
				case v.Deleted || (newer == nil && v.Key != string(name)):
					return false
				case newer != nil && !slices.Equal(v.Host().Addresses, newer.Host().Addresses):
					has = has || isToUndo(s.undo, newer) || s.automatic[newer.Place()]
					return false
				}
				newer = v
				return true
			})
		}
	}
	return has
}

// noteAutomatic counts an automatic version of a domain as the actor's, with the hosts that changed with it.
func (s *undoSearch) noteAutomatic(v *store.Version) {
	s.automatic[v.Place()] = true
	for _, name := range v.Domain().NameServers {
		for _, roid := range s.tx.ROIDsOf(registry.KindHost, string(name)) {
			host, isChanged := VersionsOfPart(s.tx, &fsmpb.PlanItem{Kind: uint32(registry.KindHost), Roid: string(roid)},
				&fsmpb.UndoPart{First: placeOfVersion(v), Last: placeOfVersion(v)})
			if isChanged {
				s.include(roid, host.First)
			}
		}
	}
}

// isAskedByActor reports whether a version is an automatic change that the actor's servers asked
// for. Control of the hosts' addresses alone gives no power over a signed name, and control of the
// DS records alone gives no power over its servers.
func (f *runFinder[T]) isAskedByActor(v *store.Version) bool {
	d, isDomain := any(f.present).(*registry.Domain)
	if isDomain && isAutomaticChange(v) &&
		(f.hasActorsValue(partNameServers) || ((!d.IsSigned() || f.hasActorsValue(partDS)) && f.hasActorsAddresses(d, v.Place()))) {
		f.noteAutomatic(v)
	}
	return f.automatic[v.Place()]
}

// hasActorsValue reports whether a part is as the actor left it, and differs from what it was.
func (f *runFinder[T]) hasActorsValue(name string) bool {
	return f.isInForce(name) && slices.ContainsFunc(f.parts, func(part objectPart[T]) bool {
		return part.name == name && !part.same(f.runs[name].former, f.present)
	})
}
