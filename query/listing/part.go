package listing

import (
	"bytes"
	"context"
	"slices"
	"time"

	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// contextInterval is the number of objects between two checks of the context: at most
	// some milliseconds' worth.
	contextInterval = 1024
	// lookUpRows is the number of scanned rows that take as long as looking up one object from an
	// index.
	lookUpRows = 9
)

// Part selects some of the objects that pass a filter, such as one page. The zero value selects all of them.
type Part struct {
	// Prefix is the beginning of the objects' names or ids.
	Prefix Prefix
	// After is the place after which the part begins: the place of a row, or where an earlier walk stopped.
	After string
	// TLDs confines the part to the domains and hosts in these TLDs, unless it is empty.
	TLDs []registry.DomainName
	// CreationOrder asks for a registrar's domains in the order of their creation, which needs no
	// scan.
	CreationOrder bool
	// Keeps is a further condition on the state of domains, and gets what store.Outline.State returns.
	// It may be nil.
	Keeps func(*registry.Domain) bool
	// MaxRead is the number of rows after which the walk stops. Zero means no limit.
	MaxRead int
}

// Row is an object in a list.
type Row struct {
	// Place is the row's position in the list, for use in Part.After.
	Place string
	Cells []string
	// Domain is the object, in a list of domains.
	Domain *registry.Domain
}

// EachIn calls fn for each object of a part that passes the filter, until fn returns false. If EachIn
// stops because it has read part.MaxRead rows, it returns the place after which to go on.
func (f *Filter) EachIn(ctx context.Context, tx *store.ReadTx, part *Part, fn func(*Row) bool) (stoppedAt string, err error) {
	w := &walk{ctx: ctx, Part: part}
	var row Row
	tx.InOrder(func(inOrder *store.ReadTx) {
		err = f.each(tx, w, func(o *store.Outline) bool {
			row = f.rowOf(inOrder, o)
			row.Place = string(w.place)
			return fn(&row)
		})
	})
	if !w.isStopped {
		return "", err
	}
	return max(row.Place, w.vaguePlace(f.IsCreationOrder(tx, part))), err
}

// rowOf decodes an object, and returns its row without a place.
func (f *Filter) rowOf(tx *store.ReadTx, o *store.Outline) Row {
	switch f.kind {
	case registry.KindDomain:
		d := o.Domain()
		return Row{Cells: append(domainCells(tx, d), f.deadlineCells(d.Verification)...), Domain: d}
	case registry.KindHost:
		return Row{Cells: hostCells(tx, o.Host())}
	case registry.KindContact:
		c := o.Contact()
		return Row{Cells: append(contactCells(tx, c), f.checkCells(c.Checks)...)}
	default:
		return Row{Cells: orgCells(tx, o.Org())}
	}
}

// each calls fn with the outline of each object of the walk that passes the filter, until fn returns false.
func (f *Filter) each(tx *store.ReadTx, w *walk, fn func(*store.Outline) bool) error {
	if err := f.checkNamed(tx); err != nil {
		return err
	}
	w.now = tx.Now()
	wantsMore := true
	visit := func(o *store.Outline) bool {
		if f.passes(o, w) {
			wantsMore = fn(o)
		}
		return wantsMore
	}
	tx.ReadOutlines(f.kind, func(objects *store.Outlines) {
		w.objects = objects
		for _, names := range w.Prefix.Ranges() {
			w.names = names
			if f.kind == registry.KindDomain {
				f.eachDomain(tx, w, visit)
			} else {
				f.eachOther(tx, w, visit)
			}
			if !wantsMore || w.isStopped || w.err != nil {
				return
			}
		}
	})
	return w.err
}

// walk tracks a pass over many objects. The pass ends with its context, or when it has read MaxRead rows.
type walk struct {
	*Part
	ctx     context.Context
	objects *store.Outlines
	// prefersLastFirst lets a wholeWalk begin with the last name.
	prefersLastFirst bool
	// now is the registry's time.
	now time.Time
	// statuses is the buffer of statusesOf.
	statuses []string
	// examined counts the places that the walk has come to.
	examined int
	// read is the work so far, in rows. Looking up an object counts as lookUpRows rows.
	read int
	// names is the range of the prefix that is being read.
	names Range
	// place is the current position.
	place []byte
	// halfway is the position after half of MaxRead.
	halfway []byte
	// isStopped is set if the walk ended because of MaxRead.
	isStopped bool
	err       error
}

// wholeWalk returns a walk over a part from its beginning, for a caller that needs no order.
func wholeWalk(ctx context.Context, part *Part) *walk {
	whole := *part
	whole.After = ""
	whole.CreationOrder = part.CreationOrder && part.MaxRead > 0 // without a limit, there are faster ways
	return &walk{ctx: ctx, Part: &whole}
}

// scan calls fn for all objects in the present range, until fn returns false.
func (w *walk) scan(fn func(*store.Outline) bool) {
	visit := func(o *store.Outline) bool { return w.advanceToName(o.Key) && fn(o) }
	if w.prefersLastFirst && w.Prefix.isEmpty() {
		w.objects.EachBack(visit)
		return
	}
	w.objects.EachAfter(w.start(), visit)
}

// statusesOf returns the statuses of a domain, which are valid until the next call.
func (w *walk) statusesOf(d *registry.Domain) []string {
	w.statuses = disclose.DomainStatusesInto(w.statuses, d, w.now)
	return w.statuses
}

// start returns the name after which the present range is read.
func (w *walk) start() string { return w.names.Start(w.After) }

// advanceToName moves the walk to a name, and reports whether the walk goes on. It does not go on beyond
// the present range.
func (w *walk) advanceToName(name []byte) bool {
	if !bytes.HasPrefix(name, []byte(w.names)) {
		return false
	}
	return w.advanceTo(name)
}

// advanceTo moves the walk to a place, and reports whether the walk goes on.
func (w *walk) advanceTo(place []byte) bool {
	w.isStopped = w.MaxRead > 0 && w.read >= w.MaxRead
	if w.isStopped {
		return false
	}
	if w.read <= w.MaxRead/2 {
		w.halfway = append(w.halfway[:0], place...)
	}
	w.place = append(w.place[:0], place...)
	w.read++
	w.examined++
	if w.examined%contextInterval == 1 {
		w.err = w.ctx.Err()
	}
	return w.err == nil
}

// vaguePlace returns the shortest beginning of the current place that lies beyond halfway. The whole place
// could give away a name that the reader must not learn. In the order of creation, a place begins with
// digits before the name, and these are always kept.
func (w *walk) vaguePlace(isCreationOrder bool) string {
	length := 1
	if isCreationOrder {
		length += store.PlaceDigits
	}
	for length < len(w.place) && bytes.Compare(w.place[:length], w.halfway) <= 0 {
		length++
	}
	return string(w.place[:length])
}

// isWithin reports whether one of the part's TLDs is the given one.
func (w *walk) isWithin(tld []byte) bool {
	return slices.ContainsFunc(w.TLDs, func(own registry.DomainName) bool { return string(own) == string(tld) })
}
