package api

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// defaultPageSize is the number of items on a page unless the caller asks for another number.
const defaultPageSize = 100

// Page is a part of a list.
type Page[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next,omitempty" doc:"Pass this as after to get the next page. Only the last page lacks it; a page that has it may be short or empty."`
}

// paging is the part of an input that selects a page.
type paging struct {
	After string `query:"after" doc:"The value of next on the page before."`
	Limit int    `query:"limit" max:"1000" doc:"The most items on the page. The default, and the meaning of 0, is 100."`
}

func (p paging) size() int { return cmp.Or(p.Limit, defaultPageSize) }

// key returns the key of the last item of the page before, "" for the first page.
func (p paging) key() (string, error) {
	key, err := base64.RawURLEncoding.DecodeString(p.After)
	if err != nil {
		return "", errCursor()
	}
	return string(key), nil
}

// number is like key, for lists whose keys are numbers.
func (p paging) number() (uint64, error) {
	key, err := p.key()
	if err != nil {
		return 0, err
	}
	number, err := strconv.ParseUint(cmp.Or(key, "0"), 10, 63)
	if err != nil {
		return 0, errCursor()
	}
	return number, nil
}

func errCursor() error {
	return invalid("after", "this is not the value of next on a page of this list")
}

func cursorOf(key any) string { return base64.RawURLEncoding.EncodeToString(fmt.Append(nil, key)) }

// pager fills a page with items that come in the order of their keys.
type pager[T any] struct {
	Page[T]
	size int
	last any
}

// add appends an item and reports whether there was room for it. If the page is full, it sets the
// cursor for the next page instead.
func (p *pager[T]) add(key any, item T) bool {
	if len(p.Items) == p.size {
		p.Next = cursorOf(p.last)
		return false
	}
	p.Items = append(p.Items, item)
	p.last = key
	return true
}

// pageOf returns a page of a list that is in memory, in the order of the keys.
func pageOf[T any](all []T, in paging, key func(T) string) (*Page[T], error) {
	after, err := in.key()
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(all, func(a, b T) int { return strings.Compare(key(a), key(b)) })
	page := &pager[T]{size: in.size()}
	for _, item := range all {
		if key(item) > after && !page.add(key(item), item) {
			break
		}
	}
	return &page.Page, nil
}
