package core

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// findUndo drafts the plan of an undo, with an item for each object that the actor changed. It
// reads the changes in the undo's period and the later versions of the changed objects. Only if
// hosts are involved does it read all later changes. It does not run as part of Apply.
func (rules *Rules) findUndo(tx *store.ReadTx, req *PlanRequest) (*Draft, error) {
	action := proto.CloneOf(req.Action)
	u := action.GetUndo()
	if err := requireRoleOf(tx, req.Operator, rules.commandOfAction(action, ""), ForSupport); err != nil {
		return nil, err
	}
	if text, isPlan := strings.CutPrefix(u.GetActor(), "plan:"); isPlan && u.GetSinceMs() == 0 {
		number, _ := strconv.ParseUint(text, 10, 64) // no plan has the number 0
		p, found := tx.Plan(number)
		if !found {
			return nil, NoSuchPlan(number)
		}
		u.SinceMs = p.CreatedAt.UnixMilli()
		if u.GetUntilMs() == 0 && !p.EndedAt.IsZero() {
			u.UntilMs = p.EndedAt.UnixMilli()
		}
	}
	k := &Checker{rules: rules}
	k.planAction(action)
	k.Require(len(req.Names) == 0, "names", "", "an undo takes no names: it finds them in the history")
	if !tx.IsAuditComplete() {
		k.fail(registry.CodeConflict, "since", "", "the history is still being indexed after an upgrade: try again later; see: cadastre status")
	}
	if k.Err != nil {
		return nil, k.Err
	}
	items, err := changedObjects(tx, u, req.Interrupted)
	if err == nil {
		items, err = newUndoSearch(tx, u, items).findAllParts(req.Interrupted)
	}
	// Domains come last, because they need their hosts and contacts.
	order := []uint32{uint32(registry.KindHost), uint32(registry.KindContact), uint32(registry.KindDomain)}
	slices.SortStableFunc(items, func(a, b *fsmpb.PlanItem) int {
		return cmp.Or(slices.Index(order, a.GetKind())-slices.Index(order, b.GetKind()), strings.Compare(a.GetName(), b.GetName()))
	})
	return &Draft{Action: action, Items: items}, err
}

// findAllParts returns the items with their parts. Domains come first, since their automatic changes add hosts.
func (s *undoSearch) findAllParts(interrupted func() error) ([]*fsmpb.PlanItem, error) {
	err := s.includeNewlySigned(interrupted)
	for i := 0; i < len(s.items) && err == nil; i++ {
		if item := s.items[i]; item.GetKind() == uint32(registry.KindDomain) {
			undoDomains(s.tx.FeatureLevel()).findParts(s, item)
			err = interrupted()
		}
	}
	for i := 0; i < len(s.items) && err == nil; i++ {
		switch item := s.items[i]; registry.ObjectKind(item.GetKind()) {
		case registry.KindDomain:
		case registry.KindHost:
			undoHosts().findParts(s, item)
		case registry.KindContact:
			undoContacts().findParts(s, item)
		default:
			addRemark(item, "", registry.LeftUncovered)
		}
		s.items[i].Seen, err = nil, interrupted()
	}
	if len(s.items) > registry.MaxPlanItems {
		return nil, PlanTooLarge()
	}
	return s.items, err
}

// changedObjects returns an item for each object that the actor changed in the undo's period. An
// item's Seen is the log position of the actor's first change to the object. The function also
// replaces u.Actor with the actor's full name.
func changedObjects(tx *store.ReadTx, u *fsmpb.Undo, interrupted func() error) (items []*fsmpb.PlanItem, err error) {
	end, _ := tx.Applied()
	end++
	if u.GetUntilMs() != 0 {
		end = tx.EntryAfter(time.UnixMilli(u.GetUntilMs()))
	}
	var meant []string
	isListed := map[string]bool{}
	tx.ChangesFrom(tx.EntryAfter(time.UnixMilli(u.GetSinceMs()-1)), func(index uint64, changes []store.Change) bool {
		for i := range changes {
			c := &changes[i]
			actors := slices.DeleteFunc(actorsOf(&c.Cause), func(actor string) bool { return !isCalled(actor, u.GetActor()) })
			if len(actors) == 0 || !isInTime(u, &c.Cause) {
				continue
			}
			meant = slices.Compact(slices.Sorted(slices.Values(append(meant, actors...))))
			if item := itemOfChange(c); item != nil && !isListed[cmp.Or(item.GetRoid(), item.GetName())] {
				items = append(items, item)
				isListed[cmp.Or(item.GetRoid(), item.GetName())] = true
			}
		}
		err = interrupted()
		if len(items) > registry.MaxPlanItems {
			err = PlanTooLarge()
		}
		return err == nil && index < end
	})
	switch {
	case err != nil:
		return nil, err
	case len(meant) == 0:
		return nil, Refuse(registry.CodeObjectDoesNotExist, "actor", u.GetActor(),
			"nobody of this name changed anything in that time; a registrar is named by its id; see: cadastre registrar list, cadastre audit")
	case len(meant) > 1:
		return nil, Refuse(registry.CodeParameterPolicy, "actor", u.GetActor(), "several actors have this name; give one of: %s", strings.Join(meant, ", "))
	}
	u.Actor = meant[0]
	return items, nil
}

// isCalled reports whether name refers to actor. The name may leave out the actor's kind, such as
// "person:", and the actor's registrar.
func isCalled(actor, name string) bool {
	kind, id, _ := strings.Cut(actor, ":")
	return name == actor || (name == id && kind != "plan") || (kind == "person" && strings.HasSuffix(id, "/"+name)) ||
		(kind == "token" && name == registry.APITokenTransaction+id)
}

// itemOfChange returns the plan item for a change. It returns nil for proposals and plans, because
// their effects are recorded as separate changes.
func itemOfChange(c *store.Change) *fsmpb.PlanItem {
	if c.Kind != 0 {
		return &fsmpb.PlanItem{Kind: uint32(c.Kind), Name: c.Key, Roid: string(c.ROID), Seen: &fsmpb.LogPlace{Index: c.Index, InEntry: c.InEntry}}
	}
	if verb := CauseVerb(&c.Cause); c.Proposal == 0 && verb != "plan_start" && verb != "undo" {
		return &fsmpb.PlanItem{Name: verb}
	}
	return nil
}

func addRemark(item *fsmpb.PlanItem, part, why string) {
	if !slices.ContainsFunc(item.GetRemarks(), func(r *fsmpb.PlanRemark) bool { return r.GetPart() == part && r.GetWhy() == why }) {
		item.Remarks = append(item.Remarks, &fsmpb.PlanRemark{Part: part, Why: why})
	}
}

// IsNewObject reports whether the actor of an undo has created the object of an item.
func IsNewObject(item *fsmpb.PlanItem) bool {
	return slices.ContainsFunc(item.GetRemarks(), func(r *fsmpb.PlanRemark) bool { return r.GetWhy() == registry.LeftNew })
}

// lookBack is how far before the start of an undo's period EarlierChanges searches.
const lookBack = 24 * time.Hour

// EarlierChanges counts the actor's changes to existing objects, other than renewals, in the day
// before the undo's period, and returns the time of the first such change. A theft often begins
// before it is noticed.
func EarlierChanges(tx *store.ReadTx, u *fsmpb.Undo, interrupted func() error) (count uint64, firstMs int64, err error) {
	if u == nil || strings.HasPrefix(u.GetActor(), "plan:") {
		return 0, 0, nil
	}
	last := time.UnixMilli(u.GetSinceMs() - 1)
	end := tx.EntryAfter(last)
	tx.ChangesFrom(tx.EntryAfter(last.Add(-lookBack)), func(index uint64, changes []store.Change) bool {
		for i := range changes {
			c := &changes[i]
			isCovered := c.Kind == registry.KindDomain || c.Kind == registry.KindHost || c.Kind == registry.KindContact
			if isCovered && !c.IsFirst && !c.At.After(last) && CauseVerb(&c.Cause) != "domain_renew" && slices.Contains(actorsOf(&c.Cause), u.GetActor()) {
				count, firstMs = count+1, cmp.Or(firstMs, c.At.UnixMilli())
			}
		}
		err = interrupted()
		return err == nil && index < end
	})
	return count, firstMs, err
}
