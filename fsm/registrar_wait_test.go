package fsm_test

import (
	"testing"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	lapsingPolicy = `"auto_renew": false, "expiry_grace_days": 10, "redemption_days": 30, "pending_delete_days": 0`
	suspendA      = `operator! registrar_update {"id": "reg-a", "state": 2}`
	activateA     = `operator! registrar_update {"id": "reg-a", "state": 1, "add_tlds": ["example"]}`
)

// newLapsingScenario has kept.example, and returns the last day to renew it.
func newLapsingScenario(t *testing.T) (s scenario, lastDay time.Time) {
	t.Helper()
	s = newScenario(t, lapsingPolicy)
	s.register("kept.example")
	end := s.domain("kept.example").ExpiresAt
	s.jump(end.Sub(s.now))
	return s, end.Add(days(10))
}

func (s scenario) waitOfKept() (wait store.RegistrarWait) {
	s.view(func(tx *store.ReadTx) {
		tx.EachRegistrarWait(func(w store.RegistrarWait) bool {
			if w.Name == "kept.example" {
				wait = w
			}
			return true
		})
	})
	return wait
}

func (s scenario) wantPurgeOfKeptAt(at time.Time) {
	s.t.Helper()
	s.wait(at.Add(-time.Second).Sub(s.now))
	want(s, "phase just before the last day", s.domain("kept.example").Phase, registry.PhaseRedemption)
	s.wait(time.Second)
	want(s, "is free", s.domain("kept.example") == nil, true)
}

func TestExpiredNameWaitsForItsRegistrar(t *testing.T) {
	for why, change := range map[string]string{
		"suspended": `"state": 2`, "disabled": `"disable": true`, "under test": `"state": 4`, "not accredited": `"remove_tlds": ["example"]`,
	} {
		t.Run(why, func(t *testing.T) {
			s, lastDay := newLapsingScenario(t)
			s.do(`operator! registrar_update {"id": "reg-a", %s}`, change)
			s.wait(days(60) + time.Hour)
			want(s, "is in the DNS", s.domain("kept.example").IsDelegated(), true)
			want(s, "waits since the last day", s.waitOfKept().Since.Equal(lastDay), true)
			s.do(activateA)
			s.tickAll()
			want(s, "is told", s.toldLastDay("reg-a", "kept.example").Equal(s.now.Add(days(7))), true)
			want(s, "still waits", s.waitOfKept().Name, "")
			s.wantDeletionAt("kept.example", s.now.Add(days(7)))
		})
	}
}

func TestRegistrarThatReturnsJustInTimeGetsAWeek(t *testing.T) {
	s, lastDay := newLapsingScenario(t)
	s.do(suspendA)
	s.wait(lastDay.Add(-time.Hour).Sub(s.now))
	s.do(activateA)
	weekEnd := s.now.Add(days(7))
	s.do(`operator! registrar_update {"id": "reg-a", "name": "Another change"}`)
	s.wait(time.Hour)
	want(s, "is told", s.toldLastDay("reg-a", "kept.example").Equal(weekEnd), true)
	s.wantDeletionAt("kept.example", weekEnd)
}

func TestEarlierSuspensionMovesNoDeadline(t *testing.T) {
	s, lastDay := newLapsingScenario(t)
	s.do(suspendA)
	s.wait(days(3))
	s.do(activateA)
	s.wantDeletionAt("kept.example", lastDay)
}

func TestRenewalByStaffEndsTheWait(t *testing.T) {
	s, _ := newLapsingScenario(t)
	s.do(suspendA)
	s.wait(days(12))
	s.do(`operator! domain_server_renew {"name": "kept.example", "free": true}`)
	want(s, "still waits", s.waitOfKept().Name, "")
}

func TestRedemptionWaitsForTheRegistrar(t *testing.T) {
	for way, end := range map[string]string{"return": activateA, "move": `operator! registrar_move {"id": "reg-a", "to": "reg-b"}`} {
		t.Run(way, func(t *testing.T) {
			s, _ := newLapsingScenario(t)
			s.wait(days(11))
			s.do(suspendA)
			s.wait(days(60))
			s.view(func(tx *store.ReadTx) {
				tld, _ := tx.TLD("example")
				_, drops := policy.DropOf(tx, tld, "kept.example")
				want(s, "is on the drop list", drops, false)
			})
			s.do("%s", end)
			s.tickAll()
			s.wantPurgeOfKeptAt(s.now.Add(days(7)))
		})
	}
}

func TestDeletionIsRememberedAfterYearsOfWaiting(t *testing.T) {
	s, lastDay := newLapsingScenario(t)
	s.wait(days(11))
	s.do(suspendA)
	s.wait(days(3 * 365))
	s.view(func(tx *store.ReadTx) {
		kept, _ := tx.Domain("kept.example")
		want(s, "knows the day that it missed", core.MissedDeadline(tx, kept).Equal(lastDay), true)
	})
}

func (s scenario) countVersions(name string) (count int) {
	roid := s.domain(name).ROID
	s.view(func(tx *store.ReadTx) {
		tx.History(roid, func(*store.Version) bool {
			count++
			return true
		})
	})
	return count
}

func TestWaitingNameGetsNoVersions(t *testing.T) {
	s, _ := newLapsingScenario(t)
	s.do(suspendA)
	s.wait(days(11))
	versions := s.countVersions("kept.example")
	s.wait(days(150))
	s.do(`operator! registrar_update {"id": "reg-a", "name": "Still suspended"}`)
	s.setPolicy(lapsingPolicy)
	s.wait(days(150))
	want(s, "versions", s.countVersions("kept.example"), versions)
}

func TestNewRegistrarOfAWaitingNameGetsAWeek(t *testing.T) {
	s, _ := newLapsingScenario(t)
	s.do(suspendA)
	s.wait(days(11))
	s.do(`operator! domain_server_transfer {"name": "kept.example", "to": "reg-b"}`)
	s.wantDeletionAt("kept.example", s.now.Add(days(7)))
}

func TestTimeForARestoreReportWaits(t *testing.T) {
	s := newScenario(t, lapsingPolicy)
	s.register("kept.example")
	s.wait(days(10))
	s.do(`reg-a domain_delete {"name": "kept.example"}`)
	s.do(`reg-a domain_restore_request {"name": "kept.example"}`)
	s.do(suspendA)
	s.wait(days(40))
	s.do(activateA)
	s.tickAll()
	s.wait(days(7) - time.Second)
	want(s, "phase within the week", s.domain("kept.example").Phase, registry.PhasePendingRestore)
	s.wait(time.Second)
	want(s, "phase after the week", s.domain("kept.example").Phase, registry.PhaseRedemption)
}

func TestNameThatStaffDeleteDoesNotWait(t *testing.T) {
	s, _ := newLapsingScenario(t)
	s.do(suspendA)
	s.wait(days(11))
	s.do(`operator! domain_server_delete {"name": "kept.example"}`)
	s.do(`operator! domain_server_restore {"name": "kept.example"}`)
	want(s, "is marked after a restore", s.domain("kept.example").IsDeletedByStaff, false)
	s.do(`operator! domain_server_delete {"name": "kept.example"}`)
	s.wantPurgeOfKeptAt(s.now.Add(days(30)))
}

func TestRenewalThatLeavesANameExpiredSaysSo(t *testing.T) {
	s, _ := newLapsingScenario(t)
	s.do(suspendA)
	s.wait(days(500))
	s.do(activateA)
	s.wait(days(6))
	renew := func() {
		s.do(`reg-a domain_renew {"name": "kept.example", "current_expiry_date": %q}`, s.domain("kept.example").ExpiresAt.Format(time.DateOnly))
	}
	renew()
	want(s, "is told", s.toldLastDay("reg-a", "kept.example").Equal(s.now.Add(days(7))), true)
	s.wait(days(6))
	renew()
	s.wait(days(30))
	want(s, "phase after the second year", s.domain("kept.example").Phase, registry.PhaseNone)
}

// A create purges a name whose time is over without waiting for the tick.
func TestNobodyCatchesANameThatWaits(t *testing.T) {
	s, lastDay := newLapsingScenario(t)
	s.wait(days(11))
	s.do(suspendA)
	const catch = `reg-b domain_create {"name": "kept.example"}`
	s.now = lastDay.Add(days(30))
	s.expect("object exists", catch)
	s.do(activateA)
	s.expect("object exists", catch)
}

func TestSuspendedRegistrarAnswersTransfers(t *testing.T) {
	s := newScenario(t, "")
	s.register("stays.example", "leaves.example", "silent.example")
	for _, name := range []string{"stays.example", "leaves.example", "silent.example"} {
		s.do(askForName, name)
	}
	s.do(suspendA)
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.expect("no changes are taken", `reg-a domain_transfer_reject {"name": "stays.example"}`)
	s.do(`operator! freeze {"tld": "example"}`)
	s.do(`reg-a domain_transfer_reject {"name": "stays.example"}`)
	s.do(`reg-a domain_transfer_approve {"name": "leaves.example"}`)
	s.wait(days(6))
	want(s, "sponsor after a rejection", s.domain("stays.example").Sponsor, "reg-a")
	want(s, "sponsor after an approval", s.domain("leaves.example").Sponsor, "reg-b")
	want(s, "sponsor without an answer", s.domain("silent.example").Sponsor, "reg-b")
}

func TestFreezeDuringTheWaitIsNotAddedToTheWeek(t *testing.T) {
	s, _ := newLapsingScenario(t)
	s.do(suspendA)
	s.wait(days(20))
	s.do(`operator! freeze {"on": true, "tld": "example"}`)
	s.wait(days(10))
	s.do(`operator! freeze {"tld": "example"}`)
	s.wait(days(30))
	s.do(activateA)
	s.tickAll()
	want(s, "is told", s.toldLastDay("reg-a", "kept.example").Equal(s.now.Add(days(7))), true)
	s.wantDeletionAt("kept.example", s.now.Add(days(7)))
}

func TestRestoreOfANameThatStaffDeletedDoesNotWait(t *testing.T) {
	s := newScenario(t, lapsingPolicy)
	s.register("kept.example")
	s.wait(days(10))
	s.do(`operator! domain_server_delete {"name": "kept.example"}`)
	s.do(`reg-a domain_restore_request {"name": "kept.example"}`)
	s.do(suspendA)
	s.wait(days(100))
	want(s, "is free", s.domain("kept.example") == nil, true)
}
