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
		isHeard := slices.Equal(report.contacts.GetHeard(), []string{"n2"})
		if isInContact != step.isInContact || isUnreached != step.isUnreached || isHeard != (step.n2 != nil) {
			t.Errorf("%s: the contacts are %v, and unreached are %v", step.name, report.contacts, report.unreached)
		}
	}
}

// n2 stops answering at second 0.
func TestVoterThatGoesOnCallingIsHeard(t *testing.T) {
	start := time.Now()
	at := func(second int) time.Time { return start.Add(time.Duration(second) * time.Second) }
	for _, tt := range []struct {
		name          string
		lastCall, now int
		isHeard       bool
	}{
		{"it has died", 0, 6, false},
		{"its port is closed", 5, 6, true},
		{"its rounds are slow", 50, 58, true},
		{"it has died behind the closed port", 30, 58, false},
	} {
		var watch contactWatch
		answers := map[string]*clusterpb.StatusResponse{"n1": {}, "n2": nil}
		watch.report("n1", callRound{began: at(0), ended: at(2), answers: answers})
		report := watch.report("n1", callRound{began: at(tt.now - 2), ended: at(tt.now), answers: answers, calledAt: map[string]time.Time{"n2": at(tt.lastCall)}})
		if isHeard := len(report.contacts.GetHeard()) > 0; isHeard != tt.isHeard {
			t.Errorf("%s: it is heard: %t", tt.name, isHeard)
		}
	}
}
