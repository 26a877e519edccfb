package node

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/singleflight"

	"cadastre/dnsedge"
	"cadastre/registry"
	"cadastre/store"
)

// transferDiskWait bounds how long a transfer waits for the zone to reach the disk. A secondary that is refused asks
// another node at once, whereas NSD waits two minutes for a node that does not answer.
const transferDiskWait = 10 * time.Second

var errDiskHangs = errors.New("the disk hangs or is too slow, so the zone is not yet stored")

// zoneTransferSource opens published zones for transfers.
type zoneTransferSource struct {
	store *store.Store
	// syncs lets all transfers share one call, since a call to a disk that hangs cannot be ended.
	syncs singleflight.Group
}

// awaitDisk waits for a call of sync, but for no longer than transferDiskWait.
func (s *zoneTransferSource) awaitDisk(sync func() error) error {
	ended := s.syncs.DoChan("", func() (any, error) { return struct{}{}, sync() })
	select {
	case result := <-ended:
		return result.Err
	case <-time.After(transferDiskWait):
		return errDiskHangs
	}
}

// Snapshot calls fn with one state of the zone.
func (s *zoneTransferSource) Snapshot(ctx context.Context, tld string, fn func(context.Context, dnsedge.Snapshot) error) error {
	if err := s.awaitDisk(s.store.SettleZones); err != nil {
		return err
	}
	name := registry.DomainName(tld)
	return s.store.LongView(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		state := tx.ZoneState(name)
		if _, found := tx.TLD(name); !found || state.Publications == 0 {
			return dnsedge.ErrNoZone
		}
		return fn(ctx, &zoneSnapshot{ctx: ctx, tx: tx, tld: name, state: state})
	})
}

// zoneSnapshot is a published zone in one state of the store.
type zoneSnapshot struct {
	ctx   context.Context
	tx    *store.ReadTx
	tld   registry.DomainName
	state store.ZoneState
}

// Serial is the serial of the last publication.
func (z *zoneSnapshot) Serial() uint32 { return z.state.Serial }

// Apex returns the records at the apex.
func (z *zoneSnapshot) Apex() []byte {
	rrs, _ := z.tx.Published(z.tld, z.tld)
	return rrs
}

// EachOwner calls fn for the records of every name, then for those of the NSEC3 chain.
func (z *zoneSnapshot) EachOwner(fn func(rrs []byte) error) error {
	var failed error
	each := func(rrs []byte) bool {
		if failed = z.ctx.Err(); failed == nil {
			failed = fn(rrs)
		}
		return failed == nil
	}
	z.tx.EachPublished(z.tld, func(o store.OwnerRecords) bool { return each(o.RRs) })
	if failed == nil {
		z.tx.EachNSEC3(z.tld, each)
	}
	return failed
}

// Changes calls fn for each change since a serial.
func (z *zoneSnapshot) Changes(from uint32, fn func(dnsedge.Change) error) (bool, error) {
	number, found := z.tx.PublicationOf(z.tld, from)
	if !found {
		return false, nil
	}
	var failed error
	reaches := z.tx.EachPublication(z.tld, number, func(p store.Publication) bool {
		for i := range p.Owners {
			o := &p.Owners[i]
			c := dnsedge.Change{Key: string(o.Owner), Before: o.Before, After: o.RRs, IsLast: i == len(p.Owners)-1}
			if o.NSEC3 {
				c.Key = "\x00" + string(o.ChainKey) // no name begins like that
			}
			if failed = fn(c); failed != nil {
				return false
			}
		}
		failed = z.ctx.Err()
		return failed == nil
	})
	return reaches, failed
}
