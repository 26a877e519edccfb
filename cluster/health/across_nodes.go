package health

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// watchFindings adds what the nodes have found in their own metrics. What is about the cluster or a
// TLD is added once, however many nodes say it.
func (r *Reading) watchFindings(on findingAdder) {
	reporter := map[[2]string]string{}
	for _, m := range r.Members.GetMembers() {
		for _, f := range m.GetHealth().GetFindings() {
			about := cmp.Or(f.GetAbout(), m.GetId())
			key := [2]string{f.GetAlert(), about}
			if reporter[key] = cmp.Or(reporter[key], m.GetId()); reporter[key] == m.GetId() {
				on(TopicOther, f.GetAlert())(f.GetUrgency(), about, f.GetText(), f.GetCommand())
			}
		}
	}
}

// agreementFindings adds what shows only when the nodes are compared.
func (r *Reading) agreementFindings(on findingAdder) {
	var (
		leaders                        []string
		levels, supported, authorities []uint32
	)
	for _, m := range r.Members.GetMembers() {
		h := m.GetHealth()
		if h == nil {
			continue
		}
		if h.GetLeads() {
			leaders = append(leaders, m.GetId())
		}
		levels, supported, authorities = append(levels, h.GetFeatureLevel()), append(supported, h.GetMaxFeatureLevel()), append(authorities, h.GetTrustedAuthorities())
	}
	if len(levels) == 0 {
		return
	}
	if len(leaders) > 1 {
		on(TopicOther, "CadastreTwoLeaders")(Now, "cluster", strings.Join(leaders, " and ")+" each claim to be the leader",
			"this is normal for a moment after an election; if it lasts, stop the nodes of the cluster from before a restore or recovery")
	}
	if slices.Min(authorities) != slices.Max(authorities) {
		on(TopicOther, "CadastreAuthoritiesDiffer")(Soon, "cluster", "the nodes trust different CAs", "cadastre ca rotate")
	}
	if len(levels) == len(r.Members.GetMembers()) && slices.Min(supported) > slices.Max(levels) {
		on(TopicOther, "CadastreUpgradeUnfinished")(Note, "cluster", fmt.Sprintf("every node supports feature level %d, but the cluster is at %d", slices.Min(supported), slices.Max(levels)),
			"when you no longer need a way back: cadastre cluster raise-level")
	}
	if _, voters := r.Voters(); voters > 2 && voters%2 == 0 {
		on(TopicVoters, "CadastreEvenVoters")(Note, "cluster", fmt.Sprintf("%d voters survive no more failures than %d", voters, voters-1), "add a voter, or: cadastre cluster demote")
	}
}

// clientFindings warns of the certificates of staff, registrars and requesters. A client may have
// shown a renewed certificate to one node only, so the latest expiry counts.
func (r *Reading) clientFindings(now time.Time, on findingAdder) {
	expires := map[[2]string]int64{}
	for _, m := range r.Members.GetMembers() {
		for _, c := range m.GetHealth().GetClients() {
			client := [2]string{c.GetKind(), c.GetName()}
			expires[client] = max(expires[client], c.GetExpiresAtMs())
		}
	}
	if c := r.Caller; c != nil {
		delete(expires, [2]string{"operator", c.Name})
		if stage, urgency, text := judgeExpiry(now, c.ExpiresAt); stage != "" {
			on(TopicOther, "CadastreClientCertificate"+stage)(urgency, c.Name, "your certificate "+text, c.Renewal)
		}
	}
	for _, client := range slices.SortedFunc(maps.Keys(expires), func(a, b [2]string) int { return slices.Compare(a[:], b[:]) }) {
		kind, name := client[0], client[1]
		stage, urgency, text := judgeExpiry(now, time.UnixMilli(expires[client]))
		switch stage {
		case "":
			continue
		case stageExpired: // its owner may have left
			urgency = Soon
		case stageMonth:
			urgency = Note
		}
		on(TopicOther, "CadastreClientCertificate"+stage)(urgency, name, "the certificate of this "+kind+" "+text,
			"issue a new one with cadastre ca "+kind+"; see docs/operators/certificates.md")
	}
}

// The stages of a certificate's end, as the names of the alerts end.
const (
	stageMonth   = "ExpiresInAMonth"
	stageSoon    = "Expires"
	stageNow     = "ExpiresNow"
	stageExpired = "Expired"
)

// judgeExpiry returns the stage of a certificate, "" while its end is far.
func judgeExpiry(now, expires time.Time) (stage, urgency, text string) {
	days := WholeDays(expires.Sub(now))
	text = fmt.Sprintf("expires within %d days", days+1)
	switch {
	case !expires.After(now):
		return stageExpired, Now, "has expired"
	case days < certificateNow:
		return stageNow, Now, text
	case days < certificateWeeks:
		return stageSoon, Soon, text
	case days < CertificateSoonDays:
		return stageMonth, Soon, text
	default:
		return "", "", ""
	}
}
