package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
)

// The kinds of findings that other rules ask for.
const (
	kindUnread            = "Unread"
	kindClientCertificate = "ClientCertificate"
	kindSecondaryBehind   = "SecondaryBehind"
	kindSecondaryAhead    = "SecondaryAhead"
	kindAlarmUndelivered  = "AlarmUndelivered"
)

func keyOf(kind, about string, detail ...string) string {
	return strings.Join(append([]string{kind, about}, detail...), "/")
}

func kindOfKey(key string) string {
	kind, _, _ := strings.Cut(key, "/")
	return kind
}

// kindOf returns the kind of what a node has found. Earlier releases tell none, and their only
// findings without an alert are exits.
func kindOf(f *clusterpb.NodeFinding) string {
	return cmp.Or(f.GetKind(), strings.TrimPrefix(f.GetAlert(), "Cadastre"), KindExit)
}

// KindExit is the kind of a finding about the end of a node's earlier run.
const KindExit = "NodeExit"

func keyOfNodeFinding(node string, f *clusterpb.NodeFinding) string {
	return keyOf(kindOf(f), cmp.Or(f.GetAbout(), node), f.GetDetail()...)
}

// findingList collects findings and gives each a key of its own. The zero value is ready.
type findingList struct {
	all  []Finding
	uses map[string]int
}

// on is a findingAdder. Findings that no detail tells apart are numbered from the second on.
func (l *findingList) on(topic Topic, kind, alert string, detail ...string) addFinding {
	if l.uses == nil {
		l.uses = map[string]int{}
	}
	return func(urgency, about, text, command string) {
		key := keyOf(kind, about, detail...)
		l.uses[key]++
		if l.uses[key] > 1 {
			key = fmt.Sprintf("%s/%d", key, l.uses[key])
		}
		l.all = append(l.all, Finding{
			Key: key, Urgency: urgency, About: about, Text: text, Command: command, Alert: alert, Topic: topic,
		})
	}
}

// sorted never returns nil, so that JSON has a list.
func (l *findingList) sorted() []Finding {
	Sort(l.all)
	return append([]Finding{}, l.all...)
}

// Judge puts the findings of the reading into the overview that it was made of.
func (r *Reading) Judge(overview *clusterpb.OverviewResponse, now time.Time) {
	overview.JudgedAtMs = now.UnixMilli()
	for _, f := range r.Findings(now) {
		overview.Findings = append(overview.Findings, &clusterpb.ClusterFinding{
			Key: f.Key, Urgency: f.Urgency, About: f.About, Text: f.Text, Command: f.Command, Alert: f.Alert,
			Topic: uint32(f.Topic),
		})
	}
}

// FindingsOf returns the list of an overview.
func FindingsOf(overview *clusterpb.OverviewResponse) (list []Finding) {
	for _, f := range overview.GetFindings() {
		list = append(list, Finding{
			Key: f.GetKey(), Urgency: f.GetUrgency(), About: f.GetAbout(), Text: f.GetText(), Command: f.GetCommand(),
			Alert: f.GetAlert(), Topic: Topic(f.GetTopic()),
		})
	}
	return list
}

func hasKind(overview *clusterpb.OverviewResponse, kind string) bool {
	return slices.ContainsFunc(overview.GetFindings(), func(f *clusterpb.ClusterFinding) bool {
		return kindOfKey(f.GetKey()) == kind
	})
}

// MayStillHold reports whether a finding that the overview lacks may only be out of sight. The node
// that knows of it may be silent. After a restart, a rule has to be met for its whole time again, and
// a client's certificate is unknown until the client connects.
func MayStillHold(overview *clusterpb.OverviewResponse, key, about string) bool {
	if overview.GetMembers().GetLeaderId() == "" || hasKind(overview, kindUnread) {
		return true
	}
	kind := kindOfKey(key)
	isOfAnyNode := kind == kindSecondaryBehind || kind == kindSecondaryAhead
	for _, m := range overview.GetMembers().GetMembers() {
		if !m.GetReachable() && (m.GetId() == about || isOfAnyNode) {
			return true
		}
		for _, f := range m.GetHealth().GetComingFindings() {
			if keyOfNodeFinding(m.GetId(), f) == key {
				return true
			}
		}
		for _, c := range m.GetHealth().GetClients() {
			if keyOf(kindClientCertificate, c.GetName(), c.GetKind()) == key {
				return false
			}
		}
	}
	return kind == kindClientCertificate
}
