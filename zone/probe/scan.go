package probe

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// A round is one walk over all names, which serves one stretch of the schedule. minRound and
	// maxRound bound the length of that stretch. A node that is killed repeats one round when it is
	// back.
	minRound = 10 * time.Minute
	maxRound = time.Hour
	// clockGap is how often the scan checks whether a round is due.
	clockGap = 500 * time.Millisecond
	// namesPerView bounds the names for which one view of the state is held.
	namesPerView = 4096
	// maxWorkers bounds the visits under way. requestWorkers are reserved for requested visits, so
	// that a request never waits for a round.
	maxWorkers     = 256
	requestWorkers = 16
	// visitTimeout bounds one job's work for one domain.
	visitTimeout = 30 * time.Minute
	// liveCacheTime is for how long the list of nodes with a prober is used before they are asked again.
	liveCacheTime = 5 * time.Second
	// scanFile has the registry time up to which this node has done its part of the schedule.
	scanFile = "prober-scan.json"
)

// Visit is one occasion on which the jobs look at a domain. Every domain gets one visit each day,
// on one of the nodes with a prober.
type Visit struct {
	TLD    *registry.TLD
	Domain *registry.Domain
	// Now is registry time.
	Now time.Time
	// IsWeekly is set for one in seven daily visits. IsRequested is set for a visit that was
	// requested out of turn.
	IsWeekly, IsRequested bool
}

// Job is periodic work for domains.
type Job interface {
	// Plan returns the work for a visit, or nil if there is none. It is called for domains in any
	// state, and from many goroutines. The work runs after the view has ended. A visit can happen
	// twice, even on two nodes at once, so a command that the work commits must say on which state
	// it is based.
	Plan(tx *store.ReadTx, v *Visit) (work func(context.Context))
}

// Run visits this node's share of the domains, and those that are requested, until ctx ends.
func (p *Prober) Run(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	var workers sync.WaitGroup
	defer workers.Wait()
	defer cancel()
	for range requestWorkers {
		workers.Go(func() { p.serveRequests(ctx) })
	}
	for through := p.resume(); pause.For(ctx, clockGap) == nil; {
		through = p.catchUp(ctx, through)
	}
}

// resume reads the prober's files, and returns the time up to which this node had done the
// schedule.
func (p *Prober) resume() (through time.Time) {
	p.health.load()
	p.load(scanFile, &through)
	return through
}

func (p *Prober) serveRequests(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case name := <-p.requests:
			p.mu.Lock()
			p.places.Release(p.requested[name])
			delete(p.requested, name)
			p.mu.Unlock()
			p.visit(ctx, name, Visit{IsRequested: true})
		}
	}
}

// catchUp does the rounds that are due since through, and returns the time up to which the schedule
// is done.
func (p *Prober) catchUp(ctx context.Context, through time.Time) time.Time {
	for savedAt := time.Now(); ; {
		now, hasWork, err := p.look()
		switch {
		case err != nil || now.IsZero(): // the state is being replaced, or has not arrived
			return through
		case !hasWork:
			p.lag.Store(0)
			return now
		case through.IsZero() || through.After(now):
			p.save(scanFile, now)
			return now
		case now.Sub(through) > week: // every domain has its weekly turn within one week
			through = now.Add(-week)
		}
		p.lag.Store(int64(max(now.Sub(through)-minRound, 0)))
		if now.Sub(through) < minRound {
			return through
		}
		until := through.Add(min(now.Sub(through), maxRound))
		if p.round(ctx, through, until, now) != nil {
			return through
		}
		if through = until; now.Sub(through) < minRound || time.Since(savedAt) > time.Second {
			p.health.save(now)
			p.save(scanFile, through)
			savedAt = time.Now()
		}
	}
}

// look returns registry time, and whether any domain can need a visit.
func (p *Prober) look() (now time.Time, hasWork bool, err error) {
	err = p.State.View(func(tx *store.ReadTx) error {
		now = tx.Now()
		if hasWork = slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return !tld.Policy.Automation.IsOff() }); !hasWork {
			// After the tests were switched off, visits still have to clear away the records that
			// the tests left.
			tx.EachFailing("", "", "", func(*registry.FailingDelegation) bool { hasWork = true; return false })
			tx.EachFailingNotice(func(registry.DomainName) bool { hasWork = true; return false })
		}
		return nil
	})
	return now, hasWork, err
}

// turn is a domain whose turn falls into a round.
type turn struct {
	name     registry.DomainName
	isWeekly bool
}

// round visits this node's domains whose turn came after from and up to until. It returns an error
// if it has to be done again.
func (p *Prober) round(ctx context.Context, from, until, now time.Time) error {
	var visits sync.WaitGroup
	defer visits.Wait()
	places := make(chan struct{}, min(p.Client.limiter.perSecond/2, maxWorkers))
	for after, isEnd := registry.DomainName(""), false; !isEnd && ctx.Err() == nil; {
		var turns []turn
		seen := 0
		err := p.State.View(func(tx *store.ReadTx) error {
			tx.EachDomainFrom("", string(after), func(name registry.DomainName) bool {
				// A daily turn that lies more than a day back has been overtaken by the next.
				if at, isWeekly := lastTurn(name, until); at.After(from) && (isWeekly || now.Sub(at) < day) {
					turns = append(turns, turn{name, isWeekly})
				}
				after = name
				seen = seen + 1
				return seen < namesPerView
			})
			return nil
		})
		if err != nil {
			return err
		}
		for _, t := range turns {
			if ownerOf(t.name, p.liveNodes(ctx)) == p.NodeID && ctx.Err() == nil {
				places <- struct{}{}
				visits.Go(func() {
					defer func() { <-places }()
					p.visit(ctx, t.name, Visit{IsWeekly: t.isWeekly})
				})
			}
		}
		isEnd = seen < namesPerView
	}
	visits.Wait()
	return ctx.Err()
}

// liveNodes returns the nodes that have a prober, as of a few seconds ago.
func (p *Prober) liveNodes(ctx context.Context) []string {
	p.mu.Lock()
	live := p.live
	isOld := time.Since(p.liveAt) > liveCacheTime
	if isOld && live != nil {
		p.liveAt = time.Now() // others go on with the old list meanwhile
	}
	p.mu.Unlock()
	if !isOld {
		return live
	}
	live = p.Peers.Live(ctx)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.live = live
	p.liveAt = time.Now()
	return live
}

// visit has each job plan and do its work for a domain.
func (p *Prober) visit(ctx context.Context, name registry.DomainName, v Visit) {
	var err error
	defer p.Panics.Catch(&err, "part", "prober", "domain", name)
	var planned []func(context.Context)
	err = p.State.View(func(tx *store.ReadTx) error {
		var found bool
		if v.Domain, found = tx.Domain(name); found {
			v.TLD, found = tx.TLD(v.Domain.TLD)
		}
		v.Now = tx.Now()
		for i := 0; found && !v.TLD.IsFollowing() && i < len(p.jobs); i++ {
			if work := p.jobs[i].Plan(tx, &v); work != nil {
				planned = append(planned, work)
			}
		}
		return nil
	})
	// The weekly test is first among the jobs and goes last, since nobody waits for it.
	for _, work := range slices.Backward(planned) {
		ctx, cancel := context.WithTimeout(ctx, visitTimeout)
		work(ctx)
		cancel()
		p.visits.Add(1)
	}
}

// load reads one of the prober's files, if it is there.
func (p *Prober) load(file string, value any) {
	content, err := os.ReadFile(filepath.Join(p.Dir, file))
	if err == nil {
		err = json.Unmarshal(content, value)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		p.Log.Warn("the prober cannot read its notes and begins afresh", "file", file, "error", err)
	}
}

// save replaces one of the prober's files. It does not sync the file, because losing it in a power
// cut is not worth a wait for the disk.
func (p *Prober) save(file string, value any) {
	path := filepath.Join(p.Dir, file)
	content, err := json.Marshal(value)
	if err == nil {
		err = os.WriteFile(path+".new", content, 0o600)
	}
	if err == nil {
		err = os.Rename(path+".new", path)
	}
	if err != nil {
		p.Log.Warn("the prober cannot save its notes and will repeat work after a restart", "file", file, "error", err)
	}
}
