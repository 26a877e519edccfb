package health

import (
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
)

func urgencyOf(r *Reading, kind string) string {
	for _, f := range r.Findings(testNow()) {
		if kindOfKey(f.Key) == kind {
			return f.Urgency
		}
	}
	return ""
}

func TestARejectedZoneIsAWarningOnlyAtAnOddClock(t *testing.T) {
	type node struct {
		clock, jump time.Duration
		rejects     bool
	}
	const hour = time.Hour
	for name, c := range map[string]struct {
		nodes []node
		want  string
	}{
		"one slow clock":             {[]node{{}, {}, {clock: -2 * hour, rejects: true}}, Soon},
		"one clock has jumped":       {[]node{{}, {}, {clock: 900 * hour, jump: 900 * hour, rejects: true}}, Soon},
		"others were set at boot":    {[]node{{jump: 9000 * hour}, {jump: 9000 * hour}, {clock: -2 * hour, rejects: true}}, Soon},
		"a clock that only drifts":   {[]node{{}, {}, {clock: time.Minute, rejects: true}}, Now},
		"another node rejects too":   {[]node{{}, {rejects: true}, {clock: -2 * hour, rejects: true}}, Now},
		"the two others have jumped": {[]node{{clock: 40 * hour, jump: 40 * hour}, {clock: 40 * hour, jump: 40 * hour}, {rejects: true}}, Now},
	} {
		r := wellReading()
		for i, m := range r.Members.GetMembers() {
			m.ClockMs = in(c.nodes[i].clock)
			m.Health.ClockJumpMs = c.nodes[i].jump.Milliseconds()
			if c.nodes[i].rejects {
				m.Health.Findings = []*clusterpb.NodeFinding{{Kind: KindZoneInvalid, Urgency: Now}}
			}
		}
		if got := urgencyOf(r, KindZoneInvalid); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestAValidatorIsUrgentOnlyIfNoUpdateGetsThrough(t *testing.T) {
	other := func(isValidator bool, heldBack uint32) *clusterpb.ZoneSecondary {
		return &clusterpb.ZoneSecondary{Zone: "example", Address: "192.0.2.2:53", IsValidator: isValidator, HeldBackSeconds: heldBack}
	}
	for name, c := range map[string]struct {
		// others are what n2 and n3 feed.
		others    []*clusterpb.ZoneSecondary
		following []string
		want      string
	}{
		"the only one":                 {want: Now},
		"beside a plain secondary":     {others: []*clusterpb.ZoneSecondary{other(false, 0)}, want: Now},
		"one of two":                   {others: []*clusterpb.ZoneSecondary{other(true, 0)}, want: Soon},
		"both":                         {others: []*clusterpb.ZoneSecondary{other(true, 40)}, want: Now},
		"both, unseen by a stale node": {others: []*clusterpb.ZoneSecondary{other(true, 40), other(true, 0)}, want: Now},
		"of a following TLD":           {following: []string{"example"}, want: Soon},
	} {
		r := wellReading()
		r.Following = c.following
		first := r.Members.GetMembers()[0].Health
		first.Secondaries = []*clusterpb.ZoneSecondary{{Zone: "example", Address: "192.0.2.1:53", IsValidator: true, HeldBackSeconds: 40}}
		first.Findings = []*clusterpb.NodeFinding{{Alert: "CadastreValidatorHoldsBack", Urgency: Now, About: "example", Detail: []string{"knot"}}}
		for i, s := range c.others {
			r.Members.GetMembers()[i+1].Health.Secondaries = []*clusterpb.ZoneSecondary{s}
		}
		if got := urgencyOf(r, kindValidatorHoldsBack); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestASecondaryOfAFollowingTLDMayBeAhead(t *testing.T) {
	for want, following := range map[string][]string{Now: nil, Note: {"example"}} {
		r := wellReading()
		r.Following = following
		r.Secondaries = []*clusterpb.ZoneSecondary{{Zone: "example", Name: "old", Held: 9, HeldAtMs: in(0), AcknowledgedAtMs: in(0)}}
		if got := urgencyOf(r, kindSecondaryAhead); got != want {
			t.Errorf("following %v: %q, want %q", following, got, want)
		}
	}
}
