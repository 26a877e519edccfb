package e2e

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
)

// keptProposalLifetime is the lapse_days of the kept approval rules.
const keptProposalLifetime = 7 * 24 * time.Hour

// acceptExpiry removes the differences that the machine's clock has made since the data was kept, and returns
// the rest of got. A proposal or an invitation that ends before its time is still a difference.
func (k keptAnswers) acceptExpiry(t *testing.T, question string, kept, got []any) []any {
	t.Helper()
	command, _, _ := strings.Cut(question, " => ")
	switch command {
	case "person list --json":
		removeExpiredInvitations(t, kept[0].([]any))
	case "audit --limit 10000 --json":
		overdue := k.overdueProposals(t)
		audit := got[0].(map[string]any)
		audit["changes"] = slices.DeleteFunc(audit["changes"].([]any), func(item any) bool {
			change := item.(map[string]any)
			return change["name"] == "lapsed proposal" && overdue[fmt.Sprint(change["proposal"])]
		})
	case "events --json":
		overdue := k.overdueProposals(t)
		return slices.DeleteFunc(got, func(item any) bool {
			event := item.(map[string]any)
			data := event["data"].(map[string]any)
			return event["type"] == "approval.lapsed" && overdue[fmt.Sprint(data["id"])]
		})
	}
	return got
}

// removeExpiredInvitations leaves nil in their place, so that the comparison requires their absence.
func removeExpiredInvitations(t *testing.T, people []any) {
	t.Helper()
	for _, item := range people {
		person := item.(map[string]any)
		text, _ := person["invited_until"].(string)
		if text == "" {
			continue
		}
		until, err := time.Parse(time.RFC3339, text)
		noError(t, err)
		if until.Before(time.Now()) {
			person["invited_by"] = nil
			person["invited_until"] = nil
		}
	}
}

// overdueProposals returns the numbers of the waiting proposals of staff that are old enough to lapse.
func (k keptAnswers) overdueProposals(t *testing.T) map[string]bool {
	t.Helper()
	overdue := map[string]bool{}
	for _, kept := range k.all {
		if kept.Question != "ROWS proposals" {
			continue
		}
		var proposals []struct {
			Number json.Number
			Group  registry.ApprovalGroup
			State  registry.ProposalState
			At     time.Time
		}
		noError(t, json.Unmarshal(kept.Answers[keptStopped], &proposals))
		for _, p := range proposals {
			canLapse := p.State == registry.ProposalWaits && p.Group != registry.ApproveRegistration
			overdue[p.Number.String()] = canLapse && time.Since(p.At) >= keptProposalLifetime
		}
	}
	return overdue
}
