package fsm_test

import (
	"fmt"
	"testing"

	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
)

// lockByPlan locks names with a reason, and returns the number of the plan.
func (w *world) lockByPlan(reason string, names ...string) uint64 {
	w.t.Helper()
	start := w.draft("operator", `{"domain_server_update": {"add_statuses": ["serverRenewProhibited"]}}`, names...)
	start.Reason = reason
	result := w.apply(start)
	if err := fsm.ResultError(result); err != nil {
		w.t.Fatal(err)
	}
	w.tickAll()
	return result.GetPlan()
}

// readMessages has reg-a read its messages, which have the reasons too.
func (w *world) readMessages() {
	var queue registry.PollQueue
	w.view(func(tx *store.ReadTx) { queue = tx.PollQueue("reg-a") })
	for i := range queue.Count {
		w.must(fmt.Sprintf(`reg-a poll_ack {"sequence": %d}`, queue.Head+i))
	}
}

// The plan has several steps, and the person held only its last name.
func TestErasureReachesTheReasonOfAPlan(t *testing.T) {
	t.Parallel()
	w := newPlanWorld(t, 260)
	w.createNamedContact("reg-a", "janet", "Janet Roewinkel", "")
	w.must(`reg-a domain_update {"name": "n259.example", "registrant": "janet"}`)
	w.lockByPlan("Ms Roewinkel has answered", planNames(260)...)
	w.readMessages()
	w.must(`reg-a domain_update {"name": "n259.example", "registrant": "holder"}`)
	w.erase("janet")
	w.tickAll()
	w.requireNoRowWith("roewinkel")
	w.requireRowWith("ms [erased] has answered")
	w.requireSound()
}

func TestReasonOfAPlanIsErasedByHand(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"plan", "version"} {
		w := newPlanWorld(t, 3)
		number := w.lockByPlan("Secretword is ill", planNames(3)...)
		w.readMessages()
		erase := fmt.Sprintf(`operator! text_erase {"subject": "plan %d", "is_plan": true}`, number)
		if way == "version" {
			w.view(func(tx *store.ReadTx) {
				roid := tx.ROIDsOf(registry.KindDomain, "n0.example")[0]
				last := tx.LastVersionOf(roid)
				erase = fmt.Sprintf(`operator! text_erase {"subject": %q, "index": %d, "in_entry": %d}`, roid, last.Index, last.InEntry)
			})
		}
		w.must(`operator! case_open {"id": "C1", "type": "court", "names": ["n2.example"]}`)
		w.requireRefusal(erase, "evidence in the case")
		w.must(`operator! case_close {"id": "C1"}`)
		w.tickAll()
		w.must(erase)
		w.tickAll()
		w.requireNoRowWith("secretword")
		w.requireRefusal(erase, "erased already")
		w.requireSound()
	}
}
