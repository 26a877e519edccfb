// Package health judges what the nodes say of themselves and of the zones, so that the command line
// and the console find the same.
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
	// Unread is the reason why zones and keys are unknown: they are read where a majority confirms
	// them.
	Unread error
	// Caller is the certificate with which the command line asked, nil in the console.
	Caller *CallerCertificate
}

// CallerCertificate is the certificate of whoever asks.
type CallerCertificate struct {
	Name      string
	ExpiresAt time.Time
	// Renewal is the command that issues a new one.
	Renewal string
}

// Voters counts those that answer, and all.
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
	return r.Members.GetLeaderId() != "" && !slices.ContainsFunc(r.Members.GetMembers(), func(m *clusterpb.Member) bool { return m.GetIsLeader() && m.GetRaftSilent() })
}

// isEveryNodeReachable reports whether what no member tells of is really not there.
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

// IsLate reports whether a secondary cannot be reached, or has an older zone a minute after it was
// told of the present one, or one that is far behind. On a busy registry every secondary is some
// publications behind.
func IsLate(s *clusterpb.ZoneSecondary, now time.Time) bool {
	const farBehind = 1000 // publications, or seconds where serials are times
	if s.GetError() != "" || s.GetHeldAtMs() == 0 || s.GetHeld() == s.GetSerial() {
		return s.GetError() != ""
	}
	reportedAt := time.UnixMilli(s.GetAcknowledgedAtMs())
	return s.GetSerial()-s.GetHeld() > farBehind || s.GetAcknowledgedAtMs() != 0 && now.Sub(reportedAt) > time.Minute
}

// FirstExpiry returns when the first certificate of a node ends, zero if it did not say.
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
