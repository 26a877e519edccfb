package policy

import (
	"cmp"
	"slices"
	"time"

	"cadastre/registry"
)

const (
	// LossDays is how many days, today included, the names that leave a zone are counted together.
	LossDays = 7
	// A loss is large if it is at least one in lossShare delegations. Expiries take only about one
	// in 50 a week, even if nobody renews. Zones with fewer than minZoneForLoss delegations are
	// exempt, because there one customer's names can be that share.
	lossShare, minZoneForLoss = 10, 100
)

// DepartureCause returns why a domain is no longer delegated. next is nil if it was removed.
func DepartureCause(old, next *registry.Domain, now time.Time) registry.DepartureCause {
	isDeleted := next == nil || next.Phase != registry.PhaseNone || next.Statuses.Has(registry.StatusPendingDelete)
	switch {
	case isDeleted && !old.ExpiresAt.After(now):
		return registry.DepartureExpiry
	case isDeleted:
		return registry.DepartureDeletion
	case next.Verification.Holds():
		return registry.DepartureVerification
	case next.Statuses.Has(registry.StatusServerHold):
		return registry.DepartureServerHold
	case next.Statuses.Has(registry.StatusClientHold):
		return registry.DepartureClientHold
	default:
		return registry.DepartureNameServers
	}
}

// AddDepartures adds to the counts of a zone, and drops those that are older than LossDays.
func AddDepartures(counts []registry.Departures, more registry.Departures) []registry.Departures {
	return mergeDepartures(recentDepartures(counts, more.Day), more)
}

func recentDepartures(counts []registry.Departures, now time.Time) []registry.Departures {
	return slices.DeleteFunc(slices.Clone(counts), func(d registry.Departures) bool { return !AddDays(d.Day, LossDays).After(now) })
}

func mergeDepartures(counts []registry.Departures, more registry.Departures) []registry.Departures {
	for i := range counts {
		if d := &counts[i]; d.Cause == more.Cause && d.Day.Equal(more.Day) {
			d.Names = d.Names + more.Names
			d.Delegations = max(d.Delegations, more.Delegations)
			return counts
		}
	}
	return append(counts, more)
}

// ZoneLoss describes a large loss of delegations: the zone had Before delegations, and has lost
// Lost of them.
type ZoneLoss struct {
	Lost, Before uint64
	// Causes has the sum for each cause, without a day, the largest first. It includes names that
	// have come back.
	Causes []registry.Departures
}

// LargeLoss returns what a zone has lost within LossDays, given its present number of delegations.
// It returns the zero value unless the loss is a large part of the zone.
func LargeLoss(counts []registry.Departures, delegations uint64, now time.Time) (loss ZoneLoss) {
	for _, d := range recentDepartures(counts, now) {
		d.Day = time.Time{}
		loss.Before, loss.Causes = max(loss.Before, d.Delegations), mergeDepartures(loss.Causes, d)
	}
	loss.Lost = loss.Before - min(delegations, loss.Before)
	if loss.Before < minZoneForLoss || loss.Lost*lossShare < loss.Before {
		return ZoneLoss{}
	}
	slices.SortStableFunc(loss.Causes, func(a, b registry.Departures) int { return cmp.Compare(b.Names, a.Names) })
	return loss
}
