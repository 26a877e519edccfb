// Package plans has the code that the command line, the console and the API share for plans, which
// are changes to many names. It previews a plan, waits for its end, and describes in words what it
// does.
//
// Start with client.go.
package plans

import (
	"context"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
)

const (
	// namesPerCall is how many of the longest names fit into one request.
	namesPerCall = 3000
	// MaxPage bounds the plans or objects of one answer.
	MaxPage = 10_000
	// pollInterval is how often Await asks, and callTimeout how long it waits for each answer.
	pollInterval, callTimeout = 100 * time.Millisecond, 30 * time.Second
)

// Preview is a plan that has not been sent, with a row for each of its items.
type Preview struct {
	core.Draft
	Rows []*clusterpb.PlanRow
	// Warning is to be shown with the plan, unless it is empty.
	Warning string
	// KeepsFormerDS has the names for which the function of that name is true.
	KeepsFormerDS []string
}

// NewPreview asks the service what the action would do to the names. For an undo, names is empty.
func NewPreview(ctx context.Context, admin clusterpb.AdminClient, action *fsmpb.PlanAction, names []string) (*Preview, error) {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) > registry.MaxPlanItems {
		return nil, core.PlanTooLarge()
	}
	for p := (&Preview{}); ; {
		part := names[:min(len(names), namesPerCall)]
		response, err := admin.PlanPreview(ctx, &clusterpb.PlanPreviewRequest{Action: action, Names: part})
		if err != nil {
			return nil, err
		}
		p.Action, p.Groups = response.GetAction(), slices.Compact(slices.Sorted(slices.Values(append(p.Groups, response.GetGroups()...))))
		p.Warning = strings.TrimSpace(p.Warning + " " + response.GetWarning())
		p.KeepsFormerDS = append(p.KeepsFormerDS, response.GetKeepsFormerDs()...)
		for _, row := range response.GetRows() {
			p.Items = append(p.Items, row.GetItem())
			p.Rows = append(p.Rows, row)
		}
		if names = names[len(part):]; len(names) == 0 {
			return p, nil
		}
	}
}

// Sample returns at most limit rows that go as planned, and at most limit rows of which something
// stays unchanged. For an undo it leaves out the objects that need no change, since a repeated undo
// consists mostly of them.
func (p *Preview) Sample(limit int) (rows []*clusterpb.PlanRow) {
	taken := map[bool]int{}
	for _, row := range p.Rows {
		if p.Action.GetUndo() != nil && row.GetItem().GetOutcome() == registry.ItemUnchanged {
			continue
		}
		if stays := len(row.GetRemarks()) > 0; taken[stays] < limit {
			taken[stays]++
			rows = append(rows, row)
		}
	}
	return rows
}

// Get returns a plan without its objects.
func Get(ctx context.Context, admin clusterpb.AdminClient, number uint64) (*clusterpb.Plan, error) {
	return fetchPlan(ctx, admin, &clusterpb.PlansRequest{Plan: number})
}

// GetWithReason returns a plan with its reason. The node records that the caller has read the reason.
func GetWithReason(ctx context.Context, admin clusterpb.AdminClient, number uint64) (*clusterpb.Plan, error) {
	return fetchPlan(ctx, admin, &clusterpb.PlansRequest{Plan: number, Limit: 1})
}

func fetchPlan(ctx context.Context, admin clusterpb.AdminClient, request *clusterpb.PlansRequest) (*clusterpb.Plan, error) {
	if request.GetPlan() == 0 {
		return nil, core.NoSuchPlan(0)
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	response, err := admin.Plans(ctx, request)
	if err != nil {
		return nil, err
	}
	return response.GetPlans()[0], nil
}

// Await returns a plan once it no longer runs. Until then it calls progress with the plan's counts.
func Await(ctx context.Context, admin clusterpb.AdminClient, number uint64, progress func(registry.PlanCounts)) (*clusterpb.Plan, error) {
	for {
		p, err := Get(ctx, admin, number)
		if err != nil || p.GetState() != string(registry.PlanRunning) {
			return p, err
		}
		progress(CountsOf(p))
		if err := pause.For(ctx, pollInterval); err != nil {
			return nil, err
		}
	}
}

// CountsOf returns the counts of a plan.
func CountsOf(p *clusterpb.Plan) registry.PlanCounts {
	return registry.PlanCounts{Waiting: p.GetWaiting(), Changed: p.GetChanged(), Partly: p.GetPartly(), Unchanged: p.GetUnchanged(), Left: p.GetLeft()}
}
