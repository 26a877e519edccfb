package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
)

// contactsSettleAfter is the time within which all voters learn that a node has gone or has come
// back: a Raft call on a broken connection takes ten seconds to fail, and a round of calls follows.
const contactsSettleAfter = 15 * time.Second

// memberCalls works out from the members' statuses which calls between running nodes fail.
type memberCalls struct {
	out *clusterpb.MembersResponse
	// told has the status of each member that has answered.
	told map[string]*clusterpb.StatusResponse
}

// noteClosedPorts says of each member that runs who cannot call which of its ports, and whether it is
// cut off from the leader. told is in the order of the members, with nil for one that did not answer.
func noteClosedPorts(out *clusterpb.MembersResponse, told []*clusterpb.StatusResponse) {
	calls := memberCalls{out: out, told: map[string]*clusterpb.StatusResponse{}}
	for i, m := range out.Members {
		if told[i] != nil {
			calls.told[m.Id] = told[i]
		}
	}
	if out.LeaderId == "" {
		out.OthersLeaderId = calls.othersLeader()
	}
	for _, m := range out.Members {
		own := calls.told[m.Id]
		if own != nil && !isSettled(own) {
			continue
		}
		adminCallers := calls.failingToAdmin(m.Id)
		raftCallers := calls.failingToRaft(m.Id)
		if own == nil {
			if !slices.Contains(adminCallers, out.AnsweredBy) || !calls.showsLife(m) {
				continue
			}
			m.Problem = "" // the error of this one call, which the next sentence includes
		}
		m.HasClosedPort = len(adminCallers)+len(raftCallers) > 0
		if len(adminCallers) > 0 {
			addProblem(m, fmt.Sprintf("%s cannot connect to its admin port at %s: check grpc.advertise and firewalls",
				strings.Join(adminCallers, ", "), m.GrpcAddress))
		}
		if len(raftCallers) > 0 {
			addProblem(m, fmt.Sprintf("%s cannot connect to its Raft port at %s: check raft.advertise and firewalls",
				strings.Join(raftCallers, ", "), m.RaftAddress))
		}
		m.CutOff = own != nil && calls.isCutOff(m.Id)
	}
}

// isSettled reports whether a node takes part in Raft, and has run for so long that what others say
// of it is not about the time before its start.
func isSettled(status *clusterpb.StatusResponse) bool {
	runsFor := time.UnixMilli(status.GetClockMs()).Sub(time.Unix(0, int64(status.GetBootEpoch())))
	return runsFor >= contactsSettleAfter && !hasLeftRaft(status)
}

func hasLeftRaft(status *clusterpb.StatusResponse) bool {
	return status.GetFailed() || status.GetStalled()
}

func addProblem(m *clusterpb.Member, text string) {
	if m.Problem != "" {
		m.Problem += "; "
	}
	m.Problem += text
}

// othersLeader returns a leader that a member follows, other than the node that asked and those that
// have left Raft. It returns "" if there is none.
func (c *memberCalls) othersLeader() string {
	for _, m := range c.out.Members {
		id := c.told[m.Id].GetLeaderId()
		if id != "" && id != c.out.AnsweredBy && !hasLeftRaft(c.told[id]) {
			return id
		}
	}
	return ""
}

func (c *memberCalls) leader() string { return cmp.Or(c.out.LeaderId, c.out.OthersLeaderId) }

// failingToAdmin returns the members that cannot call the admin port of the node id.
func (c *memberCalls) failingToAdmin(id string) (callers []string) {
	for _, m := range c.out.Members {
		caller := c.told[m.Id]
		// A node that makes no rounds calls only the leader often enough to know.
		knows := caller.GetContacts() != nil || id == c.leader()
		hasJustCalled := m.Id == c.out.AnsweredBy && c.told[id] != nil
		if knows && !hasJustCalled && slices.Contains(caller.GetUnreached(), id) {
			callers = append(callers, m.Id)
		}
	}
	return callers
}

// failingToRaft returns the voters that cannot call the Raft port of the node id.
func (c *memberCalls) failingToRaft(id string) (callers []string) {
	for _, m := range c.out.Members {
		caller := c.told[m.Id]
		if !hasLeftRaft(caller) && slices.Contains(caller.GetContacts().GetRaftUnreached(), id) {
			callers = append(callers, m.Id)
		}
	}
	return callers
}

// showsLife reports whether a member that did not answer has been heard in another way.
func (c *memberCalls) showsLife(m *clusterpb.Member) bool {
	leader := c.told[c.leader()]
	isHeardByLeader := m.InRaft && leader.GetIsLeader() && !slices.Contains(leader.GetRaftSilent(), m.Id)
	if m.Id == c.leader() || isHeardByLeader {
		return true
	}
	for _, other := range c.told {
		if slices.Contains(other.GetContacts().GetHeard(), m.Id) {
			return true
		}
	}
	return false
}

// isCutOff reports whether the cluster has a leader that the node id does not hear or cannot call.
func (c *memberCalls) isCutOff(id string) bool {
	leaderID := c.leader()
	if leaderID == "" || leaderID == id {
		return false
	}
	return c.told[id].GetLeaderId() == "" || slices.Contains(c.failingToAdmin(leaderID), id)
}
