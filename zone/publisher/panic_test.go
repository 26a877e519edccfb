package publisher_test

import (
	"context"
	"log/slog"
	"testing"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
	"cadastre/zone/publisher"
)

// faultyKeys cannot look for the keys of one zone for a fault of the program.
type faultyKeys struct {
	publisher.Unsigned
	tld registry.DomainName
}

func (k faultyKeys) Keys(tx *store.ReadTx, tld *registry.TLD) (*dnssec.KeySet, error) {
	if tld.Name == k.tld {
		panic("a fault of the program")
	}
	return k.Unsigned.Keys(tx, tld)
}

// TestPanicHoldsUpOneZone has the zone that is published first meet a fault of the program.
func TestPanicHoldsUpOneZone(t *testing.T) {
	n := nodeWithEarlierZone(t)
	var alarms publisher.Alarms
	guard := panics.New(slog.New(slog.DiscardHandler))
	p := publisher.New(n, n, faultyKeys{tld: "earlier"}, slog.New(slog.DiscardHandler))
	p.ReportTo(&alarms)
	p.GuardWith(guard)
	run(t, func(ctx context.Context) error { return p.Run(ctx, n.dirty) })
	eventually(t, "the other zone is published", func() bool { soa, _, _ := n.published(t, "example"); return soa != "" })
	if list := alarms.List(); len(list) != 1 || list[0].TLD != "earlier" || guard.Count() == 0 {
		t.Errorf("%d panics, alarms %v", guard.Count(), list)
	}
}

func nodeWithEarlierZone(t *testing.T) *node {
	n := newNode(t)
	var policy *fsmpb.TLDPolicy
	err := n.View(func(tx *store.ReadTx) error {
		tld, _ := tx.TLD("example")
		policy = core.PolicyToProto(&tld.Policy)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	n.mustPropose(t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"},
		Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "earlier", Roid: "T2", Policy: policy}}})
	return n
}

// conflictOnce refuses the first proposal, so that a zone needs a second step.
type conflictOnce struct {
	next       *node
	hasRefused bool
}

func (c *conflictOnce) Propose(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	if !c.hasRefused {
		c.hasRefused = true
		return nil, &registry.Error{Code: registry.CodeConflict}
	}
	return c.next.Propose(ctx, command)
}

func TestSettleFinishesAZoneBesideOneThatFails(t *testing.T) {
	n := nodeWithEarlierZone(t)
	logger := slog.New(slog.DiscardHandler)
	p := publisher.New(&conflictOnce{next: n}, n, faultyKeys{tld: "earlier"}, logger)
	p.GuardWith(panics.New(logger))
	err := p.Settle(t.Context())
	if err == nil {
		t.Error("the failure is not reported")
	}
	soa, _, _ := n.published(t, "example")
	if soa == "" {
		t.Error("the other zone is not published")
	}
}
