package listing

import (
	"context"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

const (
	// contextInterval is the number of objects between two checks of the context: some
	// milliseconds' worth.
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
	// Keeps is a further condition for domains. It may be nil.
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
	if err := f.checkNamed(tx); err != nil {
		return "", err
	}
	w := &walk{ctx: ctx, Part: part}
	row := &Row{}
	wantsMore := true
	emit := func(cells []string) bool {
		row.Place = w.place
		row.Cells = cells
		wantsMore = fn(row)
		return wantsMore
	}
	for _, names := range part.Prefix.Ranges() {
		w.names = names
		f.eachInRange(tx, w, row, emit)
		if !wantsMore || w.isStopped || w.err != nil {
			break
		}
	}
	if !w.isStopped {
		return "", w.err
	}
	return max(row.Place, w.vaguePlace(f.IsCreationOrder(tx, part))), w.err
}

// eachInRange emits the cells of each object in the walk's present range that passes the filter.
func (f *Filter) eachInRange(tx *store.ReadTx, w *walk, row *Row, emit func(cells []string) bool) {
	switch {
	case f.kind == registry.KindDomain:
		f.eachDomain(tx, w, func(d *registry.Domain, statuses []string) bool {
			row.Domain = d
			return emit(append(domainCells(tx, d, statuses), f.deadlineCells(d.Verification)...))
		})
	case f.kind == registry.KindHost:
		f.emitHosts(tx, w, emit)
	case len(w.TLDs) > 0: // contacts and organisations are in no TLD
	case f.kind == registry.KindContact:
		f.emitContacts(tx, w, emit)
	default:
		f.emitOrgs(tx, w, emit)
	}
}

func (f *Filter) emitHosts(tx *store.ReadTx, w *walk, emit func(cells []string) bool) {
	f.eachHost(tx, w.start(), func(h *registry.Host) bool {
		isWanted := f.passes(&h.Provenance) && w.isWithin(h.Superordinate.Parent()) && w.Prefix.Matches(string(h.Name))
		if !w.advanceToName(string(h.Name)) {
			return false
		}
		if !isWanted {
			return true
		}
		return emit(hostCells(tx, h))
	})
}

func (f *Filter) emitContacts(tx *store.ReadTx, w *walk, emit func(cells []string) bool) {
	visit := func(c *registry.Contact) bool {
		if !f.passesChecks(c.Checks) {
			return true
		}
		return emit(append(contactCells(tx, c), f.checkCells(c.Checks)...))
	}
	if f.registrar == "" {
		tx.EachContactFrom("", w.start(), func(c *registry.Contact) bool {
			if !w.advanceToName(c.ID.Key()) {
				return false
			}
			return visit(c)
		})
		return
	}
	tx.EachContactNamed(store.IDsSponsoredBy(f.registrar), "", w.start(), func(place string, id registry.ContactID) bool {
		c, found := tx.Contact(id)
		if !w.advanceToName(place) {
			return false
		}
		if !found {
			return true
		}
		return visit(c)
	})
}

func (f *Filter) emitOrgs(tx *store.ReadTx, w *walk, emit func(cells []string) bool) {
	tx.EachOrgAfter(w.start(), func(o *registry.Org) bool {
		if !w.advanceToName(o.ID.Key()) {
			return false
		}
		if !f.passes(&o.Provenance) {
			return true
		}
		return emit(orgCells(tx, o))
	})
}

// walk tracks a pass over many objects. The pass ends with its context, or when it has read MaxRead rows.
type walk struct {
	*Part
	ctx context.Context
	// examined counts the places that the walk has come to.
	examined int
	// read is the work so far, in rows. Looking up an object counts as lookUpRows rows.
	read int
	// names is the range of the prefix that is being read.
	names Range
	// place is the current position.
	place string
	// halfway is the position after half of MaxRead.
	halfway string
	// isStopped is set if the walk ended because of MaxRead.
	isStopped bool
	err       error
}

// start returns the name after which the present range is read.
func (w *walk) start() string { return w.names.Start(w.After) }

// advanceToName moves the walk to a name, and reports whether the walk goes on. It does not go on beyond
// the present range.
func (w *walk) advanceToName(name string) bool {
	if !w.names.Has(name) {
		return false
	}
	return w.advanceTo(name)
}

// advanceTo moves the walk to a place, and reports whether the walk goes on.
func (w *walk) advanceTo(place string) bool {
	w.isStopped = w.MaxRead > 0 && w.read >= w.MaxRead
	if w.isStopped {
		return false
	}
	if w.read <= w.MaxRead/2 {
		w.halfway = place
	}
	w.place = place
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
	for length < len(w.place) && w.place[:length] <= w.halfway {
		length++
	}
	return w.place[:length]
}

// isWithin reports whether the part includes the TLD.
func (w *walk) isWithin(tld registry.DomainName) bool {
	return len(w.TLDs) == 0 || slices.Contains(w.TLDs, tld)
}
