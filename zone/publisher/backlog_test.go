package publisher_test

import (
	"fmt"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// withBacklog has names wait on disk, of which two in three have a DS record: so many others wait for
// another zone that memory is full.
func (n *signingNode) withBacklog(t *testing.T, names int) {
	t.Helper()
	n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: "ns.shared.net", Roid: "HSHARED"}}})
	n.index++
	err := n.Update(func(tx *store.Tx) error {
		tx.BeginEntry(n.index, 1)
		tx.BeginCommand(0)
		for i := range 50_000 {
			tx.MarkDirty("other", registry.DomainName(fmt.Sprintf("n%d.other", i)))
		}
		tx.Keep()
		tx.EndEntry()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for i := range names {
		create := &fsmpb.DomainCreate{Name: fmt.Sprintf("n%d.example", i), Roid: fmt.Sprintf("N%d", i), NameServers: []string{"ns.shared.net"}}
		if i%3 > 0 {
			create.Ds = []*fsmpb.DelegationSigner{{KeyTag: 1, Algorithm: 13, DigestType: 2, Digest: make([]byte, 32)}}
		}
		n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: create}})
	}
}

// TestBacklogIsPublishedInTheOrderOfTheChain counts the NSEC3 records that are signed: in the order of
// names, there are half as many again as the chain has. One publication is lost on the way.
func TestBacklogIsPublishedInTheOrderOfTheChain(t *testing.T) {
	const names = 1200
	for optOut, chained := range map[bool]int{true: names * 2 / 3, false: names} {
		n := newSigningNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: optOut})
		n.raiseLevel(t)
		n.settle(t)
		n.withBacklog(t, names)
		n.pub.BoundSweeps(250, 1000, 500)
		signed, cleaned, waiting := 0, 0, uint64(1)
		for step := 0; step < 100 && waiting > 0; step++ {
			var p *fsmpb.ZonePublish
			if p, waiting = n.computeBacklog(t); step == 0 && waiting != names {
				t.Errorf("%d names are in the backlog, want %d", waiting, names)
			}
			if p == nil || step == 1 {
				continue
			}
			cleaned += len(p.GetCleaned())
			for _, change := range p.GetChanges() {
				if change.GetNsec3() {
					signed++
				}
			}
			n.proposePublication(t, p)
		}
		if waiting > 0 || cleaned != names || signed < chained || signed > chained+20 {
			t.Errorf("opt-out %v: %d names wait, %d were published, and %d NSEC3 records signed for %d", optOut, waiting, cleaned, signed, chained)
		}
		n.validate(t)
	}
}

// Glue brings its domain into the chain. Out of turn, that has a neighbour signed twice.
func TestBacklogPublishesGlueWithItsDomain(t *testing.T) {
	const names = 600
	n := newSigningNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3})
	n.raiseLevel(t)
	n.settle(t)
	n.withBacklog(t, names)
	for i := range names {
		domain := fmt.Sprintf("n%d.example", i)
		host := &fsmpb.HostCreate{Name: "ns." + domain, Roid: fmt.Sprintf("H%d", i), Addresses: [][]byte{{93, 184, 216, 34}}}
		n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: host}})
		update := &fsmpb.DomainUpdate{Name: domain, AddNameServers: []string{host.GetName()}}
		n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: update}})
	}
	signed, cleaned, publications := 0, 0, 0
	for range 20 {
		p, _ := n.computeBacklog(t)
		if p == nil {
			continue
		}
		publications++
		cleaned += len(p.GetCleaned())
		for _, change := range p.GetChanges() {
			if change.GetNsec3() {
				signed++
			}
		}
		n.proposePublication(t, p)
	}
	// Each publication also changes the record before its first name, and may pass that of the apex.
	if cleaned != 2*names || signed > names+2*publications {
		t.Errorf("%d publications of %d owners signed %d NSEC3 records for %d names", publications, cleaned, signed, names)
	}
	n.validate(t)
}

// TestBacklogRoundEndsWhileNamesWaitBehindIt loses the first publications of a round, which leaves names
// behind its place as a running import does. Each range costs a walk through the whole backlog, so none may be for nothing.
func TestBacklogRoundEndsWhileNamesWaitBehindIt(t *testing.T) {
	const names, ordered, lost = 200, 32, 3
	n := newSigningNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3})
	n.raiseLevel(t)
	n.settle(t)
	n.withBacklog(t, names)
	n.pub.BoundSweeps(250, 1000, ordered)
	steps := 0
	for ; steps < 200; steps++ {
		p, waiting := n.computeBacklog(t)
		if waiting == 0 {
			break
		}
		if p != nil && steps >= lost {
			n.proposePublication(t, p)
		}
	}
	// Twice the ranges that the names need leaves room for those that an uneven spread leaves over.
	if most := 2 * (names/ordered + 1 + lost); steps > most {
		t.Errorf("the backlog took %d steps, want at most %d", steps, most)
	}
	n.validate(t)
}

// computeBacklog returns the next publication, and how many names are in the backlog before it.
func (n *signingNode) computeBacklog(t *testing.T) (p *fsmpb.ZonePublish, waiting uint64) {
	t.Helper()
	err := n.View(func(tx *store.ReadTx) (err error) {
		waiting = tx.CountBacklog("example")
		tld, _ := tx.TLD("example")
		p, err = n.pub.Compute(t.Context(), tx, tld)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return p, waiting
}

func (n *signingNode) proposePublication(t *testing.T, p *fsmpb.ZonePublish) {
	t.Helper()
	n.mustPropose(t, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "publisher"}, Body: &fsmpb.Command_ZonePublish{ZonePublish: p},
	})
}
