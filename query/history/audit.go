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

// A walk that has read selectAfter changes in vain turns to the store's index, so that queries with
// many results never have it built. While it is being built, the walk asks again after selectAgainAfter.
const selectAfter, selectAgainAfter = 200, 5000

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
	// MayShow lets a walk skip changes that the caller would not show; nil if it shows all.
	MayShow store.ChangeTest
}

// Stop is the position at which a walk reached its read limit.
type Stop struct {
	Place
	At time.Time
}

// Each calls fn for the changes that are asked for and that shows accepts, the latest first, until
// fn returns false. A nil shows accepts all.
func (q *Query) Each(ctx context.Context, tx *store.ReadTx, shows func(*store.Change) bool, fn func(*store.Change, Place) bool) (*Stop, error) {
	w := &walk{Query: *q, tx: tx, shows: shows, fn: fn, selectAt: selectAfter}
	if w.run(ctx) {
		w.run(ctx)
	}
	if w.stop != nil {
		return w.stop, nil
	}
	return nil, ctx.Err()
}

// walk is one call of Each.
type walk struct {
	Query
	tx    *store.ReadTx
	shows func(*store.Change) bool
	fn    func(*store.Change, Place) bool
	// selection is nil until the walk has read selectAt changes in vain.
	selection              *store.Selection
	read, inVain, selectAt int
	stop                   *Stop
}

// run goes through the changes from w.After on. It returns true if it has left off to go on with a
// selection.
func (w *walk) run(ctx context.Context) (hasSelected bool) {
	var place Place
	for c := range w.candidates() {
		if c.Index != place.Index {
			place = (Place{Index: c.Index})
			if ctx.Err() != nil {
				break
			}
		}
		if place.Count++; (place.Index == w.After.Index && place.Count <= w.After.Count) || (w.selection != nil && !w.selection.Has(c)) {
			continue
		}
		w.tx.ReadChange(c)
		if !w.asksFor(c) || (w.shows != nil && !w.shows(c)) {
			w.inVain++
		} else if !w.fn(c, place) {
			break
		}
		w.read++
		if !c.IsFirst {
			w.read += lookUpChanges
		}
		if w.MaxRead > 0 && w.read >= w.MaxRead {
			w.stop = &Stop{Place: place, At: c.At}
			break
		}
		if w.inVain == w.selectAt && w.selection == nil && w.Object == "" {
			w.selectAt += selectAgainAfter
			if w.selection = w.tx.SelectChanges(w.mayAskFor); w.selection != nil {
				w.After = place
				return true
			}
		}
	}
	return false
}

// mayAskFor is the store.ChangeTest of the query.
func (q *Query) mayAskFor(t *store.ChangeTraits) (may bool, text store.TextTest) {
	c := &store.Change{Cause: *t.Cause(), Kind: t.Kind}
	if t.IsByContact && strings.Contains(q.Actor, ":") { // the traits do not say which contact
		c.Person = q.Actor
	}
	if may = q.asksFor(c); !may || q.MayShow == nil {
		return may, store.TextTest{}
	}
	return q.MayShow(t)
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

// candidates returns the changes of all objects that ever had the name in w.Object. If that is
// empty, it returns all changes in the span of time, or those of the selected entries.
func (w *walk) candidates() iter.Seq[*store.Change] {
	q, tx := &w.Query, w.tx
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
	changesBack := tx.ChangesBack
	if w.selection != nil {
		changesBack = w.selection.ChangesBack
	}
	return func(yield func(*store.Change) bool) {
		changesBack(before, func(c *store.Change) bool { return c.Index >= since && yield(c) })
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
