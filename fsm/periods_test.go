package fsm_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/registry"
)

const noAutoRenew = `"auto_renew": false`

func TestFreezeTakesNoTimeFromRegistrars(t *testing.T) {
	for _, scope := range []string{"example", ""} {
		t.Run("freeze of "+scope, func(t *testing.T) {
			s := newScenario(t, "")
			s.register("deleted.example", "asked.example")
			s.wait(days(6))
			s.do(`reg-a domain_delete {"name": "deleted.example"}`)
			s.jump(days(28)) // two days of redemption are left
			s.register("new.example")
			s.do(`reg-a domain_update {"name": "asked.example", "auth_info": $AUTH}`)
			s.do(`reg-b domain_transfer_request {"name": "asked.example", "auth_proof": $AUTH}`)
			s.do(`operator! freeze {"tld": %q, "on": true}`, scope)
			s.wait(days(8))
			s.do(`operator! freeze {"tld": %q}`, scope)

			s.wait(days(2) - time.Second)
			want(s, "phase after two days", s.domain("deleted.example").Phase, registry.PhaseRedemption)
			s.wait(time.Second)
			want(s, "phase a second later", s.domain("deleted.example").Phase, registry.PhasePendingDelete)
			before := s.balance("reg-a")
			s.expect(answerDone, `reg-a domain_delete {"name": "new.example"}`)
			want(s, "refund of the create", s.balance("reg-a")-before, 1000)
			s.wait(days(3) - time.Second)
			want(s, "sponsor after five days", s.domain("asked.example").Sponsor, "reg-a")
			s.wait(time.Second)
			want(s, "sponsor a second later", s.domain("asked.example").Sponsor, "reg-b")
		})
	}
}

func TestFreezeTakesNoTimeFromAContactTransfer(t *testing.T) {
	s := newScenario(t, "")
	s.do(`reg-a contact_update {"id": "c-one", "auth_info": $AUTH}`)
	s.do(`reg-b contact_transfer_request {"id": "c-one", "auth_proof": $AUTH}`)
	s.do(`operator! freeze {"on": true}`)
	s.wait(days(8))
	s.do(`operator! freeze {}`)
	s.wait(days(4))
	s.expect(answerDone, `reg-a contact_transfer_reject {"id": "c-one"}`)
}

func TestNameThatExpiresDuringAFreezeCanBeRenewed(t *testing.T) {
	s := newScenario(t, noAutoRenew)
	s.register("kept.example", "lost.example")
	s.jump(days(360))
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.wait(days(10))
	s.do(`operator! freeze {"tld": "example"}`)
	s.wait(days(6))
	s.expect(answerDone, `reg-a domain_renew {"name": "kept.example", "current_expiry_date": "2001-01-01"}`)
	s.wait(days(1))
	want(s, "phase of the renewed name", s.domain("kept.example").Phase, registry.PhaseNone)
	want(s, "phase of the other", s.domain("lost.example").Phase, registry.PhaseRedemption)
}

func TestFrozenTLDDelaysNoOther(t *testing.T) {
	const frozenNames = 1100 // more than one step of the thaw
	s := newScenario(t, "")
	for i := range frozenNames {
		s.do(`reg-a domain_create {"name": "n%d.example", "registrant": "c-one"}`, i)
	}
	s.wait(time.Hour)
	s.register("shop.third")
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.jump(days(370))
	want(s, "year of the other TLD's name", s.domain("shop.third").ExpiresAt.Year(), 2002)
	want(s, "year of a frozen name", s.domain("n0.example").ExpiresAt.Year(), 2001)
	s.do(`operator! freeze {"tld": "example"}`)
	s.tickAll()
	for i := range frozenNames {
		want(s, "year after the thaw", s.domain(fmt.Sprintf("n%d.example", i)).ExpiresAt.Year(), 2002)
	}
}

func TestCaseKeepsANameThatExpires(t *testing.T) {
	s := newScenario(t, noAutoRenew)
	s.register("disputed.example")
	s.jump(days(360))
	s.lockByCase("D-1", "disputed.example")
	s.jump(days(100))
	want(s, "it is delegated while the case is open", s.domain("disputed.example").IsDelegated(), true)
	s.do(`operator! case_close {"id": "D-1"}`)
	s.wait(days(6))
	want(s, "phase six days after the case", s.domain("disputed.example").Phase, registry.PhaseNone)
	s.wait(days(1))
	want(s, "phase after seven", s.domain("disputed.example").Phase, registry.PhaseRedemption)
}

func TestLockDoesNotEndARestore(t *testing.T) {
	s := newScenario(t, "")
	s.register("kept.example")
	s.wait(days(6))
	s.do(`reg-a domain_delete {"name": "kept.example"}`)
	s.do(`reg-a domain_restore_request {"name": "kept.example"}`)
	s.lockByCase("C-1", "kept.example")
	s.jump(days(60))
	want(s, "phase under the lock", s.domain("kept.example").Phase, registry.PhasePendingRestore)
	s.do(`operator! case_release {"id": "C-1", "lock": true}`)
	s.wait(days(6))
	s.expect(answerDone, "%s", s.report("kept.example"))
}

func TestNameUnderRegistryLockExpiresButIsNotLost(t *testing.T) {
	s := newScenario(t, noAutoRenew)
	s.register("bank.example", "other.example")
	s.do(`operator! domain_lock {"name": "bank.example"}`)
	s.do(`operator! domain_lock {"name": "other.example"}`)
	s.jump(days(367))
	s.jump(days(100))
	want(s, "phase", s.domain("bank.example").Phase, registry.PhaseRedemption)

	before := s.balance("reg-a")
	s.expect(answerDone, `operator! domain_server_restore {"name": "bank.example"}`)
	s.expect(answerProhibits, `operator! domain_server_restore {"name": "bank.example"}`)
	s.wait(days(6))
	s.expect(answerDone, `operator! domain_server_renew {"name": "bank.example", "period_years": 2}`)
	s.expect(answerDone, `operator! domain_server_renew {"name": "bank.example", "free": true}`)
	s.wait(days(2))
	want(s, "it is delegated", s.domain("bank.example").IsDelegated(), true)
	want(s, "year of the expiry", s.domain("bank.example").ExpiresAt.Year(), 2004)
	want(s, "charged", before-s.balance("reg-a"), 2000)

	s.do(`operator! domain_server_delete {"name": "other.example", "now": true}`)
	s.expect(answerProhibits, `operator! domain_server_restore {"name": "other.example"}`)
	s.tickAll()
	want(s, "a name that staff purges", s.domain("other.example"), nil)
}

func TestRestoreChargesOnlyWhatWasAgreed(t *testing.T) {
	s := newScenario(t, noAutoRenew)
	s.register("hotel.example")
	s.jump(days(361))
	s.do(`reg-a domain_delete {"name": "hotel.example"}`)
	s.wait(days(3))
	before := s.balance("reg-a")
	s.do(`reg-a domain_restore_request {"name": "hotel.example", "fee": {"amount_minor": 4000}}`)
	s.wait(days(3)) // the term ends meanwhile
	s.do("%s", s.report("hotel.example"))
	want(s, "charged", before-s.balance("reg-a"), 4000)
	s.wait(days(6))
	s.expect(answerDone, `reg-a domain_renew {"name": "hotel.example", "current_expiry_date": "2001-01-01"}`)
}

// TestRaisingTheLevelProtectsWhatWasLockedOrFrozen begins at level 5, which knew no paused periods.
func TestRaisingTheLevelProtectsWhatWasLockedOrFrozen(t *testing.T) {
	s := scenario{newWorldAt(t, 5)}
	s.do("operator tld_put @tld.json")
	s.do("operator tld_put @tld_third.json")
	s.do(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example", "third"], "opening_deposit_minor": 100000}`)
	s.do("reg-a contact_create @contact.json")
	s.do(`reg-a host_create {"name": "ns1.net.test"}`)
	s.do(`reg-a host_create {"name": "ns2.net.test"}`)
	s.register("locked.example", "frozen.third")
	s.wait(days(6))
	s.do(`reg-a domain_delete {"name": "locked.example"}`)
	s.do(`reg-a domain_delete {"name": "frozen.third"}`)
	s.lockByCase("C-1", "locked.example")
	s.wait(days(29))
	s.do(`operator! freeze {"tld": "third", "on": true}`)
	s.do(`operator feature_level_raise {"level": %d}`, registry.LevelGate)
	s.tickAll()
	s.wait(days(10))
	s.do(`operator! freeze {"tld": "third"}`)
	s.wait(time.Hour)
	want(s, "phase of the locked name", s.domain("locked.example").Phase, registry.PhaseRedemption)
	s.expect(answerDone, `reg-a domain_restore_request {"name": "frozen.third"}`)
	s.expect(answerProhibits, `reg-a contact_update {"id": "c-one", "email": "thief@example.net"}`)
}

func TestFreezeAndLockTogetherCountOnce(t *testing.T) {
	s := newScenario(t, "")
	s.register("gone.example")
	s.wait(days(6))
	s.do(`reg-a domain_delete {"name": "gone.example"}`)
	s.jump(days(20))
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.jump(days(5))
	s.lockByCase("C-1", "gone.example")
	s.jump(days(50))
	s.do(`operator! freeze {"tld": "example"}`)
	s.jump(days(5))
	s.do(`operator! case_close {"id": "C-1"}`)
	want(s, "redemption that is left", s.domain("gone.example").PhaseEndsAt.Sub(s.now), days(10))
}

func TestRenewalThatLeavesANameExpiredKeepsItsTime(t *testing.T) {
	s := newScenario(t, noAutoRenew)
	s.register("disputed.example")
	s.lockByCase("D-1", "disputed.example")
	s.jump(days(800))
	s.do(`reg-a domain_renew {"name": "disputed.example", "current_expiry_date": "2001-01-01"}`)
	s.do(`operator! case_close {"id": "D-1"}`)
	s.wait(days(6))
	s.expect(answerDone, `reg-a domain_renew {"name": "disputed.example", "current_expiry_date": "2002-01-01"}`)
}

func TestLockSavesANameThatAFreezeKeptFromItsPurge(t *testing.T) {
	s := newScenario(t, "")
	s.register("gone.example")
	s.wait(days(6))
	s.do(`reg-a domain_delete {"name": "gone.example"}`)
	s.jump(days(32))
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.jump(days(10))
	s.lockByCase("C-1", "gone.example")
	s.do(`operator! freeze {"tld": "example"}`)
	s.jump(days(1))
	s.expect(answerDone, `operator! domain_server_restore {"name": "gone.example"}`)
}

func TestStaffRestoresAndPurgesInAFrozenTLD(t *testing.T) {
	s := newScenario(t, "")
	s.register("gone.example", "phish.example")
	s.wait(days(6))
	s.do(`reg-a domain_delete {"name": "gone.example"}`)
	s.jump(days(33))
	s.do(`operator! freeze {"tld": "example", "on": true}`)
	s.jump(days(3))
	s.expect(answerDone, `operator! domain_server_restore {"name": "gone.example"}`)
	s.do(`operator! domain_server_delete {"name": "phish.example", "now": true}`)
	s.wait(time.Second)
	want(s, "the name that staff purged", s.domain("phish.example"), nil)
}

func TestStoppedPeriodsAreShown(t *testing.T) {
	s := newScenario(t, "")
	s.register("locked.example", "frozen.third")
	s.lockByCase("C-1", "locked.example")
	s.do(`operator! freeze {"tld": "third", "on": true}`)
	s.wait(days(20))
	s.do(`operator! freeze {"tld": "third"}`)
	s.tickAll()
	for _, name := range []string{"locked.example", "frozen.third"} {
		periods := s.domain(name).RGPPeriods(s.now)
		want(s, name+" has all five days of its add grace", len(periods) == 1 && periods[0].EndsAt.Sub(s.now) == days(5), true)
	}
	before := s.balance("reg-a")
	s.do(`operator! domain_server_delete {"name": "locked.example"}`)
	want(s, "refund of a deletion under the lock", s.balance("reg-a")-before, 1000)
}

func TestGraceAfterExpiryStandsStillUnderALock(t *testing.T) {
	s := newScenario(t, noAutoRenew+`, "expiry_grace_days": 30`)
	s.register("late.example")
	s.jump(days(367))
	s.lockByCase("C-1", "late.example")
	s.jump(days(40))
	s.do(`operator! case_close {"id": "C-1"}`)
	want(s, "grace that is left", s.domain("late.example").ExpiryGraceEndsAt.Sub(s.now), days(29))
}

func TestRenewalAfterARestoreCanBeUndone(t *testing.T) {
	s := newScenario(t, "")
	s.register("old.example")
	s.jump(days(360))
	s.do(`reg-a domain_delete {"name": "old.example"}`)
	s.lockByCase("C-1", "old.example")
	s.jump(days(800))
	s.do(`operator! case_close {"id": "C-1"}`)
	before := s.balance("reg-a")
	s.do(`operator! domain_server_restore {"name": "old.example"}`)
	s.wait(days(1))
	s.do(`reg-a domain_delete {"name": "old.example"}`)
	want(s, "the balance", s.balance("reg-a"), before)
}

func TestStatusDoesNotEndAPaidRestore(t *testing.T) {
	s := newScenario(t, "")
	s.register("kept.example")
	s.wait(days(6))
	s.do(`reg-a domain_delete {"name": "kept.example"}`)
	s.do(`reg-a domain_restore_request {"name": "kept.example"}`)
	s.do(`operator! domain_server_update {"name": "kept.example", "add_statuses": ["serverUpdateProhibited"]}`)
	s.expect(answerDone, "%s", s.report("kept.example"))
}

// TestDueRowOfLevel5StopsNoTick has level 5 leave a due row behind for a name that is then purged.
func TestDueRowOfLevel5StopsNoTick(t *testing.T) {
	s := scenario{newWorldAt(t, 5)}
	s.setPolicy(`"approval": {"days": 2}, "min_name_servers": 0`)
	for _, id := range []string{"a", "b"} {
		s.do(`operator registrar_create {"id": "reg-%s", "roid": "R%[1]s", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`, id)
	}
	s.do("reg-a contact_create @contact.json")
	s.do(`reg-a domain_create {"name": "a.example", "registrant": "c-one", "auth_info": $AUTH}`)
	s.do(`operator registrar_update {"id": "reg-a", "change_limit": 1}`)
	s.do(`reg-a domain_update {"name": "a.example", "auth_info": $AUTH}`)
	s.do(`reg-b domain_transfer_request {"name": "a.example", "auth_proof": $AUTH}`)
	s.do(`reg-a domain_transfer_approve {"name": "a.example"}`)
	s.do(`operator! domain_server_delete {"name": "a.example", "now": true}`)
	s.tickAll()
	s.now = s.now.Add(days(6))
	want(s, "a tick of level 5", registry.Code(s.tick().GetCode()), registry.CodeInternal)
	s.do(`operator feature_level_raise {"level": %d}`, registry.LevelRepair)
	want(s, "a tick of level 6", registry.Code(s.tick().GetCode()), registry.CodeOK)
}

// TestLockAtTheEndOfTheGraceLeavesTimeToRenew has no tick between the end of the grace after expiry
// and the end of a case's lock.
func TestLockAtTheEndOfTheGraceLeavesTimeToRenew(t *testing.T) {
	s := newScenario(t, noAutoRenew+`, "expiry_grace_days": 10`)
	s.register("bank.example")
	s.jump(days(367))
	s.now = s.domain("bank.example").ExpiryGraceEndsAt
	s.lockByCase("C", "bank.example")
	s.now = s.now.Add(days(3))
	s.do(`operator! case_close {"id": "C"}`)
	s.wait(days(6))
	want(s, "phase after six days", s.domain("bank.example").Phase, registry.PhaseNone)
	s.wait(days(2))
	want(s, "phase after eight days", s.domain("bank.example").Phase, registry.PhaseRedemption)
}
