package store

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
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
	c := &contactSummaries{maxBytes: 1 << 20, summarize: sieveFor("").Summarize}
	named := func(name string) *ContactTexts { return &ContactTexts{Names: [][]byte{[]byte(name)}} }
	for _, n := range rand.New(rand.NewPCG(1, 2)).Perm(4 * summariesPerPage) {
		c.add(fmt.Appendf(nil, "%04d", n), named(fmt.Sprint("rest-", n%2)))
	}
	for n := range maxSummaryBytes {
		c.add([]byte("0002"), named(fmt.Sprint("other-", n)))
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
	c.add([]byte("more"), named("rest-1"))
	if _, _, isKept := c.sift(sieveFor("rest-1"), ""); isKept || c.pages != nil {
		t.Error("the summaries are kept beyond their bound")
	}
}

func TestErasedTextsLeaveTheSummariesAtOnce(t *testing.T) {
	st, err := Open(InMemory)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = st.Close() }()
	index := uint64(0)
	write := func(fn func(*Tx)) {
		index++
		err := st.Update(func(tx *Tx) error {
			tx.BeginEntry(index, 1)
			fn(tx)
			tx.EndEntry()
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	candidates := func(name string) (count int) {
		err := st.View(func(tx *ReadTx) error {
			tx.eachCandidate(sieveFor(name), "", func(string) bool { count++; return true })
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return count
	}
	contact := func(email string) *registry.Contact {
		return &registry.Contact{Provenance: registry.Provenance{ROID: "C1_0-EX"}, ID: "One", Email: email}
	}
	write(func(tx *Tx) { tx.PutContact(nil, contact("first")) })
	write(func(tx *Tx) { tx.PutContact(contact("first"), contact("second")) })
	write(func(tx *Tx) { tx.PutContact(contact("second"), contact("third")) })
	if candidates("first") != 1 || candidates("fourth") != 0 {
		t.Fatal("the summary is not that of the three versions")
	}
	write(func(tx *Tx) {
		first := tx.FirstVersionOf("C1_0-EX")
		first.row = writeRow(contact(registry.ErasedEmail), contactFields)
		tx.rewriteVersion("C1_0-EX", first)
	})
	if kept := st.summaries.pages[0][0].text; string(kept) != "one" {
		t.Errorf("after the erasure the summary is %q", kept)
	}
	if candidates("first") != 0 || candidates("second") != 1 || candidates("third") != 1 {
		t.Errorf("the next search has made the summary %q", st.summaries.pages[0][0].text)
	}
}
