package console

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// This file counts and sorts lists of objects. No index has the objects' dates, so both counting
// and sorting read the whole list.

const (
	// wholeListTimeout limits the time for reading a whole list. It is enough for some millions of
	// names.
	wholeListTimeout = 20 * time.Second
	// maxCountedRows limits how many rows a page reads to count a list when the viewer has not
	// asked for the count.
	maxCountedRows = 1000
	// maxShortListRows limits how many rows a page reads to sort a list by name when the viewer has
	// not asked for that. Reading that many takes a tenth of a second.
	maxShortListRows = 10_000
)

// sortableColumns are the columns of listing.Columns whose values can be sorted as text.
var sortableColumns = []string{"name", "sponsor", "created_at", "updated_at", "expires_at"}

// readWhole calls fn for all objects that pass the filters. It uses a series of read transactions,
// each of bounded length. While it runs, it counts towards the viewer's limit of concurrent
// exports.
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

// sortedPage collects one page of a sorted list. It is given all rows in any order, and keeps only
// those that come next after a cursor. A cursor consists of a row's value in the sort column, a
// space and the row's name. In a list sorted by name, it is only the name.
type sortedPage struct {
	kind     recordKind
	order    listOrder
	column   int
	alphabet *listing.Alphabet
	// registrarKeys maps the ids of registrars to the keys of their names, if the list is sorted by them.
	registrarKeys map[string]string
	// afterKey is the key of the cursor, "" on the first page.
	afterKey string
	kept     []keyedRow
	total    int
}

type keyedRow struct {
	listing.Row
	key string
}

func (k recordKind) newSortedPage(req *request, o listOrder, after string) (*sortedPage, error) {
	alphabet, err := req.alphabet()
	if err != nil {
		return nil, err
	}
	p := &sortedPage{kind: k, order: o, column: slices.Index(listing.Columns(k.Kind), o.column), alphabet: alphabet}
	if o.column == "sponsor" {
		if p.registrarKeys, err = req.registrarNames(); err != nil {
			return nil, err
		}
		for id, name := range p.registrarKeys {
			p.registrarKeys[id] = alphabet.Key(name) + "\x00"
		}
	}
	if after != "" {
		p.afterKey = p.keyOf(after)
	}
	return p, nil
}

func (p *sortedPage) keyOf(cursor string) string {
	id, _, _ := strings.Cut(cursor, " ")
	if !p.kind.isNamed() {
		return p.registrarKeys[id] + cursor
	}
	name := strings.LastIndexByte(cursor, ' ') + 1
	return p.registrarKeys[id] + cursor[:name] + p.alphabet.Key(cursor[name:])
}

func (p *sortedPage) add(r *listing.Row) {
	p.total++
	cursor := r.Cells[0]
	if p.column > 0 {
		cursor = r.Cells[p.column] + " " + cursor
	}
	if key := p.keyOf(cursor); p.afterKey == "" || p.order.compare(strings.Compare(key, p.afterKey)) > 0 {
		if p.kept = append(p.kept, keyedRow{listing.Row{Place: cursor, Cells: r.Cells, Domain: r.Domain}, key}); len(p.kept) == 4*rowsPerPage {
			p.keepFirst()
		}
	}
}

func (p *sortedPage) keepFirst() {
	slices.SortFunc(p.kept, func(a, b keyedRow) int { return p.order.compare(strings.Compare(a.key, b.key)) })
	p.kept = p.kept[:min(len(p.kept), rowsPerPage+1)]
}

func (p *sortedPage) each(req *request, yield func(row) bool) error {
	p.keepFirst()
	return req.view(func(tx *store.ReadTx) error {
		for i := 0; i < len(p.kept) && yield(p.kind.rowOf(req, tx, &p.kept[i].Row)); {
			i++
		}
		return nil
	})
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
	page, err := k.newSortedPage(req, o, after)
	if err != nil {
		return 0, err
	}
	if err := k.readWhole(req, page.add); err != nil {
		return 0, err
	}
	return page.total, page.each(req, yield)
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
		filter, part, errFilter := k.selection(req, req.value)
		page, err := k.newSortedPage(req, listOrder{column: "name"}, after)
		if err := cmp.Or(errFilter, err); err != nil {
			return err
		}
		isByName := false
		stoppedAt := ""
		part.MaxRead = maxShortListRows
		err = req.view(func(tx *store.ReadTx) (err error) {
			if isByName = !filter.IsCreationOrder(tx, part); isByName {
				stoppedAt, err = filter.EachIn(req.ctx, tx, part, func(r *listing.Row) bool { page.add(r); return true })
			}
			return err
		})
		switch {
		case err != nil:
			return err
		case stoppedAt != "":
			l.Head.Subtitle += storedOrderNote
		case isByName:
			l.downloadSort = "name"
			l.Count = func() (int, bool, error) { return page.total, true, nil }
			return page.each(req, yield)
		}
		return eachStored(after, yield)
	}
	return nil
}

// count returns the number of objects in the list. isKnown is false if counting would take long and
// the viewer has not asked for it.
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
