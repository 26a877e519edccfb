package health

import (
	"fmt"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
)

// Times before the deadline of an open deposit, which has a day. The alerts have the same.
const (
	depositSoon = 18 * time.Hour
	depositNow  = 8 * time.Hour
)

// EscrowLine sums the deposits up; "" where no TLD has a recipient.
func (r *Reading) EscrowLine() string {
	recipients := r.Escrow.GetRecipients()
	if len(recipients) == 0 {
		return ""
	}
	open, last := 0, int64(0)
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

// escrowFindings go by registry time, as deadlines do.
func (r *Reading) escrowFindings(on findingAdder) {
	if len(r.Escrow.GetRecipients()) > 0 && !slices.ContainsFunc(r.Members.GetMembers(), (*clusterpb.Member).GetSendsDeposits) {
		advice := `set [escrow] in a node's configuration; see docs/operators/icann.md`
		if !r.isEveryNodeReachable() {
			advice = "bring back the node that sends them, or " + advice
		}
		on(TopicOther, "EscrowNoSender", "CadastreEscrowNoSender")(Soon, "cluster", "policies ask for escrow deposits, and no node that answers sends any", advice)
	}
	for _, recipient := range r.Escrow.GetRecipients() {
		var found []Finding
		for _, d := range recipient.GetDeposits() {
			if urgency, alert, text := judgeDeposit(d, time.UnixMilli(r.Escrow.GetNowMs())); urgency != "" {
				day := time.UnixMilli(d.GetDayMs()).UTC().Format(time.DateOnly)
				found = append(found, Finding{Urgency: urgency, Alert: alert, Text: fmt.Sprintf("the escrow deposit of %s for %s %s", day, recipient.GetTo(), text)})
			}
		}
		if Sort(found); len(found) > 0 {
			add := on(TopicEscrow, "Deposit", found[0].Alert, recipient.GetTo())
			add(found[0].Urgency, recipient.GetTld(), found[0].Text, "cadastre escrow status "+recipient.GetTld())
		}
	}
}

func judgeDeposit(d *clusterpb.EscrowDeposit, now time.Time) (urgency, alert, text string) {
	if !d.GetOpen() {
		if d.GetOmitted() > 0 {
			return Soon, "CadastreEscrowLacksNames", fmt.Sprintf(
				"lacks %d of %d names: their registrars have no IANA number, and all_registrars is not set", d.GetOmitted(), d.GetOmitted()+d.GetDomains())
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
