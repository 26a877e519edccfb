package core

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// maxVersionsWalked bounds the versions of an object that one item looks through.
const maxVersionsWalked = 200

// staysError says why a plan leaves an object, or a part of it, unchanged. Its value is
// registry.LeftConflict or one of the other Left constants.
type staysError string

func (e staysError) Error() string { return string(e) }

// itemChange applies one item of a plan to its object, with the plan's author as the actor. Both
// the steps of a running plan and previews use it.
type itemChange struct {
	*Context
	plan   *store.Plan
	action *fsmpb.PlanAction
	item   *fsmpb.PlanItem
	// past is the state from which old versions are read. A preview reads them from the view
	// beneath its trial transaction, which is faster.
	past *store.ReadTx

	isChanged bool
	// wentAlong is set if the plan has already changed the name, together with one of its variants.
	wentAlong bool
	// undone are the parts that an undo has taken back, or the variants that were changed along
	// with the name. left are the parts that stay unchanged.
	undone []*fsmpb.UndoPart
	left   []leftPart
	// groups are the two-person rules under which the change comes.
	groups []registry.ApprovalGroup
	// bringsName is set if a host or contact has got its former name back, which later items may
	// need.
	bringsName bool
}

// leftPart is a part of an object that stays unchanged, with the reason. If part is empty, the
// whole object stays unchanged.
type leftPart struct {
	part string
	err  error
}

// tryItem stages the change of one item in the transaction. Nothing else may be staged at that
// time, since a refusal drops all staged writes.
func (r *Context) tryItem(p *store.Plan, action *fsmpb.PlanAction, item *fsmpb.PlanItem, past *store.ReadTx) *itemChange {
	try := func(left ...leftPart) (*itemChange, error) {
		c := &itemChange{Context: r.asAuthorOf(p), plan: p, action: action, item: item, past: past, left: left}
		err := c.stage()
		r.createdCount = c.createdCount
		if err != nil {
			c.isChanged = false
			c.undone = nil
			c.left = []leftPart{{err: err}}
		}
		if !c.isChanged {
			r.tx.Drop()
		}
		return c, err
	}
	c, err := try()
	if err != nil && len(item.GetParts()) > 1 && findPart(item.GetParts(), partRegistrant) != nil {
		// Try again without the registrant, so that the rules on registrants do not keep a
		// delegation wrong.
		c, _ = try(leftPart{partRegistrant, err})
	}
	return c
}

func (r *Context) asAuthorOf(p *store.Plan) *Context {
	return &Context{
		rules: r.rules, tx: r.tx, now: r.now, level: r.level, effects: r.effects, createdCount: r.createdCount, party: byStaff,
		actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: p.Author}, reason: p.Reason, isApproved: p.Approver != "",
	}
}

func (c *itemChange) stage() error {
	command := c.rules.commandOfAction(c.action, c.item.GetName())
	command.Actor = c.actor
	p := c.plan
	cause := store.Cause{
		ActorKind: uint32(c.actor.GetKind()), Actor: p.Author, Approver: p.Approver, Reason: p.Reason, CLTRID: p.CLTRID, Plan: p.Number, At: c.now,
	}
	causeVerb(&cause, command, c.level)
	cause.Case, cause.SecretCase = casesOfCause(&c.tx.ReadTx, command)
	c.tx.SetCause(cause)
	err := c.admit(command, command.row.From)
	if err == nil && c.action.GetUndo() != nil {
		err = c.undoObject()
	} else if err == nil {
		err = c.changeName(command)
	}
	if err = cmp.Or(err, c.refusal); err != nil {
		return err
	}
	c.forgetCopies()
	c.tellLowBalances()
	c.groups = groupsOfEffects(c.staffEffects)
	for _, group := range c.groups {
		if c.isApproved || slices.Contains(p.Groups, group) {
			continue
		}
		if rules := c.tx.ApprovalRules(); rules.Asks(group) {
			return Refuse(registry.CodeAuthorization, "second_person", group.String(), "this change needs a second person, whom the plan has not asked")
		}
	}
	return nil
}

// changeName runs the command for one name of a list.
func (c *itemChange) changeName(command Command) error {
	d, found := c.tx.Domain(registry.DomainName(c.item.GetName()))
	if !found || string(d.ROID) != c.item.GetRoid() {
		return staysError(registry.LeftGone)
	}
	if len(c.item.GetParts()) > 0 {
		last := c.past.LastVersionOf(d.ROID)
		c.wentAlong = last != nil && last.Plan == c.plan.Number
	}
	if !narrowToMissing(command, d) {
		return nil
	}
	if !onlyProtects(c.action) {
		if err := c.requireAsShown(d); err != nil {
			return err
		}
	}
	if _, err := c.run(command); err != nil {
		return err
	}
	c.isChanged = true
	if set := command.GetDomainServerSet(); set != nil && set.PriceClass == nil {
		next, _ := c.tx.Domain(d.Name)
		c.isChanged = domainEffects(d, next) != 0
	}
	return nil
}

// onlyProtects reports whether the action only locks or holds names. Such an action applies even to
// a name that has changed since the preview.
func onlyProtects(action *fsmpb.PlanAction) bool {
	update := action.GetDomainServerUpdate()
	return action.GetDomainLock() != nil || (update != nil && len(update.GetRemoveStatuses()) == 0)
}

// narrowToMissing removes from a command whatever is already true of the domain, and reports
// whether anything remains to be done.
func narrowToMissing(command Command, d *registry.Domain) bool {
	switch body := command.body.(type) {
	case *fsmpb.DomainServerUpdate:
		isOwn := func(status string) bool { return d.OwnStatuses().Has(registry.Status(status)) }
		body.AddStatuses = slices.DeleteFunc(body.AddStatuses, isOwn)
		body.RemoveStatuses = slices.DeleteFunc(body.RemoveStatuses, func(status string) bool { return !d.Statuses.Has(registry.Status(status)) })
		// If the domain has none of them as its own, they stay, so that the refusal names the case
		// or lock that set them.
		if slices.ContainsFunc(body.RemoveStatuses, isOwn) {
			body.RemoveStatuses = slices.DeleteFunc(body.RemoveStatuses, func(status string) bool { return !isOwn(status) })
		}
		return len(body.AddStatuses)+len(body.RemoveStatuses) > 0
	case *fsmpb.DomainLock:
		return !d.IsLocked() || !d.UnlockedUntil.IsZero()
	case *fsmpb.DomainServerTransfer:
		return string(d.Sponsor) != body.GetTo()
	case *fsmpb.DomainServerRestore:
		return d.Phase != registry.PhaseNone
	case *fsmpb.DomainServerDelete:
		return d.Phase == registry.PhaseNone || body.GetNow()
	default:
		return true
	}
}

// versionBeforePlan returns the latest version that the plan has not made itself, nil if it finds none.
func (c *itemChange) versionBeforePlan(roid registry.ROID) (found *store.Version) {
	c.walkBack(roid, func(v *store.Version) bool {
		if v.Plan != c.plan.Number {
			found = v
		}
		return found == nil
	})
	return found
}

// walkBack calls fn for the versions of an object, the latest first, until it returns false. It reports
// false if it gave up at maxVersionsWalked.
func (c *itemChange) walkBack(roid registry.ROID, fn func(*store.Version) bool) (isComplete bool) {
	walked := 0
	c.past.VersionsBack(roid, math.MaxUint64, 0, func(v *store.Version) bool {
		walked++
		return walked <= maxVersionsWalked && fn(v)
	})
	return walked <= maxVersionsWalked
}

// record writes into the item which parts were undone and which stay unchanged, and returns the
// item's outcome.
func (c *itemChange) record() (outcome string) {
	c.item.Parts = c.undone
	for _, left := range c.left {
		remark := &fsmpb.PlanRemark{Part: left.part, Why: registry.LeftRefused}
		if why, stays := errors.AsType[staysError](left.err); stays {
			remark.Why = string(why)
		} else {
			remark.Code = Refusal(left.err).GetCode()
		}
		if !slices.ContainsFunc(c.item.GetRemarks(), func(r *fsmpb.PlanRemark) bool { return proto.Equal(r, remark) }) {
			c.item.Remarks = append(c.item.Remarks, remark)
		}
	}
	switch isWhole := len(c.item.GetRemarks()) == 0; {
	case (c.isChanged || c.wentAlong) && isWhole:
		return registry.ItemChanged
	case c.isChanged || c.wentAlong:
		return registry.ItemPartly
	case isWhole:
		return registry.ItemUnchanged
	default:
		return registry.ItemLeft
	}
}

func placeFromProto(p *fsmpb.LogPlace) registry.LogPlace {
	return registry.LogPlace{Index: p.GetIndex(), InEntry: p.GetInEntry()}
}

func placeOfVersion(v *store.Version) *fsmpb.LogPlace {
	return &fsmpb.LogPlace{Index: v.Index, InEntry: v.InEntry}
}
