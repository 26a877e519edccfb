package console

import (
	"cmp"
	"errors"
	"html/template"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"cadastre/query/visible"
	"cadastre/registry/idn"
)

const (
	// rowsPerPage keeps a page of a list below 30 KB.
	rowsPerPage = 50
	// maxTrail is how many pages the link to the previous page can go back one by one. Beyond that,
	// it leads to the first page.
	maxTrail = 20
)

// list describes rows that are shown page by page, and exported as a whole.
type list struct {
	Head head
	// Tabs link to other views of the same things.
	Tabs    []link
	Filters []field
	Columns []column
	// Each yields the rows after the cursor, or from the start if it is "", until yield returns
	// false. It may end with a *scanStop. An export calls it once for each batch, so that no read
	// transaction waits for a slow browser.
	Each func(after string, yield func(row) bool) error
	// Rows replaces Each for a short list. The rows need no cursors. ?q= keeps the rows that have a
	// word beginning with its value.
	Rows []row
	// IsFiltered is set if ?q= has been applied to Rows already.
	IsFiltered bool
	// Sortable names the columns by which Each sorts if ?sort= asks for it. A list with Rows can be
	// sorted by every column.
	Sortable []string
	// IsByName says that the first column has names, in the order of their stored ASCII form.
	// sortNames can then sort them as they are written in Unicode.
	IsByName bool
	// downloadSort is the value of ?sort= that gives a download the same order as the page, if that
	// is possible.
	downloadSort string
	// Count returns the number of all rows of Each. It may return isKnown false if counting would
	// take long. The page then offers a link with ?count=1, which calls Count again.
	Count func() (total int, isKnown bool, err error)
	// NewestFirst is set if the next page has the older rows.
	NewestFirst bool
	// Empty is the text for an empty list, and First links to the form that creates the first item.
	Empty string
	First link
	// Bulk links to changes for several rows. They get the keys of the ticked rows as the values of
	// "key".
	Bulk []link
	// AllMatches, if set, gives the list a box that sends it as "filter", for all rows of all pages.
	AllMatches string
	// Above and Below name templates that are executed with Data.
	Above, Below string
	Data         any
}

// column is a column of a table. Name is its heading in exports, and Label its heading on the
// screen. It is left out of exports if it has no Name, and off the screen if it has no Label.
type column struct {
	Name, Label string
	// Right aligns the column to the right, for numbers.
	Right bool
}

// row has a cell for each column.
type row struct {
	Cursor, Key, Class string
	Cells              []cell
}

// cell is one cell of a table. Pages show Text. Exports have Value, or Text if Value is empty.
type cell struct {
	Text, Value, URL string
	// Class has the CSS classes, such as "m", "soft", "nw" or "st warn".
	Class string
	// Blank exports nothing, whatever Text says.
	Blank bool
	// IsMessage marks a refusal, a finding or another message of the program; see words.go.
	IsMessage bool
	// Customer, if set, finds the name that takes the place of Text on the page of a list; see nameCustomers.
	Customer func(*visible.View) visible.Who
	// Links are shown in place of a Text: what can be done with the row.
	Links []link
}

// scanStop is the error with which list.Each ends a search that has read as many rows as it may. A
// page offers a link to continue after Cursor. An export continues by itself.
type scanStop struct{ Cursor, Message string }

func (s *scanStop) Error() string { return s.Message }

// table is the data for the template "table", on any page.
type table struct {
	Label   string
	Columns []column
	Rows    []row
	// Ticks gives rows with a key a box to tick.
	Ticks bool
	// Headings, if any, has one for each column.
	Headings []sortHeading
	// HasCaption shows the Label.
	HasCaption bool
}

// Stacks reports whether a phone shows each row as a block. A wide table would scroll sideways, and
// hide the amounts and actions in its last columns.
func (t table) Stacks() bool {
	const fitting = 3
	return len(slices.DeleteFunc(slices.Clone(t.Columns), func(c column) bool { return c.Label == "" })) > fitting
}

// listPage is the data for list.html.
type listPage struct {
	*list
	Table            table
	Path, CSV, JSON  string
	Previous, Next   link
	Total            link
	Stopped, Problem string
	Top, Bottom      template.HTML
}

// batch holds consecutive rows of a list.
type batch struct {
	rows []row
	// next is the cursor at which the list continues, or "" at its end. stopped is the message of
	// the scanStop that ended the batch, if any.
	next, stopped string
}

func (l *list) read(after string, limit int) (batch, error) {
	var b batch
	err := l.Each(after, func(r row) bool {
		if len(b.rows) == limit {
			b.next = b.rows[limit-1].Cursor
			return false
		}
		b.rows = append(b.rows, r)
		return true
	})
	stop, isStopped := errors.AsType[*scanStop](err)
	if !isStopped {
		return b, err
	}
	if b.next == "" {
		b.next = stop.Cursor
		b.stopped = stop.Message
	}
	return b, nil
}

// such returns "such " if the URL has a query, and otherwise "". It turns the text of an empty list
// from "There is no invoice" into "There is no such invoice" when a filter is set.
func (req *request) such() string {
	if req.r.URL.RawQuery == "" {
		return ""
	}
	return "such "
}

// nameFilter is the field for matchesPrefix.
func nameFilter() field { return field{Name: "q", Label: "Begins with"} }

// matchesPrefix reports whether a name or id begins with ?q=, in its ASCII or its Unicode form.
func (req *request) matchesPrefix(name string) bool {
	return beginsAny(req.value("q"), name)
}

// eachOfRows returns a list.Each function for rows in memory. It yields the rows that have a word
// beginning with search, and uses their positions as cursors.
func eachOfRows(rows []row, search string) func(string, func(row) bool) error {
	search = " " + plainWords(search)
	matches := func(c cell) bool {
		return search == " " || strings.Contains(plainWords(idn.DisplayText(" "+c.Text)), search) || strings.Contains(plainWords(" "+c.Text+" "+c.Value), search)
	}
	return func(after string, yield func(row) bool) error {
		first, err := strconv.Atoi(cmp.Or(after, "0"))
		if err != nil || first < 0 {
			return invalid("after", "The address names no place in this list")
		}
		for i := first; i < len(rows); i++ {
			rows[i].Cursor = strconv.Itoa(i + 1)
			if slices.ContainsFunc(rows[i].Cells, matches) && !yield(rows[i]) {
				break
			}
		}
		return nil
	}
}

// serveList answers with a page of the list or, for the endings ".csv" and ".json", with all of it.
func (req *request) serveList(l *list, ending string) error {
	if l.Each == nil {
		return req.serveRows(l, ending)
	}
	if l.IsByName && l.Sortable == nil {
		l.Sortable = []string{l.Columns[0].Name}
	}
	order, err := req.listOrder(l.Sortable)
	if err != nil {
		return err
	}
	if l.IsByName {
		err = req.sortNames(l, order, ending != "")
	}
	if ending != "" {
		if err != nil {
			return err
		}
		return req.export(l, ending)
	}
	page := &listPage{list: l, Path: req.r.URL.EscapedPath()}
	var b batch
	if err == nil {
		b, err = l.read(req.r.Form.Get("after"), rowsPerPage)
	}
	if err == nil {
		err = req.nameCustomers(l, b.rows)
	}
	if err == nil {
		page.Total, err = req.totalOf(l, &b)
	}
	if err != nil {
		if l.Head.Status = httpStatus(err); l.Head.Status >= http.StatusInternalServerError {
			return err
		}
		page.Problem = req.explain(err)
	}
	if order.column != "" && l.Filters != nil {
		l.Filters = append(l.Filters, field{Name: "sort", Kind: fieldHidden})
	}
	l.Filters, l.Bulk, l.Tabs = req.filled(l.Filters), req.allowed(l.Bulk), req.allowed(l.Tabs)
	if !req.may(l.First.URL) {
		l.First = link{}
	}
	page.Table = table{Label: l.Head.Title, Columns: l.Columns, Rows: b.rows, Ticks: len(l.Bulk) > 0}
	page.Stopped = b.stopped
	if len(b.rows) > 1 {
		page.Table.Headings = req.sortHeadings(l, order)
	}
	req.linkPages(page, b.next)
	if page.Top, err = req.fragment(cmp.Or(l.Above, "nothing"), l.Data); err != nil {
		return err
	}
	if page.Bottom, err = req.fragment(cmp.Or(l.Below, "nothing"), l.Data); err != nil {
		return err
	}
	return req.render("list.html", l.Head, page)
}

// serveRows is serveList for a list in memory, which can always be counted and sorted.
func (req *request) serveRows(l *list, ending string) error {
	for _, c := range l.Columns {
		if c.Name != "" && c.Label != "" {
			l.Sortable = append(l.Sortable, c.Name)
		}
	}
	order, err := req.listOrder(l.Sortable)
	if err != nil {
		return err
	}
	if order.column != "" {
		alphabet, err := req.alphabet()
		if err != nil {
			return err
		}
		sortRows(l, order, alphabet)
		l.IsByName, l.downloadSort = false, req.value("sort")
	}
	search := req.value("q")
	if l.IsFiltered {
		search = ""
	}
	l.Each = eachOfRows(l.Rows, search)
	l.NewestFirst = l.NewestFirst && order.column == ""
	l.Count = func() (total int, isKnown bool, err error) {
		err = l.Each("", func(row) bool { total++; return true })
		return total, true, err
	}
	return req.serveList(l, ending)
}

// totalOf returns the number of the list's rows, or a link that counts them.
func (req *request) totalOf(l *list, page *batch) (_ link, err error) {
	total, isKnown := len(page.rows), page.next == "" && req.r.Form.Get("after") == ""
	if !isKnown && l.Count != nil {
		if total, isKnown, err = l.Count(); err == nil && !isKnown {
			query := req.r.URL.Query()
			query.Set("count", "1")
			return link{Text: "Count all rows", URL: addressWith(req.r.URL.EscapedPath(), query)}, nil
		}
	}
	if err != nil || !isKnown || total == 0 {
		return link{}, err
	}
	return link{Text: counted(total, "row", "rows")}, nil
}

// linkPages adds the links to the exports and to the neighbouring pages. A cursor only leads
// forward, so the URL keeps the cursors of the earlier pages in ?trail=.
func (req *request) linkPages(page *listPage, next string) {
	query := req.r.URL.Query()
	query.Del("count") // counting is slow, so it is done only where it was asked for
	trail := query["trail"]
	if after := query.Get("after"); after != "" {
		trail = append(trail, after)
	}
	at := func(path string, cursors []string) string {
		query.Del("after")
		query.Del("trail")
		if last := len(cursors) - 1; last >= 0 {
			query["after"], query["trail"] = cursors[last:], cursors[max(0, last-maxTrail):last]
		}
		return addressWith(path, query)
	}
	page.Previous.Text, page.Next.Text = "Previous", "Next"
	if page.NewestFirst {
		page.Previous.Text, page.Next.Text = "Newer", "Older"
	}
	if page.Stopped != "" {
		page.Next.Text = "Continue"
	}
	if len(trail) > 0 {
		page.Previous.URL = at(page.Path, trail[:len(trail)-1])
	}
	if next != "" {
		page.Next.URL = at(page.Path, append(trail, next))
	}
	query.Del("sort")
	if page.downloadSort != "" {
		query.Set("sort", page.downloadSort)
	}
	page.CSV, page.JSON = at(page.Path+".csv", nil), at(page.Path+".json", nil)
}
