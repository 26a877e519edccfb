package escrow

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// Memory keeps the totals of each TLD's latest deposit. With them a differential deposit reads only
// the objects that changed since; without, it has to read all objects to count them. The deposit is
// the same either way. A Memory is for one state, and its zero value is empty.
type Memory struct {
	mu     sync.Mutex // guards latest
	latest map[memoKey]*memo
}

type memoKey struct {
	tld           registry.DomainName
	allRegistrars bool
}

// memo is what is kept of a deposit. It never changes.
type memo struct {
	watermark time.Time
	// applied is the last entry of the state from which the deposit was written.
	applied   uint64
	rules     string
	totals    totals
	timetable *timetable
}

// isRemembered reports whether the deposit is one of a series. Only a walk over all objects tells
// what a deposit of the present says about those that nobody uses.
func (r *Request) isRemembered() bool {
	return r.Memory != nil && !r.At.IsZero() && r.scope() == ScopeWhole
}

// recall returns the memo from which the totals of a deposit follow, nil if there is none.
func (m *Memory) recall(c *content) *memo {
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.latest[memoKey{c.tld.Name, c.request.AllRegistrars}]
	if known == nil || known.watermark.After(c.watermark) || !known.timetable.reaches(c.watermark) {
		return nil
	}
	return known
}

// remember keeps the totals of a deposit that was written, unless it has those of a later one.
func (m *Memory) remember(c *content) {
	applied, _ := c.tx.Applied()
	next := &memo{watermark: c.watermark, applied: applied, rules: c.rules(), totals: c.ofObjects, timetable: c.timetable}
	key := memoKey{c.tld.Name, c.request.AllRegistrars}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.latest == nil {
		m.latest = map[memoKey]*memo{}
	}
	if known := m.latest[key]; known == nil || !known.watermark.After(next.watermark) {
		m.latest[key] = next
	}
}

// rules describes all that decides how a domain, host or contact is deposited, apart from the objects
// themselves and the time. When that changes, any object may.
func (c *content) rules() string {
	var text strings.Builder
	p := &c.tld.Policy
	fmt.Fprintln(&text, c.tld.ROID, p.HostAttributes, p.DataModel, p.ROIDSuffix, c.isOnly)
	for _, id := range slices.Sorted(maps.Keys(c.registrars)) {
		if c.takesPart(id) {
			fmt.Fprintln(&text, id, policy.IsThin(c.tld, c.registrars[id]))
		}
	}
	return text.String()
}
