package console

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// Counting and sorting a list of objects. No index has their dates, so both read the whole list.

const (
	// wholeListTimeout is enough for some millions of names.
	wholeListTimeout = 20 * time.Second
	// maxCountedRows bounds what a page reads for a count that nobody has asked for.
	maxCountedRows = 1000
)

// sortableColumns are those of listing.Columns whose values sort as text.
var sortableColumns = []string{"name", "sponsor", "created_at", "updated_at", "expires_at"}

// readWhole calls fn for all objects that pass the filters, in views of bounded length. It takes
// one of the viewer's places for exports.
func (k recordKind) readWhole(req *request, fn func(*listing.Row)) error {
	filter, part, err := k.selection(req, req.value)
	if err != nil {
		return err
	}
	if !req.server.exports.Take(req.Registrar) {
		return errTooManyPages()
	}
	defer req.server.exports.Release(req.Registrar)
	ctx, cancel := context.WithTimeout(req.ctx, wholeListTimeout)
	defer cancel()
	for isFirst := true; err == nil && (isFirst || part.After != ""); isFirst = false {
		err = req.view(func(tx *store.ReadTx) (err error) {
			part.After, err = filter.EachIn(ctx, tx, part, func(r *listing.Row) bool { fn(r); return true })
			return err
		})
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return invalid("", "The list is too long to be sorted or counted here. Choose a registrar or a beginning, or download it as CSV")
	}
	return err
}

// eachSorted yields the rows of one page, and returns how many the whole list has. A cursor is the
// value of a row and its name.
func (k recordKind) eachSorted(req *request, o listOrder, after string, yield func(row) bool) (total int, err error) {
	at := slices.Index(listing.Columns(k.Kind), o.column)
	var kept []listing.Row
	keepFirst := func() {
		slices.SortFunc(kept, func(a, b listing.Row) int { return o.compare(strings.Compare(a.Place, b.Place)) })
		kept = kept[:min(len(kept), rowsPerPage+1)]
	}
	err = k.readWhole(req, func(r *listing.Row) {
		total++
		if place := r.Cells[at] + " " + r.Cells[0]; after == "" || o.compare(strings.Compare(place, after)) > 0 {
			if kept = append(kept, listing.Row{Place: place, Cells: r.Cells, Domain: r.Domain}); len(kept) == 4*rowsPerPage {
				keepFirst()
			}
		}
	})
	if err != nil {
		return 0, err
	}
	keepFirst()
	return total, req.view(func(tx *store.ReadTx) error {
		for i := 0; i < len(kept) && yield(k.rowOf(req, tx, &kept[i])); {
			i++
		}
		return nil
	})
}

// count returns the number of objects in the list, or false if that takes long and was not asked for.
func (k recordKind) count(req *request) (total int, isKnown bool, err error) {
	if req.value("count") != "" {
		err = k.readWhole(req, func(*listing.Row) { total++ })
		return total, true, err
	}
	filter, part, err := k.selection(req, req.value)
	if err != nil {
		return 0, false, err
	}
	err = req.view(func(tx *store.ReadTx) error {
		if total, isKnown = k.storedCount(req, tx); isKnown {
			return nil
		}
		part.MaxRead = maxCountedRows
		stoppedAt, err := filter.EachIn(req.ctx, tx, part, func(*listing.Row) bool { total++; return true })
		isKnown = stoppedAt == ""
		return err
	})
	return total, isKnown, err
}

// storedCount answers for a list of domains that is filtered by registrar and TLD at most. The stored
// counts include open applications, so they do not serve during a launch.
func (k recordKind) storedCount(req *request, tx *store.ReadTx) (total int, isKnown bool) {
	isFiltered := slices.ContainsFunc(listing.Parameters(k.Kind), func(p listing.Parameter) bool {
		return p.Name != "registrar" && p.Name != "tld" && req.value(p.Name) != ""
	})
	if k.Kind != registry.KindDomain || isFiltered || req.value("q") != "" || !tx.HasNameCounts() || countAppliedNames(req, tx) > 0 {
		return 0, false
	}
	wantedTLD := registry.DomainName(strings.TrimSuffix(asciiPrefix(req.value("tld")), "."))
	tx.EachNameCount(func(tld registry.DomainName, id registry.RegistrarID, count uint64) {
		if req.seesTLD(tld) && req.seesRegistrar(id) && (wantedTLD == "" || tld == wantedTLD) && (req.value("registrar") == "" || string(id) == req.value("registrar")) {
			total += int(count)
		}
	})
	return total, true
}
