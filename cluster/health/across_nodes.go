package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/registry"
)

// watchFindings adds what the nodes have found in their own metrics. A finding about the cluster or a
// TLD is added once, however many nodes report it.
func (r *Reading) watchFindings(list *findingList) {
	firstReporter := map[string]string{} // by the finding's key
	for _, m := range r.Members.GetMembers() {
		for _, f := range m.GetHealth().GetFindings() {
			key := keyOfNodeFinding(m.GetId(), f)
			if firstReporter[key] == "" {
				firstReporter[key] = m.GetId()
			}
			if firstReporter[key] != m.GetId() {
				continue
			}
			f = r.inContext(m, f)
			list.add(draft{
				topic: TopicOther, kind: kindOf(f), detail: f.GetDetail(), alert: f.GetAlert(),
				urgency: f.GetUrgency(), about: cmp.Or(f.GetAbout(), m.GetId()),
				text:    f.GetText(),
				command: f.GetCommand(),
			})
		}
	}
}

// releaseFindings reports the nodes that were left running in an upgrade from a release before the
// previous one. What they tell of themselves may be incomplete.
func (r *Reading) releaseFindings(list *findingList) {
	for _, m := range r.Members.GetMembers() {
		hasToldRelease := m.GetVersion() != ""
		if hasToldRelease && m.GetHealth().GetMaxFeatureLevel() < registry.PreviousReleaseLevel {
			list.add(draft{
				topic: TopicOther, kind: "ReleaseTooOld",
				urgency: Soon, about: m.GetId(),
				text:    "runs " + m.GetVersion() + ", which is too old to work beside this release, so findings may be missing",
				command: `see docs/operators/upgrade.md, "From an older release: all nodes at once"`,
			})
		}
	}
}

// agreementFindings adds the problems that show only when the nodes are compared.
func (r *Reading) agreementFindings(list *findingList) {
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
		levels = append(levels, h.GetFeatureLevel())
		supported = append(supported, h.GetMaxFeatureLevel())
		authorities = append(authorities, h.GetTrustedAuthorities())
	}
	if len(levels) == 0 {
		return
	}
	if len(leaders) > 1 {
		list.add(draft{
			topic: TopicOther, kind: "TwoLeaders", alert: "CadastreTwoLeaders",
			urgency: Now, about: "cluster",
			text:    strings.Join(leaders, " and ") + " each claim to be the leader",
			command: "this is normal for a moment after an election; if it lasts, stop the nodes of the cluster from before a restore or recovery",
		})
	}
	if slices.Min(authorities) != slices.Max(authorities) {
		list.add(draft{
			topic: TopicOther, kind: "AuthoritiesDiffer", alert: "CadastreAuthoritiesDiffer",
			urgency: Soon, about: "cluster",
			text:    "the nodes trust different CAs",
			command: "cadastre ca rotate --dir CA",
		})
	}
	haveAllAnswered := len(levels) == len(r.Members.GetMembers())
	possibleLevel := slices.Min(supported)
	presentLevel := slices.Max(levels)
	if haveAllAnswered && possibleLevel > presentLevel {
		list.add(draft{
			topic: TopicOther, kind: "UpgradeUnfinished", alert: "CadastreUpgradeUnfinished",
			urgency: Note, about: "cluster",
			text:    fmt.Sprintf("every node supports feature level %d, but the cluster is at %d", possibleLevel, presentLevel),
			command: "when you no longer need a way back: cadastre cluster raise-level",
		})
	}
	if _, voters := r.Voters(); voters > 2 && voters%2 == 0 {
		list.add(draft{
			topic: TopicVoters, kind: "EvenVoters", alert: "CadastreEvenVoters",
			urgency: Note, about: "cluster",
			text:    fmt.Sprintf("%d voters survive no more failures than %d", voters, voters-1),
			command: "add a voter, or: cadastre cluster demote NODE",
		})
	}
}
