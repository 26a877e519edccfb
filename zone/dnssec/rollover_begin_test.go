package dnssec

import (
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// TestEmergencyBesideAKeyThatTheParentWasGiven: the old key signs, its successor waits for the
// parent, and an operator wants another algorithm at once. Whether the parent has followed already
// decides which key may go.
func TestEmergencyBesideAKeyThatTheParentWasGiven(t *testing.T) {
	now := time.Date(2026, 5, 5, 12, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name           string
		state          registry.KeyState
		seen, isLost   bool
		refuses        bool
		takes, givesUp bool
	}{
		{name: "the parent may point to it", state: registry.KeyReady, refuses: true},
		{name: "the parent points to it", state: registry.KeyReady, seen: true, takes: true},
		{name: "the parent was not given it", state: registry.KeyPublished, givesUp: true},
		{name: "nothing can come of it", state: registry.KeyReady, isLost: true, givesUp: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			coming := registry.ZoneKey{ID: "new", Tag: 2, Role: registry.KeyCSK, Algorithm: 13, State: c.state, Rolling: true, Replaces: "old"}
			if c.seen {
				coming.DSSeenAt = now
			}
			s := &RolloverInput{
				TLD: &registry.TLD{Name: "example"}, Now: now, Level: 5,
				Keys: []registry.ZoneKey{{ID: "old", Tag: 1, Role: registry.KeyCSK, Algorithm: 13, State: registry.KeyActive}, coming},
				Lost: func(id string) bool { return c.isLost && id == "new" },
			}
			next, err := BeginRollover(s, 0, 15, true)
			if c.refuses {
				if err == nil || !strings.Contains(err.Error(), "cadastre key ds-seen example 2") || !strings.Contains(err.Error(), "cadastre key retire example 2") {
					t.Fatalf("got %v, want a refusal with both commands", err)
				}
				return
			}
			if err != nil || len(next) != 1 {
				t.Fatalf("got %v, %v", next, err)
			}
			if takes, givesUp := next[0].Takes != nil, next[0].GivesUp != nil; takes != c.takes || givesUp != c.givesUp {
				t.Errorf("takes the successor: %t, gives it up: %t; want %t, %t", takes, givesUp, c.takes, c.givesUp)
			}
		})
	}
}

// TestSuccessorOfAKeyThatTheParentMayNotHaveYet: the zone was signed an hour ago, and caches have
// it without signatures for a day. A successor is as early as the first key for the parent.
func TestSuccessorOfAKeyThatTheParentMayNotHaveYet(t *testing.T) {
	now := time.Date(2026, 8, 1, 12, 0, 0, 0, time.UTC)
	first := registry.ZoneKey{ID: "first", Tag: 1, Role: registry.KeyCSK, Algorithm: 13, State: registry.KeyActive, StateAt: now.Add(-time.Hour), ObservedAt: now.Add(-time.Hour)}
	next := registry.ZoneKey{ID: "next", Tag: 2, Role: registry.KeyCSK, Algorithm: 13, State: registry.KeyPublished, StateAt: now.Add(-48 * time.Hour), ObservedAt: now.Add(-48 * time.Hour), Rolling: true, Replaces: "first"}
	tld := &registry.TLD{Name: "example", Policy: registry.TLDPolicy{ApexTTLSeconds: 86400, DelegationTTLSeconds: 3600, Signing: registry.SigningPolicy{Denial: registry.DenialNSEC3}}}
	isReady := func(first registry.ZoneKey) bool {
		s := &RolloverInput{TLD: tld, Now: now, Level: 5, Keys: []registry.ZoneKey{first, next}}
		s.Shown = simulated(s)
		return slices.ContainsFunc(PlanKeys(s).Moves, func(m Move) bool { return m.ID == "next" && m.To == registry.KeyReady })
	}
	if isReady(first) {
		t.Error("the parent may point to the successor while it may not to the first key")
	}
	first.AnnouncedAt = now.Add(-time.Minute)
	if !isReady(first) {
		t.Error("the successor is not for the parent although the first key is")
	}
}

// TestEmergencyForTheZSKOfAKSKThatTheParentWasGiven: the ZSK of a new algorithm cannot go alone
// while the parent may point to its KSK.
func TestEmergencyForTheZSKOfAKSKThatTheParentWasGiven(t *testing.T) {
	for _, isSeen := range []bool{false, true} {
		key := func(id string, role registry.KeyRole, algorithm uint8, state registry.KeyState, replaces string) registry.ZoneKey {
			return registry.ZoneKey{ID: id, Tag: uint16(len(id)), Role: role, Algorithm: algorithm, State: state, Rolling: replaces != "", Replaces: replaces}
		}
		s := &RolloverInput{TLD: &registry.TLD{Name: "example"}, Level: 5, Keys: []registry.ZoneKey{
			key("ksk", registry.KeyKSK, 15, registry.KeyActive, ""), key("zsk", registry.KeyZSK, 15, registry.KeyActive, ""),
			key("ksk13", registry.KeyKSK, 13, registry.KeyReady, "ksk"), key("zsk13", registry.KeyZSK, 13, registry.KeyPublished, "zsk"),
		}}
		if isSeen {
			s.Keys[2].DSSeenAt = time.Date(2026, 5, 5, 12, 0, 0, 0, time.UTC)
		}
		next, err := BeginRollover(s, registry.KeyZSK, 15, true)
		switch {
		case isSeen && (err != nil || next[0].Takes == nil || next[0].Takes.ID != "zsk13"):
			t.Errorf("the parent points to the KSK: %+v, %v; want its ZSK to go on", next, err)
		case !isSeen && (err == nil || !strings.Contains(err.Error(), "ds-seen example 5")):
			t.Errorf("the parent may point to the KSK: %+v, %v; want a refusal that names it", next, err)
		}
	}
}

// TestEmergencyPassesOverNoStandbyKey: the parent may have the DS record of any of them.
func TestEmergencyPassesOverNoStandbyKey(t *testing.T) {
	standby := func(id string, algorithm uint8) registry.ZoneKey {
		return registry.ZoneKey{ID: id, Role: registry.KeyCSK, Algorithm: algorithm, State: registry.KeyStandby}
	}
	coming := func(id string, seen time.Time) registry.ZoneKey {
		return registry.ZoneKey{ID: id, Role: registry.KeyCSK, Algorithm: 15, State: registry.KeyReady, Rolling: true, Replaces: "lost", DSSeenAt: seen}
	}
	for name, c := range map[string]struct {
		keys  []registry.ZoneKey
		takes string // "": it is refused
	}{
		"one":                       {[]registry.ZoneKey{standby("a", 15)}, "a"},
		"two":                       {[]registry.ZoneKey{standby("a", 15), standby("b", 15)}, ""},
		"two, of which one is lost": {[]registry.ZoneKey{standby("lost too", 15), standby("b", 15)}, "b"},
		"another algorithm":         {[]registry.ZoneKey{standby("a", 13)}, ""},
		"a successor":               {[]registry.ZoneKey{standby("a", 15), coming("b", time.Time{})}, ""},
		"a lost successor":          {[]registry.ZoneKey{standby("a", 15), coming("lost too", time.Time{})}, "a"},
		"a successor at the parent": {[]registry.ZoneKey{standby("a", 15), coming("b", time.Unix(1, 0))}, "b"},
	} {
		s := &RolloverInput{
			TLD: &registry.TLD{Name: "example"}, Level: registry.MaxFeatureLevel, Lost: func(id string) bool { return strings.HasPrefix(id, "lost") },
			Keys: append(c.keys, registry.ZoneKey{ID: "lost", Role: registry.KeyCSK, Algorithm: 15, State: registry.KeyActive}),
		}
		if got := policy.SigningAlgorithm(s.TLD, s.Keys); got != 15 {
			t.Errorf("%s: a new standby key gets algorithm %d", name, got)
		}
		switch next, err := BeginRollover(s, 0, 0, true); {
		case c.takes == "" && (err == nil || !strings.Contains(err.Error(), "cadastre key retire example")):
			t.Errorf("%s: got %v, want a refusal", name, err)
		case c.takes != "" && (err != nil || next[0].Takes == nil || next[0].Takes.ID != c.takes):
			t.Errorf("%s: got %+v, %v; want the key %s", name, next, err, c.takes)
		}
	}
}

// The parent will never point to the second key again, so the first must not wait for that.
func TestAKeyLeavesWhenTheParentIsOneKeyFurther(t *testing.T) {
	now := time.Date(2026, 8, 1, 12, 0, 0, 0, time.UTC)
	longAgo := now.AddDate(0, -1, 0)
	s := &RolloverInput{
		TLD: &registry.TLD{Name: "example"}, Now: now, Level: registry.MaxFeatureLevel, Confirmed: func(id string) bool { return id == "third" },
		Keys: []registry.ZoneKey{
			{ID: "first", Role: registry.KeyCSK, State: registry.KeyRetiring, ObservedAt: longAgo},
			{ID: "second", Role: registry.KeyCSK, State: registry.KeyActive, Replaces: "first", DSSeenAt: longAgo},
			{ID: "third", Role: registry.KeyCSK, State: registry.KeyReady, Rolling: true, Replaces: "second", DSSeenAt: now},
		},
	}
	if moves := PlanKeys(s).Moves; len(moves) != 1 || moves[0].ID != "first" || moves[0].To != registry.KeyRemoved {
		t.Errorf("the moves are %+v", moves)
	}
}
