package health

import (
	"fmt"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
)

// A deposit has a day to arrive. It becomes a finding at these times before its deadline, as in the alerts.
const (
	depositSoon = 18 * time.Hour
	depositNow  = 8 * time.Hour
)

// EscrowLine sums the deposits up in one line. It returns "" if no TLD has a recipient.
func (r *Reading) EscrowLine() string {
	recipients := r.Escrow.GetRecipients()
	if len(recipients) == 0 {
		return ""
	}
	open := 0
	var last int64
	for _, recipient := range recipients {
		for _, d := range recipient.GetDeposits() {
			last = max(last, d.GetArrivedAtMs())
			if d.GetOpen() {
				open++
			}
		}
	}
	arrival := "none yet"
	if last != 0 {
		arrival = time.UnixMilli(last).UTC().Format(time.RFC3339)
	}
	return fmt.Sprintf("recipients %d, open deposits %d, last arrival %s", len(recipients), open, arrival)
}

// escrowFindings reports a cluster that sends no deposits, and the worst deposit of each recipient. It goes
// by registry time, as the deadlines do.
func (r *Reading) escrowFindings(list *findingList) {
	hasSender := slices.ContainsFunc(r.Members.GetMembers(), (*clusterpb.Member).GetSendsDeposits)
	if len(r.Escrow.GetRecipients()) > 0 && !hasSender {
		advice := `set [escrow] in a node's configuration; see docs/operators/icann.md`
		if !r.isEveryNodeReachable() {
			advice = "bring back the node that sends them, or " + advice
		}
		list.add(draft{
			topic: TopicOther, kind: "EscrowNoSender", alert: "CadastreEscrowNoSender",
			urgency: Soon, about: "cluster",
			text:    "policies ask for escrow deposits, and no node that answers sends any",
			command: advice,
		})
	}
	for _, recipient := range r.Escrow.GetRecipients() {
		var found []Finding
		for _, d := range recipient.GetDeposits() {
			urgency, alert, text := judgeDeposit(d, time.UnixMilli(r.Escrow.GetNowMs()))
			if urgency == "" {
				continue
			}
			day := time.UnixMilli(d.GetDayMs()).UTC().Format(time.DateOnly)
			text = fmt.Sprintf("the escrow deposit of %s for %s %s", day, recipient.GetTo(), text)
			found = append(found, Finding{Urgency: urgency, Alert: alert, Text: text})
		}
		if len(found) == 0 {
			continue
		}
		Sort(found)
		worst := found[0]
		list.add(draft{
			topic: TopicEscrow, kind: "Deposit", detail: []string{recipient.GetTo()}, alert: worst.Alert,
			urgency: worst.Urgency, about: recipient.GetTld(),
			text:    worst.Text,
			command: "cadastre escrow status " + recipient.GetTld(),
		})
	}
}

// judgeDeposit says what is wrong with a deposit. All results are "" if nothing is.
func judgeDeposit(d *clusterpb.EscrowDeposit, now time.Time) (urgency, alert, text string) {
	if !d.GetOpen() {
		if d.GetOmitted() > 0 {
			text = fmt.Sprintf("lacks %d of %d names: their registrars have no IANA number, and all_registrars is not set",
				d.GetOmitted(), d.GetOmitted()+d.GetDomains())
			return Soon, "CadastreEscrowLacksNames", text
		}
		return "", "", ""
	}
	due := time.UnixMilli(d.GetDueAtMs()).UTC()
	text = "has not arrived"
	if d.GetState() == "reporting" {
		text = "is not reported to ICANN"
	}
	text += ", due by " + due.Format(time.RFC3339)
	if d.GetHeld() {
		text += ": a restore holds it back until the outbox is resumed"
	} else if d.GetProblem() != "" {
		text += ": " + d.GetProblem()
	}
	switch left := due.Sub(now); {
	case left < depositNow:
		return Now, "CadastreEscrowDeadline", text
	case left < depositSoon || d.GetFailures() > 0 || d.GetHeld():
		return Soon, "CadastreEscrowFailing", text
	default:
		return "", "", ""
	}
}
