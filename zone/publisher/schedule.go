package publisher

import (
	"context"
	"sync"
	"time"

	"cadastre/registry"
)

const (
	// minInterval is the least time, under load, between two publications of a zone and between two
	// searches through all zones. An idle publisher publishes at once, and so does a publisher with
	// a backlog.
	minInterval = 50 * time.Millisecond
	// recheckInterval is how often dirty names are looked for without a signal.
	recheckInterval = time.Second
	// maxProposedSteps bounds the publications that are being proposed to the log at once. Each has
	// some 200 kB at most, so together they take a tenth of what may wait for the log, and leave
	// the rest to registrars.
	maxProposedSteps = 32
)

// schedule publishes all zones concurrently. A publication builds on the serial before it, so each
// zone has at most one publication under way, but no zone waits for another. One goroutine computes
// all publications and owns the fields.
type schedule struct {
	*Publisher
	// searchAt is the time of the next search, which looks at all zones that are neither in
	// underWay nor in followUps. searched is the time of the last search.
	searchAt, searched time.Time
	// underWay holds the zones whose step is being proposed, and when it was begun.
	underWay map[registry.DomainName]time.Time
	// followUps holds the zones that may have more to publish, and when to look.
	followUps map[registry.DomainName]time.Time

	slots     chan struct{} // one token for each step that is being proposed
	landed    chan *step
	proposers sync.WaitGroup
}

// Run publishes until ctx is done; dirty signals that names became dirty.
func (p *Publisher) Run(ctx context.Context, dirty <-chan struct{}) error {
	s := &schedule{
		Publisher: p, searchAt: time.Now(),
		underWay: make(map[registry.DomainName]time.Time), followUps: make(map[registry.DomainName]time.Time),
		slots: make(chan struct{}, maxProposedSteps), landed: make(chan *step),
	}
	p.sweeps.budget = newBudget(p.bytesPerSecond, time.Now)
	defer func() { p.sweeps.budget = nil }()
	defer p.alarms.reset()
	defer s.proposers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	timer := time.NewTimer(0)
	defer timer.Stop()
	signals := dirty
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-signals:
			s.searchAt, signals = s.searched.Add(minInterval), nil // further signals say nothing new until then
		case done := <-s.landed:
			s.land(ctx, done)
		case <-timer.C:
			if s.look(ctx, dirty) {
				signals = dirty
			}
		}
		timer.Reset(time.Until(s.next()))
	}
}

// next returns when a zone is to be looked at next.
func (s *schedule) next() time.Time {
	first := s.searchAt
	for _, at := range s.followUps {
		if at.Before(first) {
			first = at
		}
	}
	return first
}

// look begins a step for each zone whose time has come. isSearch reports whether it searched all
// zones.
func (s *schedule) look(ctx context.Context, dirty <-chan struct{}) (isSearch bool) {
	now := time.Now()
	if isSearch = !now.Before(s.searchAt); isSearch {
		s.searched, s.searchAt = now, now.Add(recheckInterval)
		select {
		case <-dirty: // this search finds those names
		default:
		}
	}
	due := make(map[registry.DomainName]bool)
	for tld, at := range s.followUps {
		if !now.Before(at) {
			due[tld] = true
			delete(s.followUps, tld)
		}
	}
	picks := func(tld registry.DomainName) bool {
		_, isUnderWay := s.underWay[tld]
		_, comesLater := s.followUps[tld]
		return due[tld] || (isSearch && !isUnderWay && !comesLater)
	}
	s.warn(ctx, s.prepare(ctx, picks, func(next *step) { s.begin(ctx, next, now) }))
	return isSearch
}

// begin proposes a step in the background.
func (s *schedule) begin(ctx context.Context, next *step, now time.Time) {
	if next.hold == nil && next.publication == nil {
		s.followUps[next.tld] = now // a sweep goes on
		return
	}
	s.underWay[next.tld] = now
	s.proposers.Go(func() {
		s.slots <- struct{}{}
		s.propose(ctx, next)
		<-s.slots
		select {
		case s.landed <- next:
		case <-ctx.Done():
		}
	})
}

// land ends a step whose proposal has returned. Searches have skipped the step's zone meanwhile, so
// land schedules another look at the zone.
func (s *schedule) land(ctx context.Context, done *step) {
	s.warn(ctx, s.conclude(done))
	if done.publication != nil || done.err == nil { // a hold that failed is left to the next search
		s.followUps[done.tld] = s.underWay[done.tld].Add(minInterval)
	}
	if done.isBehind && !done.isLost {
		s.followUps[done.tld] = time.Now()
	}
	delete(s.underWay, done.tld)
}

func (s *schedule) warn(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		s.logger.Warn("publication failed, trying again", "error", err)
	}
}
