package core

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// An undo is a plan whose items point into the history (undo_find.go). The former values are read
// only when a step writes them, so nothing that has been erased by then comes back.

// undoKind describes domains, hosts or contacts to the undo code that all three kinds share.
type undoKind[T any] struct {
	parts   []objectPart[T]
	decode  func(*store.Version) *T
	sponsor func(*T) registry.RegistrarID
}

func undoDomains(level uint32) undoKind[registry.Domain] {
	return undoKind[registry.Domain]{domainParts(level), (*store.Version).Domain, func(d *registry.Domain) registry.RegistrarID { return d.Sponsor }}
}

func undoHosts() undoKind[registry.Host] {
	return undoKind[registry.Host]{hostParts(), (*store.Version).Host, func(h *registry.Host) registry.RegistrarID { return h.Sponsor }}
}

func undoContacts() undoKind[registry.Contact] {
	return undoKind[registry.Contact]{contactParts(), (*store.Version).Contact, func(c *registry.Contact) registry.RegistrarID { return c.Sponsor }}
}

// actorsOf returns every actor name under which an undo finds the change with this cause, such as
// "staff:NAME", "registrar:ID" or "token:ID".
func actorsOf(c *store.Cause) (actors []string) {
	switch fsmpb.ActorKind(c.ActorKind) {
	case fsmpb.ActorKind_ACTOR_KIND_OPERATOR:
		actors = append(actors, "staff:"+c.Actor)
	case fsmpb.ActorKind_ACTOR_KIND_REGISTRAR:
		actors = append(actors, "registrar:"+c.Actor)
		if c.Person == "" {
			return actors // over EPP anybody can choose a transaction id that looks like a token's
		}
		if registry.ParseAgent(c.Person).IsZero() {
			actors = append(actors, "person:"+c.Actor+"/"+c.Person)
		} else {
			actors = append(actors, c.Person)
		}
	default:
		return nil
	}
	if token, found := strings.CutPrefix(c.CLTRID, registry.APITokenTransaction); found {
		actors = append(actors, "token:"+token)
	}
	if c.Plan != 0 {
		actors = append(actors, fmt.Sprint("plan:", c.Plan))
	}
	return actors
}

func isInTime(u *fsmpb.Undo, c *store.Cause) bool {
	at := c.At.UnixMilli()
	return at >= u.GetSinceMs() && (u.GetUntilMs() == 0 || at <= u.GetUntilMs())
}

func isToUndo(u *fsmpb.Undo, v *store.Version) bool {
	return isInTime(u, &v.Cause) && slices.Contains(actorsOf(&v.Cause), u.GetActor())
}

// isAutomaticChange reports whether the registry made a version because the name's own servers asked for it.
func isAutomaticChange(v *store.Version) bool {
	verb := CauseVerb(&v.Cause)
	return verb == "ds_follow" || verb == "ds_rollback" || verb == "servers_follow"
}

// PartVersions are the versions that a part of an undo refers to. First and Last are the first and
// the last change to undo, and Before is the version before First.
type PartVersions struct{ Before, First, Last *store.Version }

// VersionsOfPart reads the versions that a part of an undo refers to, and reports whether the
// history has all three.
func VersionsOfPart(tx *store.ReadTx, item *fsmpb.PlanItem, part *fsmpb.UndoPart) (v PartVersions, found bool) {
	read := func(place registry.LogPlace) (at, before *store.Version) {
		tx.VersionsBack(registry.ROID(item.GetRoid()), place.Index, place.InEntry+1, func(version *store.Version) bool {
			if at != nil {
				before = version
			} else if version.Place() == place && uint32(version.Kind) == item.GetKind() {
				at = version
			}
			return at != nil && before == nil
		})
		return at, before
	}
	first := placeFromProto(part.GetFirst())
	last := placeFromProto(part.GetLast())
	v.First, v.Before = read(first)
	v.Last = v.First
	if last != first {
		v.Last, _ = read(last)
	}
	return v, v.Before != nil && v.Last != nil && !v.Before.Deleted
}

// versionsOf reads the versions of a part, and verifies that the undo's actor made them. It does
// not trust the plan's sender on that.
func (c *itemChange) versionsOf(part *fsmpb.UndoPart) (PartVersions, error) {
	isOwn := func(v *store.Version) bool { return c.isActors(c.roid(), v) || isAutomaticChange(v) }
	v, found := VersionsOfPart(c.past, c.item, part)
	// A name's contacts are also replaced when it leaves its registrar, and when staff return it.
	isLink := found && v.First.Kind == registry.KindDomain && isLinkPart(part.GetPart())
	leaves, returns := isLink && !v.First.Deleted && v.Before.Domain().Sponsor != v.First.Domain().Sponsor, isLink && isStaffTransfer(v.Last)
	switch {
	case !found || (!leaves && !isOwn(v.First)) || (!returns && !isOwn(v.Last) && part.GetPart() != partTransfer):
		return v, Refuse(registry.CodeParameterPolicy, "part", part.GetPart(), "the history has no such change by this actor")
	case v.Before.Kind != registry.KindContact || part.GetPart() == partCode || part.GetPart() == partTransfer:
	case v.Before.IsErased || c.tx.IsErased(c.roid()) || c.tx.IsBeingErased(c.roid()):
		return v, staysError(registry.LeftErased)
	}
	return v, nil
}

func (c *itemChange) roid() registry.ROID { return registry.ROID(c.item.GetRoid()) }

func (c *itemChange) undoObject() error {
	c.obeysLocks = true
	switch kind := registry.ObjectKind(c.item.GetKind()); {
	case len(c.item.GetParts()) == 0:
		return nil
	case kind == registry.KindDomain:
		return c.undoDomain()
	case kind == registry.KindHost:
		return c.undoHost()
	case kind == registry.KindContact:
		return c.undoContact()
	default:
		return staysError(registry.LeftUncovered)
	}
}

// judgeUndo is the gate's rule for an undo: an object that the registry has locked stays as it is.
// A lock against updates is ignored if the undo itself removes it.
func (r *Context) judgeUndo(c change, reached reach) error {
	const lock = registry.StatusServerUpdateProhibited
	if d, is := c.(*domainChange); is && d.next != nil && !d.next.Statuses.Has(lock) && r.Has(registry.LevelUndoServerStatuses) {
		unlocked := *reached.domain
		unlocked.Statuses, reached.domain = unlocked.Statuses.Without(lock), &unlocked
	}
	if r.requireUnlocked(&reached) != nil {
		return staysError(registry.LeftLocked)
	}
	return nil
}

// takeBack restores in next the former value of each part of the item that is still as the actor
// left it. prepare is called before each part is restored, and can refuse that part.
func (k undoKind[T]) takeBack(c *itemChange, next *T, prepare func(part string, former *T, v PartVersions) error) {
	for _, part := range k.parts {
		wanted := findPart(c.item.GetParts(), part.name)
		if wanted == nil || part.stays != "" || slices.ContainsFunc(c.left, func(left leftPart) bool { return left.part == part.name }) {
			continue
		}
		v, err := c.versionsOf(wanted)
		var former *T
		if err == nil {
			former, err = k.formerValue(c, part, next, v)
		}
		if former != nil {
			err = prepare(part.name, former, v)
		}
		if err != nil {
			c.left = append(c.left, leftPart{part.name, err})
		} else if former != nil {
			c.noteUndoneSurge(v.First)
			c.undone = append(c.undone, wanted)
			if part.take != nil {
				part.take(next, former)
			}
		}
	}
}

// formerValue returns an object that has the value that a part is to get back. It returns nil if
// the part already has that value, and nil with an error if the part has to stay as it is.
func (k undoKind[T]) formerValue(c *itemChange, part objectPart[T], present *T, v PartVersions) (*T, error) {
	former := k.decode(v.Before)
	left := k.decode(v.Last)
	hasMoved := k.sponsor(former) != k.sponsor(present)
	if part.onlyEnds {
		former = new(T)
	}
	switch {
	case hasMoved:
		return nil, staysError(registry.LeftTransferred)
	case isLinkPart(part.name) && part.same(former, left): // the part is listed only for noteReplacedContacts
		return nil, nil
	case part.same(present, left) && !part.same(present, former):
		return former, nil
	}
	isShared := part.name == partNameServers || (part.name == partRegistrant && part.same(present, former))
	if earlier := c.versionBeforePlan(c.roid()); isShared && earlier != nil && part.same(k.decode(earlier), left) {
		return former, nil // the plan itself has renamed one of the hosts since, or changed a variant
	}
	if part.same(present, former) {
		return nil, nil
	}
	return nil, staysError(registry.LeftConflict)
}

// requireStatusFits refuses to restore a status that forbids an operation that is pending (RFC 5731
// section 2.3).
func requireStatusFits(part string, present registry.Statuses) error {
	switch status := registry.Status(part); {
	case present.Has(status):
	case status == registry.StatusClientDeleteProhibited && present.Has(registry.StatusPendingDelete),
		status == registry.StatusServerDeleteProhibited && present.Has(registry.StatusPendingDelete),
		status == registry.StatusClientTransferProhibited && present.Has(registry.StatusPendingTransfer),
		status == registry.StatusServerTransferProhibited && present.Has(registry.StatusPendingTransfer),
		status == registry.StatusClientUpdateProhibited && present.Has(registry.StatusPendingUpdate):
		return staysError(registry.LeftConflict)
	}
	return nil
}

// lastContent returns the latest version of a host or contact that the plan has not made itself. If
// that is a deletion that the item undoes, it returns the version before the deletion, and
// isDeleted is true.
func (c *itemChange) lastContent() (last *store.Version, isDeleted bool, err error) {
	last = c.versionBeforePlan(c.roid())
	deletion := findPart(c.item.GetParts(), partDeletion)
	switch {
	case last == nil || uint32(last.Kind) != c.item.GetKind():
		return nil, false, staysError(registry.LeftGone)
	case !last.Deleted:
		return last, false, nil
	case c.tx.IsErased(c.roid()):
		return nil, true, staysError(registry.LeftErased)
	case deletion == nil || placeFromProto(deletion.GetFirst()) != last.Place():
		return nil, true, staysError(registry.LeftGone)
	}
	v, err := c.versionsOf(deletion)
	c.undone = append(c.undone, deletion)
	return v.Before, true, err
}

// overwrite is for a deleted or renamed object whose name another object, present, has taken. It
// returns present with the values of wanted, or nil if present has these values already. It refuses
// unless present and all links to it are the work of the actor alone.
func (k undoKind[T]) overwrite(c *itemChange, roid registry.ROID, present, wanted *T, use usage) (*T, error) {
	next := *present
	differs := false
	for _, part := range k.parts {
		if part.take != nil && !part.same(present, wanted) {
			part.take(&next, wanted)
			differs = true
		}
	}
	if !differs {
		c.undone = nil
		return nil, nil
	}
	name := ""
	isOwn := k.sponsor(present) == k.sponsor(wanted)
	isComplete := c.walkBack(roid, func(v *store.Version) bool {
		if name != "" && v.Key != name {
			return false
		}
		name, isOwn = v.Key, isOwn && c.isActors(roid, v)
		return isOwn
	})
	if !isOwn || !isComplete || !c.isUsedByActorOnly(use) {
		return nil, staysError(registry.LeftConflict)
	}
	c.bringsName = true
	return &next, nil
}

// createdAgain returns the provenance for a new object that replaces a deleted one, and tells its
// registrar.
func (c *itemChange) createdAgain(kind registry.ObjectKind, letter, key string) (registry.Provenance, error) {
	_, suffix, _ := strings.Cut(c.item.GetRoid(), "-")
	roid, _ := c.furtherID(letter, suffix)
	if roid == "" {
		return registry.Provenance{}, Refuse(registry.CodeConflict, "name", key, "no identifier is free for it; send the command again")
	}
	change := c.changeBy(registry.ChangeCreate, nil)
	change.State = registry.ChangeAfter
	c.NotifyState(c.behalf, kind, roid, key, change)
	c.isChanged = true
	c.bringsName = true
	return c.created(roid), nil
}
