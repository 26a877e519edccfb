package fsm_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func (w *world) undoFromNow(actor string) string {
	return fmt.Sprintf(`{"undo": {"actor": %q, "since_ms": %d}}`, actor, w.now.UnixMilli())
}

func (w *world) pointToThief(names ...string) {
	for _, name := range names {
		w.must(`reg-a domain_update {"name": "` + name + `", "remove_name_servers": ["a.host.net"], "add_name_servers": ["ns.thief.net"]}`)
	}
}

func (w *world) wantDelegation(name registry.DomainName, want string) {
	w.t.Helper()
	w.view(func(tx *store.ReadTx) {
		d, _ := tx.Domain(name)
		if got := fmt.Sprint(d.NameServers, d.Statuses); got != want {
			w.t.Errorf("%s has %s, want %s", name, got, want)
		}
	})
}

func TestUndoListsWhatStaysAndCanBeUndone(t *testing.T) {
	w := newPlanWorld(t, 7)
	undo := w.undoFromNow("reg-a")
	w.pointToThief(planNames(7)...)
	w.must(`reg-a domain_delete {"name": "n0.example"}`)
	w.must(`operator! domain_lock {"name": "n1.example"}`)
	w.must(`operator! domain_server_transfer {"name": "n2.example", "to": "reg-b"}`)
	w.must(`operator! domain_server_delete {"name": "n3.example", "now": true}`)
	w.must(`reg-a domain_update {"name": "n5.example", "auth_info": $AUTH}`)
	w.must(`reg-a domain_create {"name": "new.example", "registrant": "holder"}`)
	w.tickAll()
	start := w.draft("ann", undo)
	w.must(`operator! domain_server_set {"name": "n4.example", "name_servers": {"names": ["c.host.net", "d.host.net"]}}`)
	w.must(`reg-b domain_transfer_request {"name": "n5.example", "auth_proof": $AUTH}`)
	w.must(`operator! registrar_update {"id": "reg-a", "state": 2}`)
	w.must(`operator! freeze {"on": true}`)
	w.apply(start)
	w.wantPlan("done", "n0 changed", "n1 left locked", "n2 left transferred", "n3 left gone", "n4 left name_servers:conflict", "n5 changed", "n6 changed", "new left new")
	w.wantDelegation("n0.example", "[a.host.net b.host.net] []")
	w.wantDelegation("n4.example", "[c.host.net d.host.net] []")
	w.wantDelegation("n5.example", "[a.host.net b.host.net] []")

	w.apply(w.draft("ann", `{"undo": {"actor": "plan:1"}}`))
	w.wantPlan("done", "n0 changed", "n5 partly pending_transfer:uncovered", "n6 changed")
	w.wantDelegation("n0.example", "[b.host.net ns.thief.net] [pendingDelete]")
	w.requireSound()
}

func TestUndoBringsNothingErasedBack(t *testing.T) {
	w := newPlanWorld(t, 1)
	w.must(`reg-a domain_update {"name": "n0.example", "registrant": "other"}`)
	w.passDays(1)
	undo := w.undoFromNow("reg-a")
	w.pointToThief("n0.example")
	w.must(`reg-a domain_update {"name": "n0.example", "registrant": "holder"}`)
	w.must(`reg-a contact_update {"id": "holder", "email": "second@example.net"}`)
	w.must(`reg-a contact_delete {"id": "other"}`)
	start := w.draft("ann", undo)
	w.apply(w.command("operator!", "contact_erase", `{"id": "holder", "former": true}`), w.command("operator!", "contact_erase", `{"id": "other"}`),
		start, w.command("system", "tick", "{}")) // the step comes before the erasures have reached the history
	w.wantPlan("done", "holder left email:erased", "other left erased", "n0 partly registrant:refused")
	w.wantDelegation("n0.example", "[a.host.net b.host.net] []")
	w.requireNoRowWith("@first.net")
}

func TestUndoKeepsToItsActorAndTime(t *testing.T) {
	w := newPlanWorld(t, 3)
	since := w.now.Add(time.Hour).UnixMilli()
	for _, name := range planNames(3) {
		w.pointToThief(name)
		w.now = w.now.Add(time.Hour)
	}
	w.apply(w.draft("ann", fmt.Sprintf(`{"undo": {"actor": "reg-a", "since_ms": %d, "until_ms": %[1]d}}`, since)))
	w.wantPlan("done", "n1 changed")
	w.must(`as-reg-a! domain_lock {"name": "n0.example"}`)
	w.view(func(tx *store.ReadTx) {
		for actor, want := range map[string]string{"reg-a": "registrar:reg-a, staff:reg-a", "reg-x": "nobody of this name", "": "name the registrar"} {
			if _, err := w.previewIn(tx, "ann", fmt.Sprintf(`{"undo": {"actor": %q, "since_ms": 1}}`, actor)); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("an undo of %q gives %v, want %q", actor, err, want)
			}
		}
	})
}

func TestUndoReadsNoMoreInALargerRegistry(t *testing.T) {
	rowsRead := func(names int) uint64 {
		w := newPlanWorld(t, names)
		undo := w.undoFromNow("reg-a")
		w.pointToThief(planNames(20)...)
		before := w.store.Work().Read
		if err := w.store.Update(func(tx *store.Tx) error { _, err := w.previewIn(&tx.ReadTx, "ann", undo); return err }); err != nil { // views count nothing
			t.Fatal(err)
		}
		return w.store.Work().Read - before
	}
	if small, large := rowsRead(20), rowsRead(1000); small == 0 || large > small*3/2 {
		t.Errorf("the plan for 20 changes reads %d rows among 20 names, and %d among 1000", small, large)
	}
}

func TestUndoCountsTheChangesOfTheDayBefore(t *testing.T) {
	w := newPlanWorld(t, 4)
	for _, name := range planNames(4) {
		w.now = w.now.Add(10 * time.Hour)
		w.pointToThief(name)
	}
	w.view(func(tx *store.ReadTx) {
		count, first, err := core.EarlierChanges(tx, &fsmpb.Undo{Actor: "registrar:reg-a", SinceMs: w.now.UnixMilli()}, t.Context().Err)
		if count != 2 || first != w.now.Add(-20*time.Hour).UnixMilli() || err != nil {
			t.Errorf("%d changes from %d on, %v; want 2 from 20 hours before", count, first, err)
		}
	})
}
