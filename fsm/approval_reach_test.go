package fsm_test

import (
	"fmt"
	"strings"
	"testing"

	"cadastre/admin/diagnose"
	"cadastre/store"
)

func (w *world) isInCase() (is bool) {
	w.view(func(tx *store.ReadTx) { is = tx.HasCaseName("C1", "one.example") })
	return is
}

func TestNamesComeUnderAHoldWithASecondPerson(t *testing.T) {
	for measure, waits := range map[string]bool{`"lock": true`: false, `"hold": true`: true, `"redirect": {"names": ["ns1.urs.test", "ns2.urs.test"]}`: true} {
		w := worldWithPeople(t)
		w.must(`operator! case_open {"id": "C1", "type": "court", "names": ["free.example"]}`)
		w.must(`operator! case_act {"id": "C1", ` + measure + `}`)
		w.must(`operator approval_rules {"groups": [2]}`)
		w.must(`operator! case_open {"id": "C1", "names": ["one.example"], "check": true}`)
		w.run(`operator! case_open {"id": "C1", "names": ["one.example"]}`)
		w.holds(fmt.Sprint(measure, " waits: ", waits), w.isInCase() != waits)
		w.run(`as-ann approval_decide {"number": 1, "approve": true}`)
		w.holds("the name is in the case in the end", w.isInCase())
	}
}

func TestProposedHoldReachesNoLaterNames(t *testing.T) {
	w := worldWithPeople(t)
	w.must(`operator approval_rules {"groups": [2]}`)
	w.must(`operator! case_open {"id": "C1", "type": "court", "names": ["free.example"]}`)
	w.run(`operator! case_act {"id": "C1", "hold": true}`)
	w.must(`operator! case_open {"id": "C1", "names": ["one.example"]}`)
	w.holds("it is outdated", strings.Contains(w.run(`as-ann approval_decide {"number": 1, "approve": true}`), "has changed since"))
	w.run(`operator! case_act {"id": "C1", "hold": true}`)
	w.must(`system tick {}`)
	w.must(`as-ann approval_decide {"number": 2, "approve": true}`)
}

func TestRedirectedNameIsExplainedByItsNewServers(t *testing.T) {
	w := worldWithPeople(t)
	w.must(`operator! case_open {"id": "C1", "type": "urs", "names": ["one.example"]}`)
	w.must(`operator! case_act {"id": "C1", "redirect": {"names": ["ns1.urs.test", "ns2.urs.test"]}}`)
	w.view(func(tx *store.ReadTx) {
		facts, err := diagnose.Facts(tx, "www.one.example")
		if servers := facts.GetServers(); err != nil || !facts.GetDelegated() || len(servers) != 2 || servers[0].GetName() != "ns1.urs.test" {
			t.Errorf("%v, %v", facts, err)
		}
	})
}
