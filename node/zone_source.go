package node

import (
	"context"
	"encoding/base32"
	"runtime"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/dnsedge"
	"cadastre/internal/panics"
	"cadastre/registry"
	"cadastre/store"
)

// maxLoadParts bounds the goroutines that load a zone; each keeps up to 16 MB of partly filled buffers.
const maxLoadParts = 16

// zoneSource shows the published zones of the state to the DNS edge. What it returns is on disk, so that a node
// that crashed begins with a zone no older than the one that it served.
type zoneSource struct {
	store *store.Store
	// watchDisk, if it is set, reports a sync that hangs. The zone would stand still on a node that seems well.
	watchDisk func(what string) (done func())
}

// settle returns when the zones that were read are on disk.
func (s *zoneSource) settle() error {
	if s.watchDisk != nil {
		defer s.watchDisk("make a zone durable")()
	}
	return s.store.SettleZones()
}

// Zones lists the zones that are published now.
func (s *zoneSource) Zones(context.Context) ([]dnsedge.ZoneState, error) {
	var zones []dnsedge.ZoneState
	err := s.store.View(func(tx *store.ReadTx) error {
		for _, tld := range tx.TLDs() {
			if _, found := tx.Published(tld.Name, tld.Name); !found {
				continue // it has no zone yet, though one of its name may have had serials
			}
			if state := tx.ZoneState(tld.Name); state.Publications > 0 {
				zones = append(zones, dnsedge.ZoneState{TLD: string(tld.Name), Serial: state.Serial})
			}
		}
		return nil
	})
	return zones, err
}

// Load adds every owner of the zone and every record of its NSEC3 chain, on all processors.
func (s *zoneSource) Load(ctx context.Context, tld string, newPart func() func(dnsedge.Owner) error) (serial uint32, err error) {
	name := registry.DomainName(tld)
	ranges, err := s.store.ZoneRanges(name)
	if err != nil {
		return 0, err
	}
	todo := make(chan store.ZoneRange, len(ranges))
	for _, r := range ranges {
		todo <- r
	}
	close(todo)
	err = s.store.View(func(tx *store.ReadTx) error {
		serial = tx.ZoneState(name).Serial
		group, ctx := errgroup.WithContext(ctx)
		for range min(runtime.GOMAXPROCS(0), maxLoadParts) {
			add := newPart()
			group.Go(func() (err error) {
				defer panics.Return(&err)
				for r := range todo {
					if err := loadRange(ctx, tx, name, r, add); err != nil {
						return err
					}
				}
				return nil
			})
		}
		return group.Wait()
	})
	if err == nil {
		err = s.settle()
	}
	return serial, err
}

// loadRange adds the owners of a range. Rows of an NSEC chain are in none: they only name owners that have their records already.
func loadRange(ctx context.Context, tx *store.ReadTx, tld registry.DomainName, r store.ZoneRange, add func(dnsedge.Owner) error) error {
	hashes := base32.NewEncoding("0123456789abcdefghijklmnopqrstuv").WithPadding(base32.NoPadding) // RFC 5155 section 3.3
	var name []byte
	return tx.EachInRange(r, func(owner, rrs []byte) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		if r.NSEC3 {
			name = append(append(hashes.AppendEncode(name[:0], owner), '.'), tld...)
			owner = name
		}
		return add(dnsedge.Owner{Name: string(owner), RRs: rrs, NSEC3: r.NSEC3})
	})
}

// FirstExpiry returns when the first signature of the zone ends.
func (s *zoneSource) FirstExpiry(tld string) (at time.Time, err error) {
	err = s.store.View(func(tx *store.ReadTx) error { at = tx.FirstExpiry(registry.DomainName(tld)); return nil })
	return at, err
}

// Changes returns the publications after the serial from.
func (s *zoneSource) Changes(_ context.Context, tld string, from uint32) (changes []dnsedge.Publication, ok bool, err error) {
	err = s.store.View(func(tx *store.ReadTx) error {
		number, found := tx.PublicationOf(registry.DomainName(tld), from)
		if !found {
			return nil // another beginning of the zone, or a serial that is not ours
		}
		publications, reaches := tx.Journal(registry.DomainName(tld), number)
		ok = reaches
		for _, p := range publications {
			changes = append(changes, convertPublication(p))
		}
		return nil
	})
	if err != nil || !ok {
		return nil, false, err
	}
	if err := s.settle(); err != nil {
		return nil, false, err
	}
	return changes, true, nil
}

func convertPublication(p store.Publication) dnsedge.Publication {
	out := dnsedge.Publication{Serial: p.Serial, Owners: make([]dnsedge.Owner, 0, len(p.Owners))}
	for _, o := range p.Owners {
		out.Owners = append(out.Owners, dnsedge.Owner{Name: string(o.Owner), RRs: o.RRs, NSEC3: o.NSEC3})
	}
	return out
}
