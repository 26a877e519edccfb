package publisher_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// publishOnce lets the publisher take one step.
func (n *signingNode) publishOnce(t *testing.T) {
	t.Helper()
	p := n.nextPublication(t)
	if p != nil {
		n.mustPropose(t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "publisher"}, Body: &fsmpb.Command_ZonePublish{ZonePublish: p}})
	}
}

// unlisted returns the delegations without an NSEC3 record, and those of them that no record with
// opt-out covers: resolvers refuse a referral to these (RFC 5155 section 8.9).
func (n *signingNode) unlisted(t *testing.T) (all, bogus []string) {
	t.Helper()
	rrs := n.zoneRecords(t)
	for _, rr := range rrs {
		name := rr.Header().Name
		if rr.Header().Rrtype != dns.TypeNS {
			continue
		}
		matches, isOptedOut := false, false
		for _, other := range rrs {
			if link, ok := other.(*dns.NSEC3); ok {
				link.NextDomain = strings.ToUpper(link.NextDomain)
				matches, isOptedOut = matches || link.Match(name), isOptedOut || (link.Flags == 1 && link.Cover(name))
			}
		}
		if !matches {
			if all = append(all, name); !isOptedOut {
				bogus = append(bogus, name)
			}
		}
	}
	return all, bogus
}

// TestOptOutIsSwitchedMidway registers a name without DS records before each step of a switch to
// opt-out and back, and takes each of the two back before it is done.
func TestOptOutIsSwitchedMidway(t *testing.T) {
	full, optOut := registry.SigningPolicy{Denial: registry.DenialNSEC3}, registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: true}
	n := newSigningNode(t, full)
	random := rand.New(rand.NewPCG(7, 8))
	for range 30 {
		n.addName(t, random)
	}
	n.settle(t)
	n.pub.BoundSweeps(10, 1000, 1000)
	const untilDone = 100
	for turn, change := range []struct {
		to    registry.SigningPolicy
		steps int
	}{{optOut, 2}, {full, untilDone}, {optOut, untilDone}, {full, 2}, {optOut, untilDone}, {full, untilDone}} {
		n.sign(t, change.to)
		want := dnssec.Fingerprint(&change.to, n.keys.set)
		for step := 0; step < change.steps && n.signedAs(t) != want; step++ {
			n.addDelegation(t, fmt.Sprintf("new%d-%d", turn, step))
			n.publishOnce(t)
			if _, bogus := n.unlisted(t); len(bogus) > 0 {
				t.Errorf("turn %d, step %d: referrals to %v are bogus", turn, step, bogus)
			}
		}
		if isDone := n.signedAs(t) == want; isDone != (change.steps == untilDone) {
			t.Fatalf("turn %d: signed as %q on the way to %q", turn, n.signedAs(t), want)
		}
		if all, _ := n.unlisted(t); n.signedAs(t) == want && !change.to.OptOut && len(all) > 0 {
			t.Errorf("turn %d: the chain is to have all names, and lacks %v", turn, all)
		}
	}
	n.validate(t)
}

// TestEmergencyDuringARollover replaces a key that has signed only a part of the zone, because of
// the budget. It stays in the DNSKEY set for as long as it has signatures there.
func TestEmergencyDuringARollover(t *testing.T) {
	n := newRollingNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3, Layout: registry.LayoutSplit})
	fill(t, n)
	n.advance(t, 0) // the new policy has all names published again
	stopped := n.at
	n.pub.BoundSweeps(5, 1000, 1000)
	n.pub.Pace(500, func() time.Time { return stopped })
	before := n.signedAs(t)
	n.roll(t, 13, false, registry.KeyZSK)
	n.advance(t, 2*time.Hour)
	n.want(t, "KSK13 active, ZSK13 retiring, ZSK13 active")
	if n.signedAs(t) != before {
		t.Fatal("the rollover has not waited for its budget")
	}
	n.addSuccessors(t, 13, true, registry.KeyZSK)
	for step := range 40 {
		if _, err := n.keeper.Step(t.Context()); err != nil {
			t.Fatal(err)
		}
		n.publishOnce(t)
		rrs := n.zoneRecords(t)
		for _, rr := range rrs {
			sig, ok := rr.(*dns.RRSIG)
			if ok && !slices.ContainsFunc(rrs, func(rr dns.RR) bool { key, ok := rr.(*dns.DNSKEY); return ok && key.KeyTag() == sig.KeyTag }) {
				t.Fatalf("step %d: %s is signed by a key that is not published; the keys are %s", step, sig.Hdr.Name, n.states(t))
			}
		}
	}
	n.want(t, "KSK13 active, ZSK13 retiring, ZSK13 active") // the distrusted key is gone, without a wait for the budget
	n.validate(t)
}

// nextPublication computes what would be published now, nil if there is nothing.
func (n *signingNode) nextPublication(t *testing.T) *fsmpb.ZonePublish {
	t.Helper()
	var p *fsmpb.ZonePublish
	err := n.View(func(tx *store.ReadTx) (err error) {
		tld, _ := tx.TLD("example")
		p, err = n.pub.Compute(t.Context(), tx, tld)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return p
}
