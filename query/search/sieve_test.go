package search

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// twins are two states with the same writes. One has no memory for summaries, and reads all rows.
type twins struct {
	t      *testing.T
	stores [2]*store.Store
	index  uint64
}

func newTwins(t *testing.T) *twins {
	w := &twins{t: t}
	for i := range w.stores {
		sizes := store.SizesFor(512 << 20)
		sizes.Summaries *= int64(i)
		st, err := store.OpenSized(store.InMemory, sizes)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = st.Close() })
		w.stores[i] = st
	}
	w.write(func(tx *store.Tx) { tx.SetFeatureLevel(registry.MaxFeatureLevel) })
	return w
}

// write commits one transaction, with an entry for each function.
func (w *twins) write(entries ...func(*store.Tx)) {
	for _, st := range w.stores {
		err := st.Update(func(tx *store.Tx) error {
			for i, entry := range entries {
				tx.BeginEntry(w.index+1+uint64(i), 1)
				tx.BeginCommand(0)
				tx.SetNow(time.Date(2027, 3, 16, 0, 0, 0, 0, time.UTC))
				entry(tx)
				tx.EndEntry()
			}
			return nil
		})
		if err != nil {
			w.t.Fatal(err)
		}
	}
	w.index += uint64(len(entries))
}

// find returns all pages of a search, and fails unless both states give the same.
func (w *twins) find(sponsor registry.RegistrarID, text string) string {
	w.t.Helper()
	var found [2][]string
	for i, st := range w.stores {
		q := &Query{Text: text, Person: &registry.Person{Registrar: sponsor}, Reader: &history.Reader{}}
		for isFirst := true; isFirst || q.After != ""; isFirst = false {
			r := &Result{}
			if err := st.View(func(tx *store.ReadTx) error { return q.findContacts(w.t.Context(), tx, r) }); err != nil {
				w.t.Fatal(err)
			}
			for _, c := range r.Contacts {
				found[i] = append(found[i], c.ID)
			}
			for _, c := range r.PastContacts {
				found[i] = append(found[i], c.ID+" "+c.Summary())
			}
			q.After = r.NextContacts
		}
	}
	read, sifted := strings.Join(found[0], ", "), strings.Join(found[1], ", ")
	if read != sifted {
		w.t.Fatalf("%q by %q: the rows give %q, and the summaries %q", text, sponsor, read, sifted)
	}
	return sifted
}

// put creates or changes a contact. A new one has its first version in the row of its entry.
func put(id registry.ContactID, sponsor registry.RegistrarID, name, place, phone string) func(*store.Tx) {
	return func(tx *store.Tx) {
		c := &registry.Contact{ID: id, Email: string(id) + "@xn--80a1acn3a.test", Voice: registry.Phone{Number: phone}}
		c.Postal = []registry.PostalInfo{{Type: "loc", Name: name, PostalCode: place}}
		c.Sponsor = sponsor
		c.ROID = registry.ROID("C" + strings.ToUpper(strconv.FormatUint(tx.At().Index, 36)) + "_0-EX")
		old, exists := tx.Contact(id)
		if exists {
			c.ROID = old.ROID
		}
		tx.PutContact(old, c)
	}
}

func remove(id registry.ContactID) func(*store.Tx) {
	return func(tx *store.Tx) {
		if c, exists := tx.Contact(id); exists {
			tx.DeleteContact(c)
		}
	}
}

func TestSearchFindsThePastUntilItIsErased(t *testing.T) {
	w := newTwins(t)
	expect := func(sponsor registry.RegistrarID, text, want string) {
		t.Helper()
		if got := w.find(sponsor, text); got != want {
			t.Errorf("%q by %q finds %q, want %q", text, sponsor, got, want)
		}
	}
	w.write(put("one", "acme", "Zoë Weiß", "6811 AB", "+31.261234567"), put("one", "acme", "Zoë Berg", "", ""), (*store.Tx).ContinueArchive)
	expect("", "weiss", "one changed since; found in version 1")
	expect("", "026 1234567", "one changed since; found in version 1")
	expect("", "weiss berg", "")
	expect("acme", "weiss", "")

	// These versions begin and end within one transaction, after the first search.
	w.write(put("Two", "acme", "Jo Roe", "", ""), put("Two", "acme", "Jo Doe", "", ""), remove("Two"), put("Two", "other", "Al Poe", "6811 AB", ""))
	expect("", "roe", "Two deleted; found in version 1")
	expect("other", "6811ab", "Two")
	expect("acme", "poe", "")

	w.write(func(tx *store.Tx) {
		erasure := &registry.Erasure{ROID: tx.ROIDsOf(registry.KindContact, "two")[0], Fields: []registry.ErasedField{{Field: registry.AllFields, Before: tx.Place()}}}
		tx.BeginErasure(erasure, "staff")
	}, func(tx *store.Tx) { tx.ContinueErasures(10_000, nil) })
	expect("", "roe", "")
	expect("", "poe", "Two")
}

func TestSummariesHideNothing(t *testing.T) {
	w := newTwins(t)
	random := rand.New(rand.NewPCG(1, 2))
	pick := func(among ...string) string { return among[random.IntN(len(among))] }
	for range 3 {
		var entries []func(*store.Tx)
		for range 80 {
			id := registry.ContactID(fmt.Sprint("Id", random.IntN(60)))
			name := pick("Zoë", "Jan", "山田太郎", "O`Neil") + " " + pick("Berg", "van Bergen", "Weiß", "Arnhem", "Amberg")
			entry := put(id, registry.RegistrarID(pick("acme", "acme-2")), name, pick("6811 AB", "6811AB", "Łódź", "Bergweg 1"), pick("+31.261234567", "+49.301234567", ""))
			if random.IntN(6) == 0 {
				entry = remove(id)
			}
			entries = append(entries, entry)
		}
		w.write(entries...)
		for text := range strings.SplitSeq("berg|ZOE weiss|太郎|o'neil|6811 ab|6811ab|68 11ab|lodz|jan lodz|bergweg1|030 1234567|1234567|id7@пошта.test|erg", "|") {
			w.find("", text)
			w.find("acme", text)
		}
	}
}
