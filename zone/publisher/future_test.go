package publisher_test

import (
	"log/slog"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/zone/publisher"
)

// TestSignaturesFromTheFutureAreMadeAgain has clocks two days ahead, which are then corrected. Registry time stays ahead.
func TestSignaturesFromTheFutureAreMadeAgain(t *testing.T) {
	for name, c := range map[string]struct {
		denial       registry.Denial
		hasNewLeader bool
	}{
		"the same leader, with NSEC3": {registry.DenialNSEC3, false},
		"a new leader, with NSEC":     {registry.DenialNSEC, true},
	} {
		t.Run(name, func(t *testing.T) {
			n := newSigningNode(t, registry.SigningPolicy{Denial: c.denial})
			random := rand.New(rand.NewPCG(1, 2))
			work := func(changes int) {
				for range changes {
					n.change(t, random)
					n.settle(t)
				}
			}
			right := time.Now()
			machine := right
			lead := func() {
				n.pub = publisher.New(n.node, n.node, n.keys, slog.New(slog.DiscardHandler))
				n.pub.SignBy(func() time.Time { return machine })
				n.pub.BoundSweeps(2, 5, 10)
			}
			invalid := func() (count int) {
				for _, rr := range n.zoneRecords(t) {
					if sig, ok := rr.(*dns.RRSIG); ok && !sig.ValidityPeriod(right) {
						count++
					}
				}
				return count
			}
			lead()
			work(15)
			machine = right.Add(48 * time.Hour)
			n.at = machine
			work(15)
			if invalid() < 10 {
				t.Fatalf("only %d signatures begin in the future", invalid())
			}

			machine = right
			if c.hasNewLeader {
				lead()
			}
			n.settle(t)
			if invalid() > 0 {
				t.Errorf("%d signatures were not made again", invalid())
			}
			work(5)
			if invalid() > 0 {
				t.Errorf("%d new signatures begin in the future", invalid())
			}
			n.validate(t)
			before := n.publishes
			lead()
			n.settle(t)
			if n.publishes != before {
				t.Error("the next leader has signed again what was valid")
			}
		})
	}
}
