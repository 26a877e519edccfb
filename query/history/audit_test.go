package history_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// TestWalksGoOnWhereTheyStopped: also within an entry, and across the objects of one name.
func TestWalksGoOnWhereTheyStopped(t *testing.T) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	err = st.Update(func(tx *store.Tx) error {
		for index := range uint64(3) {
			tx.BeginEntry(index+1, 1)
			tx.SetFeatureLevel(5)
			tx.PutCaseFile(&store.CaseFile{CaseFile: registry.CaseFile{ID: "same"}})
			tx.PutRegistrar(&registry.Registrar{ID: "same", ROID: "R1_0-EX"})
			tx.Keep()
			tx.EndEntry()
		}
		return nil
	})
	for _, q := range []history.Query{{}, {MaxRead: 1}, {MaxRead: 25}, {Object: "same"}, {Object: "same", MaxRead: 1}} {
		var got []string
		err = errors.Join(err, st.View(func(tx *store.ReadTx) error {
			for range 10 {
				stop, err := q.Each(t.Context(), tx, nil, func(c *store.Change, _ history.Place) bool {
					got = append(got, fmt.Sprint(c.Index, c.Kind))
					return true
				})
				if stop == nil {
					return err
				}
				q.After = stop.Place
			}
			return errors.New("the walk does not end")
		}))
		if slices.Sort(got); err != nil || strings.Join(got, ", ") != "1 case, 1 registrar, 2 case, 2 registrar, 3 case, 3 registrar" {
			t.Errorf("%+v: %v, %v", q, got, err)
		}
	}
}

// A walk that turns to the store's index gives each change once, at the place that any walk gives it.
func TestRareChangesAreFoundWithFewReads(t *testing.T) {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	err = st.Update(func(tx *store.Tx) error {
		for index := range uint64(30) {
			tx.BeginEntry(index+1, 1)
			tx.SetFeatureLevel(5)
			for n := range uint64(30) {
				tx.SetCause(store.Cause{Actor: fmt.Sprint("actor", (index*30+n)%100)})
				tx.PutCaseFile(&store.CaseFile{CaseFile: registry.CaseFile{ID: fmt.Sprint("case", n)}})
				tx.Keep()
			}
			tx.EndEntry()
		}
		return nil
	})
	err = errors.Join(err, st.View(func(tx *store.ReadTx) error {
		places := func(q history.Query) (found []history.Place) {
			stop, err := q.Each(t.Context(), tx, nil, func(c *store.Change, place history.Place) bool {
				if c.Actor == "actor7" {
					found = append(found, place)
				}
				return true
			})
			if stop != nil || err != nil {
				t.Errorf("%+v ends at %v: %v", q, stop, err)
			}
			return found
		}
		if got, want := places(history.Query{Actor: "Actor7", MaxRead: 2500}), places(history.Query{}); len(got) != 9 || !slices.Equal(got, want) {
			t.Errorf("%v, want %v", got, want)
		}
		return nil
	}))
	if err != nil {
		t.Fatal(err)
	}
}
