package rehearsal

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"cadastre/admin/calendar"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Copy is what a stand-in node works on.
type Copy struct {
	Store *store.Store
	Keys  Vault
	// Commit applies a command of the script. A refusal is in the result.
	Commit func(*fsmpb.Command) (*fsmpb.Result, error)
}

// Node answers for the copy as a node does for a cluster.
type Node interface {
	// Admin is the service that the command line talks to.
	Admin() clusterpb.AdminClient
	// Findings returns the findings of "cadastre status" that follow from the state as it is now.
	Findings(ctx context.Context) ([]health.Finding, error)
}

// NewNode makes the stand-in node of a copy.
type NewNode func(Copy) Node

// falseAlerts are the alerts that would fire only because a rehearsal sends and fetches nothing,
// its registrars read no messages, and its staff import no bank statements.
var falseAlerts = []string{
	"CadastreWebhooksNotSent", "CadastreTrademarkListStale", "CadastreTrademarkReportsLate", "CadastrePollQueueUnread",
	"CadastreNamesWaitForBooks",
}

// kindOf returns the kind under which a report lists a finding of the status.
func kindOf(f *health.Finding) calendar.Kind {
	switch f.Alert {
	case "CadastreZoneHeld":
		return calendar.KindHold
	case "CadastreZoneKeys":
		return calendar.KindKey
	case "CadastreSignaturesNotRenewed":
		return calendar.KindSignatures
	case "CadastreZoneShrinks":
		return calendar.KindNames
	default:
		return calendar.KindStatus
	}
}

// quietTime is how long a finding must have been gone before it is reported again, so that a
// finding that comes and goes does not fill the report. Every pause (hold) of a zone is reported,
// because it needs a person.
const quietTime = 7 * day

// readStatus reports the findings of "cadastre status" that are new.
func (r *run) readStatus() {
	if r.err != nil {
		return
	}
	findings, err := r.node.Findings(r.ctx)
	r.fail(err)
	before := maps.Clone(r.lastSeen) // several findings may have one subject
	for _, f := range findings {
		words := f.Text // The subject leaves out the figures and details, which change from day to day.
		if at := strings.IndexAny(words, ":0123456789"); at >= 0 {
			words = words[:at]
		}
		subject := f.Alert + "\x00" + f.About + "\x00" + words
		isNew := r.now.Sub(before[subject]) > quietTime || kindOf(&f) == calendar.KindHold
		r.lastSeen[subject] = r.now
		if isNew && !slices.Contains(falseAlerts, f.Alert) {
			r.reportStatus(&f)
		}
	}
}

func (r *run) reportStatus(f *health.Finding) {
	date := calendar.Date(r.now)
	kind := kindOf(f)
	text := r.withRealTags(registry.DomainName(f.About), f.Text)
	if f.Urgency == health.Note {
		r.event(r.now, kind, f.About, "%s", text)
		return
	}
	key := date + text
	fix := cmp.Or(f.Command, "deal with it before that day")
	switch kind {
	case calendar.KindHold: // Report one finding per day, however often staff have to release the zone.
		key = date
		fix = "have the names renewed, raise the limits under [publication] before that day, or be there to run " + fix
	case calendar.KindKey: // Use the same key as for the keeper's alarm, which has the same text.
		key = text
	}
	if added := r.find(key, date, kind, f.About, text, fix); added != nil {
		added.Alert = f.Alert
		added.IsPresent = len(r.report.Dates) == 0
	}
}
