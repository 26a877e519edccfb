package console_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/cluster/clusterpb"
	"cadastre/internal/devcluster"
	"cadastre/registry"
	"cadastre/store"
)

func TestStoryLongListWaitsWholeAtBothDoors(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	rules, labels := filepath.Join(t.TempDir(), "rules.toml"), filepath.Join(t.TempDir(), "labels")
	must(t, os.WriteFile(rules, []byte("second_person = ['lists']\nlist_rows = 400\n"), 0o600))
	must(t, os.WriteFile(labels, []byte(numberedLabels("z", 501)), 0o600))
	s.run(t, "approval", "rules", "-f", rules)
	s.as(t, "policy").get("/tlds/example/reserved/load").submit(showChanges, "lines", numberedLabels("z", 501)).submit("Put 501", "reason", "more").
		has("proposal 1 waits").lacks("other steps")
	files := s.filesOf("policy")
	_, err := s.Run(t.Context(), "reserved", "load", "--tld", "example", "-f", labels, "--addr", s.info.Nodes[0].Admin, "--ca", s.info.CA, "--cert", files.Certificate, "--key", files.Key)
	holdsAll(t, fmt.Sprint(err), `cadastre approval approve 3 (proposal "3")`)
	holdsAll(t, s.run(t, "audit", "--actor", "policy"), "reserved_load (proposal 4)")
	listed := func() int { return strings.Count(s.run(t, "reserved", "list", "--tld", "example"), "\nz") }
	before := listed()
	if waiting := s.run(t, "approval", "list"); strings.Count(waiting, "reserved load") != 2 || strings.Count(waiting, "and 488 more") != 2 {
		t.Errorf("want each list once, with all of its labels:\n%s", waiting)
	}
	s.run(t, "approval", "approve", "3")
	if after := listed(); before != 0 || after != 501 {
		t.Errorf("%d labels before the approval and %d after it, want 0 and 501", before, after)
	}
	s.as(t, "operator").get("/approvals/2").has("Proposal 1", "The record has changed since")
	s.run(t, "approval", "refuse", "1")
	holdsAll(t, s.run(t, "approval", "list"), "Nothing waits")
}

func TestStoryListIsApprovedWholeOrNotAtAll(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	rules, label := filepath.Join(t.TempDir(), "rules.toml"), filepath.Join(t.TempDir(), "label")
	must(t, os.WriteFile(rules, []byte("second_person = ['lists']\nlist_rows = 400\n"), 0o600))
	s.run(t, "approval", "rules", "-f", rules)
	labels := numberedLabels("z", 1200)
	s.as(t, "policy").get("/tlds/example/reserved/load").submit(showChanges, "lines", labels).submit("Put 1,200", "reason", "more").has("proposal 1 waits")
	must(t, os.WriteFile(label, []byte(strings.Fields(labels)[1199]), 0o600))
	s.run(t, "reserved", "load", "--tld", "example", "-f", label, "--class", "blocked")
	_, err := s.adminAs(t, "operator").DecideProposal(t.Context(), &clusterpb.DecideProposalRequest{Number: 1, Approve: true})
	holdsAll(t, fmt.Sprint(err), "nothing was done")
	if listed := strings.Count(s.run(t, "reserved", "list", "--tld", "example"), "\nz"); listed != 1 {
		t.Errorf("%d labels are listed, want only the one that was blocked meanwhile", listed)
	}
	s.as(t, "policy").get("/tlds/example/reserved/load").submit(showChanges, "lines", labels).submit("Put 1,199", "reason", "again").has("proposal 4 waits")
	s.as(t, "operator").get("/approvals/4").has("The whole list of 1,199 names").follow("Approve").submit("Approve", "reason", "seen").has("Approved by operator")
	if listed := strings.Count(s.run(t, "reserved", "list", "--tld", "example"), "\nz"); listed != 1200 {
		t.Errorf("%d labels are listed after one approval, want 1200", listed)
	}
}

// A cluster that has not raised its level yet keeps a list as release 0.8.0 does.
func TestStoryListOfAnEarlierLevelIsApprovedPartByPart(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	s.askSecondFor(t, "'lists'")
	must(t, s.Stop())
	state, err := store.Open(filepath.Join(s.info.Nodes[0].Data, "store"))
	must(t, err)
	must(t, state.Update(func(tx *store.Tx) error { tx.SetFeatureLevel(registry.LevelWholeLists - 1); tx.Keep(); return nil }))
	must(t, state.Close())
	s.Cluster, err = devcluster.Start(t.Context(), s.config)
	must(t, err)
	_, err = s.Run(t.Context(), "reserved", "load", "--tld", "example", "-f", fileWith(t, "labels", numberedLabels("z", 501)), "--dev", s.Dir())
	holdsAll(t, fmt.Sprint(err), "cadastre approval approve 1 2")
	s.as(t, "operator").get("/tlds/example/reserved/load").submit(showChanges, "lines", numberedLabels("y", 501)).submit("Put 501", "reason", "more").
		has("2 proposals wait")
	s.run(t, "cluster", "raise-level")
	for _, number := range []string{"1", "2"} {
		s.as(t, "policy").get("/approvals/"+number).has("Open to all Reserved").follow("Approve").submit("Approve", "reason", "seen").has("Approved by policy")
	}
	if listed := strings.Count(s.run(t, "reserved", "list", "--tld", "example"), "\nz"); listed != 501 {
		t.Errorf("%d labels are listed, want 501", listed)
	}
}
