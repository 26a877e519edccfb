package meter

import (
	"context"
	"time"

	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/store"
)

// probeInterval is the interval in which at most one change is picked, to time how long it takes to
// reach the zone.
const probeInterval = time.Second

// Time records how long an answer took.
func (m *Meter) Time(timing registry.Timing, took time.Duration) {
	if m != nil {
		m.timings[timing][registry.TimingClass(took)].Add(1)
	}
}

// drainTimings moves what Time has recorded into the counts of the month. If isKept is false, as at
// older feature levels, it discards the timings.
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

// probe is a change that is being timed, and that waits for its publication in a zone.
type probe struct {
	index uint64
	at    time.Time
	// publications is the number of publications that the zone had when the probe began. It is
	// needed because a name that changes again while it waits looks younger than the probe,
	// although nothing was published.
	publications uint64
}

// isPublished reports whether the zone has the change.
func (p probe) isPublished(tx *store.ReadTx, tld registry.DomainName) bool {
	oldest, isBehind := tx.OldestDirty(tld)
	return !isBehind || (oldest > p.index && tx.ZoneState(tld).Publications > p.publications)
}

// probes holds the probes of each zone, oldest first. No probe is kept for longer than the highest
// bound of the timing classes, so a zone has a few thousand at most.
type probes map[registry.DomainName][]probe

// TimeUpdates measures how long changes take to reach this node and its zones, until ctx is done.
// dirty signals that names have changed and await publication, and published that a publication was
// applied. New changes are picked while earlier ones still wait, so that a zone that stalls gets as
// many samples as a zone that does not.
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
				case <-dirty: // drop this signal: it is from the past second, and its exact time is not known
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
	_ = m.cfg.Viewer.View(func(tx *store.ReadTx) error { // fails only while the node shuts down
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
