package store

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
)

// changingNames is a state in which 40 names are created, and then go from one registrar to the next.
type changingNames struct {
	*Store
	t     *testing.T
	index uint64
	// sponsors has the present sponsor of each name, and moves describes each change, the latest first.
	sponsors map[int]string
	moves    []string
	roids    map[int]registry.ROID
}

func (w *changingNames) apply(fn func(*Tx)) {
	w.t.Helper()
	w.index++
	err := w.Update(func(tx *Tx) error {
		tx.BeginEntry(w.index, 1)
		tx.SetNow(time.Unix(int64(w.index)*3600, 0))
		tx.SetFeatureLevel(registry.LevelArchive)
		fn(tx)
		tx.Keep()
		tx.EndEntry()
		return nil
	})
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *changingNames) change(count int) {
	for range count {
		w.apply(func(tx *Tx) {
			n := len(w.moves) * 7 % 40
			name, sponsor := fmt.Sprintf("name%d.example", n), fmt.Sprint("reg", w.index%3)
			if w.roids[n] == "" { // half of the first versions are kept with their entries
				w.roids[n] = registry.ROID([]string{fmt.Sprintf("I%d-EX", n), fmt.Sprintf("D%s_0-EX", strconv.FormatUint(w.index, 36))}[n%2])
			}
			tx.SetCause(Cause{Actor: fmt.Sprint("actor", w.index%11), Reason: []string{"", "", "Court order"}[n%3], At: tx.Now()})
			d := &registry.Domain{Name: registry.DomainName(name), Provenance: registry.Provenance{ROID: w.roids[n], Sponsor: registry.RegistrarID(sponsor)}}
			tx.addHistory(registry.KindDomain, d.ROID, name, encodeDomain(d))
			w.moves = slices.Insert(w.moves, 0, fmt.Sprintf("%s %s from:%s to:%s %s", tx.cause.Actor, name, w.sponsors[n], sponsor, tx.cause.Reason))
			w.sponsors[n] = sponsor
		})
		w.apply((*Tx).ContinueArchive)
	}
}

// selected describes the selected changes as change does.
func (w *changingNames) selected(test ChangeTest) (moves []string, from uint64) {
	w.t.Helper()
	err := w.View(func(tx *ReadTx) error {
		var s *Selection
		for tries := 0; s == nil; s, tries = tx.SelectChanges(test), tries+1 {
			if tries == 20 {
				return errors.New("the index does not get ready")
			}
		}
		from = s.From
		s.ChangesBack(noEntry, func(c *Change) bool {
			if s.Has(c) {
				tx.ReadChange(c)
				former := stateOf(tx.VersionBefore(c)).sponsor
				moves = append(moves, fmt.Sprintf("%s %s from:%s to:%s %s", c.Actor, c.Key, former, c.Content.Domain().Sponsor, c.Reason))
			}
			return true
		})
		return nil
	})
	if err != nil {
		w.t.Fatal(err)
	}
	return moves, from
}

// Selections are right for marks from the pass over blocks and rows, for those that follow the log,
// and when the index has room for the latest changes only.
func TestSelectionsHaveWhatPassesTheirTest(t *testing.T) {
	byTraits := func(test func(*ChangeTraits) bool) ChangeTest {
		return func(t *ChangeTraits) (bool, TextTest) { return test(t), TextTest{} }
	}
	byText := func(text string) ChangeTest {
		return func(*ChangeTraits) (bool, TextTest) { return true, TextTest{InName: []string{text}, InReason: text} }
	}
	tests := map[string]ChangeTest{
		"actor7 ":   byTraits(func(t *ChangeTraits) bool { return t.Cause().Actor == "actor7" }),
		"from:reg1": byTraits(func(t *ChangeTraits) bool { return t.FormerSponsor == "reg1" }),
		"from: ":    byTraits(func(t *ChangeTraits) bool { return t.IsNew }),
		"to:reg2":   byTraits(func(t *ChangeTraits) bool { return t.Sponsor == "reg2" }),
		"name17":    byText("name17"),
		"ourt ord":  byText("ourt ord"),
		"nowhere":   byText("nowhere"),
	}
	for _, isSmall := range []bool{false, true} {
		s, err := Open(InMemory)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = s.Close() })
		if isSmall {
			s.changeIndex.maxBytes = 50 * markBytes
		}
		w := &changingNames{Store: s, t: t, sponsors: map[int]string{}, roids: map[int]registry.ROID{}}
		for range 3 {
			w.change(55)
			for part, test := range tests {
				lacks := func(move string) bool { return !strings.Contains(move, part) }
				got, from := w.selected(test)
				if isSmall {
					got = slices.DeleteFunc(got, lacks)
				}
				if want := slices.DeleteFunc(slices.Clone(w.moves), lacks); !slices.Equal(got, want) || (from > 0) != isSmall {
					t.Fatalf("%q from entry %d on:\n%q, want\n%q", part, from, got, want)
				}
			}
		}
	}
}

func TestErasureAddsNoBitsToAReason(t *testing.T) {
	var x changeIndex
	x.numbers = map[ChangeTraits]uint16{}
	x.add(1, "C1-EX", &Version{Cause: Cause{Reason: "asked by Jane Doe today"}}, objectState{}, objectState{})
	if after := reasonBits("asked by " + registry.ErasedText + " today"); x.marks[0].reason&after != after {
		t.Error("a search would not find the reason once it is erased")
	}
}
