package console

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/query/listing"
)

// listOrder is the parsed value of ?sort=: the name of a column, preceded by a minus for the
// descending order.
type listOrder struct {
	column       string
	isDescending bool
}

// sortHeading is the heading of a column by which a table can be sorted.
type sortHeading struct {
	URL string
	// State is the value of aria-sort, "" unless the table is sorted by it.
	State string
}

// listOrder parses ?sort=, and refuses a column that is not in sortable.
func (req *request) listOrder(sortable []string) (o listOrder, err error) {
	if o.column, o.isDescending = strings.CutPrefix(req.value("sort"), "-"); req.value("sort") == "" || slices.Contains(sortable, o.column) {
		return o, nil
	}
	return listOrder{}, invalid("sort", "This list cannot be sorted by “"+o.column+"”. Click the heading of a column, if it is a link")
}

// compare turns the result of a comparison round for the descending order.
func (o listOrder) compare(ascending int) int {
	if o.isDescending {
		return -ascending
	}
	return ascending
}

// sortHeadings returns a heading for each column; those that cannot be sorted by have no URL.
func (req *request) sortHeadings(l *list, o listOrder) []sortHeading {
	headings, query := make([]sortHeading, len(l.Columns)), req.r.URL.Query()
	query.Del("after")
	query.Del("trail")
	for i, c := range l.Columns {
		if !slices.Contains(l.Sortable, c.Name) {
			continue
		}
		query.Set("sort", c.Name)
		switch {
		case c.Name == o.column && o.isDescending:
			headings[i].State = "descending"
		case c.Name == o.column:
			headings[i].State = "ascending"
			query.Set("sort", "-"+c.Name)
		}
		headings[i].URL = addressWith(req.r.URL.EscapedPath(), query)
	}
	return headings
}

// Heading returns the heading of a column; it has no URL unless the table can be sorted by it.
func (t table) Heading(column int) sortHeading {
	if column >= len(t.Headings) {
		return sortHeading{}
	}
	return t.Headings[column]
}

// sortRows sorts a list in memory by what people read in a column: as numbers, times or text.
func sortRows(l *list, o listOrder, alphabet *listing.Alphabet) {
	at := slices.IndexFunc(l.Columns, func(c column) bool { return c.Name == o.column })
	if at < 0 {
		return
	}
	type keyed struct {
		row
		isText int
		number float64
		text   string
	}
	rows := make([]keyed, len(l.Rows))
	for i, r := range l.Rows {
		rows[i] = keyed{row: r, isText: 1, text: alphabet.Key(strings.ToLower(listing.WithWrittenNames(r.Cells[at].Text)))}
		if number, isNumber := cellNumber(r.Cells[at].exported()); isNumber && !l.Columns[at].hasRegistrars() {
			rows[i].isText = 0
			rows[i].number = number
		}
	}
	slices.SortStableFunc(rows, func(a, b keyed) int {
		return cmp.Or(a.isText-b.isText, o.compare(cmp.Or(cmp.Compare(a.number, b.number), strings.Compare(a.text, b.text))))
	})
	for i := range rows {
		l.Rows[i] = rows[i].row
	}
}

// cellNumber reads a count, an amount or a time as the console writes them.
func cellNumber(text string) (float64, bool) {
	if digits := strings.NewReplacer(",", "", "−", "-").Replace(text); strings.Trim(digits, "-.0123456789") == "" {
		if number, err := strconv.ParseFloat(digits, 64); err == nil {
			return number, true
		}
	}
	for _, layout := range []string{time.RFC3339, minuteLayout, dayLayout} {
		if at, err := time.Parse(layout, text); err == nil {
			return float64(at.Unix()), true
		}
	}
	return 0, false
}
