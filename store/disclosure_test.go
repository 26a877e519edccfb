package store_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// TestDisclosuresOfOneGrant: what was seen under a grant is found page by page, however much others
// have seen since.
func TestDisclosuresOfOneGrant(t *testing.T) {
	st := open(t, t.TempDir())
	write(t, st, 1, func(tx *store.Tx) {
		for i := 1; i <= 5000; i++ {
			grant := "COURT"
			if i%2000 == 1 {
				grant = "POLICE"
			}
			tx.AddDisclosure(&registry.Disclosure{GrantID: grant, Kind: registry.KindDomain, Key: fmt.Sprintf("name%d.example", i)})
		}
	})
	view(t, st, func(tx *store.ReadTx) {
		numbers := func(grant string, before uint64, limit int) (all []uint64) {
			for _, d := range tx.Disclosures(grant, before, limit) {
				if d.Key != fmt.Sprintf("name%d.example", d.Number) || (grant != "" && d.GrantID != grant) {
					t.Errorf("number %d is %+v", d.Number, d)
				}
				all = append(all, d.Number)
			}
			return all
		}
		for _, test := range []struct {
			grant  string
			before uint64
			limit  int
			want   []uint64
		}{
			{"POLICE", 0, 2, []uint64{4001, 2001}}, {"POLICE", 2001, 2, []uint64{1}}, {"POLICE", 1, 2, nil}, {"NOBODY", 0, 2, nil},
			{"", 0, 3, []uint64{5000, 4999, 4998}}, {"", 3, 3, []uint64{2, 1}},
		} {
			if got := numbers(test.grant, test.before, test.limit); fmt.Sprint(got) != fmt.Sprint(test.want) {
				t.Errorf("of %q before %d are listed %v, want %v", test.grant, test.before, got, test.want)
			}
		}
	})
}

// TestOneDirectoryForAllViews: the registrars are read and sorted when one of them has changed, not
// for each question.
func TestOneDirectoryForAllViews(t *testing.T) {
	st := open(t, t.TempDir())
	var last *registry.Directory
	isNew := func() bool {
		before := last
		view(t, st, func(tx *store.ReadTx) { last = tx.RegistrarDirectory() })
		return last != before
	}
	write(t, st, 1, func(tx *store.Tx) { tx.PutRegistrar(&registry.Registrar{ID: "reg-a", ROID: "R1-REG"}) })
	if !isNew() || isNew() {
		t.Error("two views of the same state have two directories")
	}
	write(t, st, 2, func(tx *store.Tx) { tx.PutPollMessage(&registry.PollMessage{Registrar: "reg-a"}) })
	if isNew() {
		t.Error("a message has the registrars read anew")
	}
	write(t, st, 3, func(tx *store.Tx) { tx.PutRegistrar(&registry.Registrar{ID: "reg-b", ROID: "R2-REG"}) })
	if _, found := last.Find("reg-b"); found || !isNew() {
		t.Error("a new registrar is not seen")
	}
	if _, found := last.Find("reg-b"); !found {
		t.Error("the new registrar is not found")
	}
}
