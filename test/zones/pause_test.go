package zones

import (
	"maps"
	"slices"
	"time"
)

// maxMissing is max_removed_delegations.
const maxMissing = 4

// pause is the model of which names a zone delegates. It counts the names that the zone had an hour ago and
// would lack now. A removal that takes the count over the limit is withheld, until the count is within it again.
type pause struct {
	// delegated is by EPP. The zone has these and the withheld ones.
	delegated, withheld map[string]bool
	// uncounted names were new when they left, were held by staff, or left during a release.
	uncounted     map[string]bool
	past          []moment
	releasedUntil time.Time
}

// moment has the names of the zone from a time on.
type moment struct {
	from  time.Time
	names map[string]bool
}

func newPause() pause {
	return pause{delegated: map[string]bool{}, withheld: map[string]bool{}, uncounted: map[string]bool{}}
}

func (p *pause) copy() pause {
	return pause{maps.Clone(p.delegated), maps.Clone(p.withheld), maps.Clone(p.uncounted), slices.Clone(p.past), p.releasedUntil}
}

func (p *pause) record(now time.Time) {
	all := maps.Clone(p.delegated)
	maps.Copy(all, p.withheld)
	p.past = append(p.past, moment{now, all})
}

func (p *pause) anHourBefore(now time.Time) map[string]bool {
	for _, m := range slices.Backward(p.past) {
		if now.Sub(m.from) >= time.Hour {
			return m.names
		}
	}
	return nil
}

func (p *pause) countMissing(now time.Time) int {
	count := len(p.withheld)
	for name := range p.anHourBefore(now) {
		if !p.delegated[name] && !p.withheld[name] && !p.uncounted[name] {
			count++
		}
	}
	return count
}

func (p *pause) change(name string, d domain, now time.Time) {
	switch {
	case d.isDelegated():
		p.delegated[name] = true
		delete(p.withheld, name)
		delete(p.uncounted, name)
	case d.has("serverHold"), p.delegated[name] && (!p.anHourBefore(now)[name] || now.Before(p.releasedUntil)):
		p.uncounted[name] = true
		delete(p.delegated, name)
		delete(p.withheld, name)
	case p.delegated[name]:
		if delete(p.delegated, name); p.countMissing(now) > maxMissing {
			p.withheld[name] = true
		}
	}
	p.record(now)
}

func (p *pause) mayEnd(now time.Time) bool {
	return len(p.withheld) > 0 && p.countMissing(now) <= maxMissing
}

func (p *pause) end(now time.Time) {
	clear(p.withheld)
	p.record(now)
}

func (p *pause) release(now time.Time) {
	maps.Copy(p.uncounted, p.withheld)
	p.releasedUntil = now.Add(time.Hour)
	p.end(now)
}
