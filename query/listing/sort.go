package listing

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// IsSortable reports whether a list can be sorted by a column of Columns.
func IsSortable(column string) bool {
	return slices.Contains([]string{"name", "sponsor", "created_at", "updated_at", "expires_at"}, column)
}

// Order says how to sort a list. Rows with the same value in the column are sorted by name.
type Order struct {
	// Column is one for which IsSortable is true.
	Column       string
	IsDescending bool
	// Alphabet sorts the names of domains, hosts and registrars. Ids are sorted by their bytes.
	Alphabet *Alphabet
	// RegistrarNames has the name for each id. The column "sponsor" is sorted by them.
	RegistrarNames map[string]string
}

// SortedPage is one page of a sorted list.
type SortedPage struct {
	// Rows have as their place the value in the sort column, a space and the name. In a list that is
	// sorted by name, the place is only the name.
	Rows []*Row
	// Total is the length of the whole list.
	Total int
	// IsWhole is false if the list was longer than Part.MaxRead. The page is then empty.
	IsWhole bool
}

// Sorted returns up to limit rows that follow part.After in the order. No index has such an order,
// so it reads the outlines of the whole list, and keeps only the foremost.
func (f *Filter) Sorted(ctx context.Context, tx *store.ReadTx, part *Part, order Order, limit int) (*SortedPage, error) {
	s := &sorter{Order: order, isNamed: f.kind == registry.KindDomain || f.kind == registry.KindHost, limit: limit, groups: map[string]string{}}
	if err := s.beginAfter(part.After); err != nil {
		return nil, err
	}
	page := &SortedPage{}
	w := wholeWalk(ctx, part)
	w.prefersLastFirst = order.IsDescending // so that few objects displace others
	err := f.each(tx, w, func(o *store.Outline) bool {
		page.Total++
		s.add(o)
		return true
	})
	if err != nil || w.isStopped {
		return &SortedPage{}, err
	}
	page.IsWhole = true
	column := slices.Index(Columns(f.kind), order.Column)
	tx.ReadOutlines(f.kind, func(objects *store.Outlines) {
		for _, r := range slices.Backward(s.kept) {
			o, _ := objects.Get(string(r.key)) // the walk has found it in the same view
			row := f.rowOf(tx, o)
			row.Place = row.Cells[0]
			if column > 0 {
				row.Place = row.Cells[column] + " " + row.Place
			}
			page.Rows = append(page.Rows, &row)
		}
	})
	return page, nil
}

// rank holds what an object is sorted by, in this order.
type rank struct {
	// group stands for the registrar, and seconds for the time, if the list is sorted by that.
	group   string
	seconds int64
	name    sortName
	// key finds the object again.
	key []byte
}

// sorter keeps the foremost of the objects that it is given in any order.
type sorter struct {
	Order
	isNamed bool
	limit   int
	// groups has the rank.group of each registrar that was met.
	groups map[string]string
	// after is the rank of the cursor, nil on the first page.
	after *rank
	// kept has the foremost last, because indexes give objects by name, and so in a descending list
	// each goes before all that came earlier.
	kept []*rank
	// next is the rank of the object at hand.
	next rank
}

func (s *sorter) beginAfter(place string) error {
	if place == "" {
		return nil
	}
	value, name := "", place
	if s.Column != "name" {
		value, name, _ = strings.Cut(place, " ")
	}
	s.after = &rank{name: sortName{stored: []byte(name)}}
	switch s.Column {
	case "name":
	case "sponsor":
		s.after.group = s.groupOf([]byte(value))
	default:
		at, err := time.Parse(time.RFC3339, value)
		if err != nil && value != "" {
			return &registry.Error{Code: registry.CodeParameterSyntax, Field: "after", Reason: "this is no place in the list"}
		}
		s.after.seconds = at.Unix()
	}
	return nil
}

func (s *sorter) groupOf(sponsor []byte) string {
	group, isKnown := s.groups[string(sponsor)]
	if !isKnown {
		id := string(sponsor)
		if name, hasName := s.RegistrarNames[id]; hasName {
			group = s.Alphabet.Key(name) + "\x00"
		}
		group += id
		s.groups[id] = group
	}
	return group
}

func (s *sorter) add(o *store.Outline) {
	r := &s.next
	r.name = sortName{stored: o.Key}
	if !s.isNamed {
		r.name.stored = o.Head().Name
	}
	switch s.Column {
	case "sponsor":
		r.group = s.groupOf(o.Head().Sponsor)
	case "created_at":
		r.seconds = o.Head().CreatedAt.Unix()
	case "updated_at":
		r.seconds = o.Head().UpdatedAt.Unix()
	case "expires_at":
		r.seconds = o.Head().ExpiresAt.Unix()
	}
	isFull := len(s.kept) == s.limit
	if (isFull && s.compare(r, s.kept[0]) > 0) || (s.after != nil && s.compare(r, s.after) <= 0) {
		return
	}
	var kept *rank
	if isFull { // the hindmost makes room, and leaves its buffers
		kept, s.kept = s.kept[0], s.kept[1:]
	} else {
		kept = &rank{}
	}
	kept.group, kept.seconds, kept.key = r.group, r.seconds, append(kept.key[:0], o.Key...)
	kept.name.copyFrom(&r.name)
	at := len(s.kept)
	if at > 0 && s.compare(kept, s.kept[at-1]) > 0 {
		at, _ = slices.BinarySearchFunc(s.kept, kept, func(a, b *rank) int { return s.compare(b, a) })
	}
	s.kept = slices.Insert(s.kept, at, kept)
}

// compare returns a negative number if a comes before b in the list.
func (s *sorter) compare(a, b *rank) int {
	if s.IsDescending {
		a, b = b, a
	}
	switch {
	case a.seconds != b.seconds:
		return cmp.Compare(a.seconds, b.seconds)
	case a.group != b.group:
		return strings.Compare(a.group, b.group)
	case s.isNamed:
		return s.Alphabet.compare(&a.name, &b.name)
	default:
		return bytes.Compare(a.name.stored, b.name.stored)
	}
}
