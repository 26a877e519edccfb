package store

import (
	"bytes"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"cadastre/registry"
)

// A search for a contact would have to read and fold every version of every contact. So a node keeps
// in memory, for each id, a summary of the texts that any version of any contact with that id has
// had. Summaries only tell which contacts need not be read. They have the texts of later states too,
// and the rows of a view decide what it finds.
//
// PrepareSearches or the first search fills them (contact_summaries_fill.go). From then on a commit
// marks the ids that it changes as stale, and the next of those two reads them. So a commit runs no
// code of a search. An erasure also empties the summary at once.

const (
	// summariesPerPage bounds the summaries that an insertion moves, and that a commit waits for
	// while a search reads them.
	summariesPerPage = 512
	// maxSummaryBytes is enough for about twenty different people. A contact with more is read by
	// every search.
	maxSummaryBytes = 4 << 10
	// summaryOverheadBytes is what a summary takes beside its text, with its share of unused room.
	summaryOverheadBytes = 64
	// stalePerPage bounds the stale ids for each page of summaries. Beyond it, one pass over all
	// contacts is about as fast as reading those singly, so the summaries are dropped.
	stalePerPage = summariesPerPage / 8
	// minStaleBound is that bound while there are few pages. So many are read in a tenth of a second.
	minStaleBound = 2000
)

// ContactSummary has the texts of a contact in the form in which a search compares them. The store
// joins the texts of several versions with spaces, and puts a space at both ends.
type ContactSummary struct{ Names, Places, Numbers []byte }

// ContactSieve lets a search skip contacts without reading them. Neither function may use the store.
type ContactSieve struct {
	// Sponsor is "" for the contacts of all registrars.
	Sponsor registry.RegistrarID
	// Summarize must be the same rule in all searches, because they share its results. It gets one
	// version at a time. Its result needs to be valid only until its next call.
	Summarize func(*ContactTexts) ContactSummary
	// MayFit must be true if the search finds any of the versions in the summary.
	MayFit func(*ContactSummary) bool
}

// summary is what is kept for one id.
type summary struct {
	// text has the id, names, places, numbers and sponsors. ends says where the first four end.
	text []byte
	ends [4]uint16
	// A summary that is either of these lacks texts, so no search skips its contact.
	isEmptied, isTooLong bool
	// isPacked is set while text lies next to those of its neighbours.
	isPacked bool
}

func emptySummary(id []byte) summary {
	end := uint16(len(id))
	return summary{text: bytes.Clone(id), ends: [4]uint16{end, end, end, end}}
}

func (s *summary) id() []byte { return s.text[:s.ends[0]] }

func (s *summary) parts() (texts ContactSummary, sponsors []byte) {
	return ContactSummary{Names: s.text[s.ends[0]:s.ends[1]], Places: s.text[s.ends[1]:s.ends[2]], Numbers: s.text[s.ends[2]:s.ends[3]]}, s.text[s.ends[3]:]
}

// contactSummaries are the summaries of one database.
type contactSummaries struct {
	db       source
	maxBytes int64
	long     *longViews
	// filling is held while summaries are read from the database.
	filling sync.Mutex
	// isOutgrown is set once the summaries were given up for want of memory.
	isOutgrown atomic.Bool

	// mu guards all that follows. A commit that changes contacts holds it.
	mu sync.Mutex
	// Searches read the rows unless isFilled is set. After giveUp it is never set again.
	isFilled, isGivenUp bool
	// filledAt is the last entry that the summaries have.
	filledAt uint64
	// pages has the summaries by id. No page is empty.
	pages [][]summary
	bytes int64
	// stale has the ids that were written since the last filling began. It is nil while no summaries
	// are kept.
	stale map[string]staleness
}

// staleness says what a summary lacks.
type staleness uint8

const (
	lacksLaterVersions staleness = iota + 1
	lacksAllVersions             // it was emptied by an erasure
)

// contactWrites are the ids of the contacts that a transaction has changed, and of those whose
// versions it has rewritten. The command that did so may have been refused.
type contactWrites struct{ changed, erased []string }

// commit runs the commit of a transaction, and marks the contacts that it has written.
func (c *contactSummaries) commit(writes *contactWrites, commit func() error) error {
	if len(writes.changed)+len(writes.erased) == 0 {
		return commit()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range writes.changed {
		c.markStale(id, lacksLaterVersions)
	}
	for _, id := range writes.erased {
		c.markStale(id, lacksAllVersions)
	}
	return commit()
}

func (c *contactSummaries) markStale(id string, lack staleness) {
	if c.stale == nil {
		return
	}
	c.stale[strings.Clone(id)] = max(c.stale[id], lack) // the id may be a part of the whole row
	if lack == lacksAllVersions {
		s := c.summaryOf([]byte(id))
		c.replace(s, emptySummary(s.id()))
		s.isEmptied = true
	}
	if len(c.stale) > max(minStaleBound, stalePerPage*len(c.pages)) {
		c.drop()
	}
}

// place returns where the summary of an id is or belongs.
func (c *contactSummaries) place(id []byte) (page, at int, found bool) {
	page, found = slices.BinarySearchFunc(c.pages, id, func(page []summary, id []byte) int { return bytes.Compare(page[0].id(), id) })
	if found || page == 0 {
		return page, 0, found
	}
	at, found = slices.BinarySearchFunc(c.pages[page-1], id, func(s summary, id []byte) int { return bytes.Compare(s.id(), id) })
	return page - 1, at, found
}

// summaryOf returns the summary of an id, which it makes if there is none.
func (c *contactSummaries) summaryOf(id []byte) *summary {
	page, at, found := c.place(id)
	if found {
		return &c.pages[page][at]
	}
	switch {
	case len(c.pages) == 0:
		c.pages = append(c.pages, make([]summary, 0, summariesPerPage))
	case at == summariesPerPage && page == len(c.pages)-1: // ids that come in order fill their pages
		c.pages = append(c.pages, make([]summary, 0, summariesPerPage))
		page, at = page+1, 0
	case len(c.pages[page]) == summariesPerPage:
		const half = summariesPerPage / 2
		full := c.pages[page]
		c.pages = slices.Replace(c.pages, page, page+1, slices.Clone(full[:half]), slices.Clone(full[half:]))
		return c.summaryOf(id)
	}
	c.pages[page] = slices.Insert(c.pages[page], at, emptySummary(id))
	c.bytes += summaryOverheadBytes + int64(len(id))
	return &c.pages[page][at]
}

func (c *contactSummaries) replace(s *summary, next summary) {
	c.bytes += int64(len(next.text) - len(s.text))
	clear(s.text) // its neighbours may keep the memory alive
	*s = next
}

// add adds what is new in one version to the summary of its id.
func (c *contactSummaries) add(id []byte, more ContactSummary, sponsor []byte) {
	s := c.summaryOf(id)
	if s.isTooLong {
		return
	}
	have, sponsors := s.parts()
	next := summary{ends: s.ends, isEmptied: s.isEmptied}
	joined := append(make([]byte, 0, maxSummaryBytes), id...)
	for i, part := range [...][2][]byte{{have.Names, more.Names}, {have.Places, more.Places}, {have.Numbers, more.Numbers}} {
		joined = appendUnion(joined, part[0], part[1])
		next.ends[i+1] = uint16(len(joined))
	}
	joined = appendUnion(joined, sponsors, sponsor)
	switch {
	case len(joined) > maxSummaryBytes:
		c.replace(s, emptySummary(id))
		s.isTooLong = true
	case len(joined) > len(s.text):
		next.text = bytes.Clone(joined)
		c.replace(s, next)
	}
	if c.bytes > c.maxBytes {
		c.isOutgrown.Store(true)
		c.giveUp()
	}
}

// drop forgets the summaries, so that the next search reads all contacts like the first.
func (c *contactSummaries) drop() {
	c.isFilled = false
	c.pages = nil
	c.bytes = 0
	c.stale = nil
}

// giveUp drops the summaries for as long as the database is open.
func (c *contactSummaries) giveUp() {
	c.drop()
	c.isGivenUp = true
}

// abandon is giveUp for those who do not hold the lock. It ends a filling that is under way.
func (c *contactSummaries) abandon() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.giveUp()
}

// appendUnion appends a part of a summary, and a further text unless the part has it between spaces.
func appendUnion(out, part, text []byte) []byte {
	out = append(out, part...)
	if len(part) == 0 {
		out = append(out, ' ')
	}
	end := len(out)
	if out = append(append(out, text...), ' '); bytes.Contains(part, out[end-1:]) {
		return out[:end]
	}
	return out
}

// eachCandidate calls fn, until it returns false, for the ids from the given one on that the sieve
// lets through. If there are no summaries for all of them, it returns the id from which the caller
// has to read the rows.
func (tx *ReadTx) eachCandidate(sieve *ContactSieve, from string, fn func(id string) bool) (rest string, isDone bool) {
	if tx.summaries == nil {
		return from, false
	}
	tx.summaries.fill(sieve.Summarize)
	for {
		ids, next, isKept := tx.summaries.sift(sieve, from)
		if !isKept {
			return from, false
		}
		for _, id := range ids {
			if !fn(id) {
				return "", true
			}
		}
		if next == "" {
			return "", true
		}
		from = next
	}
}

// sift returns the ids of one page that the sieve lets through, and the first id of the next page.
func (c *contactSummaries) sift(sieve *ContactSieve, from string) (ids []string, next string, isKept bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.isFilled || len(c.pages) == 0 {
		return nil, "", c.isFilled
	}
	page, at, _ := c.place([]byte(from))
	pack(c.pages[page])
	sponsor := []byte(" " + sieve.Sponsor + " ")
	var texts ContactSummary
	var sponsors []byte
	for ; at < len(c.pages[page]); at++ {
		s := &c.pages[page][at]
		texts, sponsors = s.parts()
		if s.isEmptied || s.isTooLong || ((sieve.Sponsor == "" || bytes.Contains(sponsors, sponsor)) && sieve.MayFit(&texts)) {
			ids = append(ids, string(s.id()))
		}
	}
	if page+1 < len(c.pages) {
		next = string(c.pages[page+1][0].id())
	}
	return ids, next, true
}

// pack copies the texts of a page into one piece of memory once an eighth of them have been replaced.
// Scattered texts take three times as long to read.
func pack(page []summary) {
	scattered, size := 0, 0
	for i := range page {
		size += len(page[i].text)
		if !page[i].isPacked {
			scattered++
		}
	}
	if scattered <= len(page)/8 {
		return
	}
	texts := make([]byte, 0, size)
	for i := range page {
		start := len(texts)
		texts = append(texts, page[i].text...)
		page[i].text, page[i].isPacked = texts[start:], true
	}
}
