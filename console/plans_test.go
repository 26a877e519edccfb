package console_test

import (
	"path/filepath"
	"strings"
	"testing"

	"cadastre/internal/devcluster"
	"cadastre/store"
)

func TestStoryFilteredNamesAreChangedAndThatIsUndone(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.delegate(t, "many-1.example", "many-2.example")
	c := s.as(t, "support")
	c.get("/domains/delete?filter=typo%3Dmany&preview=1").has("no filter of the list")
	c.get("/domains?q=many-").submit("Change", "filter", "q=many-").has("Begins with “many-”").submit("Show what", "ns", "ns.wrong.invalid").
		has("ns1.hoster.invalid").lacks("meadow").
		submit("Change 2 names", "reason", "mistake").has("Changed 2 of 2 names")
	s.askSecondFor(t, "'names'")
	c.get("/plans").follow("Plan 1").has("Name servers: ns1.hoster.invalid → ns.wrong.invalid").follow("Undo this plan").
		has("It was created by these changes").lacks("stolen").submit("Undo the changes of 2 names", "reason", "wrong list")
	proposal := s.as(t, "operator").get("/approvals/1").has("Undo plan 1").lacks("by plan 2", "plan:1")
	proposal.follow("plan 2").has("Draft: 2 to change", "ns.wrong.invalid → ns1.hoster.invalid")
	if list := s.run(t, "approval", "list"); !strings.Contains(list, "plan 2: undo the changes of plan:1 since 2") {
		t.Errorf("the proposal is listed as %s", list)
	}
	proposal.follow("Approve").submit("Approve", "reason", "seen")
	s.run(t, "plan", "wait", "2")
	if list := s.run(t, "plan", "show", "2", "--why", "new", "--csv"); strings.TrimSpace(list) != "name,kind,result,changes,left,why" {
		t.Errorf("only a host is new, but the new names are %q", list)
	}
	c.get("/undo").submit("Show what", "actor", "plan:1").has("2 already as wanted").lacks("Nothing to do")
	c.get("/domains?ns=ns1.hoster.invalid").has("many-1.example", "many-2.example")
	c.get("/domains/many-1.example").has("support, approved by operator: wrong list")
	s.as(t, "scoped").get("/plans/2/objects").is(404)

	s.askSecondFor(t, "")
	operator := s.as(t, "operator")
	operator.get("/plans/1/objects").follow("Erase its reason").has("mistake")
	if out := s.run(t, "note", "erase", "plan", "1", "--reason", "it names a person", "--yes"); !strings.Contains(out, "rased") {
		t.Errorf("note erase prints %s", out)
	}
	operator.get("/plans").lacks("mistake")
}

func TestStoryNamesAreLockedAtLevel6(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	must(t, s.Stop())
	state, err := store.Open(filepath.Join(s.info.Nodes[0].Data, "store"))
	must(t, err)
	must(t, state.Update(func(tx *store.Tx) error { tx.SetFeatureLevel(6); tx.Keep(); return nil }))
	must(t, state.Close())
	s.Cluster, err = devcluster.Start(t.Context(), s.config)
	must(t, err)
	c := s.as(t, "support")
	c.get("/domains/delete").submit("Show what", "names", "meadow.example").has("feature level 7")
	c.get("/domains").submit("Lock", "key", "meadow.example").submit("Lock 1 name", "reason", "order").has("Locked 1 of 1 name")
	c.get("/plans").has("There is no plan")
}

func TestStoryProposalForAListIsShownWithItsNames(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.delegate(t, "many-1.example", "many-2.example", "many-3.example")
	s.askSecondFor(t, "'hold'")
	s.as(t, "support").get("/domains/hold").submit(showChanges, "names", "many-1.example, many-2.example").submit("Take", "reason", "phishing")
	second := s.as(t, "operator")
	second.get("/domains/many-2.example").has("Proposal 1 waits for a second person: Take the names of plan 1 out of the DNS")
	second.get("/domains/many-3.example").lacks("Proposal 1")
	second.get("/approvals/1/approve").submit("Approve", "reason", "seen")
	second.get("/approvals/1").has("Approved by", "many-1.example", "many-2.example")
	second.get("/domains/many-2.example").lacks("waits for a second person")
}
