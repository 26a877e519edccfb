package escrow

import (
	"bytes"
	"iter"
	"maps"
	"math"
	"slices"
	"time"

	"cadastre/registry"
)

const (
	// maxTimetableBytes limits the size of a timetable. It is enough for ten million names of which
	// one in eight is in a grace period.
	maxTimetableBytes = 32 << 20
	// everyDay is the day under which a redirected domain is listed, and matches all days. Such a
	// domain is always read, because the stand-ins depend on all redirected domains.
	everyDay = math.MinInt64
	// endOfKey terminates a key. It occurs in no name and no id.
	endOfKey = "\x00"
)

// timetable lists, by day, the objects whose deposited form changes without a new version, because
// a grace period or a transfer code ends. The state has no index of these objects. A nil timetable
// records nothing.
type timetable struct {
	// keys has the keys of each day's objects, concatenated, each followed by endOfKey.
	keys map[int64][]byte
	size int
	// The days from first up to but excluding end are complete. When the timetable is full, the
	// latest days are dropped.
	first, end int64
}

// dayOf returns the number of the day whose differential deposit shows what happens at the instant.
// A midnight belongs to the day that ends with it.
func dayOf(at time.Time) int64 {
	const secondsPerDay = 24 * 60 * 60
	return at.Add(-time.Nanosecond).Unix() / secondsPerDay
}

// newTimetable returns an empty timetable. Its first day is the day that ends at the watermark, so
// that it also serves other deposits of that day.
func newTimetable(watermark time.Time) *timetable {
	return &timetable{keys: map[int64][]byte{}, first: dayOf(watermark), end: math.MaxInt64}
}

func (t *timetable) noteDomain(d *registry.Domain) {
	if t == nil {
		return
	}
	if d.Redirect != nil {
		t.add(everyDay, domainKey, string(d.Name))
		return
	}
	for _, g := range d.Graces {
		t.add(dayOf(g.EndsAt), domainKey, string(d.Name))
	}
	if at := d.AuthInfo.ExpiresAt; !at.IsZero() {
		t.add(dayOf(at), domainKey, string(d.Name))
	}
}

func (t *timetable) noteContact(c *registry.Contact) {
	if at := c.AuthInfo.ExpiresAt; t != nil && !at.IsZero() {
		t.add(dayOf(at), contactKey, c.ID.Key())
	}
}

func (t *timetable) add(day int64, prefix, name string) {
	if (day < t.first && day != everyDay) || day >= t.end {
		return
	}
	t.keys[day] = append(append(append(t.keys[day], prefix...), name...), endOfKey...)
	for t.size += len(prefix) + len(name) + len(endOfKey); t.size > maxTimetableBytes; {
		t.end = slices.Max(slices.Collect(maps.Keys(t.keys)))
		t.size -= len(t.keys[t.end])
		delete(t.keys, t.end)
	}
}

func (t *timetable) reaches(watermark time.Time) bool { return dayOf(watermark) < t.end }

// between yields the keys that are listed for the days from one midnight to another, and those
// listed for everyDay.
func (t *timetable) between(from, to time.Time) iter.Seq[string] {
	return func(yield func(string) bool) {
		for day, key := range t.all {
			if (day == everyDay || (day > dayOf(from) && day <= dayOf(to))) && !yield(string(key)) {
				return
			}
		}
	}
}

func (t *timetable) all(yield func(day int64, key []byte) bool) {
	for day, keys := range t.keys {
		for key := range bytes.SplitSeq(keys[:len(keys)-len(endOfKey)], []byte(endOfKey)) {
			if !yield(day, key) {
				return
			}
		}
	}
}

// without returns a copy of the timetable for a later watermark. It leaves out the given keys,
// whose objects will be noted again.
func (t *timetable) without(keys map[string]bool, watermark time.Time) *timetable {
	rest := newTimetable(watermark)
	rest.end = t.end
	for day, key := range t.all {
		if !keys[string(key)] {
			rest.add(day, "", string(key))
		}
	}
	return rest
}
