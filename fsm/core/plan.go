package core

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// A plan is one change to many objects. Its items come from a preview (plan_preview.go) and are
// stored as a draft. One command starts the plan. That command names the digest of the items, and
// may wait for a second person. Ticks then make the changes (plan_step.go).

const (
	// maxRunningPlans limits the plans that run at the same time. They take turns, and each step
	// reads all of them.
	maxRunningPlans = 64
	// planDays is how long a plan and its results are kept: a month longer than a proposal can wait.
	planDays = maxLapseDays + 30
)

// ActionOf returns the plan action that does to many names what the command does to one name. It
// returns nil if there is no such action.
func ActionOf(command Command) *fsmpb.PlanAction {
	action := &fsmpb.PlanAction{}
	field := action.ProtoReflect().Descriptor().Fields().ByName(protoreflect.Name(command.Verb()))
	if field == nil || command.row.Target.kind != registry.KindDomain {
		return nil
	}
	action.ProtoReflect().Set(field, withName(command.body, ""))
	return action
}

// commandOfAction returns the single command that the action stands for with the given name. That
// command's Row decides the rules for the item.
func (rules *Rules) commandOfAction(action *fsmpb.PlanAction, name string) Command {
	command := &fsmpb.Command{}
	message := action.ProtoReflect()
	if action.GetUndo() != nil {
		command.Body = &fsmpb.Command_Undo{Undo: &fsmpb.PlanStart{Action: action}}
	} else if field := message.WhichOneof(message.Descriptor().Oneofs().Get(0)); field != nil {
		target := command.ProtoReflect()
		target.Set(target.Descriptor().Fields().ByName(field.Name()), withName(message.Get(field).Message().Interface(), name))
	}
	return rules.Lookup(command)
}

func withName(body proto.Message, name string) protoreflect.Value {
	copied := proto.Clone(body).ProtoReflect()
	if field := copied.Descriptor().Fields().ByName("name"); field != nil {
		copied.Set(field, protoreflect.ValueOfString(name))
	}
	return protoreflect.ValueOfMessage(copied)
}

// ActionOfPlan returns what a stored plan does.
func ActionOfPlan(p *store.Plan) *fsmpb.PlanAction {
	return decodeOfPlan(p.Action, &fsmpb.PlanAction{})
}

// EachPlanItem calls fn for the items of a plan from a position on, until it returns false.
func EachPlanItem(tx *store.ReadTx, plan, from uint64, fn func(position uint64, item *fsmpb.PlanItem) bool) {
	tx.EachPlanItem(plan, from, func(position uint64, data []byte) bool { return fn(position, decodeOfPlan(data, &fsmpb.PlanItem{})) })
}

func decodeOfPlan[M proto.Message](data []byte, into M) M {
	if err := proto.Unmarshal(data, into); err != nil {
		panic(&store.Fault{Op: "read a plan", Err: err})
	}
	return into
}

// extendDigest adds the action or an item to the digest of a plan.
func extendDigest(digest, part []byte) []byte {
	sum := sha256.Sum256(slices.Concat(digest, part))
	return sum[:]
}

func (r *Context) newPlan(action *fsmpb.PlanAction) *store.Plan {
	p := &store.Plan{
		Number: r.tx.NextPlanNumber(), State: registry.PlanDraft, Action: Marshal(action), Author: r.actor.GetId(), Reason: r.reason, CreatedAt: r.now,
	}
	p.Digest = extendDigest(nil, p.Action)
	p.CLTRID = r.clTRID
	command := r.rules.commandOfAction(action, "")
	command.Actor = r.actor
	_, p.SecretCase = casesOfCause(&r.tx.ReadTx, command)
	return p
}

func (r *Context) addPlanItem(p *store.Plan, item *fsmpb.PlanItem) {
	data := Marshal(item)
	r.tx.PutPlanItem(p.Number, p.Counts.Total(), data)
	p.Counts.Add(item.GetOutcome())
	p.Digest = extendDigest(p.Digest, data)
}

// NoSuchPlan is the refusal of a plan that does not exist or is hidden.
func NoSuchPlan(number uint64) error {
	return Refuse(registry.CodeObjectDoesNotExist, "plan", fmt.Sprint(number), "there is no such plan; see: cadastre plan list")
}

func (r *Context) ownDraft(number uint64) (*store.Plan, error) {
	p, found := r.tx.Plan(number)
	switch {
	case !found || p.Author != r.actor.GetId():
		return nil, NoSuchPlan(number)
	case p.State != registry.PlanDraft:
		return nil, Refuse(registry.CodeStatusProhibits, "plan", fmt.Sprint(number), "the plan is %s already; make a new one", p.State)
	}
	return p, nil
}

func planResult(p *store.Plan) *fsmpb.Result {
	return &fsmpb.Result{Code: uint32(registry.CodeOK), Plan: p.Number}
}

func (r *Context) planAdd(c *fsmpb.PlanAdd) (_ *fsmpb.Result, err error) {
	var p *store.Plan
	if c.GetPlan() == 0 {
		p = r.newPlan(c.GetAction())
	} else if p, err = r.ownDraft(c.GetPlan()); err != nil {
		return nil, err
	}
	isUndo := ActionOfPlan(p).GetUndo() != nil
	for _, item := range c.GetItems() {
		r.addPlanItem(p, item)
		if isUndo || item.GetRoid() == "" {
			continue
		}
		if tld := tldAbove(&r.tx.ReadTx, item.GetName()); tld != "" && !slices.Contains(p.TLDs, tld) {
			p.TLDs = append(p.TLDs, tld)
		}
	}
	if p.Counts.Total() > registry.MaxPlanItems {
		return nil, PlanTooLarge()
	}
	r.tx.PutPlan(p)
	return planResult(p), nil
}

// PlanTooLarge is the refusal of a plan with more than registry.MaxPlanItems.
func PlanTooLarge() error {
	return Refuse(registry.CodeParameterRange, "plan", "",
		"a plan has at most %d objects: divide the list, or undo the later part of the time first", registry.MaxPlanItems)
}

func (r *Context) planStart(c *fsmpb.PlanStart) (*fsmpb.Result, error) {
	p, err := r.ownDraft(c.GetPlan())
	number := fmt.Sprint(c.GetPlan())
	switch {
	case err != nil:
		return nil, err
	case !bytes.Equal(p.Digest, c.GetDigest()) || !proto.Equal(ActionOfPlan(p), c.GetAction()) || p.Counts.Waiting != c.GetObjects():
		return nil, Refuse(registry.CodeConflict, "plan", number, "the draft differs from the plan that was shown; make a new one")
	case len(r.tx.RunningPlans()) >= maxRunningPlans:
		return nil, Refuse(registry.CodeDataPolicy, "plan", number, "%d plans are running already: wait for one, or stop it", maxRunningPlans)
	}
	p.Groups = r.rules.groupsOfStart(c)
	r.runPlan(p)
	return planResult(p), nil
}

func (r *Context) runPlan(p *store.Plan) {
	p.State, p.Reason, p.Approver, p.AuthorizedAt = registry.PlanRunning, r.reason, r.tx.Cause().Approver, r.tx.LeaderNow()
	r.tx.PutPlan(p)
}

// startMove starts the plan that moves a registrar's objects, and returns its number. This plan
// gets its items while it runs, since it has to move whatever the registrar has by then.
func (r *Context) startMove(c *fsmpb.RegistrarMove) (number uint64) {
	p := r.newPlan(&fsmpb.PlanAction{Body: &fsmpb.PlanAction_RegistrarMove{RegistrarMove: c}})
	if c.GetTld() != "" {
		p.TLDs = []registry.DomainName{registry.DomainName(c.GetTld())}
	}
	r.runPlan(p)
	return p.Number
}

func (r *Context) planStop(c *fsmpb.PlanStop) (*fsmpb.Result, error) {
	p, found := r.tx.Plan(c.GetPlan())
	role := registry.SupportRole
	if found && ActionOfPlan(p).GetRegistrarMove() != nil {
		role = registry.PolicyRole
	}
	switch person, hasRoles := r.tx.StaffPerson(r.actor.GetId()); {
	case !found || (hasRoles && !SeesPlan(&r.tx.ReadTx, r.actor.GetId(), person.TLDs, p)):
		return nil, NoSuchPlan(c.GetPlan())
	case hasRoles && !person.Has(role):
		return nil, Refuse(registry.CodeAuthorization, "role", role.String(),
			"this needs the role %s, which %s does not have; see: cadastre person list", role, r.actor.GetId())
	case p.State != registry.PlanDraft && p.State != registry.PlanRunning:
		return nil, Refuse(registry.CodeStatusProhibits, "plan", fmt.Sprint(p.Number), "the plan is %s already", p.State)
	}
	if p.State == registry.PlanDraft {
		r.voidStartsOf(p)
	}
	p.StoppedBy = r.actor.GetId()
	r.stopPlan(p)
	return planResult(p), nil
}

// voidStartsOf ends the open proposals to start the draft p.
func (r *Context) voidStartsOf(p *store.Plan) {
	var numbers []uint64
	r.tx.EachOpenProposal(store.QueueOfStaff, 0, func(proposal *registry.Proposal) bool {
		if proposal.Method == "" && proposal.Author == p.Author {
			if command := ProposedCommand(proposal); command.GetPlanStart().GetPlan() == p.Number || command.GetUndo().GetPlan() == p.Number {
				numbers = append(numbers, proposal.Number)
			}
		}
		return true
	})
	for _, number := range numbers {
		r.endProposal(number, registry.ProposalVoid, registry.CodeConflict)
	}
}

func (r *Context) stopPlan(p *store.Plan) {
	if move := ActionOfPlan(p).GetRegistrarMove(); move != nil {
		r.tx.EndRegistrarMove(registry.RegistrarID(move.GetId()))
	}
	r.endPlan(p, registry.PlanStopped)
}

func (r *Context) endPlan(p *store.Plan, state registry.PlanState) {
	p.State = state
	p.EndedAt = r.now
	r.tx.PutPlan(p)
}

func (r *Context) runningPlans() (plans []*store.Plan) {
	for _, number := range r.tx.RunningPlans() {
		if p, found := r.tx.Plan(number); found {
			plans = append(plans, p)
		}
	}
	return plans
}

// stopRestoredPlans stops the plans that are running in a restored state, since somebody may have
// stopped them after the backup was made.
func (r *Context) stopRestoredPlans() {
	for _, p := range r.runningPlans() {
		r.stopPlan(p)
	}
}

func (r *Context) forgetOldPlan() (more bool) {
	p, found := r.tx.OldestPlan()
	if !found || p.State == registry.PlanRunning || r.now.Before(Later(p.CreatedAt, p.EndedAt).AddDate(0, 0, planDays)) {
		return false
	}
	if p.State == registry.PlanDraft {
		p.State = registry.PlanStopped
	}
	r.tx.ForgetPlan(p, uint64(r.Bound(tickPurgeLimit)))
	return true
}
