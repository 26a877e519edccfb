package health

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// Urgencies of findings, the first comes first.
const (
	Now  = "now"
	Soon = "soon"
	Note = "note" // no trouble yet
)

// From where on something is a finding.
const (
	lagWarning          = 10000           // entries; a registry writes some hundred a second at most
	clockWarning        = 5 * time.Second // between nodes that were asked within two seconds
	BackupWarning       = 26 * time.Hour  // since the last daily one
	CertificateSoonDays = 30              // days
	certificateWeeks    = 14              // days
	certificateNow      = 3               // days
	signaturesWarning   = 48 * time.Hour  // before the first ends; they are renewed days earlier
	addMemberCommand    = "add a node to registry.toml, then cadastre setup -f registry.toml"
	backupDirAdvice     = "set backup.folder in a node's configuration, or run cadastre backup daily"
)

// Finding is something that a person should know or do.
type Finding struct {
	// Key is KIND/ABOUT, with /DETAIL where an object can have several of a kind. It stays the same
	// while the trouble lasts, whatever the words and the urgency. The probes of doctor have none.
	Key     string `json:"key,omitempty"`
	Urgency string `json:"urgency"`
	About   string `json:"about"`
	Text    string `json:"text"`
	// Command fixes it or tells more, "" if there is none.
	Command string `json:"command,omitempty"`
	// Alert is the alert of Prometheus for the same problem, "" if no metric shows it.
	Alert string `json:"alert,omitempty"`
	Topic Topic  `json:"-"`
}

// Severity returns the urgency in the words of the alert rules. JSON output has Urgency.
func (f *Finding) Severity() string {
	return map[string]string{Now: "critical", Soon: "warning", Note: "info"}[f.Urgency]
}

// Topic is the subject area of a finding, for linking to the page where it is fixed.
type Topic int

// The topics. About names the node of TopicNode and TopicCertificate, and the TLD of TopicHeld,
// TopicKeys and TopicEscrow.
const (
	TopicOther Topic = iota
	TopicVoters
	TopicNode
	TopicCertificate
	TopicBackup
	TopicEscrow
	TopicHeld
	TopicKeys
)

// Findings lists what needs a person, the most urgent first.
func (r *Reading) Findings(now time.Time) []Finding {
	up, voters := r.Voters()
	var list findingList
	on := list.on
	switch {
	case !r.HasLeader():
		advice := `bring voters back; if they are lost permanently, see docs/operators/emergencies.md, "Lost quorum"`
		for _, m := range r.Members.GetMembers() {
			if r.explainsNoLeader(m) {
				on(TopicNode, "NodeProblem", "")(Now, m.GetId(), m.GetProblem(), "")
				advice = "remove the cause above, and leave the nodes running meanwhile; see docs/operators/emergencies.md"
			}
		}
		on(TopicVoters, "NoLeader", "CadastreNoLeader")(Now, "cluster", fmt.Sprintf("no leader: nothing can be registered; %d of %d voters are up", up, voters), advice)
	case voters > 1 && up <= voters/2+1 && up < voters:
		on(TopicVoters, "VoterMissing", "CadastreVoterMissing")(Now, "cluster", "registrations stop if one more voter fails", "bring the missing voter back, or replace it: "+addMemberCommand)
	case voters < 3:
		on(TopicVoters, "FewVoters", "")(Soon, "cluster", "with fewer than three voters, registrations stop if one fails", addMemberCommand)
	}
	for _, part := range slices.Sorted(maps.Keys(r.Unread)) {
		text := fmt.Sprintf("findings may be missing, because a part of the status cannot be read (%s): %v",
			part, r.Unread[part])
		on(TopicOther, kindUnread, "", part)(Soon, "cluster", text, "")
	}
	if _, fit := r.disksOfVoters(); r.IsLowOnDisk() {
		on(TopicVoters, "DiskLow", "CadastreDiskLow")(Now, "cluster", fmt.Sprintf("registrations are refused: only %d of %d voters answer and have room on their disks", fit, voters), "make room on a disk, or bring a voter back")
	}
	r.nodeFindings(now, on)
	r.authorityFindings(now, on)
	r.clientFindings(now, on)
	r.backupFindings(now, on)
	r.zoneFindings(now, on)
	r.escrowFindings(on)
	r.endFindings(now, on)
	r.agreementFindings(on)
	r.watchFindings(on)
	r.nameServerFindings(on)
	r.alarmFindings(on)
	r.unwatchedFinding(on)
	return list.sorted()
}

// explainsNoLeader reports whether there is none while the node answers, but has left Raft.
func (r *Reading) explainsNoLeader(m *clusterpb.Member) bool {
	return m.GetVotes() && m.GetReachable() && m.GetRaftSilent() && !r.HasLeader()
}

// Sort puts the most urgent first.
func Sort(list []Finding) {
	slices.SortStableFunc(list, func(a, b Finding) int { return cmp.Compare(urgencyRank(a.Urgency), urgencyRank(b.Urgency)) })
}

// WorstStatus sums findings up for programs.
func WorstStatus(list []Finding) string {
	status := "ok"
	for _, f := range list {
		switch {
		case f.Urgency == Now:
			return "urgent"
		case f.Urgency == Soon:
			status = "attention"
		}
	}
	return status
}

// IsLowOnDisk reports whether registrations are refused for lack of disk space.
func (r *Reading) IsLowOnDisk() bool {
	_, voters := r.Voters()
	low, fit := r.disksOfVoters()
	return low > 0 && fit < voters/2+1
}

// disksOfVoters counts the voters that are short of disk, and those that answer and are not.
func (r *Reading) disksOfVoters() (low, fit int) {
	for _, m := range r.Members.GetMembers() {
		switch {
		case !m.GetVotes() || !m.GetReachable():
		case m.GetDiskLow():
			low++
		default:
			fit++
		}
	}
	return low, fit
}

func urgencyRank(urgency string) int {
	return slices.Index([]string{Now, Soon, Note}, urgency)
}

type addFinding func(urgency, subject, text, command string)

// findingAdder returns what adds findings of a topic. alert is "" for those that no metric shows.
// The kind and the details go into their keys.
type findingAdder func(topic Topic, kind, alert string, detail ...string) addFinding

func (r *Reading) nodeFindings(now time.Time, on findingAdder) {
	newest := r.NewestIndex()
	var earliest, latest int64
	for _, m := range r.Members.GetMembers() {
		if !m.GetReachable() {
			advice := "look at its log"
			if r.HasLeader() { // else this node may be the one that is cut off
				advice += "; if it is lost: cadastre cluster remove " + m.GetId()
			}
			on(TopicNode, "NodeDown", "CadastreNodeDown")(Soon, m.GetId(), "does not answer: "+m.GetProblem(), advice)
			continue
		}
		if m.GetProblem() != "" && !r.explainsNoLeader(m) {
			urgency, alert := Soon, ""
			if m.GetDiskLow() {
				urgency, alert = Now, "CadastreDiskLow"
			}
			on(TopicNode, "NodeProblem", alert)(urgency, m.GetId(), m.GetProblem(), "")
		}
		if behind := newest - m.GetAppliedIndex(); behind > lagWarning {
			on(TopicNode, "NodeLags", "CadastreNodeLags")(Soon, m.GetId(), fmt.Sprintf("is %d entries behind: its answers over WHOIS, RDAP and DNS are old", behind), "")
		}
		for _, c := range m.GetCertificates() {
			certificateFinding(now, m.GetId(), c, on)
		}
		if at := m.GetClockMs(); at != 0 {
			if earliest == 0 || at < earliest {
				earliest = at
			}
			latest = max(latest, at)
		}
	}
	if apart := time.Duration(latest-earliest) * time.Millisecond; apart > clockWarning {
		on(TopicOther, "ClocksDiffer", "")(Soon, "clocks", fmt.Sprintf("the nodes' clocks are %s apart", apart.Round(time.Second)), "let all machines follow the same time servers (chronyc tracking)")
	}
}

func (r *Reading) zoneFindings(now time.Time, on findingAdder) {
	signingNow := cmp.Or(r.ManualNow, now)
	for _, z := range r.Zones {
		if z.GetLimit() == registry.HeldForRemoval {
			on(TopicOther, "TLDRemoval", "CadastreZoneHeld")(Note, z.GetTld(), "the TLD is being removed with its names, and its zone stays as it is until then", "cadastre domain count --tld "+z.GetTld())
		} else if z.GetHeldAtMs() != 0 {
			on(TopicHeld, "ZoneHeld", "CadastreZoneHeld")(Now, z.GetTld(), "zone publication is paused: "+z.GetLimit(), "have the removals undone; if they are intended: cadastre zone release "+z.GetTld()+" --reason TEXT")
		}
		lossFinding(z, on)
		for _, problem := range keyProblems(z) {
			add := on(TopicKeys, "ZoneKeys", "CadastreZoneKeys", problem.GetId())
			add(Now, z.GetTld(), problem.GetText(), problem.GetStep())
		}
		for _, record := range z.GetLeftOut() {
			on(TopicOther, "RecordLeftOut", "")(Soon, z.GetTld(), record, "")
		}
		if first := time.UnixMilli(z.GetFirstExpiryMs()); z.GetFirstExpiryMs() != 0 && first.Sub(signingNow) < signaturesWarning {
			on(TopicKeys, "SignaturesExpire", "CadastreSignaturesNotRenewed")(Now, z.GetTld(), "signatures start to expire at "+first.UTC().Format(time.RFC3339)+" and are not renewed", "cadastre key list "+z.GetTld())
		}
		r.secondaryFindings(z, now, on)
	}
}
