package publisher_test

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/publisher"
)

// staysSigned lets days pass and checks on each that the zone validates and no signature comes near its end.
func (n *rollingNode) staysSigned(t *testing.T, days int) {
	t.Helper()
	for range days {
		n.advance(t, day)
		for _, rr := range n.zoneRecords(t) {
			if sig, ok := rr.(*dns.RRSIG); ok {
				if left := time.Unix(int64(sig.Expiration), 0).Sub(n.at); left < 6*day {
					t.Fatalf("%s ends in %s", sig, left)
				}
			}
		}
	}
}

// secure gives a domain a DS record.
func (n *rollingNode) secure(t *testing.T, name string) {
	t.Helper()
	n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: &fsmpb.DomainUpdate{
		Name: name, AddDs: []*fsmpb.DelegationSigner{{KeyTag: 1, Algorithm: 13, DigestType: 2, Digest: make([]byte, 32)}},
	}}})
}

// TestHeldZoneStaysSigned holds a zone at level 7 for longer than signatures live. Its content stays as it is, while signatures are
// renewed and keys replaced; what waits is published after the release.
func TestHeldZoneStaysSigned(t *testing.T) {
	for name, denial := range map[string]registry.SigningPolicy{
		"nsec3 opt-out": {Denial: registry.DenialNSEC3, OptOut: true}, "nsec": {Denial: registry.DenialNSEC},
	} {
		t.Run(name, func(t *testing.T) {
			denial.Layout, denial.ZSKLifetimeDays = registry.LayoutSplit, 20
			n := newRollingNode(t, denial)
			n.raiseToLevel7(t)
			n.policy.MaxRemovedDelegations, n.policy.MaxRemovedPercent = 3, 1
			n.sign(t, n.policy.Signing)
			for i := range 12 {
				n.addDelegation(t, fmt.Sprintf("d%d", i))
				n.secure(t, fmt.Sprintf("d%d.example", i))
			}
			n.rest(t)
			zsk := n.signedAs(t)
			n.remove(t, 0, 4)
			n.addDelegation(t, "new")
			n.policy.ApexServers = []registry.ApexServer{{Name: "c.other.example", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.3")}}}
			n.sign(t, n.policy.Signing)
			n.rest(t)
			if n.guard(t).HeldAt.IsZero() {
				t.Fatal("the zone is not held")
			}
			apex, _, _ := n.published(t, "example")
			n.staysSigned(t, 45)
			for _, owner := range []registry.DomainName{"d0.example", "d3.example", "b.deep.nic.example"} {
				if text, _, _ := n.published(t, owner); text == "" {
					t.Errorf("%s left a zone that is held", owner)
				}
			}
			if text, _, _ := n.published(t, "new.example"); text != "" {
				t.Errorf("a zone that is held took up %s", text)
			}
			if text, _, _ := n.published(t, "example"); !strings.Contains(text, "NS\ta.nic.example.") || strings.Contains(text, "c.other") || text == apex {
				t.Errorf("the apex of a zone that is held went from\n%sto\n%s", apex, text)
			}
			if n.signedAs(t) == zsk {
				t.Errorf("the ZSK was not replaced in 45 days: %s", zsk)
			}
			n.asOperator(t, &fsmpb.Command{Reason: "intended", Body: &fsmpb.Command_ZoneRelease{ZoneRelease: &fsmpb.ZoneRelease{Tld: "example"}}})
			n.rest(t)
			gone, _, clean := n.published(t, "d0.example")
			there, _, _ := n.published(t, "new.example")
			if apex, _, _ := n.published(t, "example"); gone != "" || there == "" || !clean || !strings.Contains(apex, "NS\tc.other.example.") {
				t.Errorf("after the release d0 is %q, new %q, clean %t, the apex\n%s", gone, there, clean, apex)
			}
		})
	}
}

func TestAStoppedPublisherRaisesNoAlarm(t *testing.T) {
	n := newRollingNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3})
	fill(t, n)
	var alarms publisher.Alarms
	n.pub.ReportTo(&alarms)
	n.addDelegation(t, "late")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := n.pub.Settle(ctx); !errors.Is(err, context.Canceled) || len(alarms.List()) != 0 {
		t.Errorf("the error is %v, and the alarms are %v", err, alarms.List())
	}
}

// TestFaultyContentLeavesTheZoneSigned has a name server in the state that no record can hold.
func TestFaultyContentLeavesTheZoneSigned(t *testing.T) {
	n := newRollingNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3})
	fill(t, n)
	var alarms publisher.Alarms
	n.pub.ReportTo(&alarms)
	before := len(n.zoneRecords(t))
	n.addDelegation(t, "faulty")
	n.index++
	err := n.Update(func(tx *store.Tx) error {
		tx.BeginEntry(n.index, 1)
		tx.BeginCommand(0)
		domain, _ := tx.Domain("faulty.example")
		faulty := *domain
		faulty.NameServers = []registry.DomainName{registry.DomainName(strings.Repeat("x", 64) + ".net")}
		tx.PutDomain(domain, &faulty)
		tx.EndEntry()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for range 30 {
		n.at = n.at.Add(day)
		n.mustPropose(t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
		if err := n.pub.Settle(context.Background()); err == nil || !strings.Contains(err.Error(), "xxx") {
			t.Fatalf("publishing a name of 64 octets: %v", err)
		}
		n.validate(t)
	}
	if got := len(n.zoneRecords(t)); got != before {
		t.Errorf("the zone went from %d to %d records", before, got)
	}
	if list := alarms.List(); len(list) != 1 || !strings.Contains(list[0].Reason, "xxx") {
		t.Errorf("the alarms are %+v", list)
	}
}
