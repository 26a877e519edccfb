package store

import (
	"testing"

	"cadastre/registry"
)

func prepareSearches(t *testing.T, s *Store) {
	t.Helper()
	if err := s.PrepareSearches(t.Context(), sieveFor("").Summarize); err != nil {
		t.Fatal(err)
	}
}

func TestAPreparedSearchSummarizesNothing(t *testing.T) {
	s := openSummarized(t)
	// These are the first filling, a few changes, and so many that the summaries are dropped.
	for _, c := range []struct {
		count int
		email string
	}{{3, "first"}, {2, "second"}, {minStaleBound + 1, "third"}} {
		s.put(c.count, c.email)
		prepareSearches(t, s.Store)
		sieve := sieveFor(c.email)
		sieve.Summarize = func(*ContactTexts) ContactSummary {
			t.Fatalf("the search for %q reads a contact", c.email)
			return ContactSummary{}
		}
		if got := s.sift(sieve); got != c.count {
			t.Errorf("%q has %d candidates, want %d", c.email, got, c.count)
		}
	}
}

func TestOutgrownSummariesAreToldWithoutASearch(t *testing.T) {
	s := openSummarized(t)
	s.summaries.maxBytes = 10 * summaryOverheadBytes
	s.put(2, "first")
	prepareSearches(t, s.Store)
	if got := s.FindOutgrown(); got != (Outgrown{}) {
		t.Errorf("with few contacts: %+v", got)
	}
	s.put(10, "first")
	prepareSearches(t, s.Store)
	if got := s.FindOutgrown(); got != (Outgrown{Contacts: true}) {
		t.Errorf("with many contacts: %+v", got)
	}
}

func TestTheIndexKeepsTheLastYearIfThatFits(t *testing.T) {
	const older, lastYear = 20, 60
	const mostBytesOfChange = markBytes + len("name39.example") + 1
	for name, c := range map[string]struct {
		maxBytes, wantMarks int
		isOutgrown          bool
	}{
		"all fit":            {(older + lastYear) * mostBytesOfChange, older + lastYear, false},
		"the last year fits": {lastYear * mostBytesOfChange, lastYear, false},
		"less fits":          {lastYear * markBytes, 0, true},
	} {
		s := openSummarized(t).Store
		s.changeIndex.maxBytes = c.maxBytes
		w := &changingNames{Store: s, t: t, sponsors: map[int]string{}, roids: map[int]registry.ROID{}}
		w.change(older)
		prepareSearches(t, s)
		w.index += 2 * indexedDays * 24 // an entry is an hour
		w.change(lastYear)
		prepareSearches(t, s)
		if marks, outgrown := len(s.changeIndex.marks), s.FindOutgrown(); marks != c.wantMarks || outgrown != (Outgrown{Changes: c.isOutgrown}) {
			t.Errorf("%s: %d marks, want %d; outgrown: %+v", name, marks, c.wantMarks, outgrown)
		}
	}
}
