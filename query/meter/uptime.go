package meter

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxSampleGap is the longest time between two samples for which a node counts as available: a
	// process that stood still for longer did not answer either.
	maxSampleGap = 10 * time.Second
	// maxKeptUptimes limits the periods that a node keeps while it cannot reach a leader. Periods
	// without a gap are joined, so it takes thousands of outages to reach the limit.
	maxKeptUptimes = 10_000
)

// period is a span of time in which every sample found a service available. It is zero if the last
// sample found the service unavailable.
type period struct{ from, to time.Time }

// sample extends or ends the present period of each service. With isLast it ends all of them.
func (m *Meter) sample(now time.Time, isLast bool) {
	isKept := false
	// fails only while the node shuts down
	_ = m.cfg.Viewer.View(func(tx *store.ReadTx) error { isKept = keepsRealTimes(tx); return nil })
	if m.cfg.Serves == nil || !isKept {
		return
	}
	for service := registry.ServiceDNS; service <= registry.LastService; service++ {
		p := &m.periods[service]
		isUp := !isLast && m.cfg.Serves(service)
		if gap := now.Sub(p.to); isUp && gap >= 0 && gap <= maxSampleGap {
			if p.to = now; p.to.Sub(p.from) < registry.UptimeInterval {
				continue
			}
		}
		if p.to.After(p.from) {
			m.addUptime(&fsmpb.Uptime{Service: uint32(service), FromMs: p.from.UnixMilli(), ToMs: p.to.UnixMilli()})
		}
		*p = (period{})
		if isUp {
			*p = period{now, now}
		}
	}
}

func (m *Meter) addUptime(next *fsmpb.Uptime) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.isUnsaved = true
	for i := len(m.uptimes) - 1; i >= 0; i-- {
		if last := m.uptimes[i]; last.GetService() == next.GetService() {
			if last.GetToMs() != next.GetFromMs() {
				break
			}
			// replaced and not changed, because a save may be reading the old message
			m.uptimes[i] = &fsmpb.Uptime{Service: last.GetService(), FromMs: last.GetFromMs(), ToMs: next.GetToMs()}
			return
		}
	}
	if len(m.uptimes) < maxKeptUptimes { // what is not recorded counts as an outage
		m.uptimes = append(m.uptimes, next)
	}
}
