package cluster

import (
	"slices"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
)

func TestContactNeedsCallsBothWays(t *testing.T) {
	var watch contactWatch
	start := time.Now()
	well := &clusterpb.StatusResponse{}
	for _, step := range []struct {
		name          string
		second        int
		n2            *clusterpb.StatusResponse
		raftUnreached []string
		isInContact   bool
		isUnreached   bool
	}{
		{name: "it has not answered yet", second: 0},
		{name: "it answers", second: 2, n2: well, isInContact: true},
		{name: "it misses a call", second: 4, isInContact: true},
		{name: "and another", second: 6, isInContact: true},
		{name: "for four seconds", second: 8, isUnreached: true},
		{name: "it is back", second: 10, n2: well, isInContact: true},
		{name: "it cannot call back", second: 12, n2: &clusterpb.StatusResponse{Unreached: []string{"n1"}}},
		{name: "it cannot call a third", second: 14, n2: &clusterpb.StatusResponse{Unreached: []string{"n3"}}, isInContact: true},
		{name: "its Raft port is closed", second: 16, n2: well, raftUnreached: []string{"n2"}},
		{
			name: "only this node's Raft port is closed", second: 18, isInContact: true,
			n2: &clusterpb.StatusResponse{Contacts: &clusterpb.Contacts{RaftUnreached: []string{"n1"}}},
		},
	} {
		now := start.Add(time.Duration(step.second) * time.Second)
		answers := map[string]*clusterpb.StatusResponse{"n1": well, "n2": step.n2}
		report := watch.report("n1", callRound{began: now, ended: now, answers: answers, raftUnreached: step.raftUnreached})
		isInContact := slices.Equal(report.contacts.GetInContact(), []string{"n2"})
		isUnreached := slices.Equal(report.unreached, []string{"n2"})
		isAnswering := slices.Equal(report.contacts.GetAnswering(), []string{"n2"})
		if isInContact != step.isInContact || isUnreached != step.isUnreached || isAnswering != (step.n2 != nil) {
			t.Errorf("%s: the contacts are %v, and unreached are %v", step.name, report.contacts, report.unreached)
		}
	}
}

// n1 leads, and n2 runs a release that tells no contacts.
func TestEarlierReleaseChangesNoCountOfContacts(t *testing.T) {
	for _, tt := range []struct {
		name        string
		ofLeader    []string
		reachesRaft map[string]uint64
		want        int
	}{
		{"all is well", []string{"n2", "n3"}, map[string]uint64{"n1": 1, "n3": 1}, 2},
		{"n3 is down", []string{"n2"}, map[string]uint64{"n1": 1}, 1},
		{"n3 has closed its admin port", []string{"n2"}, map[string]uint64{"n1": 1, "n3": 1}, 1},
		{"it does not reach n3", []string{"n2", "n3"}, map[string]uint64{"n1": 1}, 1},
	} {
		report := &contactReport{
			told:     map[string]*clusterpb.StatusResponse{"n2": {Location: &clusterpb.Location{RoundTripMicroseconds: tt.reachesRaft}}},
			contacts: &clusterpb.Contacts{InContact: tt.ofLeader},
		}
		if got := report.countContacts("n2", "n1"); got != tt.want {
			t.Errorf("%s: n2 has %d contacts, want %d", tt.name, got, tt.want)
		}
	}
}
