package dnssec

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// Event is a line of a timeline.
type Event struct {
	At   time.Time
	Text string
}

// maxEvents bounds a timeline. The longest rollover has some thirty events.
const maxEvents = 200

// Timeline returns the future events of the keys, assuming that publishing takes no time and the
// parent points to a key as soon as it should. The input is not changed.
func Timeline(s *RolloverInput) []Event {
	events := simulate(s)
	slices.SortStableFunc(events, func(a, b Event) int { return a.At.Compare(b.At) })
	return events
}

func simulate(s *RolloverInput) []Event {
	sim := *s
	sim.Keys = slices.Clone(s.Keys)
	sim.Held = nil
	sim.Confirmed = nil
	sim.Lagging = nil
	var events []Event
	for len(events) < maxEvents {
		sim.Shown = simulated(&sim)
		plan := PlanKeys(&sim)
		if len(plan.Moves) > 0 {
			for _, m := range plan.Moves {
				events = append(events, untilKnown(&sim, m)...)
				apply(&sim, m)
				if m.From != m.To {
					events = append(events, Event{At: sim.Now, Text: fmt.Sprintf("key %d: %s -> %s", m.Tag, m.From, m.To)})
				}
			}
			continue
		}
		if k := wanting(&sim); k != nil {
			meanwhile := "everything waits"
			if k.State == registry.KeyActive {
				meanwhile = "the zone is signed by it alone, and resolvers that validate fail; it takes until the old DS record has left their caches"
			}
			k.DSSeenAt = sim.Now
			k.DSMissingAt = time.Time{}
			events = append(events, Event{At: sim.Now, Text: fmt.Sprintf("key %d: the parent points to it (until then %s)", k.Tag, meanwhile)})
			continue
		}
		next := time.Time{}
		for _, w := range plan.Waits {
			if w.Until.After(sim.Now) && (next.IsZero() || w.Until.Before(next)) {
				next = w.Until
			}
		}
		if next.IsZero() {
			return events
		}
		sim.Now = next
	}
	return events
}

// untilKnown handles a move that makes a key sign the zone before the key was in the DNSKEY set. It
// returns the event at which all resolvers know the key, and the harm of that ends. For other moves
// it returns nil.
func untilKnown(s *RolloverInput, m Move) []Event {
	if m.From != registry.KeyStandby || m.To != registry.KeyActive ||
		!slices.ContainsFunc(s.Keys, func(k registry.ZoneKey) bool { return k.ID == m.ID && k.IsSuccessor() && k.Role.SignsZone() }) {
		return nil
	}
	return []Event{{
		At:   policy.CachedUntil(s.TLD, s.Now, time.Duration(policy.DNSKEYTTLSeconds(s.TLD))*time.Second, s.Guard.KeySetUntil),
		Text: fmt.Sprintf("key %d: all resolvers know it (until then those with the old DNSKEY set reject changed records and negative answers)", m.Tag),
	}}
}

// wanting returns a key that waits for the parent to publish its DS record, or nil.
func wanting(s *RolloverInput) *registry.ZoneKey {
	for i := range s.Keys {
		if k := &s.Keys[i]; (k.State == registry.KeyReady && k.DSSeenAt.IsZero()) || (k.State == registry.KeyActive && !k.DSMissingAt.IsZero()) {
			return k
		}
	}
	return nil
}

// simulated returns the state of the zone once everything is published.
func simulated(s *RolloverInput) Shown {
	shown := Shown{}
	parts := []string{"simulated"}
	for i := range s.Keys {
		k := &s.Keys[i]
		if k.InDNSKEYSet() {
			shown.Tags = append(shown.Tags, k.Tag)
		}
		if signsZone(s.Keys, k) {
			parts = append(parts, keyName(Record(s.TLD, k)))
		}
	}
	shown.SignedAs = strings.Join(parts, " ")
	return shown
}

func apply(s *RolloverInput, m Move) {
	for i := range s.Keys {
		k := &s.Keys[i]
		switch {
		case k.ID != m.ID:
		case m.Announce:
			k.AnnouncedAt = s.Now
		case m.From == m.To:
			k.ObservedAt = s.Now
		default:
			k.State = m.To
			k.StateAt = s.Now
			k.ObservedAt = time.Time{}
			if m.To == registry.KeyActive && k.Role.IsEntryPoint() && k.Replaces != "" && k.DSSeenAt.IsZero() {
				k.DSMissingAt = s.Now
			}
		}
	}
}
