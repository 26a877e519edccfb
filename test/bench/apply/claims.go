package apply

import (
	"context"
	"crypto/sha256"
	"fmt"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/outbox/tmch"
	"cadastre/registry"
)

const claimedLabels = 1_000_000

// addClaims loads a claims list and starts a claims phase, so that every create looks its name up
// in the list. The labels sort among the names that are created, and match none of them.
func addClaims(n *node) error {
	p := defaultPolicy(tld)
	p.LaunchPhases = []registry.LaunchPhase{{Phase: registry.Phase{Type: registry.PhaseClaims}}, {Phase: registry.Phase{Type: registry.PhaseOpen}}}
	n.putTLD(tld, "T1", p)
	file := []byte("1,2027-01-01T00:00:00.0Z\nDNL,lookup-key,insertion-datetime\n")
	for i := range claimedLabels {
		word := sha256.Sum256([]byte(fmt.Sprint(i)))
		file = fmt.Appendf(file, "load-%xz,2027010100/6/a/b/%x,2026-01-01T00:00:00.0Z\n", word[:7], word[8:25])
	}
	start := cpuTime()
	list, err := tmch.ParseList(registry.ClaimsList, file)
	if err != nil {
		return err
	}
	loader := &tmch.Loader{
		Page: func(context.Context, string, string) ([]*fsmpb.TmchEntry, error) { return nil, nil }, // the state has no list yet
		Commit: func(_ context.Context, step *fsmpb.TmchLoad) (uint64, error) {
			actor := &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "operator"}
			result := n.apply([][]*fsmpb.Command{{{Actor: actor, Body: &fsmpb.Command_TmchLoad{TmchLoad: step}}}})[0][0]
			return result.GetIndex(), fsm.ResultError(result)
		},
	}
	changes, err := loader.Load(context.Background(), list)
	fmt.Printf("reading and applying a claims list of %d labels took %s of CPU\n", changes.Put, (cpuTime() - start).Round(100*time.Millisecond))
	return err
}
