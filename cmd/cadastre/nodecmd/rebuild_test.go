package nodecmd

import (
	"strings"
	"testing"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

func TestRebuildRefusals(t *testing.T) {
	for _, test := range []struct {
		name  string
		found rebuildFindings
		want  string
	}{
		{"a healthy cluster", rebuildFindings{leader: "n1", votes: true, voters: 2, answer: 2, sources: []string{"n1"}}, ""},
		{"a replica", rebuildFindings{leader: "n1", voters: 1, answer: 1, sources: []string{"n1"}}, ""},
		{"the only voter", rebuildFindings{leader: "", votes: true}, "is the only voter"},
		{"one of two voters", rebuildFindings{leader: "", votes: true, voters: 1, answer: 1, sources: []string{"n1"}}, "has no leader"},
		{"half of the others", rebuildFindings{leader: "n1", votes: true, voters: 4, answer: 2, sources: []string{"n1", "n2"}}, "only 2 answer, and 3 are needed"},
		{"no leader", rebuildFindings{voters: 3, answer: 3, sources: []string{"n1"}}, "has no leader"},
		{"it leads itself", rebuildFindings{leader: "n9", votes: true, voters: 2, answer: 2, sources: []string{"n1"}}, "has no leader"},
		{"nobody to fetch from", rebuildFindings{leader: "n1"}, "no other node answers"},
	} {
		err := test.found.refuse("n9")
		if (test.want == "" && err != nil) || (test.want != "" && (err == nil || !strings.Contains(err.Error(), test.want))) {
			t.Errorf("%s: %v", test.name, err)
		}
	}
}

// TestRebuildCountsVotersByRaft: a voter that answers only on its admin port is none to go on with.
func TestRebuildCountsVotersByRaft(t *testing.T) {
	found := rebuildFindings{leader: "n1"}
	for _, m := range []*clusterpb.Member{
		{Id: "n9", Role: uint32(registry.RoleVoter), InRaft: true, Votes: true},
		{Id: "n1", Votes: true, Reachable: true},
		{Id: "n2", Votes: true, Reachable: true, RaftSilent: true},
	} {
		found.add("n9", m)
	}
	if err := found.refuse("n9"); err == nil || !strings.Contains(err.Error(), "only 1 answer, and 2 are needed") {
		t.Errorf("with one voter that Raft does not reach: %v", err)
	}
}
