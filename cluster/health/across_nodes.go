package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// watchFindings adds what the nodes have found in their own metrics. What is about the cluster or a
// TLD is added once, however many nodes say it.
func (r *Reading) watchFindings(on findingAdder) {
	reporter := map[string]string{}
	for _, m := range r.Members.GetMembers() {
		for _, f := range m.GetHealth().GetFindings() {
			about := cmp.Or(f.GetAbout(), m.GetId())
			key := keyOfNodeFinding(m.GetId(), f)
			if reporter[key] = cmp.Or(reporter[key], m.GetId()); reporter[key] == m.GetId() {
				add := on(TopicOther, kindOf(f), f.GetAlert(), f.GetDetail()...)
				add(f.GetUrgency(), about, f.GetText(), f.GetCommand())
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
		on(TopicOther, "TwoLeaders", "CadastreTwoLeaders")(Now, "cluster", strings.Join(leaders, " and ")+" each claim to be the leader",
			"this is normal for a moment after an election; if it lasts, stop the nodes of the cluster from before a restore or recovery")
	}
	if slices.Min(authorities) != slices.Max(authorities) {
		on(TopicOther, "AuthoritiesDiffer", "CadastreAuthoritiesDiffer")(Soon, "cluster", "the nodes trust different CAs", "cadastre ca rotate --dir CA")
	}
	if len(levels) == len(r.Members.GetMembers()) && slices.Min(supported) > slices.Max(levels) {
		on(TopicOther, "UpgradeUnfinished", "CadastreUpgradeUnfinished")(Note, "cluster", fmt.Sprintf("every node supports feature level %d, but the cluster is at %d", slices.Min(supported), slices.Max(levels)),
			"when you no longer need a way back: cadastre cluster raise-level")
	}
	if _, voters := r.Voters(); voters > 2 && voters%2 == 0 {
		on(TopicVoters, "EvenVoters", "CadastreEvenVoters")(Note, "cluster", fmt.Sprintf("%d voters survive no more failures than %d", voters, voters-1), "add a voter, or: cadastre cluster demote NODE")
	}
}
