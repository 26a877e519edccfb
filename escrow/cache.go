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

// Cache keeps the totals of each TLD's latest deposit. With these totals, a differential deposit
// reads only the objects that have changed since. Without them, it has to read all objects to count
// them. The deposit is the same either way. A Cache must be used with only one state, and its zero
// value is empty.
type Cache struct {
	mu     sync.Mutex // guards latest
	latest map[memoKey]*cachedTotals
}

type memoKey struct {
	tld           registry.DomainName
	allRegistrars bool
}

// cachedTotals is what the Cache keeps of one deposit. It is never modified.
type cachedTotals struct {
	watermark time.Time
	// applied is the index of the last log entry in the state from which the deposit was written.
	applied   uint64
	rules     string
	totals    totals
	timetable *timetable
}

// isCached reports whether the deposit uses the Cache. That requires a deposit of the whole TLD as
// of a midnight. A deposit of the present also reports on the objects that no domain uses, and only
// a walk over all objects finds those.
func (r *Request) isCached() bool {
	return r.Cache != nil && !r.At.IsZero() && r.scope() == ScopeWhole
}

// get returns the cached totals from which the totals of the deposit c can be derived, or nil if
// there are none.
func (m *Cache) get(c *content) *cachedTotals {
	m.mu.Lock()
	defer m.mu.Unlock()
	known := m.latest[memoKey{c.tld.Name, c.request.AllRegistrars}]
	if known == nil || known.watermark.After(c.watermark) || !known.timetable.reaches(c.watermark) {
		return nil
	}
	return known
}

// put stores the totals of a deposit that was written, unless the cache has those of a later
// deposit.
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

// rules returns a text that describes all settings which decide how a domain, host or contact is
// deposited, apart from the objects themselves and the time. If the text changes, the deposited
// form of any object may have changed.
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
