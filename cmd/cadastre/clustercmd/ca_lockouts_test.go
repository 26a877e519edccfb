package clustercmd

import (
	"strings"
	"testing"

	"cadastre/cluster/clusterpb"
)

func TestLockoutsJoinWhatAllNodesHaveSeen(t *testing.T) {
	came := func(name string, atMs int64) *clusterpb.SeenClient {
		return &clusterpb.SeenClient{Kind: "registrar", Name: name, LastAtMs: atMs}
	}
	members := []*clusterpb.Member{
		{Id: "n1", OldClients: []*clusterpb.SeenClient{came("switched", 1), came("waiting", 1), came("half", 3)}},
		{Id: "n2", Health: &clusterpb.NodeHealth{NewClients: []*clusterpb.SeenClient{came("switched", 2), came("half", 2)}}},
	}
	dependents := []*clusterpb.AuthorityDependent{
		{Kind: "registrar", Name: "own", HasOwnCertificate: true},
		{Kind: "operator", Name: "accounting", ApiTokens: []string{"ab12"}, Passkeys: 1},
	}
	for _, name := range []string{"switched", "waiting", "half", "silent"} {
		dependents = append(dependents, &clusterpb.AuthorityDependent{Kind: "registrar", Name: name, HasIssuedCertificate: true})
	}
	want := []string{
		"registrar half came to node n1", "registrar waiting came to node n1", "operator accounting will lose the API tokens that staff have made: ab12",
		"operator accounting will lose all passkeys", "registrar own has its own certificate", "registrar silent was not seen",
	}
	lines := lockouts(members, dependents)
	if len(lines) != len(want) {
		t.Fatalf("got %q, want %q", lines, want)
	}
	for i, line := range lines {
		if !strings.HasPrefix(line, want[i]) {
			t.Errorf("got %q, want %q", line, want[i])
		}
	}
}
