package fsm_test

import (
	"fmt"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

func (w *world) tickPart(part int) {
	w.t.Helper()
	w.must(fmt.Sprintf(`system tick {"part": %d, "parts": %d}`, part%core.MaxTickParts, core.MaxTickParts))
}

// tickAllInParts is tickAll with the smallest parts.
func (w *world) tickAllInParts() {
	w.t.Helper()
	for part, isDue := 0, true; isDue; part++ {
		if w.tickPart(part); part > 1000 {
			w.t.Fatal("work is due for ever")
		}
		w.view(func(tx *store.ReadTx) { isDue = fsm.Rules().HasWork(tx) })
	}
}

func TestPartOfATickDoesItsShare(t *testing.T) {
	const names, share = 30, 200 / core.MaxTickParts
	w := newPlanWorld(t, names)
	wantNames := func(want int, is func(*registry.Domain) bool) {
		t.Helper()
		got := 0
		w.view(func(tx *store.ReadTx) {
			for _, name := range planNames(names) {
				if d, _ := tx.Domain(registry.DomainName(name)); is(d) {
					got++
				}
			}
		})
		if got != want {
			t.Errorf("%d names are done, want %d", got, want)
		}
	}
	inParts := func(isDone func(*registry.Domain) bool) {
		t.Helper()
		w.tickPart(0)
		wantNames(share, isDone)
		w.tickAllInParts()
		wantNames(names, isDone)
	}
	w.passDays(295)
	w.now = w.now.AddDate(0, 0, 1)
	inParts(func(d *registry.Domain) bool { return d.ExpiresAt.Year() == 2002 })
	w.apply(w.draft("ann", `{"domain_server_delete": {}}`, planNames(names)...))
	inParts(func(d *registry.Domain) bool { return d.Phase != registry.PhaseNone })
	w.must(`operator! registrar_move {"id": "reg-a", "to": "reg-b"}`)
	w.tickAllInParts()
	wantNames(names, func(d *registry.Domain) bool { return d.Sponsor == "reg-b" })
	w.requireSound()
}

func TestMonthClosesInParts(t *testing.T) {
	w := billingWorld(t)
	for i := range 70 {
		w.must(fmt.Sprintf(`operator billing_book {"registrar": "reg-b", "kind": "fee", "amount_minor": 10, "text": "fee %d"}`, i))
	}
	w.now = w.now.AddDate(0, 1, 0)
	for i := range 20 {
		w.must(fmt.Sprintf(`operator billing_book {"registrar": "reg-b", "kind": "payment", "amount_minor": 1, "reference": "R-%d"}`, i))
	}
	w.must(`operator billing_close {"month": "2000-01"}`)
	w.tickAllInParts()
	w.wantInvoices("2000-000001 reg-a 2250 473 0", "2000-000002 reg-b 5700 0 5680")
	w.checkInvariants()
}

func TestPartsOfATickAreChecked(t *testing.T) {
	w := newWorld(t)
	w.wantAnswer(`system tick {"parts": 17}`, "parts")
	w.wantAnswer(`system tick {"parts": 2, "part": 2}`, "numbered from 0")
	w.wantAnswer(`system tick {"part": 1}`, "numbered from 0")
}
