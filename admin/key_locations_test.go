package admin

import (
	"testing"

	"cadastre/registry"
	"cadastre/zone/dnssec"
)

func TestOnlyALeaderThatAnswersLacksAKey(t *testing.T) {
	for _, tt := range []struct {
		name              string
		answered, holders []string
		isAtHand          bool
	}{
		{"it has the key", []string{"n1", "n2"}, []string{"n1", "n2"}, true},
		{"it says that it has none", []string{"n1", "n2"}, []string{"n2"}, false},
		{"it does not answer", []string{"n2", "n3"}, []string{"n2", "n3"}, true},
	} {
		where := keyLocations{holders: map[string][]string{"k": tt.holders}, answered: tt.answered, voters: 3, leader: "n1"}
		zone := &dnssec.RolloverInput{TLD: &registry.TLD{Name: "example"}}
		where.tell(zone)
		if got := zone.AtHand("k"); got != tt.isAtHand {
			t.Errorf("%s: the key is at hand: %t", tt.name, got)
		}
	}
}
