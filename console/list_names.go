package console

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"cadastre/query/listing"
	"cadastre/registry/idn"
)

// This file sorts lists in memory that are stored in the order of the ASCII form of the name in
// their first column.

// maxSortedRows keeps one sorted list within 200 to 300 megabytes.
const maxSortedRows = 100_000

// sortedCursor begins the cursors of a list that is sorted in memory, which are positions. No
// cursor of the stored order begins with it.
const sortedCursor = "#"

const storedOrderNote = " Internationalised names stand under xn-- until you click the heading of the first column."

func (r row) name() string { return r.Cells[0].exported() }

func hasEncodedNames(rows []row) bool {
	return slices.ContainsFunc(rows, func(r row) bool { return strings.Contains(r.name(), idn.Prefix) })
}

// sortNames sorts a list as ?sort= asks. Without ?sort=, it sorts the pages of a short list that
// has internationalised names. A long list stays in the stored order, and gets a note about that if
// IDNs are offered.
func (req *request) sortNames(l *list, o listOrder, isDownload bool) error {
	if o.column != "" {
		rows, err := req.readToSort(l)
		if err != nil {
			return err
		}
		return req.setSortedRows(l, rows, o)
	}
	if isDownload {
		return nil
	}
	b, err := l.read("", rowsPerBatch)
	if err != nil {
		return err
	}
	l.Each = b.beforeRest(l.Each)
	switch {
	case b.next != "":
		var offersIDNs bool
		if offersIDNs, err = req.offersIDNs(); offersIDNs {
			l.Head.Subtitle += storedOrderNote
		}
	case hasEncodedNames(b.rows):
		err = req.setSortedRows(l, slices.Clone(b.rows), listOrder{column: l.Columns[0].Name})
	}
	return err
}

// beforeRest returns a list.Each that takes the beginning of the list from b, which is its first
// batch, instead of reading it again.
func (b batch) beforeRest(each func(string, func(row) bool) error) func(string, func(row) bool) error {
	return func(after string, yield func(row) bool) error {
		if after != "" {
			return each(after, yield)
		}
		for _, r := range b.rows {
			if !yield(r) {
				return nil
			}
		}
		switch {
		case b.stopped != "":
			return &scanStop{Cursor: b.next, Message: b.stopped}
		case b.next != "":
			return each(b.next, yield)
		default:
			return nil
		}
	}
}

// readToSort returns all rows of a list. It counts against the viewer's limit of concurrent
// exports.
func (req *request) readToSort(l *list) (rows []row, err error) {
	if !req.server.exports.Take(req.Registrar) {
		return nil, errTooManyPages()
	}
	defer req.server.exports.Release(req.Registrar)
	ctx, cancel := context.WithTimeout(req.ctx, wholeListTimeout)
	defer cancel()
	for b := (batch{}); len(rows) < maxSortedRows && ctx.Err() == nil; {
		b, err = l.read(b.next, rowsPerBatch)
		rows = append(rows, b.rows...)
		if err != nil || b.next == "" {
			return rows, err
		}
	}
	return nil, cmp.Or(req.ctx.Err(), invalid("sort", "The list is too long to be sorted here. Add a filter, or download it without sort"))
}

func (req *request) setSortedRows(l *list, rows []row, o listOrder) error {
	alphabet, err := req.alphabet()
	if err != nil {
		return err
	}
	listing.SortAsWritten(alphabet, rows, row.name)
	if at := slices.IndexFunc(l.Columns, func(c column) bool { return c.Name == o.column }); at > 0 && l.Columns[at].hasRegistrars() {
		listing.SortAsWritten(alphabet, rows, func(r row) string { return r.Cells[at].Text })
	} else if at > 0 {
		slices.SortStableFunc(rows, func(a, b row) int { return strings.Compare(a.Cells[at].exported(), b.Cells[at].exported()) })
	}
	l.downloadSort = o.column
	if o.isDescending {
		l.downloadSort = "-" + o.column
		slices.Reverse(rows)
	}
	stored := l.Each
	l.Count = func() (int, bool, error) { return len(rows), true, nil }
	l.Each = func(after string, yield func(row) bool) error {
		place, isSorted := strings.CutPrefix(after, sortedCursor)
		if after != "" && !isSorted { // the paging began in the stored order
			return stored(after, yield)
		}
		return eachOfRows(rows, "")(place, func(r row) bool { r.Cursor = sortedCursor + r.Cursor; return yield(r) })
	}
	return nil
}
