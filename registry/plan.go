package registry

import (
	"strconv"
	"strings"
)

// MaxPlanItems bounds the objects of one plan. Whoever makes a plan has all of them in memory.
const MaxPlanItems = 1_000_000

// PlanState says how far a plan for changes to many objects is. The values are stored.
type PlanState string

// The states. A draft is incomplete, or has not been approved.
const (
	PlanDraft   PlanState = "draft"
	PlanRunning PlanState = "running"
	PlanDone    PlanState = "done"
	PlanStopped PlanState = "stopped"
)

// What has become of one object of a plan. The values are stored.
const (
	ItemWaiting   = "waiting"
	ItemChanged   = "changed"
	ItemPartly    = "partly"
	ItemUnchanged = "unchanged" // it was as wanted already
	ItemLeft      = "left"
)

// Why a plan leaves an object, or a part of one, as it is. The values are stored.
const (
	LeftConflict    = "conflict"
	LeftRefused     = "refused"
	LeftLocked      = "locked"
	LeftTransferred = "transferred"
	LeftGone        = "gone"
	LeftErased      = "erased"
	LeftNew         = "new"
	LeftMoney       = "money"
	LeftUncovered   = "uncovered"
)

// PlanCounts counts the objects of a plan by what has become of them.
type PlanCounts struct{ Waiting, Changed, Partly, Unchanged, Left uint64 }

// Add counts one object.
func (c *PlanCounts) Add(outcome string) {
	switch outcome {
	case ItemWaiting:
		c.Waiting++
	case ItemChanged:
		c.Changed++
	case ItemPartly:
		c.Partly++
	case ItemUnchanged:
		c.Unchanged++
	default:
		c.Left++
	}
}

// Total returns the number of objects.
func (c PlanCounts) Total() uint64 { return c.Waiting + c.Changed + c.Partly + c.Unchanged + c.Left }

// PlanSubject returns the name of a plan in the audit log, such as "plan 9".
func PlanSubject(number uint64) string { return "plan " + strconv.FormatUint(number, 10) }

// ParsePlanSubject is the inverse of PlanSubject. It also takes "Plan 9", as pages show it. It returns 0 for any other text.
func ParsePlanSubject(text string) uint64 {
	word, digits, _ := strings.Cut(text, " ")
	number, err := strconv.ParseUint(digits, 10, 64)
	if err != nil || (word != "plan" && word != "Plan") {
		return 0
	}
	return number
}
