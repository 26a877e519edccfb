package fsm_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

const (
	askForOne = `reg-b domain_transfer_request {"name": "one.example", "auth_proof": $AUTH}`
	rejectOne = `reg-a domain_transfer_reject {"name": "one.example"}`
)

// messagesAbout returns a registrar's messages about a name, the oldest first.
func (s scenario) messagesAbout(id registry.RegistrarID, name string) (all []*registry.PollMessage) {
	s.view(func(tx *store.ReadTx) {
		queue := tx.PollQueue(id)
		for n := queue.Head; n < queue.Head+queue.Count; n++ {
			if m, found := tx.PollMessage(id, n); found && m.Key == name {
				all = append(all, m)
			}
		}
	})
	return all
}

// toldLastDay returns the last day that a registrar was last given for a name, or zero.
func (s scenario) toldLastDay(id registry.RegistrarID, name string) (day time.Time) {
	for _, m := range s.messagesAbout(id, name) {
		if m.Kind == registry.PollExpired || m.Kind == registry.PollExpiryNotice {
			day = m.ActAt
		}
	}
	return day
}

// wantDeletionAt lets time pass, and requires that the name lives until that instant and no longer.
func (s scenario) wantDeletionAt(name string, at time.Time) {
	s.t.Helper()
	s.wait(at.Add(-time.Second).Sub(s.now))
	want(s, "phase just before the last day", s.domain(name).Phase, registry.PhaseNone)
	s.wait(time.Second)
	want(s, "phase on the last day", s.domain(name).Phase, registry.PhaseRedemption)
}

// waysToMove take doubleS from reg-a to reg-b without adding to its term.
func waysToMove() map[string]func(scenario) {
	return map[string]func(scenario){
		"decision": func(s scenario) { s.do(`operator! domain_server_transfer {"name": %q, "to": "reg-b"}`, doubleS) },
		"move": func(s scenario) {
			s.do(`operator! registrar_move {"id": "reg-a", "to": "reg-b", "tld": "example"}`)
			s.tickAll()
		},
		"variant": func(s scenario) {
			s.do(askForName, sharpS)
			s.do(`reg-a domain_transfer_approve {"name": %q}`, sharpS)
		},
	}
}

func TestNewRegistrarGetsAWeekToRenew(t *testing.T) {
	for way, move := range waysToMove() {
		for when, c := range map[string]struct {
			graceDays, movedOnDay, lastDay int // counted from the expiry
			isTold                         bool
		}{
			"long before the end":       {0, -20, 0, false},
			"just before the end":       {0, -2, 5, true},
			"before a short grace":      {3, -2, 5, true},
			"early in the grace period": {30, 1, 30, true},
			"late in the grace period":  {30, 28, 35, true},
		} {
			t.Run(way+" "+when, func(t *testing.T) {
				s := newVariantScenario(t, fmt.Sprintf(`, "auto_renew": false, "expiry_grace_days": %d`, c.graceDays))
				end := s.domain(doubleS).ExpiresAt
				s.jump(end.Add(days(c.movedOnDay)).Sub(s.now))
				move(s)
				lastDay := end.Add(days(c.lastDay))
				want(s, "is told", s.toldLastDay("reg-b", doubleS).Equal(lastDay), c.isTold)
				want(s, "first message", s.messagesAbout("reg-b", doubleS)[0].Kind, registry.PollTransfer)
				want(s, "counts as expired too early", s.domain(doubleS).HasStaleExpiry(s.now), false)
				s.wantDeletionAt(doubleS, lastDay)
			})
		}
	}
}

func TestMovedNameRenewsLikeTheOthersOfItsNewRegistrar(t *testing.T) {
	for way, move := range waysToMove() {
		t.Run(way, func(t *testing.T) {
			s := newVariantScenario(t, `, "auto_renew": false, "expiry_grace_days": 30`)
			end := s.domain(doubleS).ExpiresAt
			s.jump(end.Add(days(28)).Sub(s.now))
			s.setPolicy(offering("und-Latn") + `, "auto_renew": true, "auto_renew_grace_days": 45`)
			move(s)
			s.tickAll()
			d := s.domain(doubleS)
			want(s, "expiry", d.ExpiresAt, end.AddDate(1, 0, 0))
			want(s, "end of the time for a refund", d.Graces[len(d.Graces)-1].EndsAt, s.now.Add(days(45)))
		})
	}
}

func TestFailedTransferLeavesAWeek(t *testing.T) {
	for name, c := range map[string]struct{ graceDays, failsOnDay, lastDay int }{ // counted from the expiry
		"long before the end":       {0, -20, 0},
		"just before the end":       {0, -1, 6},
		"early in the grace period": {30, 5, 30},
		"late in the grace period":  {30, 27, 34},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, fmt.Sprintf(`"auto_renew": false, "expiry_grace_days": %d`, c.graceDays))
			s.register("one.example")
			end := s.domain("one.example").ExpiresAt
			s.jump(end.Add(days(c.failsOnDay - 2)).Sub(s.now))
			s.do(askForOne)
			s.wait(days(2))
			s.do(rejectOne)
			want(s, "counts as expired too early", s.domain("one.example").HasStaleExpiry(s.now), false)
			if c.lastDay != 0 {
				want(s, "day that is told", s.toldLastDay("reg-a", "one.example"), end.Add(days(c.lastDay)))
			}
			s.wantDeletionAt("one.example", end.Add(days(c.lastDay)))
		})
	}
}

func TestOneFailureAfterThePolicysLastDayMovesTheDay(t *testing.T) {
	s := newScenario(t, `"auto_renew": false`)
	s.register("one.example")
	end := s.domain("one.example").ExpiresAt
	for _, day := range []int{-3, -1, 4, 9} {
		s.jump(end.Add(days(day)).Sub(s.now))
		s.do(askForOne)
		s.do(rejectOne)
	}
	s.wantDeletionAt("one.example", end.Add(days(4+7)))
}

func TestWeekAfterAFailedTransferStandsStillInAFreeze(t *testing.T) {
	s := newScenario(t, `"auto_renew": false`)
	s.register("one.example")
	end := s.domain("one.example").ExpiresAt
	s.jump(end.Add(-days(5)).Sub(s.now))
	s.do(askForOne)
	s.do(rejectOne)
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.wait(days(1))
	s.do(`operator! freeze {"tld": "example"}`)
	s.wantDeletionAt("one.example", end.Add(days(3)))
}

func TestFailedTransferKeepsARenewalFromBecomingADeletion(t *testing.T) {
	s := newScenario(t, `"auto_renew": false`)
	s.register("one.example")
	end := s.domain("one.example").ExpiresAt
	s.jump(end.Add(-days(1)).Sub(s.now))
	s.do(askForOne)
	s.wait(days(2))
	s.setPolicy(`"auto_renew": true`)
	s.do(rejectOne)
	s.tickAll()
	want(s, "expiry", s.domain("one.example").ExpiresAt, end.AddDate(1, 0, 0))
}

func TestNameThatIsDueForDeletionIsNotTransferred(t *testing.T) {
	for name, c := range map[string]struct {
		policy    string
		isRefused bool
	}{
		"due":         {`"auto_renew": false`, true},
		"in grace":    {`"auto_renew": false, "expiry_grace_days": 1`, false},
		"auto-renews": {`"auto_renew": true`, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, c.policy)
			s.register("one.example")
			s.jump(s.domain("one.example").ExpiresAt.Add(-time.Second).Sub(s.now))
			s.now = s.now.Add(time.Second) // and no tick has seen it
			s.run(askForOne)
			want(s, "is refused", !s.domain("one.example").Transfer.IsPending(), c.isRefused)
		})
	}
}

func TestGainingRegistrarIsToldOfADeadlineForVerification(t *testing.T) {
	for _, contacts := range []registry.ContactsAtTransfer{registry.ContactsCopied, registry.ContactsStay} {
		t.Run(fmt.Sprint(contacts), func(t *testing.T) {
			s := newScenario(t, fmt.Sprintf(`"contacts_at_transfer": %d`, contacts))
			s.register("one.example")
			s.do(`operator! contact_verification_request {"id": "c-one"}`)
			holdAt := s.domain("one.example").Verification.HoldAt
			s.do(askForOne)
			s.do(`reg-a domain_transfer_approve {"name": "one.example"}`)
			told := slices.DeleteFunc(s.messagesAbout("reg-b", "one.example"), func(m *registry.PollMessage) bool {
				return m.Change == nil || m.Change.Deadline == nil || !m.Change.Deadline.HoldAt.Equal(holdAt)
			})
			want(s, "messages with the deadline", len(told), 1)
		})
	}
}

func TestMovedNameGoesOnTheDayThatItsNewRegistrarWasTold(t *testing.T) {
	s := newScenario(t, `"auto_renew": false, "expiry_grace_days": 30`)
	s.register("one.example")
	s.jump(s.domain("one.example").ExpiresAt.Add(days(28)).Sub(s.now))
	s.do(askForOne)
	lastDay := s.toldLastDay("reg-a", "one.example")
	s.do(`operator! domain_server_transfer {"name": "one.example", "to": "reg-b"}`)
	want(s, "day of the former registrar", s.toldLastDay("reg-a", "one.example"), lastDay)
	s.setPolicy(`"auto_renew": true`)
	s.wantDeletionAt("one.example", s.toldLastDay("reg-b", "one.example"))
}
