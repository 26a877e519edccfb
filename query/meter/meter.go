// Package meter counts the queries and commands that one node answers, by month and TLD, and keeps
// the counts until the replicated state has them. The counts are offered to the state machine in
// numbered batches. A batch is on disk before it is offered, and is offered until the state has its
// number. So nothing is counted twice, and a node that is killed loses at most its last second. The
// same batches carry how long answers took (timing.go) and when the node offered its services
// (uptime.go).
//
// Start with meter.go.
package meter

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// saveInterval is how often counts go to disk.
	saveInterval = time.Second
	// manualInterval is how often the current month is checked under a manual clock, which may jump
	// at any time.
	manualInterval = 50 * time.Millisecond
)

type viewer interface {
	View(fn func(tx *store.ReadTx) error) error
}

// Config holds the dependencies and settings of a Meter.
type Config struct {
	NodeID string
	// Dir is the directory for the file of counts.
	Dir    string
	Viewer viewer
	// Drain calls add with the counts that a service has kept by itself, and resets them. It is for
	// a service that has no time to call the Meter for each query.
	Drain func(add func(tld string, activity registry.Activity, count uint64))
	// Serves reports whether the node offers a service now.
	Serves func(registry.Service) bool
	Logger *slog.Logger
}

// subject is the key of a count. It holds only TLDs and registrars that exist in the state, so that
// no client can inflate the number of keys.
type subject struct {
	month    report.Month
	tld      registry.DomainName
	activity registry.Activity
	by       registry.RegistrarID
}

// Meter holds a node's counts. It is safe for concurrent use. A nil Meter counts nothing.
type Meter struct {
	cfg Config

	saving sync.Mutex // locked before mu, and held while waiting for the disk
	batch  *fsmpb.ActivityBatch
	// month is the month at the last call of Config.Drain. The counts of the next call belong to
	// this month.
	month report.Month

	timings [registry.Timings][registry.TimingClasses]atomic.Uint64
	// periods has the current period of availability of each service. Only Run uses it.
	periods [registry.LastService + 1]period

	mu        sync.Mutex
	open      map[subject]uint64 // the counts that are in no batch yet
	uptimes   []*fsmpb.Uptime    // the uptimes that are in no batch yet
	isUnsaved bool
}

// Open returns a meter with the counts that the node had saved when it last stopped.
func Open(cfg Config) *Meter {
	m := &Meter{cfg: cfg, open: map[subject]uint64{}}
	if err := m.load(); err != nil { // lost counts are no reason not to start the node
		cfg.Logger.Error("the last counts of queries and commands are lost", "error", err)
	}
	return m
}

// Count counts a request about domains once for each TLD that the domains are under. A request that
// names no domain counts for all TLDs. by is the registrar that asks, if any; it is recorded only
// for creates.
func (m *Meter) Count(activity registry.Activity, by registry.RegistrarID, domains ...string) {
	if activity != registry.ActivityDomainCreate {
		by = ""
	}
	m.count(subject{activity: activity, by: by}, domains, len(domains) == 0)
}

// CountShared is like Count, for names such as those of hosts. If none of the names is under a TLD
// of the registry, the request counts for all TLDs.
func (m *Meter) CountShared(activity registry.Activity, names ...string) {
	m.count(subject{activity: activity}, names, true)
}

func (m *Meter) count(s subject, names []string, isShared bool) {
	if m == nil {
		return
	}
	_ = m.cfg.Viewer.View(func(tx *store.ReadTx) error { // fails only while the node shuts down
		tlds := make([]registry.DomainName, 0, 4)
		for _, name := range names {
			if tld := nearestTLD(tx, name); tld != "" && !slices.Contains(tlds, tld) {
				tlds = append(tlds, tld)
			}
		}
		if len(tlds) == 0 && isShared {
			tlds = append(tlds, "")
		}
		s.month = presentMonth(tx)
		for _, s.tld = range tlds {
			m.add(s, 1)
		}
		return nil
	})
}

func (m *Meter) add(s subject, count uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.open[s] += count
	m.isUnsaved = true
}

// nearestTLD returns the registry's nearest TLD above a name, or "" if there is none. The name is
// as a client wrote it, and need not be valid.
func nearestTLD(tx *store.ReadTx, name string) (nearest registry.DomainName) {
	name = strings.ToLower(strings.TrimSuffix(name, "."))
	if strings.ContainsFunc(name, func(r rune) bool { return r > '~' }) {
		if ascii, err := registry.ParseTypedName(name); err == nil {
			name = string(ascii)
		}
	}
	for _, tld := range tx.TLDs() {
		if below, is := strings.CutSuffix(name, string(tld.Name)); is && strings.HasSuffix(below, ".") && len(tld.Name) > len(nearest) {
			nearest = tld.Name
		}
	}
	return nearest
}

// presentMonth returns the month in which to count a request. Unless the clock is manual, it goes
// by this machine's clock, because registry time stands still on a node that is cut off from the
// cluster and keeps answering.
func presentMonth(tx *store.ReadTx) report.Month {
	if tx.ClockMode() == registry.ClockManual {
		return report.MonthOf(tx.ClockGoal())
	}
	return report.MonthOf(time.Now())
}

// drain takes over the counts of Config.Drain and returns when to do so again.
func (m *Meter) drain() (after time.Duration) {
	m.saving.Lock()
	defer m.saving.Unlock()
	month := m.month
	after = saveInterval
	keepsTimings := false
	_ = m.cfg.Viewer.View(func(tx *store.ReadTx) error { // fails only while the node shuts down
		m.month = presentMonth(tx)
		if tx.ClockMode() != registry.ClockSystem {
			after = manualInterval
		}
		keepsTimings = tx.FeatureLevel() >= registry.LevelServiceLevels
		return nil
	})
	if month == 0 {
		month = m.month
	}
	m.drainTimings(month, keepsTimings)
	m.cfg.Drain(func(tld string, activity registry.Activity, count uint64) {
		m.add(subject{month: month, tld: registry.DomainName(tld), activity: activity}, count)
	})
	return after
}

// Run saves the counts to disk regularly until ctx is done, and then one last time.
func (m *Meter) Run(ctx context.Context) error {
	var savedAt time.Time
	for hasFailed := false; ; {
		isLast := ctx.Err() != nil
		after := m.drain()
		m.sample(time.Now(), isLast)
		if isLast || time.Since(savedAt) >= saveInterval {
			m.saving.Lock()
			err := m.save()
			m.saving.Unlock()
			if err != nil && !hasFailed {
				m.cfg.Logger.Warn("counts of queries and commands stay in memory", "error", err)
			}
			savedAt = time.Now()
			hasFailed = err != nil
		}
		if isLast {
			return nil //nolint:nilerr // the end of ctx is how this is meant to end
		}
		_ = pause.For(ctx, after) // the loop sees the end of ctx
	}
}
