// Package holds says what a restore or a recovery holds back, and which names that protects.
//
// Start with holds.go.
package holds

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// The names of the holds. Programs may rely on them.
const (
	Tokens     = "tokens"
	Registrars = "registrars"
	Sales      = "sales"
	Outbox     = "outbox"
	Periods    = "periods"
	Billing    = "billing"
)

// Hold is something that a restore stops.
type Hold struct {
	Name    string `json:"name" enum:"tokens,outbox,periods,billing,registrars,sales"`
	Effect  string `json:"effect" doc:"What does not happen meanwhile."`
	Advice  string `json:"advice" doc:"What to do before ending the hold."`
	Command string `json:"command" doc:"The command that ends it."`
}

// table lists everything that a restore holds back, in the order in which an operator deals with
// it. The output of restore and recover, the findings, the console and the manual's steps are
// generated from it.
var table = []struct {
	Hold
	isHeld func(*store.ReadTx) bool
}{
	{Hold{
		Name: Tokens, Effect: "earlier API tokens are refused, and after a restore also earlier logins of staff and disclosure grants",
		Advice: "revoke again those that were revoked in the lost time", Command: "cadastre api token resume",
	}, holdsAccess},
	{Hold{
		Name: Outbox, Effect: "no webhooks, mail, reports, escrow deposits or backups are sent",
		Advice: "make sure that this registry is not a drill", Command: "cadastre outbox resume",
	}, func(tx *store.ReadTx) bool { return tx.Outbox().IsHeldByRestore() }},
	{Hold{
		Name: Periods, Effect: "periods stand still, so no name is transferred, renewed, deleted or purged automatically",
		Advice:  fmt.Sprintf("have registrars repeat their lost changes; by default the hold ends after %d hours", core.RestoreHoldHours),
		Command: "cadastre periods resume --reason TEXT",
	}, func(tx *store.ReadTx) bool {
		hold, isHeld := tx.PeriodHold()
		return isHeld && hold.SkippedEntry == 0
	}},
	{Hold{
		Name: Billing, Effect: "no invoices are issued and no month is closed",
		Advice:  "find out which invoices were issued and which months were exported in the lost time",
		Command: "cadastre billing resume --last NUMBER",
	}, func(tx *store.ReadTx) bool {
		books := tx.Books()
		return books.AwaitsResume()
	}},
	{Hold{
		Name: Registrars, Effect: "registrars whose access changed after the restored copy cannot log in",
		Advice: "see what changed with cadastre lost list, and give each the right access", Command: "cadastre lost admit REGISTRAR --reason TEXT",
	}, func(tx *store.ReadTx) bool {
		return slices.ContainsFunc(tx.Registrars(), (*registry.Registrar).IsAccessHeld)
	}},
	{Hold{
		Name: Sales, Effect: "names that were sold after the restored copy are kept for their registrars",
		Advice:  "have registrars register the names in cadastre lost list again, and release the others",
		Command: "cadastre lost release NAME --reason TEXT",
	}, (*store.ReadTx).HasLostSales},
}

func holdsAccess(tx *store.ReadTx) (found bool) {
	_, found = tx.LoginHold()
	tx.EachLogins(func(l *registry.Logins) {
		found = found || slices.ContainsFunc(l.APITokens, func(t registry.APIToken) bool { return t.IsSuspended })
	})
	return found
}

// All returns everything that a restore holds back.
func All() (all []Hold) {
	for _, row := range table {
		all = append(all, row.Hold)
	}
	return all
}

// Named returns the hold with one of the names above.
func Named(name string) Hold {
	all := All()
	return all[slices.IndexFunc(all, func(h Hold) bool { return h.Name == name })]
}

// InForce returns what is still held.
func InForce(tx *store.ReadTx) []Hold {
	held := []Hold{}
	for _, row := range table {
		if row.isHeld(tx) {
			held = append(held, row.Hold)
		}
	}
	return held
}

// Step says in one line how the hold is ended.
func (h Hold) Step() string { return h.Advice + ". To resume: " + h.Command }

// HeldPeriods describes the hold that stops the registry's periods, such as those of expiry and
// transfer, and what would have happened without it.
type HeldPeriods struct {
	Held  bool       `json:"held" doc:"Whether periods stand still after a restore, a recovery or a skipped entry of the log."`
	From  string     `json:"from" doc:"The time of the restored data, or of the halt. Changes between it and a restore are lost."`
	Until string     `json:"until" doc:"When periods go on by themselves. An outage moves it. It is empty if only an operator ends the hold."`
	Names []HeldName `json:"names" doc:"The names that time would have acted on by then, the earliest first."`
	Total int        `json:"total" doc:"The number of such names, which is more than are listed if the list is cut."`

	ReviewsRegistrations bool `json:"reviews_registrations,omitempty" doc:"Whether registrations wait for manual review meanwhile, because the restore has dropped sales."`

	SkippedEntry      uint64   `json:"skipped_entry,omitempty" doc:"The entry of the log that was skipped, if that is the reason."`
	StoppedRegistrars []string `json:"stopped_registrars,omitempty" doc:"The registrars whose commands were in it. A registrar sees only itself."`
	StoppedJobs       []string `json:"stopped_jobs,omitempty" doc:"The background jobs that have failed since."`
}

// Summary describes the state in a few sentences.
func (p *HeldPeriods) Summary() string {
	if !p.Held {
		return "No restore holds the periods."
	}
	text := fmt.Sprintf("Periods stand still from %s until %s. Names that time would have acted on by then: %d",
		p.From, cmp.Or(p.Until, "they are resumed"), p.Total)
	if p.SkippedEntry != 0 {
		text = fmt.Sprintf("Entry %d was skipped. Stopped registrars: %s. Stopped jobs: %s. %s",
			p.SkippedEntry, cmp.Or(strings.Join(p.StoppedRegistrars, ", "), "none"), cmp.Or(strings.Join(p.StoppedJobs, ", "), "none"), text)
	}
	if len(p.Names) < p.Total {
		text += fmt.Sprintf(", of which %d are listed", len(p.Names))
	}
	if p.ReviewsRegistrations {
		text += ". Registrations wait for manual review meanwhile, because their names may have been sold in the lost time"
	}
	return text + "."
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339) }
