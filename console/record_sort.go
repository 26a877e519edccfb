package console

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// This file counts and sorts lists of objects. No index has the objects' dates, so both counting
// and sorting read the whole list.

const (
	// wholeListTimeout limits the time for reading a whole list. It is enough for many millions of
	// names.
	wholeListTimeout = 20 * time.Second
	// maxCountedRows limits how many rows a page reads to count a list when the viewer has not
	// asked for the count.
	maxCountedRows = 1000
	// maxShortListRows limits how many rows a page reads to sort a list by name when the viewer has
	// not asked for that. Reading that many takes a few milliseconds.
	maxShortListRows = 10_000
)

// readWhole calls read with the filter and the part of a whole list, in a view that may take long.
// While it runs, it counts towards the viewer's limit of concurrent exports.
func (k recordKind) readWhole(req *request, read func(context.Context, *store.ReadTx, *listing.Filter, *listing.Part) error) error {
	filter, part, err := k.selection(req, req.value)
	if err != nil {
		return err
	}
	part.MaxRead = 0
	if !req.server.exports.Take(req.Registrar) {
		return errTooManyPages()
	}
	defer req.server.exports.Release(req.Registrar)
	ctx, cancel := context.WithTimeout(req.ctx, wholeListTimeout)
	defer cancel()
	err = req.server.cfg.State.LongView(ctx, func(ctx context.Context, tx *store.ReadTx) error { return read(ctx, tx, filter, part) })
	if errors.Is(err, context.DeadlineExceeded) {
		return invalid("", "The list is too long to be sorted or counted here. Choose a registrar or a beginning, or download it as CSV")
	}
	return err
}

// sortedRows is how many rows a page of a sorted list asks for. The last shows that a next page follows.
const sortedRows = rowsPerPage + 1

func (k recordKind) eachOfPage(req *request, tx *store.ReadTx, page *listing.SortedPage, yield func(row) bool) {
	for _, found := range page.Rows {
		if !yield(k.rowOf(req, tx, found)) {
			return
		}
	}
}

// alphabet returns the alphabet by which names are sorted. Its language is that of the first of the
// viewer's TLDs whose policy names one, or else the site's language.
func (req *request) alphabet() (alphabet *listing.Alphabet, err error) {
	err = req.view(func(tx *store.ReadTx) error { alphabet = req.alphabetIn(tx); return nil })
	return alphabet, err
}

func (req *request) alphabetIn(tx *store.ReadTx) *listing.Alphabet {
	language := ""
	for _, tld := range req.ownTLDs(tx) {
		language = cmp.Or(language, tld.Policy.MailLanguage)
	}
	return listing.NewAlphabet(cmp.Or(language, req.server.cfg.Language))
}

// eachSorted yields the rows of one page, and returns how many the whole list has.
func (k recordKind) eachSorted(req *request, o listOrder, after string, yield func(row) bool) (total int, err error) {
	order := listing.Order{Column: o.column, IsDescending: o.isDescending}
	if o.column == "sponsor" {
		if order.RegistrarNames, err = req.registrarNames(); err != nil {
			return 0, err
		}
	}
	err = k.readWhole(req, func(ctx context.Context, tx *store.ReadTx, filter *listing.Filter, part *listing.Part) error {
		part.After, order.Alphabet = after, req.alphabetIn(tx)
		page, err := filter.Sorted(ctx, tx, part, order, sortedRows)
		if err != nil {
			return err
		}
		total = page.Total
		k.eachOfPage(req, tx, page, yield)
		return nil
	})
	return total, err
}

func (req *request) offersIDNs() (offers bool, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		offers = slices.ContainsFunc(req.ownTLDs(tx), func(tld *registry.TLD) bool { return len(tld.Policy.IDNTables) > 0 })
		return nil
	})
	return offers, err
}

// sortIfShort adjusts a list of names for which the viewer chose no order. The stored order puts
// all internationalised names under "xn--". So if a TLD offers such names, a short list is sorted
// by the names as people write them. A long list stays in the stored order, with a note on how to
// have it sorted.
func (k recordKind) sortIfShort(req *request, l *list) error {
	eachStored := l.Each
	offersIDNs, err := req.offersIDNs()
	if err != nil || !offersIDNs {
		return err
	}
	l.Each = func(after string, yield func(row) bool) error {
		filter, part, err := k.selection(req, req.value)
		if err != nil {
			return err
		}
		part.After, part.MaxRead = after, maxShortListRows
		isSorted := false
		err = req.view(func(tx *store.ReadTx) error {
			if filter.IsCreationOrder(tx, part) {
				return nil
			}
			page, err := filter.Sorted(req.ctx, tx, part, listing.Order{Column: "name", Alphabet: req.alphabetIn(tx)}, sortedRows)
			switch {
			case err != nil:
			case page.IsWhole:
				isSorted, l.downloadSort = true, "name"
				l.Count = func() (int, bool, error) { return page.Total, true, nil }
				k.eachOfPage(req, tx, page, yield)
			default:
				l.Head.Subtitle += storedOrderNote
			}
			return err
		})
		if err != nil || isSorted {
			return err
		}
		return eachStored(after, yield)
	}
	return nil
}

// count returns the number of objects in the list. isKnown is false if counting would take long and
// the viewer has not asked for it.
func (k recordKind) count(req *request) (total int, isKnown bool, err error) {
	if req.value("count") != "" {
		err = k.readWhole(req, func(ctx context.Context, tx *store.ReadTx, filter *listing.Filter, part *listing.Part) (err error) {
			total, _, err = filter.Total(ctx, tx, part)
			return err
		})
		return total, true, err
	}
	filter, part, err := k.selection(req, req.value)
	if err != nil {
		return 0, false, err
	}
	err = req.view(func(tx *store.ReadTx) (err error) {
		if total, isKnown = k.storedCount(req, tx); isKnown {
			return nil
		}
		part.MaxRead = maxCountedRows
		total, isKnown, err = filter.Total(req.ctx, tx, part)
		return err
	})
	return total, isKnown, err
}

// storedCount returns the length of a list of domains from the stored counts of names. That is
// possible only if the list has no filters other than registrar and TLD. The stored counts include
// open applications, so they cannot be used during a launch.
func (k recordKind) storedCount(req *request, tx *store.ReadTx) (total int, isKnown bool) {
	isFiltered := slices.ContainsFunc(listing.Parameters(k.Kind), func(p listing.Parameter) bool {
		return p.Name != "registrar" && p.Name != "tld" && req.value(p.Name) != ""
	})
	if k.Kind != registry.KindDomain || isFiltered || req.value("q") != "" || !tx.HasNameCounts() || countAppliedNames(req, tx) > 0 {
		return 0, false
	}
	wantedTLD := storedName(req.value("tld"))
	tx.EachNameCount(func(tld registry.DomainName, id registry.RegistrarID, count uint64) {
		if req.seesTLD(tld) && req.seesRegistrar(id) && (wantedTLD == "" || tld == wantedTLD) &&
			(req.value("registrar") == "" || string(id) == req.value("registrar")) {
			total += int(count)
		}
	})
	return total, true
}
