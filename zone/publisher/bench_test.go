package publisher_test

import (
	"context"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/miekg/dns"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/publisher"
)

const (
	benchNames = 30000 // are published already
	benchNew   = 400   // wait: what comes in 50 ms under load
)

// newBusyNode has a signed zone with new delegations that wait for their publication. All have the DS records.
func newBusyNode(b *testing.B, ds ...*fsmpb.DelegationSigner) *signingNode {
	b.Helper()
	n := &signingNode{node: newNode(b), keys: &fixed{set: newKeys(b, dns.ECDSAP256SHA256)}}
	n.pub = publisher.New(n.node, n.node, n.keys, slog.New(slog.DiscardHandler))
	n.mustPropose(b, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"},
		Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: registry.MaxFeatureLevel}}})
	n.policy = signedPolicy()
	n.sign(b, registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: true})
	ctx, stop := context.WithCancel(context.Background())
	filled := make(chan struct{})
	go func() { defer close(filled); _ = n.FillFilter(ctx) }() // ends with its context only
	b.Cleanup(func() { stop(); <-filled })
	for i := range 100 {
		n.asRegistrar(b, &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: benchHost(i), Roid: fmt.Sprint("H", i)}}})
	}
	n.createMany(b, 0, benchNames, ds)
	n.settleAll(b)
	n.createMany(b, benchNames, benchNames+benchNew, ds)
	return n
}

func benchHost(i int) string { return fmt.Sprintf("ns%d.hoster.net", i%100) }

// createMany creates domains with one or two name servers, many in an entry.
func (n *signingNode) createMany(b *testing.B, from, to int, ds []*fsmpb.DelegationSigner) {
	b.Helper()
	const inEntry = 100
	actor := &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: "reg-a"}
	for ; from < to; from += inEntry {
		envelope := &fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: time.Now().UnixMilli()}
		for i := from; i < from+inEntry; i++ {
			create := &fsmpb.DomainCreate{Name: fmt.Sprintf("name-%x.example", uint32(i)*2654435761), Roid: fmt.Sprint("D", i), NameServers: []string{benchHost(i)}, Ds: ds}
			if i%2 == 0 {
				create.NameServers = append(create.NameServers, benchHost(i+1))
			}
			envelope.Commands = append(envelope.Commands, &fsmpb.Command{Actor: actor, Body: &fsmpb.Command_DomainCreate{DomainCreate: create}})
		}
		data, err := proto.Marshal(envelope)
		if err != nil {
			b.Fatal(err)
		}
		n.index++
		results, _ := n.machine.Apply([]fsm.Entry{{Index: n.index, Term: 1, Data: data}})
		for _, r := range results[0] {
			if err := fsm.ResultError(r); err != nil {
				b.Fatal(err)
			}
		}
	}
}

// BenchmarkCompute makes the publication of what comes in 50 ms under load.
func BenchmarkCompute(b *testing.B) {
	n := newBusyNode(b)
	b.ReportAllocs()
	for b.Loop() {
		err := n.View(func(tx *store.ReadTx) error {
			tld, _ := tx.TLD("example")
			c, err := n.pub.Compute(b.Context(), tx, tld)
			if err == nil && len(c.GetChanges()) != benchNew+1 {
				err = fmt.Errorf("%d owners change", len(c.GetChanges()))
			}
			return err
		})
		if err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkRenewal renews and applies all signatures of a zone of secure delegations, two for each.
func BenchmarkRenewal(b *testing.B) {
	n := newBusyNode(b, &fsmpb.DelegationSigner{KeyTag: 1, Algorithm: 13, DigestType: 2, Digest: make([]byte, 32)})
	n.at = time.Now()
	n.settleAll(b)
	b.ReportAllocs()
	for b.Loop() {
		n.tickAfter(b, 11*day)
		n.settleAll(b)
	}
}

// settleAll is settle without a time limit.
func (n *signingNode) settleAll(b *testing.B) {
	b.Helper()
	if err := n.pub.Settle(b.Context()); err != nil {
		b.Fatal(err)
	}
}
