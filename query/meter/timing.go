package meter

import (
	"context"
	"time"

	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

// probeInterval is how often at most a change is picked whose way into the zone is timed.
const probeInterval = time.Second

// Time counts how long an answer took.
func (m *Meter) Time(timing registry.Timing, took time.Duration) {
	if m != nil {
		m.timings[timing][registry.TimingClass(took)].Add(1)
	}
}

// drainTimings takes over what Time has counted. Older feature levels keep no timings.
func (m *Meter) drainTimings(month report.Month, isKept bool) {
	for timing := range m.timings {
		for class := range m.timings[timing] {
			if count := m.timings[timing][class].Swap(0); count > 0 && isKept {
				m.add(subject{month: month, activity: registry.Timing(timing).Activity(class)}, count)
			}
		}
	}
}

// keepsRealTimes reports whether the state records what is measured against this machine's clock.
func keepsRealTimes(tx *store.ReadTx) bool {
	return tx.FeatureLevel() >= registry.LevelServiceLevels && tx.ClockMode() == registry.ClockSystem
}

// probe is a change that waits for its publication.
type probe struct {
	index uint64
	at    time.Time
	// publications is how many the zone has had. A name that changes again while it waits looks
	// younger than the probe, although nothing was published.
	publications uint64
}

// isPublished reports whether the zone has the change.
func (p probe) isPublished(tx *store.ReadTx, tld registry.DomainName) bool {
	oldest, isBehind := tx.OldestDirty(tld)
	return !isBehind || oldest > p.index && tx.ZoneState(tld).Publications > p.publications
}

// probes holds those of each zone, oldest first. None is kept beyond the last bound of the classes,
// so a zone has a few thousand at most.
type probes map[registry.DomainName][]probe

// TimeUpdates times the way of changes to this node and into its zones, until ctx is done. The
// channels signal that names became dirty and that a publication was applied. New changes are picked
// while earlier ones wait, so that a zone that stalls weighs as much as one that does not.
func (m *Meter) TimeUpdates(ctx context.Context, dirty, published <-chan struct{}) {
	waiting := probes{}
	changes := dirty
	ticker := time.NewTicker(probeInterval)
	defer ticker.Stop()
	for {
		isChanged := false
		select {
		case <-ctx.Done():
			return
		case <-changes:
			isChanged = true
			changes = nil
		case <-published:
		case <-ticker.C:
			if changes == nil {
				select {
				case <-dirty: // it is of the past second, and its time is not known
				default:
				}
			}
			changes = dirty
		}
		if isChanged || len(waiting) > 0 {
			m.probe(waiting, isChanged, time.Now())
		}
	}
}

// probe counts the probes whose changes are published, and starts new ones if there was a change.
func (m *Meter) probe(waiting probes, isChanged bool, now time.Time) {
	_ = m.cfg.Viewer.View(func(tx *store.ReadTx) error { // fails only while the node ends
		if !keepsRealTimes(tx) {
			return nil
		}
		count := func(tld registry.DomainName, timing registry.Timing, took time.Duration) {
			m.add(subject{month: report.MonthOf(now), tld: tld, activity: timing.Activity(registry.TimingClass(took))}, 1)
		}
		for tld, list := range waiting {
			for len(list) > 0 && (list[0].isPublished(tx, tld) || registry.TimingClass(now.Sub(list[0].at)) == registry.TimingClasses-1) {
				count(tld, registry.TimingZoneUpdate, now.Sub(list[0].at))
				list = list[1:]
			}
			waiting[tld] = list
			if len(list) == 0 {
				delete(waiting, tld)
			}
		}
		if !isChanged {
			return nil
		}
		count("", registry.TimingDataUpdate, now.Sub(tx.Now()))
		index, _ := tx.Applied()
		for _, tld := range tx.TLDs() {
			if _, isBehind := tx.OldestDirty(tld.Name); isBehind {
				waiting[tld.Name] = append(waiting[tld.Name], probe{index, tx.Now(), tx.ZoneState(tld.Name).Publications})
			}
		}
		return nil
	})
}
