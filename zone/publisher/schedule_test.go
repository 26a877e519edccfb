package publisher_test

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/publisher"
)

// distant is a log that applies the publications of all zones but "example" only once it is open.
type distant struct {
	*node
	open chan struct{}

	waitingMu sync.Mutex
	waiting   map[string]int // publications by zone
}

func (d *distant) Propose(ctx context.Context, c *fsmpb.Command) (*fsmpb.Result, error) {
	if tld := c.GetZonePublish().GetTld(); tld != "example" {
		d.waitingMu.Lock()
		d.waiting[tld]++
		d.waitingMu.Unlock()
		select {
		case <-d.open:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return d.node.Propose(ctx, c)
}

func TestZonesArePublishedSideBySide(t *testing.T) {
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
	var others []registry.DomainName
	for i := range 11 {
		name := fmt.Sprintf("earlier%c", 'a'+i)
		others = append(others, registry.DomainName(name))
		n.mustPropose(t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"},
			Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: name, Roid: fmt.Sprint("T", i+2), Policy: policy}}})
	}
	log := &distant{node: n, open: make(chan struct{}), waiting: map[string]int{}}
	p := publisher.New(log, n, publisher.Unsigned{}, slog.New(slog.DiscardHandler))
	run(t, func(ctx context.Context) error { return p.Run(ctx, n.dirty) })
	for _, label := range []string{"one", "two"} {
		n.addDelegation(t, label)
		eventually(t, "a zone is published while others wait", func() bool {
			text, _, _ := n.published(t, registry.DomainName(label+".example"))
			return text != ""
		})
	}
	eventually(t, "every other zone has exactly one publication under way", func() bool {
		log.waitingMu.Lock()
		defer log.waitingMu.Unlock()
		for _, tld := range others {
			if log.waiting[string(tld)] != 1 {
				return false
			}
		}
		return true
	})
	close(log.open)
	eventually(t, "all zones are published", func() bool { _, _, clean := n.published(t, "example"); return clean })
}
