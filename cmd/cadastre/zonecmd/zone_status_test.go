package zonecmd

import (
	"testing"

	"cadastre/cluster/clusterpb"
)

func TestAZoneIsPublishedOnlyWhenNoNameWaits(t *testing.T) {
	for state, z := range map[string]*clusterpb.ZoneStatus{
		"published":                     {},
		"publishing; 925000 names wait": {HasWaiting: true, Waiting: 925000},
		"publishing; 1 name waits":      {HasWaiting: true, Waiting: 1},
		"held since 1970-01-01T00:00:01.000Z: too many; 2 names wait": {HeldAtMs: 1000, Limit: "too many", HasWaiting: true, Waiting: 2},
	} {
		if d := NewZoneStatusDocument(z); d.State() != state {
			t.Errorf("got %q, want %q", d.State(), state)
		}
	}
}
