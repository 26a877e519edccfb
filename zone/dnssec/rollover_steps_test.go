package dnssec

import (
	"strings"
	"testing"
	"time"

	"cadastre/registry"
)

func TestStepsForALostKey(t *testing.T) {
	now := time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC)
	for want, change := range map[string]func(*RolloverInput){
		"cadastre key ds-seen example 2":   func(*RolloverInput) {},
		"cadastre cluster transfer-leader": func(in *RolloverInput) { in.Lost = func(string) bool { return false } },
		"remove the old record":            func(in *RolloverInput) { in.Level = registry.LevelKeyEmergencySteps - 1 },
		"switch validation off on knot":    func(in *RolloverInput) { in.Validator = "knot" },
		"see that the parent has no DS":    func(in *RolloverInput) { in.Guard.DSGoneAt = now.AddDate(-1, 0, 0) },
		"wait until 2027-03-02T01:00:00Z":  func(in *RolloverInput) { in.Keys[1].DSSeenAt = now },
		"wait until 2027-03-01T03:00:00Z": func(in *RolloverInput) {
			in.Keys[1].DSSeenAt = now
			in.FirstExpiry = now.Add(3 * time.Hour)
		},
	} {
		in := &RolloverInput{
			TLD: &registry.TLD{Name: "example"}, Now: now, Level: registry.LevelKeyEmergencySteps,
			AtHand: func(id string) bool { return id != "lost" },
			Keys: []registry.ZoneKey{
				{ID: "lost", Tag: 1, Role: registry.KeyCSK, Algorithm: 13, State: registry.KeyActive},
				{ID: "spare", Tag: 2, Role: registry.KeyCSK, Algorithm: 13, State: registry.KeyStandby},
			},
		}
		change(in)
		if problems := Problems(in); len(problems) != 1 || !strings.Contains(problems[0].Step, want) {
			t.Errorf("the problems are %v, want one with %q", problems, want)
		}
	}
}
