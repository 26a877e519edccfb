package publisher_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone/publisher"
)

// raiseToLevel7 is for the last level at which a pause keeps the whole zone.
func (n *signingNode) raiseToLevel7(t *testing.T) {
	t.Helper()
	n.asOperator(t, &fsmpb.Command{Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: 7}}})
}

// TestZoneThatShrinksIsHeld has a zone lose more than its policy allows: the last publication stays in force until an
// operator releases it.
func TestZoneThatShrinksIsHeld(t *testing.T) {
	n := newSigningNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3})
	var alarms publisher.Alarms
	n.pub.ReportTo(&alarms)
	n.policy.MaxRemovedDelegations, n.policy.MaxRemovedPercent = 5, 20
	n.sign(t, n.policy.Signing)
	for i := range 40 {
		n.addDelegation(t, fmt.Sprintf("d%d", i))
	}
	n.settle(t)
	n.raiseToLevel7(t) // only now are delegations counted: those that are there by the publisher
	n.remove(t, 0, 8)
	n.settle(t)
	if guard := n.guard(t); guard.Delegations != 32 || guard.Removed != 8 || !guard.HeldAt.IsZero() {
		t.Fatalf("after the deletion of 8 of 40, as many as may leave: %+v", guard)
	}
	_, before, _ := n.published(t, "example")
	n.remove(t, 8, 9)
	n.addDelegation(t, "new")
	n.settle(t)
	n.settle(t)
	guard := n.guard(t)
	if guard.HeldAt.IsZero() || !strings.Contains(guard.Limit, "9 of 40 delegations") || !strings.Contains(guard.Limit, "d8.example") {
		t.Fatalf("after the deletion of one too many: %+v", guard)
	}
	if text, serial, clean := n.published(t, "d8.example"); text == "" || serial != before || clean {
		t.Errorf("the held zone is at serial %d, not %d, without d8.example: %q", serial, before, text)
	}
	if list := alarms.List(); len(list) != 1 || !strings.Contains(list[0].Reason, "d8.example") || !strings.Contains(list[0].Reason, "zone release") {
		t.Errorf("the alarms are %+v", list)
	}
	n.asOperator(t, &fsmpb.Command{Reason: "intended", Body: &fsmpb.Command_ZoneRelease{ZoneRelease: &fsmpb.ZoneRelease{Tld: "example"}}})
	n.remove(t, 9, 30)
	n.settle(t)
	if text, _, clean := n.published(t, "d29.example"); text != "" || !clean || len(alarms.List()) != 0 {
		t.Errorf("after the release d29.example is %q, alarms %+v", text, alarms.List())
	}
	n.validate(t)
	n.at = time.Now().Add(2 * time.Hour)
	n.remove(t, 30, 37) // 7 of 11
	n.settle(t)
	if guard := n.guard(t); guard.HeldAt.IsZero() {
		t.Errorf("no limit counts after the release is over: %+v", guard)
	}
}

// TestOrdinaryDayPasses lets a day's deletions of a small TLD leave at once.
func TestOrdinaryDayPasses(t *testing.T) {
	n := newSigningNode(t, registry.SigningPolicy{})
	n.raiseToLevel7(t)
	for i := range 300 {
		n.addDelegation(t, fmt.Sprintf("d%d", i))
	}
	n.settle(t)
	n.remove(t, 0, 300)
	n.settle(t)
	if guard := n.guard(t); !guard.HeldAt.IsZero() || guard.Delegations != 0 || guard.Removed != 300 {
		t.Errorf("after the deletion of 300 of 300: %+v", guard)
	}
	if err := n.pub.Settle(context.Background()); err != nil {
		t.Error(err)
	}
}

// newLimitedNode has a zone of twelve delegations, of which three may leave.
func newLimitedNode(t *testing.T) *signingNode {
	t.Helper()
	n := newSigningNode(t, registry.SigningPolicy{})
	n.at = time.Now()
	n.raiseToLevel7(t)
	n.policy.MaxRemovedDelegations, n.policy.MaxRemovedPercent = 3, 1
	n.sign(t, n.policy.Signing)
	for i := range 12 {
		n.addDelegation(t, fmt.Sprintf("d%d", i))
	}
	n.settle(t)
	return n
}

// TestLimitCountsTheLastHour: it does not matter when the counting began.
func TestLimitCountsTheLastHour(t *testing.T) {
	n := newLimitedNode(t)
	for i, step := range []struct {
		after  time.Duration
		isHeld bool
	}{{0, false}, {58 * time.Minute, false}, {time.Minute, false}, {2 * time.Minute, false}, {time.Minute, true}} {
		n.at = n.at.Add(step.after)
		n.remove(t, i, i+1)
		n.settle(t)
		if guard := n.guard(t); guard.HeldAt.IsZero() == step.isHeld {
			t.Fatalf("after removal %d: %+v", i+1, guard)
		}
	}
}

// TestLiftedHoldExcusesNoOtherRemovals: a case's hold passes the limit for its own names only.
func TestLiftedHoldExcusesNoOtherRemovals(t *testing.T) {
	n := newLimitedNode(t)
	hold := func(id string, names ...string) {
		n.asOperator(t, &fsmpb.Command{Reason: "order", Body: &fsmpb.Command_CaseOpen{CaseOpen: &fsmpb.CaseOpen{Id: id, Type: "court", Names: names}}})
		n.asOperator(t, &fsmpb.Command{Reason: "order", Body: &fsmpb.Command_CaseAct{CaseAct: &fsmpb.CaseAct{Id: id, Hold: true}}})
	}
	hold("C1", "d4.example", "d5.example", "d6.example", "d7.example")
	hold("C2", "d8.example", "d9.example", "d10.example", "d11.example")
	n.asOperator(t, &fsmpb.Command{Reason: "lifted", Body: &fsmpb.Command_CaseClose{CaseClose: &fsmpb.CaseClose{Id: "C1"}}})
	n.settle(t)
	if guard := n.guard(t); !guard.HeldAt.IsZero() || guard.Delegations != 8 {
		t.Fatalf("after the holds: %+v", guard)
	}
	n.remove(t, 0, 4)
	n.settle(t)
	if guard := n.guard(t); guard.HeldAt.IsZero() {
		t.Errorf("four names have left: %+v", guard)
	}
}
