package fsm_test

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/holds"
	"cadastre/registry"
	"cadastre/store"
)

// newPlanWorld has the names n0.example and so on at reg-a, past their grace periods.
func newPlanWorld(t *testing.T, names int) *world {
	w := newWorld(t)
	w.must("operator tld_put @tld_sacrificial.json")
	for i, id := range []string{"reg-a", "reg-b"} {
		w.must(fmt.Sprintf(`operator registrar_create {"id": %q, "roid": "R%d", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000000}`, id, i))
	}
	for _, id := range []string{"holder", "other"} {
		w.must(`reg-a contact_create {"id": "` + id + `", "postal": [{"type": "int", "name": "A", "city": "B", "country_code": "CH"}], "email": "` + id + `@first.net"}`)
	}
	for _, host := range []string{"a.host.net", "b.host.net", "ns.thief.net"} {
		w.must(`reg-a host_create {"name": "` + host + `"}`)
	}
	for _, name := range planNames(names) {
		w.must(`reg-a domain_create {"name": "` + name + `", "registrant": "holder", "name_servers": ["a.host.net", "b.host.net"]}`)
	}
	w.passDays(70)
	return w
}

func planNames(count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprintf("n%d.example", i))
	}
	return names
}

func (w *world) previewIn(tx *store.ReadTx, by, action string, names ...string) (*core.Draft, error) {
	request := &core.PlanRequest{Operator: by, Action: &fsmpb.PlanAction{}, Names: names, Interrupted: w.t.Context().Err, Each: func(*core.Tried) {}}
	if err := protojson.Unmarshal([]byte(action), request.Action); err != nil {
		w.t.Fatal(err)
	}
	return fsm.Rules().PreviewPlan(tx, request)
}

// draft stores the plan for an action, and returns the command that starts it.
func (w *world) draft(by, action string, names ...string) (start *fsmpb.Command) {
	w.t.Helper()
	var draft *core.Draft
	var err error
	actor := &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: by}
	if w.view(func(tx *store.ReadTx) { draft, err = w.previewIn(tx, by, action, names...) }); err == nil {
		_, start, err = draft.Store("a reason", func(c *fsmpb.Command) (*fsmpb.Result, error) {
			c.Actor = actor
			result := w.apply(c)
			return result, fsm.ResultError(result)
		})
	}
	if err != nil {
		w.t.Fatal(err)
	}
	start.Actor = actor
	return start
}

// wantPlan lets the ticks work, and compares the state of the latest plan and its results.
func (w *world) wantPlan(want ...string) {
	w.t.Helper()
	w.tickAll()
	var got []string
	w.view(func(tx *store.ReadTx) {
		tx.PlansBack(0, func(p *store.Plan) bool {
			got = []string{string(p.State)}
			core.EachPlanItem(tx, p.Number, 0, func(_ uint64, item *fsmpb.PlanItem) bool {
				line := strings.TrimSuffix(item.GetName(), ".example") + " " + item.GetOutcome()
				for _, r := range item.GetRemarks() {
					line += " " + strings.TrimPrefix(r.GetPart()+":"+r.GetWhy(), ":")
				}
				got = append(got, line)
				return true
			})
			return false
		})
	})
	if !slices.Equal(got, want) {
		w.t.Errorf("the plan is\n%q, want\n%q", got, want)
	}
}

func TestPlanIsApprovedOnceAndAsItWasShown(t *testing.T) {
	w := newPlanWorld(t, 4)
	w.must(`reg-a domain_delete {"name": "n3.example"}`)
	w.must(`operator approval_rules {"groups": [3]}`)
	w.apply(w.draft("ann", `{"domain_server_delete": {}}`, "n0.example"))
	w.must(`as-ann! plan_add {"plan": 1, "items": [{"name": "n1.example", "outcome": "waiting"}]}`)
	w.run(`as-bob approval_decide {"number": 1, "approve": true}`)
	w.requireState(1, registry.ProposalVoid)

	w.apply(w.draft("ann", `{"domain_server_delete": {}}`, planNames(5)...))
	w.wantPlan("draft", "n0 waiting", "n1 waiting", "n2 waiting", "n3 unchanged", "n4 left gone")
	w.must(`reg-a domain_update {"name": "n1.example", "registrant": "other"}`)
	w.must(`reg-a domain_create {"name": "n4.example", "registrant": "other"}`)
	w.must(`as-bob approval_decide {"number": 2, "approve": true}`)
	w.wantPlan("done", "n0 changed", "n1 left conflict", "n2 changed", "n3 unchanged", "n4 left gone")
	w.requireSound()
	w.passDays(121)
	w.wantPlan()
}

func TestPlanCannotHideItsEffects(t *testing.T) {
	w := newPlanWorld(t, 1)
	w.must(`operator approval_rules {"groups": [2]}`)
	start := w.draft("ann", `{"domain_server_delete": {}}`, "n0.example")
	start.Urgent = true
	w.apply(start)
	w.wantPlan("draft", "n0 waiting")
	start.GetPlanStart().Groups = nil
	w.apply(start)
	w.wantPlan("done", "n0 left refused")

	hold := w.draft("ann", `{"domain_server_update": {"add_statuses": ["serverHold"]}}`, "n0.example")
	hold.Urgent = true
	w.must(`reg-a domain_update {"name": "n0.example", "registrant": "other"}`)
	w.requireState(w.apply(hold).GetProposal(), registry.ProposalUrgent)
	w.wantPlan("done", "n0 changed")
}

func TestPlanEndsEarly(t *testing.T) {
	for name, c := range map[string]struct {
		end         func(*world)
		state, last string
	}{
		"stopped":  {func(w *world) { w.must(`operator! plan_stop {"plan": 1}`) }, "stopped", "n2 waiting"},
		"restored": {func(w *world) { w.apply(asOffline(w.command("operator", "numbers_raise", `{"floor": 50}`))) }, "stopped", "n2 waiting"},
		"no role":  {func(w *world) { w.must(`operator person_set {"name": "ann", "roles": [1]}`) }, "done", "n2 left refused"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newPlanWorld(t, 3)
			w.must(`operator person_set {"name": "operator", "roles": [2, 5]}`)
			w.machine.MaxBound = 2
			w.apply(w.draft("ann", `{"domain_lock": {}}`, planNames(3)...))
			w.run("system tick {}")
			c.end(w)
			w.wantPlan(c.state, "n0 changed", "n1 changed", c.last)
		})
	}
}

func TestMoveIsAPlanThatCanBeStoppedAndContinued(t *testing.T) {
	w := newPlanWorld(t, 101)
	const move = `operator! registrar_move {"id": "reg-a", "to": "reg-b"}`
	w.must(move)
	for moved := uint64(0); moved == 0; {
		w.run("system tick {}")
		w.view(func(tx *store.ReadTx) { p, _ := tx.Plan(1); moved = p.Counts.Changed })
	}
	w.must(`operator! plan_stop {"plan": 1}`)
	w.tickAll()
	w.requireSound()
	w.must(move)
	w.wantPlan("done", "n100 changed")
}

func TestRestoreStopsAMoveAndKeepsVariantsTogether(t *testing.T) {
	s := newScenario(t, offering("und-Latn")+`, "create_price_minor": 1`)
	s.register(slices.Concat([]string{"masse.example"}, planNames(101), []string{"xn--mae-6ka.example"})...)
	s.do(`operator! registrar_move {"id": "reg-a", "to": "reg-b"}`)
	for range 20 {
		if s.domain("masse.example").Sponsor == "reg-a" {
			s.run("system tick {}")
		}
	}
	s.apply(asOffline(s.command("operator", "numbers_raise", `{"floor": 5000}`)))
	s.tickAll()
	want(s, "the variant's registrar", s.domain("xn--mae-6ka.example").Sponsor, "reg-b")
	want(s, "the last name's registrar", s.domain("n100.example").Sponsor, "reg-a")
	for _, reported := range []string{"[1]", "[]"} {
		s.view(func(tx *store.ReadTx) { want(s, "the stopped plans", fmt.Sprint(holds.StoppedPlans(tx)), reported) })
		s.jump(days(7))
	}
}

func TestPlanChangesVariantsAsShownOrNotAtAll(t *testing.T) {
	s := newVariantScenario(t, "")
	const transfer = `{"domain_server_transfer": {"to": "reg-b"}}`
	s.view(func(tx *store.ReadTx) {
		for _, action := range []string{transfer, `{"domain_server_set": {"registrant": "c-next"}}`} {
			if draft, err := s.previewIn(tx, "ann", action, doubleS); err != nil || !strings.Contains(draft.Items[0].String(), sharpS) {
				t.Errorf("the preview of %s lacks the variant: %v, %v", action, draft, err)
			}
		}
	})
	start := s.draft("ann", transfer, doubleS, sharpS)
	s.do(`operator! domain_lock {"name": %q}`, doubleS)
	s.apply(start)
	s.wantPlan("done", "strasse left conflict", "xn--strae-oqa left conflict")
	s.apply(s.draft("ann", transfer, doubleS, sharpS))
	s.wantPlan("done", "strasse changed", "xn--strae-oqa changed")
}

func TestProposalsFollowTheirPlans(t *testing.T) {
	w := newPlanWorld(t, 2)
	w.must(`operator approval_rules {"groups": [2]}`)
	const hold = `{"domain_server_update": {"add_statuses": ["serverHold"]}}`
	w.apply(w.draft("ann", hold, planNames(2)...))
	w.must(`operator! plan_stop {"plan": 1}`)
	w.requireState(1, registry.ProposalVoid)

	start := w.draft("ann", hold, planNames(2)...)
	start.Urgent = true
	w.apply(start)
	const refuse = `as-bob! approval_decide {"number": 2, "undone": true}`
	for _, name := range planNames(2) {
		w.requireAnswer(refuse, "still in force")
		w.tickAll()
		w.must(`operator! domain_server_update {"name": "` + name + `", "remove_statuses": ["serverHold"]}`)
	}
	w.must(refuse)
}

// preparePlans gives an attempt of the authorisation tests the draft or the surge that it needs.
func (w *world) preparePlans(a *attempt) bool {
	switch a.verb {
	case "plan_start", "undo", "plan_stop":
		action := `{"domain_lock": {}}`
		if a.verb == "undo" {
			action = `{"undo": {"actor": "reg-a", "since_ms": 1}}`
		}
		for _, author := range []string{"operator", "member"} { // one of them may
			w.run(`as-` + author + `! plan_add {"action": ` + action + `, "items": [{"name": "plain.example", "outcome": "waiting"}]}`)
		}
		return true
	case "surge_dismiss":
		pace := &registry.DelegationPace{Registrar: "reg-a"}
		w.run("tick") // a manual clock may be on its way
		w.view(func(tx *store.ReadTx) { pace.Count(tx.Now(), 100) })
		if err := w.store.Update(func(tx *store.Tx) error { tx.PutDelegationPace(pace); tx.Keep(); return nil }); err != nil {
			w.t.Fatal(err)
		}
		w.run("system tick {}")
		return true
	}
	return false
}

// withPlanDigest fills in the digest of the first plan.
func (w *world) withPlanDigest(body string) string {
	digest := make([]byte, 32)
	w.view(func(tx *store.ReadTx) {
		if p, found := tx.Plan(1); found {
			digest = p.Digest
		}
	})
	return strings.ReplaceAll(body, "PLANSUM", base64.StdEncoding.EncodeToString(digest))
}
