package dnsedge

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// transferAccess holds the settings of a primary that can change while it runs.
type transferAccess struct {
	keys                   tsigKeys
	allow                  []TransferRule
	notifier               *notifier
	transfers, ofOneClient int
}

func (p *primary) newAccess(cfg TransferConfig) (*transferAccess, error) {
	keys, err := newTSIGKeys(cfg.Keys)
	if err != nil {
		return nil, err
	}
	for i := range cfg.Allow {
		if err := cfg.Allow[i].check(keys); err != nil {
			return nil, err
		}
	}
	if cfg.MaxTransfers == 0 {
		cfg.MaxTransfers = defaultTransfers
	}
	if cfg.MaxTransfersPerClient == 0 {
		cfg.MaxTransfersPerClient = defaultTransfersPerClient
	}
	if cfg.MaxTransfers < 0 || cfg.MaxTransfers > maxTransfers || cfg.MaxTransfersPerClient < 0 {
		return nil, fmt.Errorf("dns: %d transfers, %d per client: want 1 to %d", cfg.MaxTransfers, cfg.MaxTransfersPerClient, maxTransfers)
	}
	notifier, err := newNotifier(cfg.Secondaries, keys, p.log, p.panics)
	if err != nil {
		return nil, err
	}
	return &transferAccess{keys: keys, allow: cfg.Allow, notifier: notifier, transfers: cfg.MaxTransfers, ofOneClient: cfg.MaxTransfersPerClient}, nil
}

// setAccess makes the settings apply from the next query on. Transfers that are under way continue.
func (p *primary) setAccess(next *transferAccess) {
	next.notifier.takeOver(p.access.Load().notifier)
	p.slots.bound(next.transfers, next.ofOneClient)
	p.access.Store(next)
	select {
	case p.changed <- struct{}{}:
	default:
	}
}

// takeOver carries over from the old notifier the state of the secondaries whose configuration has
// not changed.
func (n *notifier) takeOver(old *notifier) {
	for i, f := range n.followers {
		same := func(o *follower) bool {
			return o.Name == f.Name && o.Address == f.Address && slices.Equal(o.Zones, f.Zones) && o.key.isSame(f.key) &&
				o.Role == f.Role && o.Source == f.Source
		}
		if at := slices.IndexFunc(old.followers, same); at >= 0 {
			n.followers[i] = old.followers[at]
			old.followers = slices.Delete(slices.Clone(old.followers), at, at+1) // two may be alike
		}
	}
}

func (k *tsigKey) isSame(other *tsigKey) bool {
	if k == nil || other == nil {
		return k == other
	}
	return k.name == other.name && k.algorithm == other.algorithm && k.secret == other.secret
}

// notifySecondaries notifies the current secondaries of new serials until the context is done.
func (p *primary) notifySecondaries(ctx context.Context) {
	for ctx.Err() == nil {
		running, stop := context.WithCancel(ctx)
		stopped := make(chan struct{})
		go func() {
			defer close(stopped)
			p.access.Load().notifier.run(running)
		}()
		select {
		case <-ctx.Done():
		case <-p.changed:
		}
		stop()
		<-stopped
	}
}

// recordSerials tells the notifier, which keeps track of the secondaries, which serials are being
// served.
func (s *Server) recordSerials() {
	if s.primary == nil {
		return
	}
	s.noting.Lock() // an older view must not come after a newer one
	defer s.noting.Unlock()
	if view := s.view.Load(); view != nil {
		s.primary.access.Load().notifier.published(view)
	}
}

func (s *Server) setLimiter(next *limiter) {
	if next != nil {
		next.limited = &s.limited
	}
	s.limiter.Store(next)
}

func (l *limiter) isSame(other *limiter) bool {
	if l == nil || other == nil {
		return l == other
	}
	return l.intervalMicros == other.intervalMicros && l.burstMicros == other.burstMicros && l.slip == other.slip && slices.Equal(l.exempt, other.exempt)
}

// Prepare validates a new rate limit and new transfer settings for a running server. The source and
// the timeout of transfers cannot be changed. Prepare itself changes nothing: the returned apply
// puts the settings into effect, and cannot fail. Call both from one goroutine.
func (s *Server) Prepare(limit RateLimit, transfers TransferConfig) (apply func(), err error) {
	if s.primary == nil {
		return nil, errors.New("dns: the server was made without transfers")
	}
	limiter, err := newLimiter(limit, time.Now())
	if err != nil {
		return nil, err
	}
	access, err := s.primary.newAccess(transfers)
	if err != nil {
		return nil, err
	}
	return func() {
		if !limiter.isSame(s.limiter.Load()) { // an unchanged limiter is kept, so that clients keep their counts
			s.setLimiter(limiter)
		}
		s.primary.setAccess(access)
		s.recordSerials()
	}, nil
}
