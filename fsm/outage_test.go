package fsm_test

import (
	"strings"
	"testing"
	"time"

	"cadastre/fsm"
	"cadastre/query/holds"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const regularTick, closedTick = `system tick {"is_regular": true}`, `system tick {"is_regular": true, "is_closed": true}`

// withHalfADayLeft has a transfer and a redemption that both end in twelve hours.
func withHalfADayLeft(t *testing.T) scenario {
	s := newScenario(t, "")
	s.register("asked.example", "deleted.example")
	s.wait(days(6))
	s.do(`reg-a domain_delete {"name": "deleted.example"}`)
	s.wait(days(25))
	s.do(`reg-b domain_transfer_request {"name": "asked.example", "auth_proof": $AUTH}`)
	s.wait(days(5) - 12*time.Hour)
	s.do(regularTick)
	return s
}

// wantEndsAfter checks that both end after exactly so long.
func (s scenario) wantEndsAfter(left time.Duration) {
	s.t.Helper()
	s.tickAll()
	s.jump(left - time.Second)
	want(s, "sponsor a second before the end", s.domain("asked.example").Sponsor, "reg-a")
	want(s, "phase a second before the end", s.domain("deleted.example").Phase, registry.PhaseRedemption)
	s.jump(time.Second)
	want(s, "sponsor at the end", s.domain("asked.example").Sponsor, "reg-b")
	want(s, "phase at the end", s.domain("deleted.example").Phase, registry.PhasePendingDelete)
}

func TestAnOutageTakesNoTime(t *testing.T) {
	s := withHalfADayLeft(t)
	s.now = s.now.Add(30 * time.Hour)
	s.wantEndsAfter(12 * time.Hour)
}

func TestAShortGapIsNoOutage(t *testing.T) {
	s := withHalfADayLeft(t)
	s.now = s.now.Add(299 * time.Second)
	s.wantEndsAfter(12*time.Hour - 299*time.Second)
}

func TestARefusalOfAllChangesTakesNoTime(t *testing.T) {
	s := withHalfADayLeft(t)
	for range 15 * 60 / 4 {
		s.now = s.now.Add(4 * time.Minute)
		s.do(closedTick)
	}
	s.view(func(tx *store.ReadTx) { want(s, "records", len(tx.Freezes()), 1) })
	s.wantEndsAfter(12 * time.Hour)
}

func TestARegistrarMayComeBeforeTheFirstTick(t *testing.T) {
	s := newScenario(t, "")
	s.register("new.example")
	s.do(regularTick)
	s.now = s.now.Add(days(6))
	before := s.balance("reg-a")
	s.do(`reg-a domain_delete {"name": "new.example"}`)
	want(s, "refund in the add grace period", s.balance("reg-a")-before, 1000)
}

// skip applies a command as an entry that is skipped.
func (s scenario) skip(actor, verb, body string) {
	other := s.stateAfter(len(s.log))
	other.now = s.now
	other.apply(s.command(actor, verb, body))
	s.index++
	entry := fsm.Entry{Index: s.index, Term: 1, Data: fsm.SkippedEntry(other.log[len(other.log)-1].Data)}
	s.log = append(s.log, entry)
	s.machine.Apply([]fsm.Entry{entry})
}

func (s scenario) periods() (summary string) {
	s.view(func(tx *store.ReadTx) { summary = holds.ReadPeriods(tx, "").Summary() })
	return summary
}

func TestASkipHoldsUntilAnOperatorResumes(t *testing.T) {
	s := withHalfADayLeft(t)
	s.skip("reg-a", "contact_delete", `{"id": "c-two"}`)
	s.do(`system tick {"is_closed": true, "failed_job": "old_results"}`)
	s.wait(days(40))
	s.restoreAfter(0)
	s.wait(days(40))
	if summary := s.periods(); !strings.Contains(summary, "Stopped registrars: reg-a. Stopped jobs: old_results.") || !strings.Contains(summary, "until they are resumed") {
		t.Error(summary)
	}
	const create = `%s host_create {"name": "ns.%[1]s.test"}`
	s.expect(answerDone, create, "reg-b")
	if answer := s.run(`reg-a contact_delete {"id": "c-two"}`); !strings.Contains(answer, "may have stopped the registry") {
		t.Error(answer)
	}
	s.expect(answerProhibits, `operator! periods_resume {"registrar": "reg-b"}`)
	s.do(`operator! periods_resume {"registrar": "reg-a"}`)
	s.expect(answerDone, create, "reg-a")
	s.do(`operator! periods_resume {}`)
	s.wantEndsAfter(12 * time.Hour)
}

func TestNoNameIsDeletedWhileItsRegistrarIsSuspended(t *testing.T) {
	w := verifyingWorld(t, "")
	w.must(`operator! contact_verification_request {"id": "c-one"}`)
	w.must(`operator! registrar_update {"id": "reg-a", "state": 2}`)
	w.onDay(90)
	w.wantDeadline("one.example", "held 2000-04-07") // day 97
	w.onDay(96)
	w.must(`operator! registrar_update {"id": "reg-a", "state": 1}`)
	w.onDay(97) // it has had one day
	w.wantDeadline("one.example", "held 2000-04-14")
	w.onDay(104)
	w.wantDeadline("one.example", "deleted")
}

func TestAnOutageMovesOnlyTheDropsWithinIt(t *testing.T) {
	const outage = 6 * time.Minute
	for name, test := range map[string]struct{ beginsBefore, moves time.Duration }{
		"days before the drop":     {beginsBefore: days(3)},
		"until a second before it": {beginsBefore: outage + time.Second},
		"until the drop":           {beginsBefore: outage, moves: days(1)},
		"around the drop":          {beginsBefore: time.Minute, moves: days(1)},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScenario(t, `"purge_time_seconds": 50400`)
			s.register("gold.example")
			s.wait(days(6))
			s.do(`reg-a domain_delete {"name": "gold.example"}`)
			s.wait(days(31))
			drop := s.domain("gold.example").PhaseEndsAt
			s.wait(drop.Sub(s.now) - test.beginsBefore)
			s.do(regularTick)
			s.now = s.now.Add(outage)
			drop = drop.Add(test.moves)

			s.do(`reg-b host_create {"name": "ns.early.test"}`) // no tick has looked at the name yet
			s.view(func(tx *store.ReadTx) {
				tld, _ := tx.TLD("example")
				d, _ := tx.Domain("gold.example")
				want(s, "announced drop", policy.ScheduledPurge(tx, tld, d).Unix(), drop.Unix())
			})
			s.tickAll()
			s.jump(drop.Sub(s.now) - time.Second)
			want(s, "phase a second before the drop", s.domain("gold.example").Phase, registry.PhasePendingDelete)
			s.jump(time.Second)
			s.view(func(tx *store.ReadTx) {
				_, found := tx.Domain("gold.example")
				want(s, "registered after the drop", found, false)
			})
		})
	}
}

func TestAnOutageIsReportedForAWeek(t *testing.T) {
	s := newScenario(t, "")
	s.do(regularTick)
	s.now = s.now.Add(time.Hour)
	s.tickAll()
	s.jump(days(7) - time.Second)
	s.view(func(tx *store.ReadTx) { want(s, "outages within the week", len(holds.RecentOutages(tx)), 1) })
	s.jump(time.Second)
	s.view(func(tx *store.ReadTx) { want(s, "outages after it", len(holds.RecentOutages(tx)), 0) })
}
