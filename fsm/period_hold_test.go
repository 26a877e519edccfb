package fsm_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/query/holds"
	"cadastre/registry"
	"cadastre/store"
)

// restoreAfter lets time pass without a tick, and then sends what a restore does, with a hold of an hour.
func (s scenario) restoreAfter(lost time.Duration) {
	s.t.Helper()
	from := s.now
	s.now = s.now.Add(lost)
	s.do(`operator feature_level_raise {"level": %d}`, registry.MaxFeatureLevel)
	body := fmt.Sprintf(`{"periods": {"from_ms": %d, "hours": 1}}`, from.UnixMilli())
	result := s.apply(asOffline(s.command("operator", "numbers_raise", body)))
	want(s, "result of the hold", registry.Code(result.GetCode()), registry.CodeOK)
}

// runFor ticks often enough that the registry counts as running.
func (s scenario) runFor(d time.Duration) {
	for range d / time.Minute {
		s.jump(time.Minute)
	}
}

func (s scenario) holdsPeriods() (isHeld bool) {
	s.view(func(tx *store.ReadTx) { isHeld = tx.HoldsPeriods() })
	return isHeld
}

func (s scenario) heldNames(registrar registry.RegistrarID) string {
	var names []string
	s.view(func(tx *store.ReadTx) {
		for _, n := range holds.ReadPeriods(tx, registrar).Names {
			names = append(names, n.Action+" "+n.Name)
		}
	})
	return strings.Join(names, ", ")
}

func TestRestoreLetsRegistrarsRepeatTheirChanges(t *testing.T) {
	s := newScenario(t, "")
	s.register("restored.example", "deleted.example")
	s.wait(days(6))
	s.do(`reg-a domain_delete {"name": "restored.example"}`)
	s.do(`reg-a domain_delete {"name": "deleted.example"}`)
	s.jump(days(28)) // two days of redemption are left, and seven until the purge
	s.register("new.example", "asked.example", "rejected.example")
	s.do(`reg-b domain_transfer_request {"name": "asked.example", "auth_proof": $AUTH}`)
	s.do(`reg-b domain_transfer_request {"name": "rejected.example", "auth_proof": $AUTH}`)
	s.do(`reg-a contact_update {"id": "c-one", "auth_info": $AUTH}`)
	s.do(`reg-b contact_transfer_request {"id": "c-one", "auth_proof": $AUTH}`)

	s.restoreAfter(days(8))
	const all = "transfer asked.example, transfer rejected.example, purge deleted.example, purge restored.example"
	want(s, "names before the first tick", s.heldNames(""), all)
	s.runFor(30 * time.Minute)
	want(s, "names of their registrar", s.heldNames("reg-a"), all)
	want(s, "names of another", s.heldNames("reg-b"), "")
	s.requireSound()
	s.expect(answerExists, `reg-a domain_create {"name": "deleted.example", "registrant": "c-one"}`) // a create purges what is overdue
	s.expect(answerDone, `reg-a domain_transfer_reject {"name": "rejected.example"}`)
	s.expect(answerDone, `reg-a contact_transfer_reject {"id": "c-one"}`)
	s.expect(answerDone, `reg-a domain_restore_request {"name": "restored.example"}`)
	before := s.balance("reg-a")
	s.expect(answerDone, `reg-a domain_delete {"name": "new.example"}`)
	want(s, "refund of the create", s.balance("reg-a")-before, 1000)
	want(s, "names that are left", s.heldNames(""), "transfer asked.example, purge deleted.example")

	s.runFor(30 * time.Minute)
	s.wait(days(2) - time.Second)
	want(s, "phase two days after the hold", s.domain("deleted.example").Phase, registry.PhaseRedemption)
	s.wait(time.Second)
	want(s, "phase a second later", s.domain("deleted.example").Phase, registry.PhasePendingDelete)
	s.wait(days(3) - time.Second)
	want(s, "sponsor five days after the hold", s.domain("asked.example").Sponsor, "reg-a")
	s.wait(time.Second)
	want(s, "sponsor a second later", s.domain("asked.example").Sponsor, "reg-b")
	want(s, "events of the beginning", len(s.events("periods.held")), 1)
	want(s, "events of the end", len(s.events("periods.resumed")), 1)
}

func TestRestoreHoldsExpiryCodesAndTokens(t *testing.T) {
	s := newScenario(t, noAutoRenew+`, "auth_info_days": 2`)
	s.register("kept.example", "lost.example")
	s.jump(days(360))
	s.register("early.example", "late.example")
	for _, name := range []string{"early.example", "late.example"} {
		update := s.command("reg-a", "domain_update", `{"name": "`+name+`", "auth_info": `+proofJSON()+`}`)
		update.GetDomainUpdate().AuthInfo.Expires = true
		s.apply(update)
	}
	token := strings.Repeat("A", 43) + "="
	s.do(`operator allocation_token_create {"token_sha256": %q, "tld": "example", "unlimited": true, "valid_until_ms": %d}`,
		token, s.now.Add(days(1)).UnixMilli())
	const create = `reg-a domain_create {"name": %q, "registrant": "c-one", "allocation_token_sha256": %q}`
	s.restoreAfter(days(10))
	s.tickAll()
	want(s, "names", s.heldNames(""), "delete kept.example, delete lost.example")
	s.expect(answerDone, `reg-a domain_renew {"name": "kept.example", "current_expiry_date": "2001-01-01"}`)
	s.expect(answerWaits, `reg-b domain_transfer_request {"name": "early.example", "auth_proof": $AUTH}`)
	s.expect(answerDone, create, "first.example", token)
	s.do(`operator! periods_resume {}`)
	s.expect("invalid auth", `reg-b domain_transfer_request {"name": "late.example", "auth_proof": $AUTH}`)
	s.expect("authorization error", create, "second.example", token)
	s.wait(days(7))
	want(s, "phase of the renewed name", s.domain("kept.example").Phase, registry.PhaseNone)
	want(s, "phase of the other", s.domain("lost.example").Phase, registry.PhaseRedemption)
}

func TestRestoreHoldCountsOnlyRunningTime(t *testing.T) {
	s := newScenario(t, "")
	s.expect(answerProhibits, `operator! periods_resume {"in_hours": 1}`)
	s.restoreAfter(0)
	s.jump(days(20)) // the node is started late, or the clock is confirmed
	s.jump(71 * time.Hour)
	want(s, "held after 71 hours", s.holdsPeriods(), true)
	s.expect("parameter syntax error", `operator! periods_resume {"in_hours": 721}`)
	s.do(`operator! periods_resume {"in_hours": 1}`)
	s.runFor(59 * time.Minute)
	want(s, "held 59 minutes after the extension", s.holdsPeriods(), true)
	s.runFor(time.Minute)
	want(s, "held a minute later", s.holdsPeriods(), false)
}

func TestRestoresAndAFreezeCountOnce(t *testing.T) {
	s := newScenario(t, "")
	s.register("asked.example")
	s.do(`reg-b domain_transfer_request {"name": "asked.example", "auth_proof": $AUTH}`)
	s.do(`operator! freeze {"on": true}`)
	s.restoreAfter(days(6))
	s.do(`operator! freeze {}`)
	s.wait(days(2)) // within the hold
	s.restoreAfter(days(6))
	s.do(`operator! periods_resume {}`)
	s.tickAll()
	want(s, "time left to answer", s.domain("asked.example").Transfer.ActAt.Sub(s.now), days(5))
}

func TestRestoreProtectsStatesOfEarlierLevels(t *testing.T) {
	for level := registry.MinFeatureLevel; level < registry.LevelRestoreHolds; level++ {
		s := scenario{newWorldAt(t, level)}
		s.do("operator tld_put @tld.json")
		s.do(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`)
		s.do("reg-a contact_create @contact.json")
		s.do(`reg-a domain_create {"name": "deleted.example", "registrant": "c-one"}`)
		s.jump(days(6))
		s.do(`reg-a domain_delete {"name": "deleted.example"}`)
		s.restoreAfter(days(40))
		s.tickAll()
		s.expect(answerDone, `reg-a domain_restore_request {"name": "deleted.example"}`)
	}
}

func TestFreezeDoesNotUseUpTheRestoreHold(t *testing.T) {
	s := newScenario(t, "")
	s.restoreAfter(0)
	s.do(`operator! freeze {"on": true}`)
	s.runFor(2 * time.Hour)
	s.now = s.now.Add(time.Minute) // without a tick
	s.do(`operator! freeze {}`)
	s.view(func(tx *store.ReadTx) {
		hold, _ := tx.PeriodHold()
		want(s, "time left at the thaw", hold.Until.Sub(s.now), 72*time.Hour)
	})
}
