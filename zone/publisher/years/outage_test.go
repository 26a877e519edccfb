package years_test

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/miekg/dns"

	"cadastre/dnsedge"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/caches"
)

// source shows the published zones to a server.
type source struct{ w *world }

func (s *source) Zones(context.Context) (list []dnsedge.ZoneState, err error) {
	err = s.w.state.View(func(tx *store.ReadTx) error {
		for _, tld := range tx.TLDs() {
			list = append(list, dnsedge.ZoneState{TLD: string(tld.Name), Serial: tx.ZoneState(tld.Name).Serial})
		}
		return nil
	})
	return list, err
}

func (s *source) Load(_ context.Context, tld string, newPart func() func(dnsedge.Owner) error) (serial uint32, err error) {
	fn := newPart()
	failed := s.w.state.View(func(tx *store.ReadTx) error {
		name := registry.DomainName(tld)
		serial = tx.ZoneState(name).Serial
		tx.EachPublished(name, func(o store.OwnerRecords) bool {
			err = fn(dnsedge.Owner{Name: string(o.Owner), RRs: o.RRs})
			return err == nil
		})
		tx.EachNSEC3(name, func(rrs []byte) bool {
			var owner string
			if owner, _, err = dns.UnpackDomainName(rrs, 0); err == nil {
				err = fn(dnsedge.Owner{Name: lower(owner[:len(owner)-1]), RRs: rrs, NSEC3: true})
			}
			return err == nil
		})
		return err
	})
	return serial, failed
}

func (s *source) Changes(context.Context, string, uint32) ([]dnsedge.Publication, bool, error) {
	return nil, false, nil
}

func (s *source) FirstExpiry(tld string) (at time.Time, err error) {
	err = s.w.state.View(func(tx *store.ReadTx) error { at = tx.FirstExpiry(registry.DomainName(tld)); return nil })
	return at, err
}

// serve runs a name server on a port of this machine while fn is under way.
func (w *world) serve(fn func(server *dnsedge.Server)) { w.serveWith(nil, fn) }

// serveWith is serve with secondaries.
func (w *world) serveWith(transfers *dnsedge.TransferConfig, fn func(server *dnsedge.Server)) {
	server, err := dnsedge.New(dnsedge.Config{
		Listen: []string{"127.0.0.1:0"}, Workers: 1, Source: &source{w: w}, Published: w.news, Logger: slog.New(slog.DiscardHandler), Transfers: transfers,
	})
	if err == nil {
		err = server.Listen(background())
	}
	if err != nil {
		w.fail("start a name server: %v", err)
	}
	ctx, cancel := context.WithCancel(background())
	done := make(chan error, 1)
	go func() { done <- server.Run(ctx) }()
	defer func() {
		cancel()
		if err := <-done; err != nil {
			w.fail("the name server: %v", err)
		}
	}()
	<-server.Loaded()
	fn(server)
}

// hasEnded reports whether the zone shows a signature that has ended.
func (z *zone) hasEnded() bool {
	now := uint32(z.w.at.Unix())
	for _, owners := range []map[string][]caches.Record{z.Owners, z.Hashed} {
		for _, records := range owners {
			if slices.ContainsFunc(records, func(r caches.Record) bool {
				sig, ok := r.RR.(*dns.RRSIG)
				return ok && int32(sig.Expiration-now) <= 0
			}) {
				return true
			}
		}
	}
	return false
}

// warns sees that a server calls itself unfit while a signature of any zone has ended.
func (w *world) warns() {
	if !slices.ContainsFunc(w.zones, (*zone).hasEnded) {
		return
	}
	w.serve(func(server *dnsedge.Server) {
		if len(server.Unfit(w.at)) == 0 {
			w.fail("signatures have ended, but /dnsz calls the server fit")
		}
	})
}

// outage leaves the cluster without a leader for days, in which servers go on answering.
func (w *world) outage() {
	days := 1 + w.random.IntN(pick(w, []int{6, 50, 200}))
	w.note("no leader for %d days", days)
	for range days {
		w.at = w.at.Add(day)
		if w.chance(5) {
			w.warns()
		}
	}
	w.elect()
	w.recovers = true // until all is renewed, each publication is watched
}
