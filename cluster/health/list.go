package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
)

// These kinds of findings have constants, because other rules look for them.
const (
	kindUnread            = "Unread"
	kindClientCertificate = "ClientCertificate"
	kindSecondaryBehind   = "SecondaryBehind"
	kindSecondaryAhead    = "SecondaryAhead"
	kindAlarmUndelivered  = "AlarmUndelivered"
)

// keyOf returns the key of a finding, as Finding.Key describes it.
func keyOf(kind, about string, detail ...string) string {
	return strings.Join(append([]string{kind, about}, detail...), "/")
}

func kindOfKey(key string) string {
	kind, _, _ := strings.Cut(key, "/")
	return kind
}

// kindOf returns the kind of a node's finding. That of a rule over metrics is the name of its alert.
func kindOf(f *clusterpb.NodeFinding) string {
	return cmp.Or(f.GetKind(), strings.TrimPrefix(f.GetAlert(), "Cadastre"))
}

// KindExit is the kind of a finding about the end of a node's earlier run.
const KindExit = "NodeExit"

func keyOfNodeFinding(node string, f *clusterpb.NodeFinding) string {
	return keyOf(kindOf(f), cmp.Or(f.GetAbout(), node), f.GetDetail()...)
}

// findingList collects findings and gives each a key of its own. The zero value is ready.
type findingList struct {
	all []Finding
	// uses counts how often each key has been given out.
	uses map[string]int
}

// draft is a finding that has no key yet. The key is made of kind, about and detail. The other fields mean
// the same as in Finding.
type draft struct {
	topic Topic
	kind  string
	// detail tells apart the findings of one kind that are about the same object.
	detail  []string
	alert   string
	urgency string
	about   string
	text    string
	command string
}

// add appends a finding. Findings that would have the same key are numbered, starting with the second.
func (l *findingList) add(d draft) {
	if l.uses == nil {
		l.uses = map[string]int{}
	}
	key := keyOf(d.kind, d.about, d.detail...)
	l.uses[key]++
	if l.uses[key] > 1 {
		key = fmt.Sprintf("%s/%d", key, l.uses[key])
	}
	l.all = append(l.all, Finding{
		Key:     key,
		Urgency: d.urgency,
		About:   d.about,
		Text:    d.text,
		Command: d.command,
		Alert:   d.alert,
		Topic:   d.topic,
	})
}

// sorted returns the findings, the most urgent first. It never returns nil, so that JSON has a list.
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

// FindingsOf returns the findings that Judge has put into an overview.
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
