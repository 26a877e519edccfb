// Package health judges what the nodes say of themselves and of the zones. Any node makes one list of
// findings from these reports, which the command line, the console and mail show.
//
// Start with findings.go.
package health

import (
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
)

// Reading holds the nodes' reports about themselves.
type Reading struct {
	Members     *clusterpb.MembersResponse
	Zones       []*clusterpb.ZoneStatus
	Keys        map[string][]*clusterpb.ZoneKey // by TLD
	Secondaries []*clusterpb.ZoneSecondary
	Escrow      *clusterpb.EscrowStatusResponse

	// The fields below are known only to the node that judges.

	Retired []RetiredServer
	// Unread says why a part of the reading is missing or old, by the name of the part.
	Unread map[string]error
	Ends   Ends
	// Unwatched are the zones whose parent nobody asks.
	Unwatched []string
	// Following are the zones of the TLDs that follow another registry.
	Following []string
	// ManualNow is the time of a trial cluster's manual clock, by which its zones are signed. It is
	// zero in any other cluster.
	ManualNow time.Time
}

// ReadingOf returns what an overview reports.
func ReadingOf(overview *clusterpb.OverviewResponse) *Reading {
	r := &Reading{
		Members: overview.GetMembers(), Zones: overview.GetZones(), Keys: map[string][]*clusterpb.ZoneKey{},
		Secondaries: overview.GetSecondaries(), Escrow: overview.GetEscrow(),
	}
	for tld, keys := range overview.GetKeys() {
		r.Keys[tld] = keys.GetKeys()
	}
	return r
}

// Voters counts the voters that answer and take part in Raft, and all voters.
func (r *Reading) Voters() (up, all int) {
	for _, m := range r.Members.GetMembers() {
		if m.GetVotes() {
			all++
			if m.GetReachable() && !m.GetRaftSilent() {
				up++
			}
		}
	}
	return up, all
}

// HasLeader reports whether a leader is known that has not left Raft itself.
func (r *Reading) HasLeader() bool {
	isSilentLeader := func(m *clusterpb.Member) bool { return m.GetIsLeader() && m.GetRaftSilent() }
	return r.Members.GetLeaderId() != "" && !slices.ContainsFunc(r.Members.GetMembers(), isSilentLeader)
}

// isEveryNodeReachable reports whether all members answer. Only then is it certain that something which no
// member reports does not exist.
func (r *Reading) isEveryNodeReachable() bool {
	return !slices.ContainsFunc(r.Members.GetMembers(), func(m *clusterpb.Member) bool { return !m.GetReachable() })
}

// CanLose returns the number of further voters that may fail before registrations stop.
func (r *Reading) CanLose() int {
	up, all := r.Voters()
	return max(0, up-(all/2+1))
}

// NewestIndex returns the highest applied index of any node.
func (r *Reading) NewestIndex() (newest uint64) {
	for _, m := range r.Members.GetMembers() {
		newest = max(newest, m.GetAppliedIndex())
	}
	return newest
}

// FirstExpiry returns when the first certificate of a node ends, or the zero time if the node reported none.
func FirstExpiry(m *clusterpb.Member) (first time.Time) {
	for _, c := range m.GetCertificates() {
		if at := time.UnixMilli(c.GetExpiresAtMs()); first.IsZero() || at.Before(first) {
			first = at
		}
	}
	return first
}

// WholeDays counts the days that fit into a time.
func WholeDays(d time.Duration) int { return int(d / (24 * time.Hour)) }
