package publisher_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone/dnssec"
)

// signedBy counts the signatures of a key over sets of a type, or of any.
func (w *trial) signedBy(t *testing.T, k *registry.ZoneKey, rrtype uint16) (count int) {
	t.Helper()
	for _, rr := range w.zoneRecords(t) {
		if sig, ok := rr.(*dns.RRSIG); ok && sig.KeyTag == k.Tag && (rrtype == dns.TypeANY || sig.TypeCovered == rrtype) {
			count++
		}
	}
	return count
}

// TestSignaturesOfALostKeyStayWhileCachesKnowNoOther: resolvers have the DNSKEY set without its successor.
func TestSignaturesOfALostKeyStayWhileCachesKnowNoOther(t *testing.T) {
	for _, layout := range []registry.KeyLayout{registry.LayoutCSK, registry.LayoutSplit} {
		w := newTrial(t, layout)
		isSigner := func(k registry.ZoneKey) bool { return k.State == registry.KeyActive && k.Role.SignsZone() }
		old := w.key(t, isSigner)
		w.lose(t, func(k *registry.ZoneKey) bool { return k.ID == old.ID })
		w.replace(t, 0, 0, true)
		w.pass(t, 1)
		next := w.key(t, isSigner)
		changed := map[uint16]int{dns.TypeNS: 0, dns.TypeNSEC3: 0}
		if next.Role.IsEntryPoint() {
			w.parent = []string{next.ID}
			changed[dns.TypeNSEC3]++ // that of the apex lists the CDS records now
		}
		for rrtype, count := range changed {
			if was, is := w.signedBy(t, old, rrtype), w.signedBy(t, next, rrtype); was == 0 || was+count != is {
				t.Errorf("%s: %s has %d signatures by the lost key and %d by its successor", layout, dns.TypeToString[rrtype], was, is)
			}
		}
		for range 8 {
			w.pass(t, 12)
		}
		if left := w.signedBy(t, old, dns.TypeANY); left > 0 {
			t.Errorf("%s: %d signatures by the lost key are left: %s", layout, left, w.states(t))
		}
		w.validate(t)
	}
}

// TestSignaturesOfALostKeyGoBeforeTheyExpire: the key is replaced when the first are near their end.
func TestSignaturesOfALostKeyGoBeforeTheyExpire(t *testing.T) {
	w := newTrial(t, registry.LayoutSplit)
	old := w.key(t, func(k registry.ZoneKey) bool { return k.State == registry.KeyActive && k.Role.SignsZone() })
	w.lose(t, func(k *registry.ZoneKey) bool { return k.ID == old.ID })
	w.pass(t, 13*24) // signatures last for at least 14 days, and are due 7 days before their end
	w.replace(t, 0, 0, true)
	w.pass(t, 1)
	if left := w.signedBy(t, old, dns.TypeANY); left > 0 {
		t.Errorf("%d signatures by the lost key are left: %s", left, w.states(t))
	}
	w.validate(t)
}

// TestSignaturesOfALostNewKeyGoBeforeTheyExpire: nobody retires the key, and the old one goes on signing.
func TestSignaturesOfALostNewKeyGoBeforeTheyExpire(t *testing.T) {
	w := newTrial(t, registry.LayoutCSK)
	w.refuses = true
	w.replace(t, 0, 15, false)
	w.pass(t, 1)
	lost := w.key(t, func(k registry.ZoneKey) bool { return k.Algorithm == 15 })
	if w.signedBy(t, lost, dns.TypeNSEC3) == 0 {
		t.Fatalf("the new key has not signed: %s", w.states(t))
	}
	w.lose(t, func(k *registry.ZoneKey) bool { return k.ID == lost.ID })
	for range 13 { // signatures last for at least 14 days, and are due 7 days before their end
		w.pass(t, 24)
	}
	if left := w.signedBy(t, lost, dns.TypeANY); left > 0 {
		t.Errorf("%d signatures by the lost key are left: %s", left, w.states(t))
	}
}

// TestZSKOfANewAlgorithmStaysWhileTheParentPointsToItsKSK: RFC 4035 section 2.2 asks for its signatures.
func TestZSKOfANewAlgorithmStaysWhileTheParentPointsToItsKSK(t *testing.T) {
	w := newTrial(t, registry.LayoutSplit)
	old := w.key(t, func(k registry.ZoneKey) bool { return k.Role == registry.KeyKSK })
	w.replace(t, 0, 15, false)
	for hours := 0; w.key(t, func(k registry.ZoneKey) bool { return known().is(&k) }) == nil; hours++ {
		if hours > 200 {
			t.Fatalf("the parent does not get the key: %s", w.states(t))
		}
		w.pass(t, 1)
	}
	zsk := w.key(t, func(k registry.ZoneKey) bool { return k.Role == registry.KeyZSK && k.IsSuccessor() })
	result, err := w.Propose(t.Context(), &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"},
		Body:  &fsmpb.Command_ZoneKeyRetire{ZoneKeyRetire: &fsmpb.ZoneKeyRetire{Tld: "example", Id: zsk.ID}},
	})
	if err != nil {
		t.Fatal(err)
	}
	goBack := fmt.Sprint("cadastre key ds-seen example ", old.Tag)
	if err := fsm.ResultError(result); !errors.Is(err, registry.CodeStatusProhibits) || !strings.Contains(err.Error(), goBack) {
		t.Errorf("got %v, want a refusal with %q", err, goBack)
	}
	if advice := dnssec.RecoveryAdvice(&registry.TLD{Name: "example"}, w.zoneKeys(t), zsk); !strings.Contains(advice, goBack) {
		t.Errorf("the advice for its loss is %q", advice)
	}
}
