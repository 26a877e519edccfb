package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
)

// closedCluster has voters of which n1 leads. A call is named "n2>n1", from n2 to n1.
type closedCluster struct {
	voters      int
	admin, raft []string
	down        []string
	// restarted has been up for two seconds.
	restarted string
}

func (c closedCluster) fails(calls []string, from, to string) bool {
	return slices.Contains(calls, from+">"+to) || slices.Contains(c.down, to)
}

func (c closedCluster) ids() (ids []string) {
	for i := range c.voters {
		ids = append(ids, fmt.Sprint("n", i+1))
	}
	return ids
}

func (c closedCluster) statusOf(id string, now time.Time) *clusterpb.StatusResponse {
	started := now.Add(-time.Hour)
	if id == c.restarted {
		started = now.Add(-2 * time.Second)
	}
	status := &clusterpb.StatusResponse{
		IsLeader: id == "n1", ClockMs: now.UnixMilli(), BootEpoch: uint64(started.UnixNano()), Contacts: &clusterpb.Contacts{},
	}
	if !c.fails(c.raft, "n1", id) && !slices.Contains(c.down, "n1") {
		status.LeaderId = "n1"
	}
	for _, other := range c.ids() {
		if c.fails(c.admin, id, other) {
			status.Unreached = append(status.Unreached, other)
		} else if other != id {
			status.Contacts.Heard = append(status.Contacts.Heard, other)
		}
		if c.fails(c.raft, id, other) {
			status.Contacts.RaftUnreached = append(status.Contacts.RaftUnreached, other)
		}
	}
	if id == "n1" {
		status.RaftSilent = status.GetContacts().GetRaftUnreached()
	}
	return status
}

// overviewAt returns the findings of one node.
func (c closedCluster) overviewAt(here string) *clusterpb.OverviewResponse {
	now := time.Now()
	out := &clusterpb.MembersResponse{AnsweredBy: here, LeaderId: c.statusOf(here, now).GetLeaderId()}
	told := make([]*clusterpb.StatusResponse, c.voters)
	for i, id := range c.ids() {
		m := &clusterpb.Member{
			Id: id, InRaft: true, Votes: true, IsLeader: id == out.GetLeaderId(), RaftAddress: id + ":7946", GrpcAddress: id + ":7947",
			Reachable: !c.fails(c.admin, here, id), Backup: &clusterpb.BackupState{}, Health: &clusterpb.NodeHealth{MailsFindings: true},
		}
		if m.GetReachable() {
			told[i] = c.statusOf(id, now)
		}
		out.Members = append(out.Members, m)
	}
	if out.GetLeaderId() != "" {
		noteSilent(out, told[0].GetRaftSilent())
	}
	noteClosedPorts(out, told)
	overview := &clusterpb.OverviewResponse{Members: out}
	health.ReadingOf(overview).Judge(overview, now)
	return overview
}

func TestFindingsWhileCallsFail(t *testing.T) {
	toLeader := []string{"n2>n1", "n3>n1"}
	for _, tt := range []struct {
		name        string
		cluster     closedCluster
		at          string
		want, never []string
		isAlarm     bool
	}{
		{
			name: "the leader's ports are closed, on the leader", cluster: closedCluster{voters: 3, admin: toLeader, raft: toLeader}, at: "n1", isAlarm: true,
			want: []string{
				"now CutOff/cluster: n2, n3 are cut off from the leader n1; 1 of 3 voters",
				"n2, n3 cannot connect to its admin port at n1:7947", "n2, n3 cannot connect to its Raft port at n1:7946",
			},
		},
		{
			name: "and on a follower", cluster: closedCluster{voters: 3, admin: toLeader}, at: "n2", isAlarm: true,
			want:  []string{"now CutOff/cluster: n2, n3 are cut off", "NodeDown/n1: runs, but n2, n3 cannot connect to its admin port"},
			never: []string{"cluster remove", "one more voter", "Raft port"},
		},
		{
			name: "a follower cannot call the leader", cluster: closedCluster{voters: 3, admin: []string{"n2>n1"}}, at: "n2", isAlarm: true,
			want: []string{"n2 is cut off from the leader n1; 2 of 3 voters"}, never: []string{"cluster remove"},
		},
		{
			name: "it can call nobody", cluster: closedCluster{voters: 3, admin: []string{"n2>n1", "n2>n3"}}, at: "n2", isAlarm: true,
			want: []string{"n2 is cut off from the leader n1; ask another node"}, never: []string{"cluster remove", "of 3 voters"},
		},
		{
			name: "one such follower is no emergency for the others", cluster: closedCluster{voters: 3, admin: []string{"n2>n1"}}, at: "n3",
			want: []string{"soon NodeProblem/n1: n2 cannot connect to its admin port"},
		},
		{
			name: "a follower does not hear the leader", cluster: closedCluster{voters: 3, raft: []string{"n1>n2"}}, at: "n2", isAlarm: true,
			want:  []string{"now NoLeader/cluster: no leader on n2: it is cut off from n1", "n1 cannot connect to its Raft port at n2:7946"},
			never: []string{"Lost quorum", "admin port"},
		},
		{
			name: "it reaches only the other follower", at: "n2", isAlarm: true,
			cluster: closedCluster{voters: 3, raft: []string{"n1>n2", "n2>n1"}, admin: []string{"n1>n2", "n2>n1"}},
			want:    []string{"it is cut off from n1", "NodeDown/n1: runs, but n2 cannot"}, never: []string{"Lost quorum"},
		},
		{
			name: "the followers cannot call each other", cluster: closedCluster{voters: 3, admin: []string{"n2>n3", "n3>n2"}}, at: "n2", isAlarm: true,
			want: []string{"VoterMissing/cluster", "open the ports", "NodeDown/n3: runs, but n2 cannot"}, never: []string{"cluster remove", "replace it"},
		},
		{
			name: "a follower is down", cluster: closedCluster{voters: 3, down: []string{"n3"}}, at: "n2", isAlarm: true,
			want: []string{"VoterMissing/cluster", "NodeDown/n3: does not answer", "cluster remove n3"}, never: []string{"port", "cut off"},
		},
		{
			name: "two are down", cluster: closedCluster{voters: 3, down: []string{"n1", "n3"}}, at: "n2", isAlarm: true,
			want: []string{"now NoLeader/cluster", "it is cut off, or they are down", "Lost quorum"},
		},
		{
			name: "the others have not yet noticed a restart", at: "n1", never: []string{"n3"},
			cluster: closedCluster{voters: 3, admin: []string{"n2>n3"}, raft: []string{"n2>n3"}, restarted: "n3"},
		},
		{
			name: "three of five cannot call the leader", cluster: closedCluster{voters: 5, admin: []string{"n3>n1", "n4>n1", "n5>n1"}}, at: "n2", isAlarm: true,
			want: []string{"n3, n4, n5 are cut off from the leader n1; 2 of 5 voters"},
		},
		{
			name: "two of five cannot", cluster: closedCluster{voters: 5, admin: []string{"n4>n1", "n5>n1"}}, at: "n2",
			want: []string{"n4, n5 cannot connect"},
		},
	} {
		overview := tt.cluster.overviewAt(tt.at)
		var lines []string
		for _, f := range health.FindingsOf(overview) {
			if f.Urgency != health.Note && (f.Topic == health.TopicNode || f.Topic == health.TopicVoters) {
				lines = append(lines, fmt.Sprintf("%s %s: %s (%s)", f.Urgency, f.Key, f.Text, f.Command))
			}
		}
		said := strings.Join(lines, "\n")
		isSaid := func(text string) bool { return strings.Contains(said, text) }
		isMissing := func(text string) bool { return !isSaid(text) }
		if slices.ContainsFunc(tt.want, isMissing) || slices.ContainsFunc(tt.never, isSaid) {
			t.Errorf("%s: want %q and never %q in\n%s", tt.name, tt.want, tt.never, said)
		}
		if health.NeedsOutsideAlarm(overview) != tt.isAlarm {
			t.Errorf("%s: the outside monitor is to raise an alarm: %t, with\n%s", tt.name, !tt.isAlarm, said)
		}
	}
}
