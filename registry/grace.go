package registry

import (
	"slices"
	"time"
)

// RGPStatus is a status of the grace period extension (RFC 3915 section 3.1). They follow
// from grace periods and deletion phase and are never stored.
type RGPStatus string

// The statuses.
const (
	RGPAddPeriod        RGPStatus = "addPeriod"
	RGPRenewPeriod      RGPStatus = "renewPeriod"
	RGPAutoRenewPeriod  RGPStatus = "autoRenewPeriod"
	RGPTransferPeriod   RGPStatus = "transferPeriod"
	RGPRedemptionPeriod RGPStatus = "redemptionPeriod"
	RGPPendingRestore   RGPStatus = "pendingRestore"
	RGPPendingDelete    RGPStatus = "pendingDelete"
)

// RGPPeriod is a status of the grace period extension and when it ends by itself.
type RGPPeriod struct {
	Status RGPStatus
	EndsAt time.Time
}

// RGPPeriods returns the grace period statuses at the given instant, each once, in the order in which the periods began. Of
// several periods with one status the last to end counts.
// Under a lock that stops them, they end as if that went now.
func (d *Domain) RGPPeriods(now time.Time) []RGPPeriod {
	if d.PausedAt.IsZero() || !now.After(d.PausedAt) {
		return d.rgpPeriods(now)
	}
	periods := d.rgpPeriods(d.PausedAt)
	for i := range periods {
		periods[i].EndsAt = periods[i].EndsAt.Add(now.Sub(d.PausedAt))
	}
	return periods
}

func (d *Domain) rgpPeriods(now time.Time) []RGPPeriod {
	switch d.Phase {
	case PhaseRedemption:
		return []RGPPeriod{{RGPRedemptionPeriod, d.PhaseEndsAt}}
	case PhasePendingRestore:
		return []RGPPeriod{{RGPPendingRestore, d.PhaseEndsAt}}
	case PhasePendingDelete:
		return []RGPPeriod{{RGPPendingDelete, d.PhaseEndsAt}}
	}
	var periods []RGPPeriod
	for _, g := range d.Graces {
		status := g.Kind.rgpStatus()
		if status == "" || !g.EndsAt.After(now) {
			continue
		}
		if at := slices.IndexFunc(periods, func(p RGPPeriod) bool { return p.Status == status }); at < 0 {
			periods = append(periods, RGPPeriod{status, g.EndsAt})
		} else if g.EndsAt.After(periods[at].EndsAt) {
			periods[at].EndsAt = g.EndsAt
		}
	}
	return periods
}

func (k GraceKind) rgpStatus() RGPStatus {
	switch k {
	case GraceAdd:
		return RGPAddPeriod
	case GraceRenew:
		return RGPRenewPeriod
	case GraceAutoRenew:
		return RGPAutoRenewPeriod
	case GraceTransfer:
		return RGPTransferPeriod
	default:
		return ""
	}
}

// RestoreReport says why a deleted domain was restored (RFC 3915 section 4.2.5). It is kept
// in the domain's history.
type RestoreReport struct {
	PreData    string
	PostData   string
	DeletedAt  time.Time
	RestoredAt time.Time
	Reason     string
	Statements []string
	Other      string
}
