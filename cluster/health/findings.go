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

// These are the urgencies of findings, the most urgent first.
const (
	Now  = "now"
	Soon = "soon"
	Note = "note" // no trouble yet
)

// These are the thresholds from which something is a finding, and advice that several findings share.
const (
	lagWarning          = 10000           // entries; a registry writes some hundred a second at most
	clockWarning        = 5 * time.Second // between nodes that were asked within two seconds
	BackupWarning       = 26 * time.Hour  // since the last daily backup
	CertificateSoonDays = 30              // days
	certificateWeeks    = 14              // days
	certificateNow      = 3               // days
	signaturesWarning   = 48 * time.Hour  // before the first signature ends; signatures are renewed days earlier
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
	// Command fixes the problem or tells more about it. It may be empty.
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
	list := &findingList{}
	r.quorumFindings(list)
	r.unreadFindings(list)
	r.diskFinding(list)
	r.nodeFindings(now, list)
	r.authorityFindings(now, list)
	r.clientFindings(now, list)
	r.backupFindings(now, list)
	r.zoneFindings(now, list)
	r.escrowFindings(list)
	r.endFindings(now, list)
	r.releaseFindings(list)
	r.agreementFindings(list)
	r.watchFindings(list)
	r.nameServerFindings(list)
	r.alarmFindings(list)
	r.unwatchedFinding(list)
	return list.sorted()
}

// unreadFindings reports each part of the status that could not be read.
func (r *Reading) unreadFindings(list *findingList) {
	for _, part := range slices.Sorted(maps.Keys(r.Unread)) {
		list.add(draft{
			topic: TopicOther, kind: kindUnread, detail: []string{part},
			urgency: Soon, about: "cluster",
			text: fmt.Sprintf("findings may be missing, because a part of the status cannot be read (%s): %v",
				part, r.Unread[part]),
		})
	}
}

// diskFinding reports that registrations are refused for lack of disk space.
func (r *Reading) diskFinding(list *findingList) {
	if !r.IsLowOnDisk() {
		return
	}
	_, voters := r.Voters()
	_, fit := r.disksOfVoters()
	list.add(draft{
		topic: TopicVoters, kind: "DiskLow", alert: "CadastreDiskLow",
		urgency: Now, about: "cluster",
		text:    fmt.Sprintf("registrations are refused: only %d of %d voters answer and have room on their disks", fit, voters),
		command: "make room on a disk, or bring a voter back",
	})
}

// explainsNoLeader reports whether the cluster has no leader while this voter answers but has left Raft.
func (r *Reading) explainsNoLeader(m *clusterpb.Member) bool {
	return m.GetVotes() && m.GetReachable() && m.GetRaftSilent() && !r.HasLeader()
}

// Sort puts the most urgent findings first.
func Sort(list []Finding) {
	slices.SortStableFunc(list, func(a, b Finding) int { return cmp.Compare(urgencyRank(a.Urgency), urgencyRank(b.Urgency)) })
}

// WorstStatus sums findings up for programs, as "ok", "attention" or "urgent".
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

// disksOfVoters counts, among the voters that answer, how many are short of disk space and how many are not.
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

// nodeFindings reports the problems of single nodes, and then clocks that differ.
func (r *Reading) nodeFindings(now time.Time, list *findingList) {
	newest := r.NewestIndex()
	for _, m := range r.Members.GetMembers() {
		if !m.GetReachable() {
			text := "does not answer: " + m.GetProblem()
			advice := "look at its log"
			switch {
			case m.GetHasClosedPort():
				text = "runs, but " + m.GetProblem()
				advice = ""
			case r.HasLeader() && !m.GetIsLeader() && r.CutOff() == "": // otherwise the node that judges may be the node that is cut off
				advice += "; if it is lost: cadastre cluster remove " + m.GetId()
			}
			list.add(draft{
				topic: TopicNode, kind: "NodeDown", alert: "CadastreNodeDown",
				urgency: Soon, about: m.GetId(),
				text:    text,
				command: advice,
			})
			continue
		}
		if m.GetProblem() != "" && !r.explainsNoLeader(m) {
			problem := draft{topic: TopicNode, kind: "NodeProblem", urgency: Soon, about: m.GetId(), text: m.GetProblem()}
			if m.GetDiskLow() {
				problem.urgency = Now
				problem.alert = "CadastreDiskLow"
			}
			list.add(problem)
		}
		if behind := newest - m.GetAppliedIndex(); behind > lagWarning {
			list.add(draft{
				topic: TopicNode, kind: "NodeLags", alert: "CadastreNodeLags",
				urgency: Soon, about: m.GetId(),
				text: fmt.Sprintf("is %d entries behind: its answers over WHOIS, RDAP and DNS are old", behind),
			})
		}
		for _, c := range m.GetCertificates() {
			certificateFinding(now, m.GetId(), c, list)
		}
	}
	if apart := r.clocksApart(); apart > clockWarning {
		list.add(draft{
			topic: TopicOther, kind: "ClocksDiffer",
			urgency: Soon, about: "clocks",
			text:    fmt.Sprintf("the nodes' clocks are %s apart", apart.Round(time.Second)),
			command: "let all machines follow the same time servers (chronyc tracking)",
		})
	}
}

// clocksApart returns the largest difference between the clocks of the nodes that answer.
func (r *Reading) clocksApart() time.Duration {
	var earliest, latest int64
	for _, m := range r.Members.GetMembers() {
		at := m.GetClockMs()
		if !m.GetReachable() || at == 0 {
			continue
		}
		if earliest == 0 || at < earliest {
			earliest = at
		}
		latest = max(latest, at)
	}
	return time.Duration(latest-earliest) * time.Millisecond
}

// zoneFindings reports the problems of each zone with its publication, its keys and its secondaries.
func (r *Reading) zoneFindings(now time.Time, list *findingList) {
	signingNow := cmp.Or(r.ManualNow, now)
	for _, z := range r.Zones {
		tld := z.GetTld()
		if z.GetLimit() == registry.HeldForRemoval {
			list.add(draft{
				topic: TopicOther, kind: "TLDRemoval", alert: "CadastreZoneHeld",
				urgency: Note, about: tld,
				text:    "the TLD is being removed with its names, and its zone stays as it is until then",
				command: "cadastre domain count --tld " + tld,
			})
		} else if z.GetHeldAtMs() != 0 {
			list.add(draft{
				topic: TopicHeld, kind: "ZoneHeld", alert: "CadastreZoneHeld",
				urgency: Now, about: tld,
				text:    "zone publication is paused: " + z.GetLimit(),
				command: "have the removals undone; if they are intended: cadastre zone release " + tld + " --reason TEXT",
			})
		}
		lossFinding(z, list)
		for _, problem := range z.GetKeyProblems() {
			finding := draft{
				topic: TopicKeys, kind: "ZoneKeys", detail: []string{problem.GetId()}, alert: "CadastreZoneKeys",
				urgency: Now, about: tld,
				text:    problem.GetText(),
				command: problem.GetStep(),
			}
			if problem.GetCanWait() {
				finding.urgency = Soon
				finding.alert = ""
			}
			list.add(finding)
		}
		for _, record := range z.GetLeftOut() {
			list.add(draft{topic: TopicOther, kind: "RecordLeftOut", urgency: Soon, about: tld, text: record})
		}
		firstExpiry := time.UnixMilli(z.GetFirstExpiryMs())
		if z.GetFirstExpiryMs() != 0 && firstExpiry.Sub(signingNow) < signaturesWarning {
			list.add(draft{
				topic: TopicKeys, kind: "SignaturesExpire", alert: "CadastreSignaturesNotRenewed",
				urgency: Now, about: tld,
				text:    "signatures start to expire at " + firstExpiry.UTC().Format(time.RFC3339) + " and are not renewed",
				command: "cadastre key list " + tld,
			})
		}
		r.secondaryFindings(z, now, list)
	}
}
