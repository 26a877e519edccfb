package store

import (
	"bytes"
	"slices"
	"time"

	"cadastre/registry"
)

// Plans for changes to many objects.
const (
	tablePlan        table = 0xac // number → plan
	tablePlanItem    table = 0xad // number of the plan, position → a marshalled fsmpb.PlanItem
	tableRunningPlan table = 0xae // number
)

const counterPlans = "plans"

// Plan is one change to many objects, which ticks carry out in steps.
type Plan struct {
	Number uint64
	State  registry.PlanState
	// Action is a marshalled fsmpb.PlanAction. Digest covers the action and the items, as they were
	// added.
	Action, Digest []byte
	// TLDs are the TLDs of the plan's objects. The list is empty for a plan that reaches beyond
	// single TLDs.
	TLDs []registry.DomainName
	// Groups are the two-person rules by which the start of the plan was judged.
	Groups []registry.ApprovalGroup
	Counts registry.PlanCounts
	// Next is the position of the first item that no step has reached. LastStep is the index of the
	// log entry of the latest step.
	Next, LastStep uint64
	// Forgotten counts the items that have been deleted because the plan is old.
	Forgotten                                    uint64
	Author, Approver, Reason, CLTRID, SecretCase string
	// StoppedBy names who stopped the plan. It is empty if the registry itself stopped it.
	StoppedBy          string
	CreatedAt, EndedAt time.Time
	// AuthorizedAt is when the plan started, by the leaders' time. Revocations are compared with
	// this time.
	AuthorizedAt time.Time
}

func planFields(f *fields, p *Plan) {
	number(f, 1, &p.Number)
	text(f, 2, &p.State)
	f.bytes(3, &p.Action)
	f.bytes(4, &p.Digest)
	texts(f, 5, &p.TLDs)
	numbers(f, 6, &p.Groups)
	number(f, 7, &p.Counts.Waiting)
	number(f, 8, &p.Counts.Changed)
	number(f, 9, &p.Counts.Partly)
	number(f, 10, &p.Counts.Unchanged)
	number(f, 11, &p.Counts.Left)
	number(f, 12, &p.Next)
	number(f, 13, &p.LastStep)
	number(f, 14, &p.Forgotten)
	text(f, 15, &p.Author)
	text(f, 16, &p.Approver)
	text(f, 17, &p.Reason)
	text(f, 18, &p.CLTRID)
	text(f, 19, &p.SecretCase)
	text(f, 20, &p.StoppedBy)
	f.time(21, &p.CreatedAt)
	f.time(22, &p.EndedAt)
	f.time(23, &p.AuthorizedAt)
}

func decodePlan(value []byte) *Plan {
	p := readValue("plan", value, planFields)
	return &p
}

// NextPlanNumber returns a number that no plan has had, not even one that a restore has lost.
func (tx *Tx) NextPlanNumber() uint64 {
	number := max(tx.lastNumber(counterPlans), tx.NumberFloor().Floor) + 1
	tx.set(tableMeta.key().tail("counter/").tail(counterPlans), uintRow(number))
	return number
}

// Plan returns the plan with the number.
func (tx *ReadTx) Plan(number uint64) (*Plan, bool) {
	return getRow(tx, tablePlan.key().uint(number), decodePlan)
}

// PutPlan writes a plan.
func (tx *Tx) PutPlan(p *Plan) {
	tx.set(tablePlan.key().uint(p.Number), writeRow(p, planFields))
	k := tableRunningPlan.key().uint(p.Number)
	if p.State == registry.PlanRunning {
		tx.set(k, nil)
	} else {
		tx.del(k)
	}
}

// PlansBack calls fn for the plans whose number is less than before, the latest first, until fn
// returns false. If before is 0, all plans are visited.
func (tx *ReadTx) PlansBack(before uint64, fn func(*Plan) bool) {
	var end key
	if before != 0 {
		end = tablePlan.key().uint(before)
	}
	tx.scanBack(tablePlan.key(), end, func(_, value []byte) bool { return fn(decodePlan(slices.Clone(value))) })
}

// OldestPlan returns the first plan that is still kept.
func (tx *ReadTx) OldestPlan() (oldest *Plan, found bool) {
	tx.scan(tablePlan.key(), nil, func(_, value []byte) bool {
		oldest = decodePlan(value)
		return false
	})
	return oldest, oldest != nil
}

// RunningPlans returns the numbers of the plans that run.
func (tx *ReadTx) RunningPlans() (running []uint64) {
	tx.scan(tableRunningPlan.key(), nil, func(rest, _ []byte) bool {
		running = append(running, decodeUint("running plan", rest))
		return true
	})
	return running
}

// PutPlanItem writes the item at a position of a plan.
func (tx *Tx) PutPlanItem(plan, position uint64, item []byte) {
	tx.set(tablePlanItem.key().uint(plan).uint(position), item)
}

// EachPlanItem calls fn for the items of a plan from a position on, until it returns false.
func (tx *ReadTx) EachPlanItem(plan, from uint64, fn func(position uint64, item []byte) bool) {
	tx.scan(tablePlanItem.key().uint(plan), tablePlanItem.key().uint(plan).uint(from), func(rest, value []byte) bool {
		return fn(decodeUint("item of a plan", rest), value)
	})
}

// PlanItemsWith returns the positions of those among the first limit items of a plan whose encoding
// contains a text. It is for views only.
func (tx *ReadTx) PlanItemsWith(plan uint64, text string, limit uint64) (positions []uint64) {
	prefix := tablePlanItem.key().uint(plan)
	tx.eachStoredRowIn(prefix, slices.Clone(prefix).uint(limit), func(k, item []byte) bool {
		if bytes.Contains(item, []byte(text)) {
			positions = append(positions, decodeUint("item of a plan", k[len(prefix):]))
		}
		return true
	})
	return positions
}

// ForgetPlan deletes up to limit items of a plan that is not running. With the last item, it
// deletes the plan itself.
func (tx *Tx) ForgetPlan(p *Plan, limit uint64) {
	for end := min(p.Forgotten+limit, p.Counts.Total()); p.Forgotten < end; p.Forgotten++ {
		tx.del(tablePlanItem.key().uint(p.Number).uint(p.Forgotten))
	}
	if p.Forgotten < p.Counts.Total() {
		tx.PutPlan(p)
		return
	}
	tx.del(tablePlan.key().uint(p.Number))
}

// StagedObjects returns how many objects have been changed since the last Keep. isRepeated reports
// whether the current command has already kept a version of one of these objects. A command may
// write only one version of each object.
func (tx *Tx) StagedObjects() (count int, isRepeated bool) {
	p := &tx.cache.packed
	for i := len(p.changes) - 1; i >= 0 && p.changes[i].InEntry == tx.at.InEntry; i-- {
		for j := range p.stagedChanges {
			isRepeated = isRepeated || (p.changes[i].ROID != "" && p.changes[i].ROID == p.stagedChanges[j].ROID)
		}
	}
	return len(p.stagedChanges), isRepeated
}

func (s *search) plan(k key, value []byte) {
	p := decodePlan(value)
	former := p.Reason
	r := s.redaction()
	r.Words(&p.Reason)
	r.Whole(&p.CLTRID)
	if s.takes(r, Quote{Kind: QuoteReason, Subject: "plan", At: p.CreatedAt, By: p.Author, Case: p.SecretCase}, neverRelated) {
		s.write.set(k, writeRow(p, planFields))
		if p.Reason != former && s.level >= registry.LevelReasonsOfPlans {
			s.write.beginPlanReason(p.Number, former)
		}
	}
}
