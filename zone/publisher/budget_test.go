package publisher_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/miekg/dns"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

const pacedNames = 150

// newPacedNode has a signed zone of secure delegations.
func newPacedNode(t *testing.T, denial registry.Denial) *signingNode {
	t.Helper()
	n := newSigningNode(t, registry.SigningPolicy{Denial: denial})
	n.at = time.Now()
	n.raiseLevel(t)
	for i := range pacedNames {
		n.addDelegation(t, fmt.Sprintf("d%d", i))
		n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: &fsmpb.DomainUpdate{
			Name: fmt.Sprintf("d%d.example", i), AddDs: []*fsmpb.DelegationSigner{{KeyTag: 1, Algorithm: 13, DigestType: 2, Digest: make([]byte, 32)}},
		}}})
	}
	n.settle(t)
	n.tickAfter(t, 0) // the new policy has all names published again
	n.settle(t)
	return n
}

func (n *signingNode) tickAfter(t testing.TB, span time.Duration) {
	t.Helper()
	n.at = n.at.Add(span)
	n.mustPropose(t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
}

// signedBy counts the signatures of a key, and all.
func (n *signingNode) signedBy(t *testing.T, key *dns.DNSKEY) (count, all int) {
	t.Helper()
	for _, rr := range n.zoneRecords(t) {
		if sig, ok := rr.(*dns.RRSIG); ok && sig.TypeCovered != dns.TypeDNSKEY {
			if all++; sig.KeyTag == key.KeyTag() {
				count++
			}
		}
	}
	return count, all
}

func TestRolloverKeepsToItsBudget(t *testing.T) {
	const budget = 1000
	for name, isOldKeyShown := range map[string]bool{"the old key is published": true, "the old key is gone": false} {
		t.Run(name, func(t *testing.T) {
			n := newPacedNode(t, registry.DenialNSEC3)
			n.pub.BoundSweeps(10, 1000, 1000)
			n.pub.Pace(budget, func() time.Time { return n.at })
			next := newKeys(t, dns.ECDSAP256SHA256).Zone
			if !isOldKeyShown {
				n.keys.set.Published = n.keys.set.Published[:1]
			}
			n.keys.set.Published, n.keys.set.Zone = append(n.keys.set.Published, next[0].Record), next
			n.addDelegation(t, "first")
			n.settle(t)
			seconds := 0
			for count, all := n.signedBy(t, next[0].Record); count < all && seconds < 1000; count, all = n.signedBy(t, next[0].Record) {
				if seconds == 20 { // half way
					n.addDelegation(t, "late")
					n.settle(t)
					if text, _, isClean := n.published(t, "late.example"); text == "" || !isClean {
						t.Error("a new name waits for the budget")
					}
					n.validate(t)
				}
				seconds += 10
				n.tickAfter(t, 10*time.Second)
				n.settle(t)
			}
			// A name and its NSEC3 record have between 400 and 800 bytes; ten seconds were saved up.
			if least, most := pacedNames*400/budget-20, pacedNames*800/budget+10; isOldKeyShown && (seconds < least || seconds > most) {
				t.Errorf("the rollover took %d s, want %d to %d", seconds, least, most)
			}
			if !isOldKeyShown && seconds > 0 {
				t.Errorf("a zone that does not validate waited %d s for its budget", seconds)
			}
			n.validate(t)
		})
	}
}

// TestBudgetLetsNoSignatureExpire has a budget that allows one publication and then nothing more.
func TestBudgetLetsNoSignatureExpire(t *testing.T) {
	n := newPacedNode(t, registry.DenialNSEC3)
	stopped := n.at
	n.pub.Pace(1, func() time.Time { return stopped })
	n.tickAfter(t, 7*day-time.Hour)
	least := 7 * day
	for range 24 * 4 {
		n.tickAfter(t, time.Hour)
		n.settle(t)
		if err := n.View(func(tx *store.ReadTx) error { least = min(least, tx.FirstExpiry("example").Sub(n.at)); return nil }); err != nil {
			t.Fatal(err)
		}
	}
	if least < 7*day-6*time.Hour || least > 7*day-5*time.Hour {
		t.Errorf("a signature came within %s of its end, want six hours less than seven days", least)
	}
	n.validate(t)
}

func TestRenewalCarriesOnlySignatures(t *testing.T) {
	for denial, mostBytes := range map[registry.Denial]int{registry.DenialNSEC3: 125, registry.DenialNSEC: 220} {
		n := newPacedNode(t, denial)
		n.tickAfter(t, 11*day)
		var p *fsmpb.ZonePublish
		err := n.View(func(tx *store.ReadTx) (err error) {
			tld, _ := tx.TLD("example")
			p, err = n.pub.Compute(t.Context(), tx, tld)
			return err
		})
		if err != nil || len(p.GetChanges()) < pacedNames {
			t.Fatalf("%s: %d changes, %v", denial, len(p.GetChanges()), err)
		}
		if each := proto.Size(p) / len(p.GetChanges()); each > mostBytes {
			t.Errorf("%s: a renewal takes %d bytes, want at most %d", denial, each, mostBytes)
		}
		damaged := proto.CloneOf(p)
		damaged.Changes[0].Signatures = append(damaged.Changes[0].Signatures, 0)
		result, err := n.Propose(t.Context(), &fsmpb.Command{
			Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "publisher"}, Body: &fsmpb.Command_ZonePublish{ZonePublish: damaged},
		})
		if err != nil || fsm.ResultError(result) == nil {
			t.Errorf("%s: signatures that do not fit were taken: %v", denial, err)
		}
		n.settle(t)
		n.tickAfter(t, 10*day) // the first signatures have ended
		n.validate(t)
	}
}

// TestOldAlgorithmLeavesWithinTheBudget takes the last step of a change of algorithm: the old keys
// have left the DNSKEY set, and now their signatures go.
func TestOldAlgorithmLeavesWithinTheBudget(t *testing.T) {
	const budget = 1000
	n := newPacedNode(t, registry.DenialNSEC3)
	old, next := n.keys.set.Zone[0], newKeys(t, dns.ED25519)
	n.keys.set = &dnssec.KeySet{Published: next.Published, Apex: next.Apex, Zone: []dnssec.Key{old, next.Zone[0]}}
	n.settle(t)
	n.pub.BoundSweeps(10, 1000, 1000)
	n.pub.Pace(budget, func() time.Time { return n.at })
	n.keys.set = next
	seconds := 0
	for ; seconds < 1000; seconds += 10 {
		n.settle(t)
		if count, _ := n.signedBy(t, old.Record); count == 0 {
			break
		}
		n.tickAfter(t, 10*time.Second)
	}
	// A name and its NSEC3 record have between 400 and 800 bytes; ten seconds were saved up.
	if least, most := pacedNames*400/budget-20, pacedNames*800/budget+10; seconds < least || seconds > most {
		t.Errorf("the old signatures left in %d s, want %d to %d", seconds, least, most)
	}
	n.validate(t)
}
