package health

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
)

const (
	// KindZoneInvalid is the kind of the finding that a node rejects a zone which it serves.
	KindZoneInvalid        = "ZoneInvalid"
	kindValidatorHoldsBack = "ValidatorHoldsBack"
	// maxHeldBackSeconds is how long a validator may take for an update.
	maxHeldBackSeconds = 30
	// oddClock is the difference from which a clock can explain that signatures are rejected. They begin an hour early.
	oddClock = 30 * time.Minute
)

// inContext returns a node's urgent finding as a warning, if the rest of the reading shows that resolvers are not harmed.
func (r *Reading) inContext(m *clusterpb.Member, f *clusterpb.NodeFinding) *clusterpb.NodeFinding {
	warning := proto.CloneOf(f)
	warning.Kind = kindOf(f)
	warning.Urgency = Soon
	warning.Alert = ""
	switch kind := warning.GetKind(); {
	case kind == KindZoneInvalid && r.isAloneWithItsClock(m):
		warning.Text = "rejects signatures by its own clock, which differs from those of the nodes that accept them"
		warning.Command = `see docs/operators/emergencies.md, "The time is wrong"`
	case kind == kindValidatorHoldsBack && slices.Contains(r.Following, f.GetAbout()):
	case kind == kindValidatorHoldsBack && len(f.GetDetail()) > 0 && r.hasWorkingValidator(f.GetAbout()):
		warning.Text = fmt.Sprintf("the validator %s holds back an update, which goes on through another one", f.GetDetail()[0])
	default:
		return f
	}
	return warning
}

// isAloneWithItsClock reports whether most nodes have another time than this one, and accept their zones. A node
// does not count if it got that other time by a jump of its own clock.
func (r *Reading) isAloneWithItsClock(odd *clusterpb.Member) bool {
	var asked, witnesses int
	for _, m := range r.Members.GetMembers() {
		if m.GetHealth() == nil || m.GetClockMs() == 0 {
			continue
		}
		asked++
		apart := time.Duration(m.GetClockMs()-odd.GetClockMs()) * time.Millisecond
		jump := time.Duration(m.GetHealth().GetClockJumpMs()) * time.Millisecond
		rejects := slices.ContainsFunc(m.GetHealth().GetFindings(), func(f *clusterpb.NodeFinding) bool { return kindOf(f) == KindZoneInvalid })
		if !rejects && apart.Abs() > oddClock && (apart-jump).Abs() > oddClock {
			witnesses++
		}
	}
	return witnesses > asked/2
}

// hasWorkingValidator reports whether a zone has a validator that holds nothing back for any node that feeds it.
func (r *Reading) hasWorkingValidator(zone string) bool {
	works := map[string]bool{} // by address
	for _, m := range r.Members.GetMembers() {
		for _, s := range m.GetHealth().GetSecondaries() {
			if s.GetZone() != zone || !s.GetIsValidator() {
				continue
			}
			worksForOthers, isKnown := works[s.GetAddress()]
			works[s.GetAddress()] = s.GetHeldBackSeconds() <= maxHeldBackSeconds && (worksForOthers || !isKnown)
		}
	}
	return slices.Contains(slices.Collect(maps.Values(works)), true)
}
