package fsm_test

import (
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

func TestPartsOfAListAreApprovedOnlyTogether(t *testing.T) {
	r := logtest.New(t)
	r.Do("staff", "approval_rules", `"groups": [%d], "list_rows": 2`, registry.ApproveLists)
	send := func(author string, first uint64, left uint32, fields string) *fsmpb.Result {
		command := r.Build("staff", "reserved_load", `"tld": "example", %s`, fields)
		command.Actor.Id = author
		command.ListPart = &fsmpb.ListPart{FirstProposal: first, PartsLeft: left}
		return r.Apply(command)[0]
	}
	decide := func(number uint64, approve bool) error {
		command := r.Build("staff", "approval_decide", `"number": %d, "approve": %t`, number, approve)
		command.Actor.Id = "second"
		result := r.Apply(command)[0]
		if err := fsm.ResultError(result); err != nil {
			return err
		}
		return core.DecisionError(result)
	}
	first := send("ann", 0, 1, `"labels": ["aaa", "bbb"]`).GetProposal()
	if decide(first, true) == nil {
		t.Error("a list was approved before its last part had arrived")
	}
	for what, result := range map[string]*fsmpb.Result{
		"another author's":       send("bob", first, 0, `"labels": ["ccc"]`),
		"one of another class":   send("ann", first, 0, `"labels": ["ccc"], "class": 2`),
		"one more than was said": send("ann", first, 1, `"labels": ["ccc"]`),
		"one of no list":         send("ann", first+1, 0, `"labels": ["ccc"]`),
	} {
		if fsm.ResultError(result) == nil {
			t.Errorf("%s part has joined the list", what)
		}
	}
	last := send("ann", first, 0, `"labels": ["ccc"]`).GetProposal() // too short to wait by itself
	if decide(first, true) == nil {
		t.Error("the first part was approved before the last")
	}
	for _, number := range []uint64{last, first} {
		if err := decide(number, true); err != nil {
			t.Errorf("proposal %d: %v", number, err)
		}
	}

	first = send("ann", 0, 1, `"labels": ["ddd", "eee"]`).GetProposal()
	last = send("ann", first, 0, `"labels": ["fff"]`).GetProposal()
	if decide(first, false) != nil || decide(last, true) == nil {
		t.Error("want the list refused, and its last part with it")
	}
	r.View(func(tx *store.ReadTx) {
		for label, want := range map[string]bool{"aaa": true, "ccc": true, "ddd": false, "fff": false} {
			if tx.IsReserved("example", label) != want {
				t.Errorf("%s: want reserved to be %t", label, want)
			}
		}
	})
}
