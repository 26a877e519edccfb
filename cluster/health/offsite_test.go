package health

import (
	"strings"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
)

func TestOffsiteFindings(t *testing.T) {
	const year = 365 * 24 * time.Hour
	ago := func(d time.Duration) int64 { return testNow().Add(-d).UnixMilli() }
	for name, c := range map[string]struct {
		voters []*clusterpb.OffsiteState
		want   string
	}{
		"one fresh copy and one drill are enough": {voters: []*clusterpb.OffsiteState{
			{StateAtMs: ago(time.Hour), DrilledAtMs: ago(year - time.Hour)}, {StateAtMs: ago(29 * time.Minute)},
		}},
		"the first copy is under way": {voters: []*clusterpb.OffsiteState{{SinceMs: ago(time.Minute)}}},
		"it never arrives":            {voters: []*clusterpb.OffsiteState{{SinceMs: ago(time.Hour)}}, want: "OffsiteStale"},
		"no drill":                    {voters: []*clusterpb.OffsiteState{{StateAtMs: ago(0)}}, want: "DrillDue"},
		"a year has passed": {
			voters: []*clusterpb.OffsiteState{{StateAtMs: ago(0), DrilledAtMs: ago(year + time.Hour)}}, want: "DrillDue",
		},
		"no versions are listed": {
			voters: []*clusterpb.OffsiteState{{StateAtMs: ago(0), DrilledAtMs: ago(0)}, {VersionsUnknown: "why"}}, want: "OffsiteVersionsUnknown",
		},
		"after a restore": {voters: []*clusterpb.OffsiteState{{SinceMs: ago(time.Hour), IsHeld: true}}, want: "OffsiteHeld"},
	} {
		r := wellReading()
		for i, state := range c.voters {
			r.Members.Members[i].Offsite = state
		}
		var kinds []string
		for _, f := range r.Findings(testNow()) {
			kinds = append(kinds, kindOfKey(f.Key))
		}
		if got := strings.Join(kinds, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestBackupsThatStayOnTheMachinesAreAWarning(t *testing.T) {
	r := wellReading()
	r.Members.Members[2].Health.ExpectsOffsite = true
	if found := r.Findings(testNow()); len(found) != 1 || found[0].Key != "OffsiteStopped/backups" || found[0].Urgency != Soon {
		t.Errorf("without a sender: %+v", found)
	}
	r.Members.Members[0].Offsite = &clusterpb.OffsiteState{StateAtMs: in(0), DrilledAtMs: in(0)}
	if found := r.Findings(testNow()); len(found) > 0 {
		t.Errorf("with a sender: %+v", found)
	}
}
