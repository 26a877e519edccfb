package fsm_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// TestRegistrarMovesWhileBothWork moves a registrar with names in all states, one tick after the
// other. Between the ticks both registrars and a third one work. In the end everything belongs to
// the new one, which, like the former, was told once of each name.
func TestRegistrarMovesWhileBothWork(t *testing.T) {
	w := newWorld(t)
	w.run("operator tld_put @tld_sacrificial.json")
	for i, id := range []string{"reg-a", "reg-b", "reg-c"} {
		w.run(fmt.Sprintf(`operator registrar_create {"id": %q, "roid": "R%d", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 1000000000}`, id, i))
		w.run(fmt.Sprintf(`%s contact_create {"id": "c-%s", "postal": [{"type": "int", "name": "A", "city": "B", "country_code": "CH"}], "email": "a@b", "auth_info": $AUTH}`, id, id))
	}
	const names = 600
	must := func(format string, args ...any) { t.Helper(); w.must(fmt.Sprintf(format, args...)) }
	for i := range names {
		must(`reg-a domain_create {"name": "n%03d.example", "registrant": "c-reg-a", "auth_info": $AUTH, "period_years": 3}`, i)
	}
	must(`reg-b domain_create {"name": "asked.example", "registrant": "c-reg-b", "auth_info": $AUTH, "period_years": 3}`)
	must(`reg-c domain_create {"name": "wanted.example", "registrant": "c-reg-c", "auth_info": $AUTH, "period_years": 3}`)
	w.now = w.now.AddDate(0, 0, 20)
	w.run("tick")
	for i := 0; i < names; i += 10 {
		must(`reg-a domain_delete {"name": "n%03d.example"}`, i)
		must(`reg-a domain_update {"name": "n%03d.example", "add_statuses": ["clientHold", "clientTransferProhibited"]}`, i+1)
		must(`reg-c domain_transfer_request {"name": "n%03d.example", "auth_proof": $AUTH}`, i+2)
		must(`reg-b domain_transfer_request {"name": "n%03d.example", "auth_proof": $AUTH}`, i+3)
		must(`reg-a host_create {"name": "ns.n%03d.example", "addresses": ["wAACCg=="]}`, i+4)
	}
	must(`reg-a domain_transfer_request {"name": "asked.example", "auth_proof": $AUTH}`)
	must(`reg-a domain_transfer_request {"name": "wanted.example", "auth_proof": $AUTH}`)

	must(`operator! registrar_move {"id": "reg-a", "to": "reg-b"}`)
	ticks := 0
	for ; w.isMoving("reg-a"); ticks++ {
		w.run("system tick {}")
		last := names - 1 - ticks%7*10
		w.run(fmt.Sprintf(`reg-a domain_update {"name": "n%03d.example", "add_statuses": ["clientRenewProhibited"]}`, last))
		w.run(fmt.Sprintf(`reg-b domain_update {"name": "n%03d.example", "add_statuses": ["clientDeleteProhibited"]}`, last))
		must(`reg-b domain_create {"name": "new%d.example", "registrant": "c-reg-b", "auth_info": $AUTH}`, ticks)
		if ticks == 1 { // before its turn has come
			must(`reg-c domain_transfer_approve {"name": "wanted.example"}`)
		}
	}
	if ticks < names/100 {
		t.Errorf("%d names moved in %d ticks: the work of each is to be bounded", names, ticks)
	}
	w.requireMoved(names)
	hash := w.hashOfNames()
	must(`operator! registrar_move {"id": "reg-a", "to": "reg-b"}`)
	w.run("tick")
	if again := w.hashOfNames(); again != hash {
		t.Errorf("a second start changed something:\n%s\n%s", hash, again)
	}
	w.checkInvariants()
}

func (w *world) isMoving(id registry.RegistrarID) (moving bool) {
	w.view(func(tx *store.ReadTx) { _, moving = tx.RegistrarMove(id) })
	return moving
}

func (w *world) requireMoved(names int) {
	w.t.Helper()
	w.view(func(tx *store.ReadTx) {
		moved := 0
		tx.EachDomainAfter("", func(d *registry.Domain) bool {
			if d.Sponsor != "reg-b" {
				w.t.Errorf("%s is with %s", d.Name, d.Sponsor)
			}
			if d.Transfer.IsPending() && (d.Transfer.Losing != "reg-b" || d.Transfer.Requester != "reg-c") {
				w.t.Errorf("%s: a transfer from %s to %s is pending", d.Name, d.Transfer.Losing, d.Transfer.Requester)
			}
			for _, name := range tx.SubordinateHosts(d.Name, 9) {
				if host, _ := tx.Host(name); host.Sponsor != d.Sponsor {
					w.t.Errorf("%s is with %s", name, host.Sponsor)
				}
			}
			moved++
			return true
		})
		if moved < names {
			w.t.Errorf("%d names are left of %d", moved, names)
		}
		for _, id := range []registry.RegistrarID{"reg-a", "reg-b"} {
			told := toldOfMoves(tx, id)
			if len(told) != names {
				w.t.Errorf("%s was told of %d names, want %d", id, len(told), names)
			}
			for name, times := range told {
				if times != 1 {
					w.t.Errorf("%s was told %d times of %s", id, times, name)
				}
			}
		}
		if left := tx.AccountBalance(store.AccountReserved, "EUR").Minor(); left != int64(names/10)*1000 {
			w.t.Errorf("%d cents are set aside, want the price of the transfers to reg-c that are pending", left)
		}
	})
}

// toldOfMoves counts the messages about names that went from reg-a to reg-b.
func toldOfMoves(tx *store.ReadTx, id registry.RegistrarID) map[string]int {
	told := map[string]int{}
	queue := tx.PollQueue(id)
	for n := queue.Head; n < queue.Head+queue.Count; n++ {
		m, _ := tx.PollMessage(id, n)
		if t := m.Transfer; t != nil && t.Status == registry.TransferServerApproved && t.Losing == "reg-a" && t.Requester == "reg-b" {
			told[m.Key]++
		}
	}
	return told
}

// hashOfNames tells whose everything is and when it last changed.
func (w *world) hashOfNames() string {
	var latest time.Time
	count, queued := 0, uint64(0)
	w.view(func(tx *store.ReadTx) {
		tx.EachDomainAfter("", func(d *registry.Domain) bool {
			if d.UpdatedAt.After(latest) {
				latest = d.UpdatedAt
			}
			count++
			return true
		})
		for _, id := range []registry.RegistrarID{"reg-a", "reg-b", "reg-c"} {
			queued += tx.PollQueue(id).Count
		}
	})
	return fmt.Sprint(count, " names, last changed at ", latest, ", ", queued, " messages")
}
