// Package namestate says in words what state a domain is in, for the console, the site, mail and
// "cadastre domain why".
//
// Start with namestate.go.
package namestate

import (
	"cmp"
	"time"

	"cadastre/fsm/house"
	"cadastre/query/texts"
	"cadastre/registry"
	"cadastre/store"
)

// Kind is a state as the public knows it, and the key of its text in the catalogue.
type Kind string

// The kinds.
const (
	Restorable  Kind = "state.restorable"
	Deleted     Kind = "state.deleted"
	Hold        Kind = "state.hold"
	Review      Kind = "state.review"
	ChangeWaits Kind = "state.change_waits"
	Transfer    Kind = "state.transfer"
	Expired     Kind = "state.expired"
	Inactive    Kind = "state.inactive"
	Active      Kind = "state.active"
)

// State is one thing that holds for a domain.
type State struct {
	Kind Kind
	// Until is the last day for a renewal or a restore, as on the name's payment requests. It is zero
	// if there is none, or if it has passed.
	Until time.Time
	// IsLate reports whether the last day has passed and will not be postponed. The name may then
	// be lost at any time.
	IsLate bool
	// ForStaff is the state in English, with details for staff and the registrar.
	ForStaff string
}

// Of is InZone for UTC.
func Of(tx *store.ReadTx, d *registry.Domain) []State { return InZone(tx, d, time.UTC) }

// InZone returns the states of a domain, the most important first. There is at least one. Times in
// State.ForStaff are given in the time zone.
func InZone(tx *store.ReadTx, d *registry.Domain, zone *time.Location) (all []State) {
	if d = d.Shown(); d.Phase != registry.PhaseNone {
		return []State{deletion(tx, d, zone)}
	}
	add := func(kind Kind, forStaff string) { all = append(all, State{Kind: kind, ForStaff: forStaff}) }
	if hosts := RemainingHosts(tx, d); len(hosts) > 0 {
		add(Hold, "Taken out of the DNS by the registry. "+RemainingHostsText(hosts))
	} else if d.Statuses.Has(registry.StatusServerHold) {
		add(Hold, "Taken out of the DNS by the registry")
	} else if d.Statuses.Has(registry.StatusClientHold) {
		add(Hold, "Taken out of the DNS by its registrar")
	}
	if d.Pending != nil {
		kind := ChangeWaits
		if d.Statuses.Has(registry.StatusPendingCreate) {
			kind = Review
		}
		add(kind, "Waits for manual review until "+deadline(d.Pending.EndsAt, zone))
	}
	if d.Transfer.IsPending() {
		add(Transfer, TransferText(tx, d.Transfer, zone))
	}
	switch {
	case IsExpired(d) && house.AwaitsHolder(tx, d):
		add(Expired, "Expired; kept until staff give it a holder, renew it or delete it")
	case IsExpired(d) && tx.AwaitsRegistrar(d):
		add(Expired, "Expired; kept while its registrar cannot renew it")
	case IsExpired(d):
		all = append(all, withLastDay(tx, d, zone, State{Kind: Expired, ForStaff: "Expired"}, "renewed"))
	case !d.HasNameServers():
		add(Inactive, "Not in the DNS: no name servers")
	case d.IsDelegated() || len(all) == 0:
		add(Active, "Active")
	}
	return all
}

// IsExpired reports whether one of a domain's states is Expired.
func IsExpired(d *registry.Domain) bool {
	return d.Phase == registry.PhaseNone && !d.ExpiryGraceEndsAt.IsZero()
}

// withLastDay returns s with the last day on which the name can be renewed or restored, or with the
// remark that this day has passed. verb is "renewed" or "restored".
func withLastDay(tx *store.ReadTx, d *registry.Domain, zone *time.Location, s State, verb string) State {
	if until := house.LastDay(tx, d); until.After(tx.Now()) {
		s.Until, s.ForStaff = until, s.ForStaff+"; can be "+verb+" until "+deadline(until, zone)
	} else if hasPassed(tx, d, until) {
		s.IsLate, s.ForStaff = true, s.ForStaff+"; was due to be "+verb+" by "+deadline(until, zone)
	}
	return s
}

// hasPassed reports whether a period of the domain that was to last until end is over, even with
// the time that the domain gets back after a freeze or a lock.
func hasPassed(tx *store.ReadTx, d *registry.Domain, end time.Time) bool {
	end, _ = tx.Postponed(d.TLD, cmp.Or(d.PeriodsAsOf, d.CreatedAt), end)
	return !end.After(cmp.Or(d.PausedAt, tx.Now()))
}

func deletion(tx *store.ReadTx, d *registry.Domain, zone *time.Location) State {
	s := State{Kind: Restorable}
	if d.Phase == registry.PhasePendingDelete {
		s.Kind = Deleted
	}
	switch {
	case !d.PausedAt.IsZero():
		s.ForStaff = "Deleted; kept while it is locked"
		s.IsLate = d.Phase == registry.PhaseRedemption && hasPassed(tx, d, house.LastDay(tx, d))
	case d.Phase == registry.PhasePendingRestore && tx.AwaitsRegistrar(d):
		s.ForStaff = "Being restored; kept while its registrar cannot send the report"
	case tx.AwaitsRegistrar(d):
		s.ForStaff = "Deleted; kept while its registrar cannot restore it"
	case d.Phase == registry.PhaseRedemption:
		s = withLastDay(tx, d, zone, State{Kind: Restorable, ForStaff: "Deleted"}, "restored")
	case d.Phase == registry.PhasePendingRestore:
		s.ForStaff = "Being restored; the report is due by " + deadline(d.PhaseEndsAt, zone)
	default:
		s.ForStaff = "Becomes available on " + deadline(d.PhaseEndsAt, zone)
	}
	return s
}

// InLanguage returns the states as registrants and the public read them.
func InLanguage(l texts.Locale, states []State) (lines []string) {
	for _, s := range states {
		text := l.Text(string(s.Kind))
		switch {
		case s.IsLate:
			text = l.Text(string(s.Kind) + "_late")
		case !s.Until.IsZero():
			text = l.Text(string(s.Kind)+"_until", "state", text, "time", l.Time(s.Until))
		}
		lines = append(lines, text)
	}
	return lines
}

// TransferText describes the pending transfer of a domain or a contact for staff.
func TransferText(tx *store.ReadTx, t *registry.Transfer, zone *time.Location) string {
	name := func(id registry.RegistrarID) string {
		if r, found := tx.Registrar(id); found && r.Name != "" {
			return r.Name
		}
		return string(id)
	}
	return "Transfer to " + name(t.Requester) + " pending; " + name(t.Losing) + " answers by " + deadline(t.ActAt, zone)
}

func deadline(at time.Time, zone *time.Location) string {
	return at.In(zone).Format("2 Jan 2006 ") + texts.Clock(at.In(zone))
}
