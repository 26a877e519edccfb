package faults

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// soleFault is a fault that is played alone in its round.
type soleFault struct {
	name string
	play func(ctx context.Context) error
	// every says that the fault comes once in so many rounds, on average. Faults that take minutes
	// are rare.
	every int
}

func (s *Soak) soleFaults() []soleFault {
	return []soleFault{
		{"power cut everywhere", func(context.Context) error { return s.cutAllPower() }, powerCutEvery},
		{"slow syncs", s.withResolver(s.slowSyncs, false), slowFaultEvery},
		{"slow syncs everywhere", s.withResolver(s.slowSyncs, true), slowFaultEvery},
		{"slow and behind", s.withResolver(s.slowAndBehind, false), slowFaultEvery},
		{"slow and behind everywhere", s.withResolver(s.slowAndBehind, true), slowFaultEvery},
	}
}

// FaultNames returns the names that Soak.Faults can have.
func FaultNames() (names []string) {
	var s Soak
	for _, f := range s.faults() {
		names = append(names, flagName(f.name))
	}
	for _, f := range s.soleFaults() {
		names = append(names, flagName(f.name))
	}
	return names
}

func flagName(name string) string { return strings.ReplaceAll(name, " ", "-") }

// CheckFaults returns an error if the choice of faults cannot be played. It needs no cluster.
func (s *Soak) CheckFaults() error {
	for _, name := range s.Faults {
		if !slices.Contains(FaultNames(), name) {
			return fmt.Errorf("there is no fault %q: choose among %s", name, strings.Join(FaultNames(), ", "))
		}
	}
	return nil
}

// choose returns either a fault that is played alone in the round, or the faults that the round may
// mix.
func (s *Soak) choose(round int) (*soleFault, []fault) {
	chosen := s.Faults
	if round <= len(chosen) {
		chosen = chosen[round-1 : round]
	}
	isLeftOut := func(name string) bool { return len(chosen) > 0 && !slices.Contains(chosen, flagName(name)) }
	mixed := slices.DeleteFunc(s.faults(), func(f fault) bool { return isLeftOut(f.name) })
	sole := slices.DeleteFunc(s.soleFaults(), func(f soleFault) bool { return isLeftOut(f.name) })
	if len(mixed) == 0 {
		return &sole[s.random.IntN(len(sole))], nil
	}
	for _, f := range sole {
		if s.random.IntN(f.every) == 0 {
			return &f, nil
		}
	}
	return nil, mixed
}
