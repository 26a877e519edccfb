package history

import (
	"cmp"
	"context"
	"iter"
	"math"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// lookUpChanges is the cost of looking up the version of one change, measured in scanned changes.
const lookUpChanges = 9

// Place is the position of a change in a query's results: its log entry, and its index within that
// entry, from the last.
type Place struct {
	Index uint64
	Count int
}

// Query asks who changed what. A field with the zero value sets no condition.
type Query struct {
	Actor, Node string
	// Object is a name, an id or a ROID.
	Object string
	Kind   registry.ObjectKind
	// OfCluster asks for changes of the cluster itself, which are of no kind.
	OfCluster bool
	// Since is not included, Until is.
	Since, Until time.Time
	// After is the place of a change, or where a walk stopped.
	After Place
	// MaxRead is the number of changes after which a walk stops.
	MaxRead int
}

// Stop is the position at which a walk reached its read limit.
type Stop struct {
	Place
	At time.Time
}

// Each calls fn for the changes that are asked for, the latest first, until it returns false.
func (q *Query) Each(ctx context.Context, tx *store.ReadTx, fn func(*store.Change, Place) bool) (stop *Stop, err error) {
	var place Place
	read := 0
	for c := range q.candidates(tx) {
		if c.Index != place.Index {
			place = (Place{Index: c.Index})
			if ctx.Err() != nil {
				break
			}
		}
		if place.Count++; place.Index == q.After.Index && place.Count <= q.After.Count {
			continue
		}
		if q.asksFor(c) && !fn(c, place) {
			break
		}
		read++
		if !c.IsFirst {
			read += lookUpChanges
		}
		if q.MaxRead > 0 && read >= q.MaxRead {
			return &Stop{Place: place, At: c.At}, nil
		}
	}
	return nil, ctx.Err()
}

func (q *Query) asksFor(c *store.Change) bool {
	if q.Object != "" && ((!c.At.After(q.Since) && !q.Since.IsZero()) || (c.At.After(q.Until) && !q.Until.IsZero())) {
		return false
	}
	is := func(actor string) bool { return strings.EqualFold(q.Actor, actor) }
	return (q.Actor == "" || is(c.Actor) || is(c.Person) || is(registry.ParseAgent(c.Person).Staff)) &&
		(q.Kind == 0 || q.Kind == c.Kind) && (!q.OfCluster || c.Kind == 0) &&
		(q.Node == "" || q.Node == c.Node)
}

// candidates returns the changes of all objects that ever had the name in q.Object. If that is
// empty, it returns all changes in the span of time.
func (q *Query) candidates(tx *store.ReadTx) iter.Seq[*store.Change] {
	since := uint64(0)
	before := uint64(math.MaxUint64)
	if q.After.Index != 0 {
		before = q.After.Index + 1
	}
	if q.Object != "" {
		return objectChanges(tx, Objects(tx, q.Object), before)
	}
	if !q.Since.IsZero() {
		since = tx.EntryAfter(q.Since)
	}
	if !q.Until.IsZero() {
		before = min(before, tx.EntryAfter(q.Until))
	}
	return func(yield func(*store.Change) bool) {
		tx.ChangesBack(before, func(c *store.Change) bool { return c.Index >= since && yield(c) })
	}
}

// objectChanges merges the changes that the objects had before a log entry, latest first. It keeps
// only one change of each object in memory at a time.
func objectChanges(tx *store.ReadTx, objects []Object, before uint64) iter.Seq[*store.Change] {
	return func(yield func(*store.Change) bool) {
		var next []*store.Change
		add := func(roid registry.ROID, index uint64, inEntry uint32) {
			if v := Before(tx, roid, index, inEntry); v != nil {
				next = append(next, &store.Change{Cause: v.Cause, Index: v.Index, InEntry: v.InEntry, Kind: v.Kind, Key: v.Key, ROID: roid, Deleted: v.Deleted, Content: v})
			}
		}
		for _, o := range objects {
			add(o.ROID, before, 0)
		}
		for len(next) > 0 {
			latest := slices.MaxFunc(next, func(a, b *store.Change) int {
				return cmp.Or(cmp.Compare(a.Index, b.Index), cmp.Compare(a.InEntry, b.InEntry), cmp.Compare(a.ROID, b.ROID))
			})
			if !yield(latest) {
				return
			}
			next = slices.DeleteFunc(next, func(c *store.Change) bool { return c == latest })
			add(latest.ROID, latest.Index, latest.InEntry)
		}
	}
}

// Before returns the last version of an object before a place of the log, nil if there is none.
func Before(tx *store.ReadTx, roid registry.ROID, index uint64, inEntry uint32) (last *store.Version) {
	tx.VersionsBack(roid, index, inEntry, func(v *store.Version) bool {
		last = v
		return false
	})
	return last
}
