package health

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
)

// openPortsAdvice is for a node that is cut off from a leader that runs.
const openPortsAdvice = `open the ports that the other findings name; see docs/operators/emergencies.md, "A node is cut off"`

// quorumFindings reports a cluster that has no leader, that most voters cannot use, or that one more
// failure would stop. It also reports that the node that judges is cut off from the leader.
func (r *Reading) quorumFindings(list *findingList) {
	up, voters := r.Voters()
	majority := voters/2 + 1
	cutOff := r.CutOff()
	switch {
	case !r.HasLeader():
		r.noLeaderFindings(list)
	case cutOff != "":
		list.add(draft{
			topic: TopicVoters, kind: "CutOff",
			urgency: Now, about: "cluster",
			text:    cutOff,
			command: openPortsAdvice,
		})
	case voters > 1 && up <= majority && up < voters:
		advice := "bring the missing voter back, or replace it: " + addMemberCommand
		if r.runsEveryMissingVoter() {
			advice = openPortsAdvice
		}
		list.add(draft{
			topic: TopicVoters, kind: "VoterMissing", alert: "CadastreVoterMissing",
			urgency: Now, about: "cluster",
			text:    "registrations stop if one more voter fails",
			command: advice,
		})
	case voters < 3:
		list.add(draft{
			topic: TopicVoters, kind: "FewVoters",
			urgency: Soon, about: "cluster",
			text:    "with fewer than three voters, registrations stop if one fails",
			command: addMemberCommand,
		})
	}
}

// noLeaderFindings reports that the node that judges has no leader, and the causes that it knows.
func (r *Reading) noLeaderFindings(list *findingList) {
	up, voters := r.Voters()
	here := r.Members.GetAnsweredBy()
	text := fmt.Sprintf("no leader: nothing can be registered; %d of %d voters are up", up, voters)
	advice := `bring voters back; if they are lost permanently, see docs/operators/emergencies.md, "Lost quorum"`
	switch leaderID := r.Members.GetOthersLeaderId(); {
	case leaderID != "":
		text = fmt.Sprintf("no leader on %s: it is cut off from %s, which leads other nodes, so nothing can be registered through %[1]s", here, leaderID)
		advice = openPortsAdvice
	case r.isAlone():
		text = fmt.Sprintf("no leader: nothing can be registered through %s, which reaches no other node: it is cut off, or they are down", here)
		advice = "ask the other nodes for their status; if none has a leader, " + advice
	}
	for _, m := range r.Members.GetMembers() {
		if r.explainsNoLeader(m) {
			list.add(draft{topic: TopicNode, kind: "NodeProblem", urgency: Now, about: m.GetId(), text: m.GetProblem()})
			advice = "remove the cause above, and leave the nodes running meanwhile; see docs/operators/emergencies.md"
		}
	}
	list.add(draft{
		topic: TopicVoters, kind: "NoLeader", alert: "CadastreNoLeader",
		urgency: Now, about: "cluster",
		text:    text,
		command: advice,
	})
}

// isAlone reports whether the cluster has other members, and none of them answers.
func (r *Reading) isAlone() bool {
	for _, m := range r.Members.GetMembers() {
		if m.GetReachable() && m.GetId() != r.Members.GetAnsweredBy() {
			return false
		}
	}
	return len(r.Members.GetMembers()) > 1
}

// runsEveryMissingVoter reports whether all voters that are not up run behind a closed port.
func (r *Reading) runsEveryMissingVoter() bool {
	for _, m := range r.Members.GetMembers() {
		isUp := m.GetReachable() && !m.GetRaftSilent()
		if m.GetVotes() && !isUp && !m.GetHasClosedPort() && !m.GetCutOff() {
			return false
		}
	}
	return true
}

// CutOff says which nodes are cut off from the leader, if that leaves no majority of the voters to take
// changes, or if the node that judges is among them. Otherwise, and if that node has no leader, it returns "".
func (r *Reading) CutOff() string {
	var names []string
	isCutOffHere := false
	isAnyUnknown := false
	working := 0
	for _, m := range r.Members.GetMembers() {
		isHere := m.GetId() == r.Members.GetAnsweredBy()
		isUp := m.GetReachable() && !m.GetRaftSilent()
		switch {
		case m.GetCutOff() && (m.GetVotes() || isHere):
			names = append(names, m.GetId())
			isCutOffHere = isCutOffHere || isHere
		case m.GetVotes() && (isUp || m.GetIsLeader()):
			working++
		case m.GetVotes() && !m.GetReachable() && !m.GetRaftSilent():
			isAnyUnknown = true
		}
	}
	_, voters := r.Voters()
	if len(names) == 0 || !r.HasLeader() || (working > voters/2 && !isCutOffHere) {
		return ""
	}
	subject := names[0] + " is"
	if len(names) > 1 {
		subject = strings.Join(names, ", ") + " are"
	}
	text := fmt.Sprintf("%s cut off from the leader %s", subject, r.Members.GetLeaderId())
	if isAnyUnknown {
		return text + "; ask another node which voters can still take changes"
	}
	return fmt.Sprintf("%s; %d of %d voters can still take changes", text, working, voters)
}

// HasClosedPorts reports whether calls between running nodes fail. The number of voters that are up then
// does not tell how many failures the cluster survives.
func (r *Reading) HasClosedPorts() bool {
	return slices.ContainsFunc(r.Members.GetMembers(), (*clusterpb.Member).GetHasClosedPort)
}
