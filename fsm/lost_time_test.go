package fsm_test

import (
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

func (s scenario) holdLostTime(body string) {
	s.t.Helper()
	if err := fsm.ResultError(s.apply(asOffline(s.command("operator", "lost_time_hold", body)))); err != nil {
		s.t.Fatal(err)
	}
}

func (s scenario) countLostSales() (count int) {
	s.view(func(tx *store.ReadTx) { count = len(tx.LostSales()) })
	return count
}

func TestLostSaleIsKeptForItsRegistrar(t *testing.T) {
	s := newScenario(t, `"registrant_required": false`)
	s.holdLostTime(`{"sales": [{"name": "one.example", "registrar": "reg-a"}, {"name": "two.example", "registrar": "reg-a"},
		{"name": "three.example", "registrar": "reg-a"}, {"name": "four.example", "registrar": "lost"}, {"name": "five.gone", "registrar": "reg-b"}]}`)
	const create = `%s domain_create {"name": "%s.example"}`
	s.expect(answerRefused, create, "reg-b", "one")
	s.expect(answerDone, create, "reg-b", "other")
	s.expect(answerDone, create, "reg-a", "one")
	want(s, "kept after a repeated sale", s.countLostSales(), 4)
	s.do(`operator! lost_time_release {"name": "two.example"}`)
	s.expect(answerDone, create, "reg-b", "two")
	s.expect(answerRefused, create, "reg-b", "three")
	s.do(`operator! lost_time_release {"names_of_registrar": "reg-a"}`)
	s.expect(answerDone, create, "reg-b", "three")
	s.expect(answerRefused, create, "reg-b", "four")
	s.expect("object does not exist", `operator! lost_time_release {"names_of_registrar": "reg-a"}`)
	s.expect("parameter syntax error", `operator! lost_time_release {"name": "four.example", "names_of_registrar": "reg-b"}`)
	want(s, "kept at the end", s.countLostSales(), 2)
}

func TestOrderOfTheHouseForALostSaleWaits(t *testing.T) {
	r := withHouse(t)
	r.MustApply(asOffline(r.Command(`staff lost_time_hold {"sales": [{"name": "lost.example", "registrar": "nic"}],
		"registrars": [{"registrar": "nic", "changes": ["password"]}]}`)))
	const order = `nic/staff:clerk domain_create {"name": "lost.example", "registrant": "holder"}`
	require := func(isPending, isKept bool) {
		t.Helper()
		r.View(func(tx *store.ReadTx) {
			d, found := tx.Domain("lost.example")
			if (found && d.Pending != nil) != isPending || tx.HasLostSales() != isKept {
				t.Errorf("the name is %+v, and the kept ones are %v", d, tx.LostSales())
			}
		})
	}
	expect(t, r, denied, `nic domain_create {"name": "own.example", "registrant": "holder"}`)
	r.Must(order)
	require(true, true)
	r.View(func(tx *store.ReadTx) {
		if core.WarnOfLostSale(tx, &fsmpb.DomainCreate{Name: "lost.example"}) == "" || core.WarnOfLostSale(tx, &fsmpb.DomainCreate{Name: "own.example"}) != "" {
			t.Error("staff are to be warned of the kept name, and of no other")
		}
	})
	r.Must(`staff approval_decide {"number": 1}`)
	require(false, true)
	r.Must(order, `staff approval_decide {"number": 2, "approve": true}`)
	require(false, false)
}

func TestHoldEndsTheTokensOfItsRegistrar(t *testing.T) {
	r := withHouse(t)
	for _, registrar := range []string{"reg-a", "reg-b"} {
		r.Must(`staff person_set {"name": "tom", "registrar": "`+registrar+`", "roles": [10]}`,
			`staff api_token_create {"name": "tom", "registrar": "`+registrar+`", "token_sha256": `+sumOf(registrar)+`, "lifetime_seconds": 3600}`)
	}
	r.MustApply(asOffline(r.Command(`staff lost_time_hold {"registrars": [{"registrar": "reg-a", "changes": ["disabled"]}]}`)))
	r.View(func(tx *store.ReadTx) {
		if held, other := tx.LoginsOf("reg-a", "tom").APITokens, tx.LoginsOf("reg-b", "tom").APITokens; len(held) != 0 || len(other) != 1 {
			t.Errorf("the held registrar has %d tokens, and the other %d", len(held), len(other))
		}
	})
}

func TestHeldRegistrarLosesNoName(t *testing.T) {
	s, _ := newLapsingScenario(t)
	s.holdLostTime(`{"registrars": [{"registrar": "reg-a", "changes": ["password", "people"]}]}`)
	s.do(`operator! registrar_update {"id": "reg-a", "state": 1}`)
	s.expect("authorization", `reg-a domain_delete {"name": "kept.example"}`)
	s.wait(days(60))
	want(s, "phase", s.domain("kept.example").Phase, registry.PhaseNone)
	s.do(`operator! lost_time_release {"admitted_registrar": "reg-a"}`)
	s.expect("object does not exist", `operator! lost_time_release {"admitted_registrar": "reg-a"}`)
	s.tickAll()
	s.wantDeletionAt("kept.example", s.now.Add(days(7)))
}
