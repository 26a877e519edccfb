package check_test

import (
	"strings"
	"testing"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func TestPlanThatSkippedAnItemIsDamage(t *testing.T) {
	w := newSoundWorld(t)
	w.write(func(tx *store.Tx) {
		p := &store.Plan{Number: tx.NextPlanNumber(), State: registry.PlanDraft, Next: 1}
		p.Counts.Add(registry.ItemWaiting)
		tx.PutPlan(p)
		tx.PutPlanItem(p.Number, 0, core.Marshal(&fsmpb.PlanItem{Name: "skipped.example", Outcome: registry.ItemWaiting}))
	})
	w.expect("wrong-cursor: plan 1")
	for _, p := range w.problems() {
		if !strings.Contains(p.Fix, "on another node") {
			t.Errorf("the advice for a damaged plan is %q", p.Fix)
		}
	}
}
