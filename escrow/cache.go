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

// Cache keeps the totals of each TLD's latest deposit. With them a differential deposit reads only
// the objects that changed since; without, it has to read all objects to count them. The deposit is
// the same either way. A Cache is for one state, and its zero value is empty.
type Cache struct {
	mu     sync.Mutex // guards latest
	latest map[memoKey]*cachedTotals
}

type memoKey struct {
	tld           registry.DomainName
	allRegistrars bool
}

// cachedTotals is what is kept of a deposit. It never changes.
type cachedTotals struct {
	watermark time.Time
	// applied is the last entry of the state from which the deposit was written.
	applied   uint64
	rules     string
	totals    totals
	timetable *timetable
}

// isCached reports whether the deposit is one of a series. Only a walk over all objects tells
// what a deposit of the present says about those that nobody uses.
func (r *Request) isCached() bool {
	return r.Cache != nil && !r.At.IsZero() && r.scope() == ScopeWhole
}

// get returns the cachedTotals from which the totals of a deposit follow, nil if there is none.
func (m *Cache) get(c *content) *cachedTotals {
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.latest[memoKey{c.tld.Name, c.request.AllRegistrars}]
	if known == nil || known.watermark.After(c.watermark) || !known.timetable.reaches(c.watermark) {
		return nil
	}
	return known
}

// put keeps the totals of a deposit that was written, unless it has those of a later one.
func (m *Cache) put(c *content) {
	applied, _ := c.tx.Applied()
	next := &cachedTotals{watermark: c.watermark, applied: applied, rules: c.rules(), totals: c.ofObjects, timetable: c.timetable}
	key := memoKey{c.tld.Name, c.request.AllRegistrars}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.latest == nil {
		m.latest = map[memoKey]*cachedTotals{}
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
