package store

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"cadastre/registry"
)

// sieveFor compares names as they are stored.
func sieveFor(name string) *ContactSieve {
	return &ContactSieve{
		Summarize: func(t *ContactTexts) ContactSummary { return ContactSummary{Names: bytes.Join(t.Names, []byte(" "))} },
		MayFit:    func(s *ContactSummary) bool { return bytes.Contains(s.Names, []byte(name)) },
	}
}

func TestSummariesStayInOrderAndWithinTheirBound(t *testing.T) {
	c := &contactSummaries{maxBytes: 1 << 20, isFilled: true}
	named := func(name string) ContactSummary { return ContactSummary{Names: []byte(name)} }
	for _, n := range rand.New(rand.NewPCG(1, 2)).Perm(4 * summariesPerPage) {
		c.add(fmt.Appendf(nil, "%04d", n), named(fmt.Sprint("rest-", n%2)), nil)
	}
	for n := range maxSummaryBytes {
		c.add([]byte("0002"), named(fmt.Sprint("other-", n)), nil)
	}
	want := []string{"0002"} // it has too many names to tell
	for n := 3; n < 4*summariesPerPage; n += 2 {
		want = append(want, fmt.Sprintf("%04d", n))
	}
	var got []string
	for from := "0001\x00"; from != ""; {
		var ids []string
		ids, from, _ = c.sift(sieveFor("rest-1"), from)
		got = append(got, ids...)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	c.maxBytes = c.bytes
	c.add([]byte("more"), named("rest-1"), nil)
	if _, _, isKept := c.sift(sieveFor("rest-1"), ""); isKept || c.pages != nil || !c.isOutgrown.Load() {
		t.Error("the summaries are kept beyond their bound")
	}
}

// summarized is a store whose contacts have only an e-mail address.
type summarized struct {
	*Store
	t     *testing.T
	index uint64
}

func openSummarized(t *testing.T) *summarized {
	st, err := Open(InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	return &summarized{Store: st, t: t}
}

func (s *summarized) write(fn func(*Tx)) {
	s.index++
	err := s.Update(func(tx *Tx) error {
		tx.BeginEntry(s.index, 1)
		fn(tx)
		tx.EndEntry()
		return nil
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

func makeContact(n int, email string) *registry.Contact {
	roid := registry.ROID(fmt.Sprintf("IMPORTED%d-EX", n))
	if n == 0 {
		roid = "C1_0-EX"
	}
	return &registry.Contact{Provenance: registry.Provenance{ROID: roid}, ID: registry.ContactID(fmt.Sprint("Id", n)), Email: email}
}

// put gives the first contacts the address, in one entry.
func (s *summarized) put(count int, email string) {
	s.write(func(tx *Tx) {
		for n := range count {
			c := makeContact(n, email)
			old, _ := tx.Contact(c.ID)
			tx.PutContact(old, c)
		}
	})
}

// eraseFirst erases the first version of the first contact.
func (s *summarized) eraseFirst() {
	s.write(func(tx *Tx) {
		first := tx.FirstVersionOf("C1_0-EX")
		first.row = writeRow(makeContact(0, registry.ErasedEmail), contactFields)
		tx.rewriteVersion("C1_0-EX", first)
	})
}

// sift returns how many ids the sieve lets through, or -1 if the rows have to be read.
func (s *summarized) sift(sieve *ContactSieve) (count int) {
	err := s.View(func(tx *ReadTx) error {
		if _, isDone := tx.eachCandidate(sieve, "", func(string) bool { count++; return true }); !isDone {
			count = -1
		}
		return nil
	})
	if err != nil {
		s.t.Fatal(err)
	}
	return count
}

func (s *summarized) expect(name string, want int) {
	s.t.Helper()
	if got := s.sift(sieveFor(name)); got != want {
		s.t.Errorf("%q has %d candidates, want %d", name, got, want)
	}
}

func TestErasedTextsLeaveTheSummariesAtOnce(t *testing.T) {
	s := openSummarized(t)
	s.put(1, "first")
	s.put(1, "second")
	s.put(1, "third")
	s.expect("first", 1)
	s.expect("fourth", 0)
	s.eraseFirst()
	s.put(1, "fourth")
	if kept := s.summaries.pages[0][0].text; string(kept) != "id0" {
		t.Errorf("after the erasure the summary is %q", kept)
	}
	s.expect("first", 0)
	s.expect("second", 1)
	s.expect("third", 1)
	s.expect("fourth", 1)
}

func TestAPanicOfSummarizeReachesNoCommit(t *testing.T) {
	s := openSummarized(t)
	sieve := sieveFor("poison")
	summarize := sieve.Summarize
	sieve.Summarize = func(texts *ContactTexts) ContactSummary {
		if string(texts.Names[0]) == "poison" {
			panic("a defect")
		}
		return summarize(texts)
	}
	s.put(1, "first")
	s.sift(sieve)
	s.put(1, "poison")
	func() {
		defer func() {
			if recover() == nil {
				t.Error("the search has not read the change")
			}
		}()
		s.sift(sieve)
	}()
	s.put(2, "poison")
	if got := s.sift(sieve); got != -1 {
		t.Errorf("the next search trusts summaries that lack a version, and has %d candidates", got)
	}
	if s.FindOutgrown().Contacts {
		t.Error("a defect is taken for a want of memory")
	}
}

func TestASearchReadsOnlyTheLaterVersionsOfAStaleContact(t *testing.T) {
	s := openSummarized(t)
	s.put(3, "first")
	s.expect("first", 3)
	s.put(1, "second")
	s.put(1, "third")
	sieve := sieveFor("second")
	summarize := sieve.Summarize
	sieve.Summarize = func(texts *ContactTexts) ContactSummary {
		if string(texts.Names[0]) == "first" {
			t.Error("a version is read again")
		}
		return summarize(texts)
	}
	if got := s.sift(sieve); got != 1 {
		t.Errorf("got %d candidates", got)
	}
}

func TestManyChangesWithoutASearchDropTheSummaries(t *testing.T) {
	s := openSummarized(t)
	s.put(1, "first")
	s.expect("first", 1)
	s.put(minStaleBound+1, "second")
	s.eraseFirst()
	if s.summaries.stale != nil || s.summaries.pages != nil {
		t.Errorf("%d stale ids and %d pages are kept", len(s.summaries.stale), len(s.summaries.pages))
	}
	s.expect("first", 0)
	s.expect("second", minStaleBound+1)
}

func TestCommitsDuringAFillingAreNotLost(t *testing.T) {
	for name, c := range map[string]struct {
		commit func(*summarized)
		// These count the candidates for "first", in the search that fills and in the next one.
		during, after int
	}{
		"a change":     {func(s *summarized) { s.put(3, "first") }, 2, 3},
		"an erasure":   {(*summarized).eraseFirst, 2, 1},
		"many changes": {func(s *summarized) { s.put(minStaleBound+1, "third") }, -1, 2},
	} {
		t.Run(name, func(t *testing.T) {
			s := openSummarized(t)
			s.put(2, "first")
			s.put(2, "second")
			sieve := sieveFor("first")
			summarize := sieve.Summarize
			commit := sync.OnceFunc(func() { c.commit(s) })
			sieve.Summarize = func(texts *ContactTexts) ContactSummary {
				commit()
				return summarize(texts)
			}
			if got := s.sift(sieve); got != c.during {
				t.Errorf("got %d candidates, want %d", got, c.during)
			}
			s.expect("first", c.after)
		})
	}
}
