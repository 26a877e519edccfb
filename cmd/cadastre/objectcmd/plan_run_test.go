package objectcmd

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func TestUndoFailsIfItTookNothingBack(t *testing.T) {
	const succeeds = "<nil>"
	for _, c := range []struct {
		isUndo    bool
		counts    registry.PlanCounts
		why, want string
	}{
		{true, registry.PlanCounts{Left: 1}, registry.LeftUncovered, "nothing was taken back; the list"},
		{true, registry.PlanCounts{Left: 1, Unchanged: 1}, registry.LeftConflict, "nothing was taken back; the list"},
		{true, registry.PlanCounts{Unchanged: 1}, "", "nothing was taken back: none"},
		{true, registry.PlanCounts{Partly: 1}, registry.LeftMoney, succeeds},
		{true, registry.PlanCounts{Changed: 1, Left: 1}, registry.LeftNew, succeeds},
		{true, registry.PlanCounts{Changed: 1, Left: 1}, registry.LeftLocked, "not everything"},
		{false, registry.PlanCounts{Unchanged: 1}, "", succeeds},
	} {
		var rows []*clusterpb.PlanRow
		if c.why != "" {
			rows = append(rows, &clusterpb.PlanRow{Item: &fsmpb.PlanItem{Remarks: []*fsmpb.PlanRemark{{Why: c.why}}}})
		}
		if got := fmt.Sprint(errOfResult(c.isUndo, c.counts, rows)); !strings.HasPrefix(got, c.want) {
			t.Errorf("%+v gives %q", c, got)
		}
	}
}
