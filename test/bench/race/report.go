package race

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/test/bench/load"
)

const (
	// maxSlowdown is the target for the ratio of the bystander's p99 during the race to its p99 at
	// rest.
	maxSlowdown = 2.0
	// maxMoreCreates is the factor by which a registrar on all nodes may have had more creates
	// judged than a registrar on a single node. It is above 1 because the race ends in the middle
	// of their turns.
	maxMoreCreates = 1.02
	// chance is the number of standard deviations by which the wins of equal registrars may differ.
	chance = 2.0
)

func (r *race) report(ctx context.Context) error {
	fmt.Printf("%d names found winners within %v\n", len(r.wins), r.endedAt.Sub(r.freeAt).Round(time.Millisecond))
	return errors.Join(r.reportWinners(ctx), r.reportChances(), r.reportBystander(), load.EqualHashes(ctx, r.cluster, len(r.info.Nodes)))
}

// reportWinners requires that each name has one winner, who holds it and did not get it early.
func (r *race) reportWinners(ctx context.Context) error {
	session := load.NewSession(r.info, r.info.Registrars[0], r.info.Nodes[0].EPP)
	defer session.Close()
	first := time.Duration(math.MaxInt64)
	for _, name := range r.names {
		wins := r.wins[name]
		if len(wins) != 1 {
			return fmt.Errorf("%s has %d winners", name, len(wins))
		}
		response, err := session.Do(ctx, &eppxml.DomainInfo{Name: name})
		if err != nil {
			return err
		}
		if data := response.Data(eppxml.NSDomain, "infData"); data == nil || data.Child("clID").Text != wins[0].racer.account.ID {
			return fmt.Errorf("%s does not belong to its winner %s", name, wins[0].racer.account.ID)
		}
		first = min(first, wins[0].createdAt.Sub(r.freeAt))
	}
	fmt.Printf("each name has one winner; the first was registered %v after the announced time\n", first)
	if first < 0 {
		return errors.New("a name was registered before it was free")
	}
	return nil
}

// reportChances compares the registrars on all nodes with those on one. Both groups have about a
// third of their sessions on the leader.
func (r *race) reportChances() error {
	won := map[*racer]int{}
	for _, wins := range r.wins {
		won[wins[0].racer]++
	}
	const group = registrars / 2
	wins := map[bool]float64{}
	judged := map[bool]float64{}
	for _, one := range r.racers {
		fmt.Printf("%s on %-8s %4d wins of %4d creates, %d refused for its rate\n", one.account.ID, one.place, won[one], one.judged.Load(), one.refused.Load())
		wins[one.place == "all"] += float64(won[one]) / group
		judged[one.place == "all"] += float64(one.judged.Load()) / group
	}
	// With equal chances, each name goes to either group as if by the toss of a coin.
	deviation := math.Sqrt(float64(len(r.names))) / group
	fmt.Printf("a registrar on all nodes: %.1f wins of %.1f creates; on one node: %.1f of %.1f; chance alone makes the wins differ by %.1f\n",
		wins[true], judged[true], wins[false], judged[false], deviation)
	if judged[true] > maxMoreCreates*judged[false] || wins[true] > wins[false]+chance*deviation {
		return errors.New("more nodes must gain a registrar nothing")
	}
	return nil
}

func (r *race) reportBystander() error {
	var errs []error
	for _, verb := range []string{"check", "create"} {
		between := func(from, until time.Time) (took load.Samples) {
			for _, s := range r.samples {
				if s.isCreate == (verb == "create") && !s.sentAt.Before(from) && s.sentAt.Before(until) {
					took = append(took, s.took)
				}
			}
			return took
		}
		rest := between(r.freeAt.Add(-restTime), r.freeAt.Add(-earlyTime))
		race := between(r.freeAt, r.endedAt)
		slowdown := float64(race.Quantile(0.99)) / float64(rest.Quantile(0.99))
		first := between(r.freeAt, r.freeAt.Add(time.Second))
		firstSlowdown := float64(first.Quantile(0.99)) / float64(rest.Quantile(0.99))
		fmt.Printf("another registrar's %ss\n  at rest:          %v\n  in the race:      %v, p99 %.1f times that at rest\n  its first second: %v, p99 %.1f times\n  after that:       %v\n",
			verb, rest, race, slowdown, first, firstSlowdown, between(r.freeAt.Add(time.Second), r.endedAt))
		if max(slowdown, firstSlowdown) > maxSlowdown {
			errs = append(errs, fmt.Errorf("the p99 of other registrars' %ss must stay within %.0f times that at rest", verb, maxSlowdown))
		}
	}
	return errors.Join(errs...)
}
