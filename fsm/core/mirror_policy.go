package core

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// The check before an import into a following TLD finds the names for which the policy here would
// have decided differently from the old registry. This is not part of Apply.

// maxRehearsedSteps limits the steps that rehearse simulates for one name. It allows for a century
// of renewals.
const maxRehearsedSteps = 100

// comparePolicy reports a name whose expiry or phase in the source does not follow from its
// previous state under the policy here. have is the previous state, and is nil for a new name. told
// is the state in the source, and is nil for a name that is gone.
func (m *mirror) comparePolicy(o *fsmpb.ImportedObject, have, told *registry.Domain) {
	if m.isReadBack || m.isZoneFile || m.isZoneOnly(o) { // a zone file has no dates
		return
	}
	if m.writer != nil || m.tld.Following.AsOf.IsZero() || !m.asOf.After(m.tld.Following.AsOf) || waitsForSomebody(have) || waitsForSomebody(told) {
		return
	}
	if have != nil {
		ours := m.rehearse(have, m.asOf)
		// A source may or may not show a step that is due at its very instant.
		if !sameFate(ours, told) && !m.isRegistrarsAct(have, ours, told) && !sameFate(m.rehearse(have, m.asOf.Add(-time.Millisecond)), told) {
			m.lose(LossPolicy, "in the old registry it is %s; by the policy here it would be %s", describeFate(told), describeFate(ours))
			return
		}
	}
	if told != nil {
		m.comparePeriods(o, have, told)
	}
}

// waitsForSomebody reports whether the name's future depends on somebody's action, and not only on
// time and the policy.
func waitsForSomebody(d *registry.Domain) bool {
	return d != nil && (d.Transfer.IsPending() || IsUngranted(d) || d.Pending != nil || d.Verification != nil || !d.PausedAt.IsZero())
}

// rehearse returns the name as ticks would have left it at the given time, nil if purged.
func (m *mirror) rehearse(d *registry.Domain, until time.Time) *registry.Domain {
	if at := d.FirstDueAt(); at.IsZero() || at.After(until) {
		return d
	}
	if m.trial == nil {
		m.trial = m.tx.Trial()
	}
	defer m.trial.Drop()
	for step := range uint32(maxRehearsedSteps) {
		at := d.FirstDueAt()
		if at.IsZero() || at.After(until) {
			break
		}
		if d.Phase == registry.PhasePendingDelete {
			return nil
		}
		m.trial.BeginCommand(step)
		r := m.rules.TrialContext(m.trial, at)
		r.takeDueStep(m.tld, d, store.Due{At: at, Domain: d.Name})
		if d, _ = m.trial.Domain(d.Name); d == nil {
			break
		}
	}
	return d
}

func sameFate(a, b *registry.Domain) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Phase == b.Phase && (a.Phase != registry.PhaseNone || a.ExpiresAt.Sub(b.ExpiresAt).Abs() < Day)
}

func describeFate(d *registry.Domain) string {
	switch {
	case d == nil:
		return "purged"
	case d.Phase != registry.PhaseNone:
		return "in " + string(d.RGPPeriods(time.Time{})[0].Status)
	default:
		return "registered until " + FormatTime(d.ExpiresAt)
	}
}

// isRegistrarsAct reports whether a registrar's command can explain why the name in the source
// (told) differs from the rehearsed name (ours). Sources do not say who deleted a name, so the
// deletion of an expired name is never attributed to its registrar.
func (m *mirror) isRegistrarsAct(have, ours, told *registry.Domain) bool {
	p := &m.tld.Policy
	since := m.tld.Following.AsOf
	switch isUnexpired := have.ExpiresAt.After(m.asOf); {
	case have.Phase == registry.PhasePendingDelete:
		return false
	case have.Phase != registry.PhaseNone: // it was restored, and perhaps deleted again
		return told != nil && told.Phase != registry.PhasePendingDelete && (told.Phase != have.Phase || !told.PhaseEndsAt.Equal(have.PhaseEndsAt))
	case told == nil:
		return policy.AddDays(have.CreatedAt, p.AddGraceDays).After(since) ||
			(isUnexpired && !policy.AddDays(since, p.RedemptionDays+p.PendingDeleteDays).After(m.asOf))
	case told.Phase == registry.PhasePendingDelete:
		return isUnexpired && !policy.AddDays(since, p.RedemptionDays).After(m.asOf)
	case told.Phase != registry.PhaseNone:
		return isUnexpired
	case isUnexpired || told.Sponsor != have.Sponsor:
		return true
	default:
		isAutoRenewed := func(d *registry.Domain) bool {
			return d != nil && slices.ContainsFunc(d.Graces, func(g registry.Grace) bool { return g.Kind == registry.GraceAutoRenew })
		}
		return told.ExpiresAt.After(have.ExpiresAt) && (isAutoRenewed(ours) || !isAutoRenewed(told))
	}
}

// comparePeriods reports the periods that are longer or shorter in the old registry.
func (m *mirror) comparePeriods(o *fsmpb.ImportedObject, have, told *registry.Domain) {
	var before []registry.RGPPeriod
	since := m.tld.Following.AsOf
	if have != nil {
		before = have.RGPPeriods(time.Time{})
	} else if told.CreatedAt.Before(since) {
		return // an earlier source lacked it
	}
	for _, p := range o.GetPeriods() {
		at := slices.IndexFunc(before, func(b registry.RGPPeriod) bool { return string(b.Status) == p.GetStatus() })
		end := importedTime(p.GetEndsAtMs())
		switch first, last := m.endOf(p, since), m.endOf(p, m.asOf); {
		case have != nil && have.Phase == registry.PhasePendingRestore && told.Phase == registry.PhaseRedemption: // its former period goes on
		case at < 0 && !p.GetIsEstimated() && (end.Before(first) || end.After(last)): // it began since the last import
			m.lose(LossPolicy, "in the old registry its %s ends at %s; by the policy here it would end between %s and %s",
				p.GetStatus(), FormatTime(end), FormatTime(first), FormatTime(last))
		case at >= 0 && p.GetIsEstimated() && before[at].EndsAt.Before(m.asOf) && have.ExpiresAt.Equal(told.ExpiresAt):
			m.lose(LossPolicy, "in the old registry its %s still runs; by the policy here it would have ended at %s", p.GetStatus(), FormatTime(before[at].EndsAt))
		}
	}
	if have == nil || have.Phase != registry.PhaseNone || told.Phase != registry.PhaseNone ||
		have.Sponsor != told.Sponsor || !have.ExpiresAt.Equal(told.ExpiresAt) {
		return
	}
	now := told.RGPPeriods(time.Time{})
	for _, b := range before {
		if b.EndsAt.After(m.asOf) && !slices.ContainsFunc(now, func(p registry.RGPPeriod) bool { return p.Status == b.Status }) {
			m.lose(LossPolicy, "in the old registry its %s is over; here it would run until %s", b.Status, FormatTime(b.EndsAt))
		}
	}
	if end := policy.AddDays(told.ExpiresAt, m.tld.Policy.ExpiryGraceDays); have.ExpiryGraceEndsAt.IsZero() && !told.ExpiryGraceEndsAt.IsZero() &&
		told.ExpiryGraceEndsAt.Sub(end).Abs() >= Day {
		m.lose(LossPolicy, "in the old registry it can be renewed until %s; by the policy here until %s", FormatTime(told.ExpiryGraceEndsAt), FormatTime(end))
	}
}

// endOf returns when the period p would end under the policy here if it began at start.
func (m *mirror) endOf(p *fsmpb.ImportedPeriod, start time.Time) time.Time {
	switch grace, phase := importedPeriod(p); phase {
	case registry.PhaseNone:
		return policy.AddDays(start, graceDays(m.tld, grace))
	case registry.PhaseRedemption:
		return policy.AddDays(start, m.tld.Policy.RedemptionDays)
	case registry.PhasePendingRestore:
		return policy.AddDays(start, policy.RestoreReportDays(m.tld))
	default:
		return policy.PurgeAt(m.tld, policy.AddDays(start, m.tld.Policy.PendingDeleteDays))
	}
}
