package api

import (
	"cmp"
	"slices"
	"strings"

	"cadastre/query/listing"
)

const (
	// A sorted page reads its whole list, in up to maxSortedPages steps of sortedPageSize items.
	// Each step takes at most a tenth of a second.
	maxSortedPages, sortedPageSize = 100, 1000
	// maxSorts bounds the sorted pages in progress at a node, and maxSortsOfParty those of one
	// registrar or of staff.
	maxSorts, maxSortsOfParty = 4, 2
	// writtenCursor is the prefix of the cursors for sort=written, so that no other cursor is
	// mistaken for such a cursor.
	writtenCursor = "written "
)

// namePaging is paging for a list of names.
type namePaging struct {
	Sort     string `query:"sort" enum:"stored,written" doc:"With written, names come in the order of a dictionary. Each page then reads the whole list, which may have 100,000 items unless it has domains or hosts. The default is stored."`
	Language string `query:"language" pattern:"^[a-z]{2,3}$" doc:"The language whose alphabet sort=written follows, such as sv. The default is Unicode's order."`
	paging
}

// pageOfNames returns a page of a list, in the stored order or, with sort=written, in the order of
// a dictionary. read returns pages in the stored order, and name returns the name of an item.
func pageOfNames[T any](c *call, in namePaging, name func(T) string, read func(paging) (*Page[T], error)) (*Page[T], error) {
	return pageInOrder(c, in, name, read, func(alphabet *listing.Alphabet, after string, limit int) (first []T, _ error) {
		afterKey := alphabet.Key(after)
		step := paging{Limit: sortedPageSize}
		for range maxSortedPages {
			stored, err := read(step)
			if err := cmp.Or(err, c.ctx.Err()); err != nil {
				return nil, err
			}
			first = append(first, slices.DeleteFunc(stored.Items, func(item T) bool { return alphabet.Key(name(item)) <= afterKey })...)
			listing.SortAsWritten(alphabet, first, name)
			first = first[:min(len(first), limit)]
			if step.After = stored.Next; step.After == "" {
				return first, nil
			}
		}
		return nil, invalid("sort", "the list is too long to be sorted: add a filter, or leave out sort")
	})
}

// pageInOrder is pageOfNames for a list that has its own way to sort: sorted returns up to limit
// items that follow a name in an alphabet.
func pageInOrder[T any](
	c *call, in namePaging, name func(T) string, read func(paging) (*Page[T], error),
	sorted func(alphabet *listing.Alphabet, after string, limit int) ([]T, error),
) (*Page[T], error) {
	key, err := in.key()
	after, isWrittenCursor := strings.CutPrefix(key, writtenCursor)
	switch isWritten := in.Sort == "written"; {
	case !isWritten && in.Language != "":
		return nil, invalid("language", "a language needs sort=written")
	case !isWritten && !isWrittenCursor:
		return read(in.paging)
	case err != nil || (key != "" && isWritten != isWrittenCursor):
		return nil, errCursor()
	case !c.server.sorts.Take(c.person.Registrar):
		return nil, tooMany("this node is sorting as many lists as it can for you")
	}
	defer c.server.sorts.Release(c.person.Registrar)
	items, err := sorted(listing.NewAlphabet(in.Language), after, in.size()+1)
	if err != nil {
		return nil, err
	}
	page := &pager[T]{size: in.size()}
	for _, item := range items {
		page.add(writtenCursor+name(item), item)
	}
	return &page.Page, nil
}
