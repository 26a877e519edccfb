package publisher_test

import (
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone/keystore"
	"cadastre/zone/publisher"
)

// shortTerm is the custody of a leader that goes after it made some keys.
type shortTerm struct {
	*keystore.Store
	left int
}

func (s *shortTerm) Generate(tld registry.DomainName, role registry.KeyRole, algorithm uint8) (*registry.ZoneKey, error) {
	if s.left--; s.left < 0 {
		return nil, errors.New("the leader is gone")
	}
	return s.Store.Generate(tld, role, algorithm)
}

// TestKeysThatAreLeftToMake has leaders go between keys that belong together; the next one makes
// the rest.
func TestKeysThatAreLeftToMake(t *testing.T) {
	w := newTrial(t, registry.LayoutCSK)
	leave := func() { // which leaves a removed key behind, the oldest of all
		w.operate(t, &fsmpb.Command{Body: &fsmpb.Command_ZoneDsGone{ZoneDsGone: &fsmpb.ZoneDSGone{Tld: "example"}}})
		w.parent = nil
		w.pass(t, 30)
		w.sign(t, registry.SigningPolicy{})
		w.pass(t, 1)
	}
	leave()
	w.sign(t, registry.SigningPolicy{Denial: registry.DenialNSEC3, Layout: registry.LayoutSplit})
	logger := slog.New(slog.DiscardHandler)
	w.keeper = publisher.NewKeeper(publisher.KeeperConfig{Proposer: w.node, Viewer: w.node, Custody: &shortTerm{Store: w.store, left: 1}, Logger: logger})
	if _, err := w.keeper.Step(t.Context()); err == nil {
		t.Fatal("the leader made all keys")
	}
	w.want(t, "KSK13 standby")
	w.addDelegation(t, "meanwhile")
	w.settle(t)
	if text, _, _ := w.published(t, "meanwhile.example"); text == "" {
		t.Error("a zone that was served without signatures is not published until it has its keys")
	}
	w.lead(t)
	w.pass(t, 1)
	w.want(t, "KSK13 active, ZSK13 active")

	// The same with the successors for another algorithm.
	ksk := w.key(t, func(k registry.ZoneKey) bool { return k.Role == registry.KeyKSK && k.State == registry.KeyActive })
	k, err := w.store.Generate("example", registry.KeyKSK, 15)
	if err != nil {
		t.Fatal(err)
	}
	w.operate(t, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyAdd{ZoneKeyAdd: &fsmpb.ZoneKeyAdd{
		Tld: "example", Id: k.ID, Role: uint32(k.Role), Algorithm: uint32(k.Algorithm), PublicKey: k.PublicKey, Rolling: true, Replaces: ksk.ID,
	}}})
	w.pass(t, 1)
	w.want(t, "KSK13 active, ZSK13 active, KSK15 standby, ZSK15 signing")
}

// TestHurryIsOver replaces a ZSK in an emergency, and its successor a month later without one: that
// waits for caches.
func TestHurryIsOver(t *testing.T) {
	w := newTrial(t, registry.LayoutSplit)
	w.replace(t, registry.KeyZSK, 0, true)
	w.pass(t, 1)
	w.want(t, "KSK13 active, ZSK13 active")
	w.pass(t, 30*24)
	w.replace(t, registry.KeyZSK, 0, false)
	w.pass(t, 0)
	w.pass(t, 2) // the DNSKEY set lives for an hour, and takes one to propagate
	w.want(t, "KSK13 active, ZSK13 active, ZSK13 retiring")
	w.pass(t, 48) // registrars may set a TTL of two days
	w.want(t, "KSK13 active, ZSK13 active, ZSK13 retiring")
	w.pass(t, 1)
	w.want(t, "KSK13 active, ZSK13 active")
}

// TestAlgorithmsOfTheKeySet looks at every DNSKEY set on the way to another algorithm: it is signed
// with each that is in it (RFC 4035 section 2.2).
func TestAlgorithmsOfTheKeySet(t *testing.T) {
	w := newTrial(t, registry.LayoutSplit)
	w.replace(t, 0, 15, false)
	seen := map[string]bool{}
	for hours := 0; w.states(t) != "KSK15 active, ZSK15 active"; hours++ {
		if hours > 200 {
			t.Fatalf("the rollover does not end: %s", w.states(t))
		}
		w.at = w.at.Add(time.Hour)
		w.mustPropose(t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
		for moved := true; moved; {
			var err error
			if moved, err = w.keeper.Step(t.Context()); err != nil {
				t.Fatal(err)
			}
			w.settle(t) // after each step of the keys, as it may happen
			keys, signers := map[uint8]bool{}, map[uint8]bool{}
			for _, rr := range w.zoneRecords(t) {
				switch r := rr.(type) {
				case *dns.DNSKEY:
					keys[r.Algorithm] = true
				case *dns.RRSIG:
					signers[r.Algorithm] = signers[r.Algorithm] || r.TypeCovered == dns.TypeDNSKEY
				}
			}
			for algorithm := range keys {
				if !signers[algorithm] {
					t.Fatalf("the DNSKEY set has keys of algorithm %d and no signature: %s", algorithm, w.states(t))
				}
			}
			seen[w.states(t)] = true
		}
		if ready := w.key(t, func(k registry.ZoneKey) bool { return k.State == registry.KeyReady }); ready != nil {
			w.parent = []string{ready.ID}
		}
	}
	if !seen["KSK13 active, KSK15 published, ZSK13 active, ZSK15 published"] {
		t.Errorf("the rollover went by %v", seen)
	}
}

// TestZSKsDoNotWaitForTheParent lets a KSK wait for a parent that does not act while the ZSK serves
// its time.
func TestZSKsDoNotWaitForTheParent(t *testing.T) {
	w := newTrial(t, registry.LayoutSplit)
	signing := w.policy.Signing
	signing.ZSKLifetimeDays = 30
	w.sign(t, signing)
	w.refuses = true
	w.replace(t, registry.KeyKSK, 0, false)
	w.pass(t, 1)
	w.pass(t, 2)
	w.want(t, "KSK13 active, KSK13 ready, ZSK13 active")
	w.pass(t, 30*24)
	w.want(t, "KSK13 active, KSK13 ready, ZSK13 active, ZSK13 published")
	w.pass(t, 2)
	w.want(t, "KSK13 active, KSK13 ready, ZSK13 active, ZSK13 retiring")
}

// TestParentLosesTheRecord has the parent drop the DS record of a zone that nobody touches: the
// daily question finds it.
func TestParentLosesTheRecord(t *testing.T) {
	w := newTrial(t, registry.LayoutCSK)
	had := w.parent
	w.pass(t, 48)
	if list := w.keyAlarms.List(); len(list) != 0 {
		t.Fatalf("all is well, but %v", list)
	}
	w.parent = nil
	w.pass(t, 24)
	if list := w.keyAlarms.List(); len(list) != 1 || !strings.Contains(list[0].Reason, "cadastre key ds example") {
		t.Errorf("the parent has lost the DS record, and the alarms are %v", list)
	}
	if got := w.cds(t); len(got) != 1 {
		t.Errorf("the zone tells its parent of the keys %v", got)
	}
	w.parent = had
	w.pass(t, 1)
	if list := w.keyAlarms.List(); len(list) != 0 {
		t.Errorf("the record is back, but %v", list)
	}
}

// TestKSKOutOfReach takes the KSK away for five days: the zone goes on, its DNSKEY set stays as it
// was signed, and the key renews that once it is back.
func TestKSKOutOfReach(t *testing.T) {
	w := newTrial(t, registry.LayoutSplit)
	ksk := w.key(t, func(k registry.ZoneKey) bool { return k.Role == registry.KeyKSK })
	private, err := w.store.Private(ksk)
	if err != nil {
		t.Fatal(err)
	}
	w.lose(t, func(k *registry.ZoneKey) bool { return k.ID == ksk.ID })
	w.replace(t, registry.KeyZSK, 0, false) // which cannot enter the DNSKEY set now
	for range 10 {
		if !w.goesOn(t) || !w.isTrusted(t) {
			t.Fatalf("without its KSK the zone does not go on: %v", w.alarms.List())
		}
		w.pass(t, 12)
	}
	w.validate(t)
	if list := w.keyAlarms.List(); len(list) != 1 || !strings.Contains(list[0].Reason, "cadastre key generate example --role ksk") {
		t.Errorf("the alarms are %v", list)
	}
	if err := w.store.Put(ksk, private); err != nil {
		t.Fatal(err)
	}
	for range 10 {
		w.pass(t, 24)
	}
	w.want(t, "KSK13 active, ZSK13 active")
	if !slices.Equal(w.parent, []string{ksk.ID}) || !w.isTrusted(t) || len(w.keyAlarms.List()) > 0 {
		t.Errorf("with its KSK back the zone is not well: %v", w.keyAlarms.List())
	}
	w.validate(t)
}
