package dnsedge

import (
	"net/netip"
	"testing"
	"time"
)

func TestValidatorHoldsBackSinceItsLastUpdate(t *testing.T) {
	z := &followedZone{}
	for i, step := range []struct {
		what        string
		here, there uint32 // 0: no answer
		since       int64  // the number of a step; 0: not held back
	}{
		{"it has no zone yet", 7, 0, 1},
		{"current", 7, 7, 0},
		{"silent with nothing to fetch", 7, 0, 0},
		{"behind", 9, 7, 4},
		{"behind, but moving", 10, 8, 5},
		{"stuck while the zone goes on", 11, 8, 5},
		{"silent", 11, 0, 5},
		{"ahead through another node", 11, 12, 0},
	} {
		now := time.Unix(int64(i+1), 0)
		z.Serial = step.here
		if z.watchValidator(step.there, step.there != 0, now); step.there != 0 {
			z.Held, z.HeldAt = step.there, now
		}
		if got := max(z.HeldBackSince.Unix(), 0); got != step.since {
			t.Errorf("%s: held back since step %d, want %d", step.what, got, step.since)
		}
	}
}

func TestTransferDoesNotMakeAValidatorCurrent(t *testing.T) {
	n, f, z := acknowledgedFollower(t)
	f.Role = RoleValidator
	if n.held("example", f.Address.Addr(), "", 7); z.IsCurrent() {
		t.Error("it counts as current before it serves the zone")
	}
}

func TestAReloadChangesTheRoleAndTheSource(t *testing.T) {
	for _, want := range []Secondary{{Role: RoleValidator}, {Source: netip.MustParseAddr("192.0.2.9")}} {
		old, f, _ := acknowledgedFollower(t)
		want.Name = f.Name
		want.Address = f.Address
		next, err := newNotifier([]Secondary{want}, nil, discard(), nil)
		if err != nil {
			t.Fatal(err)
		}
		next.takeOver(old)
		if got := next.followers[0].Secondary; got.Role != want.Role || got.Source != want.Source {
			t.Errorf("after a reload the secondary is %+v, want %+v", got, want)
		}
	}
}
