package core

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// A preview makes a plan by trying each of its changes on a view of the state. This is not part of
// Apply.

// Draft is a plan that has not been sent yet.
type Draft struct {
	Action *fsmpb.PlanAction
	Items  []*fsmpb.PlanItem
	// Groups are the two-person rules under which its changes come.
	Groups []uint32
	// LeavingDNS are the delegated names that an undo would take out of the zone.
	LeavingDNS []string
	// cited is the case that the action names.
	cited *fsmpb.Case
}

// Tried is what a preview has found for one item.
type Tried struct {
	Item *fsmpb.PlanItem
	// Refusals maps each refused part of the item to the text of the refusal.
	Refusals map[string]string
	// Before and After are set if the item is a name from a list and would change. After is nil if
	// the name would be removed.
	Before, After *registry.Domain
	// State is the state with the change applied. It is valid until the next item is tried, and is
	// set whenever Before is.
	State *store.ReadTx
}

// PlanRequest asks what an operator's action would do to the names. An undo finds its objects itself.
type PlanRequest struct {
	Operator string
	Action   *fsmpb.PlanAction
	Names    []string
	// Interrupted is called often. If it returns an error, the preview ends with that error.
	Interrupted func() error
	// Each is called for every item, in order.
	Each func(*Tried)
}

// PreviewPlan returns the plan for a request.
func (rules *Rules) PreviewPlan(tx *store.ReadTx, req *PlanRequest) (*Draft, error) {
	draft, err := rules.untriedDraft(tx, req)
	if err != nil {
		return nil, err
	}
	draft.cited = CitedCase(rules.commandOfAction(draft.Action, ""))
	trial := tx.Trial()
	r := rules.TrialContext(trial, tx.Now())
	p := &store.Plan{Number: math.MaxUint64, Author: req.Operator, Groups: registry.ApprovalGroups()}
	for i, item := range draft.Items {
		if err := req.Interrupted(); err != nil {
			return nil, err
		}
		trial.BeginCommand(uint32(i))
		c := r.tryItem(p, draft.Action, item, tx)
		req.Each(draft.note(c))
		if c.bringsName {
			trial.Keep()
		}
		trial.Drop()
	}
	return draft, nil
}

func (rules *Rules) untriedDraft(tx *store.ReadTx, req *PlanRequest) (*Draft, error) {
	if tx.FeatureLevel() < registry.LevelPlans {
		return nil, Refuse(registry.CodeFeatureLevel, "plan", "",
			"plans need feature level %d: once every node runs a program that supports it, run cadastre cluster raise-level", registry.LevelPlans)
	}
	if req.Action.GetUndo() != nil {
		return rules.findUndo(tx, req)
	}
	k := &Checker{rules: rules, Reason: "preview", Level: tx.FeatureLevel()}
	k.planAction(req.Action)
	if len(req.Names) > registry.MaxPlanItems {
		return nil, PlanTooLarge()
	}
	person, hasRoles := tx.StaffPerson(req.Operator)
	draft := &Draft{Action: req.Action}
	isListed := map[string]bool{}
	for _, name := range req.Names {
		k.Name("names", name)
		if err := cmp.Or(k.Err, req.Interrupted()); err != nil {
			return nil, err
		}
		if isListed[name] {
			continue
		}
		item := &fsmpb.PlanItem{Kind: uint32(registry.KindDomain), Name: name}
		if d, found := tx.Domain(registry.DomainName(name)); found && (!hasRoles || len(person.TLDs) == 0 || slices.Contains(person.TLDs, d.TLD)) {
			item.Roid = string(d.ROID)
			if v := tx.LastVersionOf(d.ROID); v != nil && !onlyProtects(req.Action) {
				item.Seen, item.Parts = placeOfVersion(v), variantParts(tx, req.Action, d)
			}
		}
		draft.Items = append(draft.Items, item)
		isListed[name] = true
	}
	return draft, k.Err
}

// note records the trial of an item in the draft. It narrows the item to what the trial has done,
// so that the plan does no more than its preview has shown.
func (d *Draft) note(c *itemChange) *Tried {
	tried := &Tried{Item: c.item, Refusals: map[string]string{}}
	for _, left := range c.left {
		if refused, is := errors.AsType[*registry.Error](left.err); is {
			tried.Refusals[left.part] = refused.Reason
			if refused.Value != "" && refused.Value != c.item.GetName() {
				tried.Refusals[left.part] = refused.Value + ": " + refused.Reason
			}
		}
	}
	c.item.Outcome = c.record()
	if !c.isChanged {
		return tried
	}
	c.item.Outcome = registry.ItemWaiting
	for _, group := range c.groups {
		if !slices.Contains(d.Groups, uint32(group)) {
			d.Groups = append(d.Groups, uint32(group))
		}
	}
	if name := registry.DomainName(c.item.GetName()); d.Action.GetUndo() == nil {
		tried.Before, _ = c.past.Domain(name)
		tried.After, _ = c.tx.Domain(name)
		tried.State = &c.tx.ReadTx
	} else if c.item.GetKind() == uint32(registry.KindDomain) && isDelegatedIn(c.past, name) && !isDelegatedIn(&c.tx.ReadTx, name) {
		d.LeavingDNS = append(d.LeavingDNS, string(name))
	}
	return tried
}

func isDelegatedIn(tx *store.ReadTx, name registry.DomainName) bool {
	d, found := tx.Domain(name)
	return found && d.IsDelegated()
}

// Digest identifies the plan: its action, and each item with the versions that it refers to.
func (d *Draft) Digest() []byte {
	digest := extendDigest(nil, Marshal(d.Action))
	for _, item := range d.Items {
		digest = extendDigest(digest, Marshal(item))
	}
	return digest
}

// Counts counts the items by outcome. Items that are to be changed count as waiting.
func (d *Draft) Counts() (counts registry.PlanCounts) {
	for _, item := range d.Items {
		counts.Add(item.GetOutcome())
	}
	return counts
}

// Store sends the items through commit, which returns refusals as errors. It returns the number of
// the stored draft and the command that starts it.
func (d *Draft) Store(reason string, commit func(*fsmpb.Command) (*fsmpb.Result, error)) (uint64, *fsmpb.Command, error) {
	start := &fsmpb.PlanStart{Action: d.Action, Objects: d.Counts().Waiting, Digest: d.Digest(), Groups: d.Groups, Case: d.cited}
	if start.GetObjects() == 0 {
		return 0, nil, Refuse(registry.CodeParameterPolicy, "plan", "", "the plan has nothing to change")
	}
	for items := range slices.Chunk(d.Items, MaxItemsAdded) {
		add := &fsmpb.PlanAdd{Plan: start.GetPlan(), Items: items}
		if add.GetPlan() == 0 {
			add.Action = d.Action
		}
		result, err := commit(&fsmpb.Command{Reason: reason, Body: &fsmpb.Command_PlanAdd{PlanAdd: add}})
		if err != nil {
			return 0, nil, err
		}
		start.Plan = result.GetPlan()
	}
	if d.Action.GetUndo() != nil {
		return start.GetPlan(), &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_Undo{Undo: start}}, nil
	}
	return start.GetPlan(), &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_PlanStart{PlanStart: start}}, nil
}
