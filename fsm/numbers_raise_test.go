package fsm_test

import (
	"slices"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// TestNumbersJump: after a restore, new ledger rows, messages and proposals have numbers above the
// floor, and what was there keeps its own.
func TestNumbersJump(t *testing.T) {
	w := newWorld(t)
	w.must(`operator tld_put @tld.json`)
	w.must(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 9000}`)
	w.must(`reg-a contact_create @contact.json`)
	chargeAndTell := func(name string) {
		w.must(`reg-a domain_create {"name": "` + name + `", "registrant": "c-one"}`)
		w.must(`operator! domain_server_update {"name": "` + name + `", "add_statuses": ["serverHold"]}`)
	}
	raise := func(floor string) *fsmpb.Command {
		return asOffline(w.command("operator", "numbers_raise", `{"floor": `+floor+`}`))
	}
	chargeAndTell("one.example")
	if result := w.apply(w.command("operator", "registrar_update", `{"id": "reg-a", "deposit_minor": 1}`), raise("500")); registry.Code(result.GetCode()) != registry.CodeConflict {
		t.Errorf("in an entry with a ledger row: %v", result)
	}
	w.apply(raise("1000"))
	w.apply(raise("2000"))
	chargeAndTell("two.example")

	var rows, messages []uint64
	w.view(func(tx *store.ReadTx) {
		tx.LedgerAfter(0, func(row *store.LedgerRow) bool {
			rows = append(rows, row.Number)
			return true
		})
		tx.VerifyCounters(func() bool { return true }, func(m store.CounterMismatch) { t.Errorf("%+v", m) })
		if got := tx.LedgerNumberAfter(3); got != 2001 {
			t.Errorf("row 3 is followed by %d", got)
		}
	})
	if want := []uint64{1, 2, 3, 2001}; !slices.Equal(rows, want) {
		t.Errorf("ledger rows %v, want %v", rows, want)
	}
	for len(messages) < 10 {
		var queue registry.PollQueue
		if w.view(func(tx *store.ReadTx) { queue = tx.PollQueue("reg-a") }); queue.Count == 0 {
			break
		}
		ack := w.command("reg-a", "poll_ack", `{}`)
		ack.GetPollAck().Sequence, messages = queue.Head, append(messages, queue.Head)
		if result := w.apply(ack); registry.Code(result.GetCode()) != registry.CodeOK {
			t.Fatalf("acknowledge %d: %v", queue.Head, result)
		}
	}
	if n := len(messages); n < 2 || messages[0] != 1 || messages[n/2] != 2001 {
		t.Errorf("messages %v, want half of them from 1 on and half from 2001 on", messages)
	}
	w.must(`operator approval_rules {"groups": [8]}`)
	if result := w.apply(w.command("operator", "zone_serial_raise", `{"tld": "example", "beyond": 5}`)); result.GetProposal() != 2001 {
		t.Errorf("the first proposal: %v", result)
	}
	w.checkInvariants()
}

// TestResendJumps: a deposit of a day before the restore may have been sent, whether or not the
// recipient still shows its files.
func TestResendJumps(t *testing.T) {
	w := newWorld(t)
	w.must("operator tld_put " + keptTLD(t))
	day := time.Date(2000, 1, 2, 0, 0, 0, 0, time.UTC)
	w.now = day.Add(5*time.Hour + time.Minute)
	w.apply(asOffline(w.command("operator", "numbers_raise", `{"floor": 1000}`)))
	for _, want := range []uint32{6, 0} {
		w.tickAll()
		claim := w.command("system", "escrow_step", `{"tld": "kept", "to": "file:///in/", "node": "n1", "kind": 1}`)
		claim.GetEscrowStep().DayMs = day.UnixMilli()
		result := w.apply(claim)
		w.view(func(tx *store.ReadTx) {
			if d, found := tx.Deposit(registry.DepositKey{TLD: "kept", To: "file:///in/", Day: day}); !found || d.Resend != want {
				t.Errorf("the deposit of %s: %+v after %v; want resend %d", day, d, result, want)
			}
		})
		day, w.now = day.AddDate(0, 0, 1), w.now.AddDate(0, 0, 1)
	}
}
