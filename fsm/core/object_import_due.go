package core

import (
	"cmp"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
)

// Another registry may have kept a name past its due dates. If periods were counted from those
// dates, the next ticks would take the name through all of them at once. From
// registry.LevelImportedPeriods on, an overdue period begins at the import instead, and the result
// of the import says what will happen to the name.

// importHorizon is how far an import looks ahead: what falls due within it counts as overdue.
const importHorizon = time.Minute

func (m *importer) isOverdue(end time.Time) bool {
	return !end.IsZero() && !end.After(m.now.Add(importHorizon))
}

// beginOverdue gives a domain more time if an overdue date would otherwise take it out of the zone
// or purge it at once. It reports this, and everything else that is due.
func (m *importer) beginOverdue(tld *registry.TLD, d *registry.Domain) {
	if !m.has(registry.LevelImportedPeriods) {
		m.reportOverdueAtLevel5(d)
		return
	}
	// The ends of paused periods are as they were when the pause began.
	paused := m.now.Sub(cmp.Or(d.PausedAt, m.now))
	isOver := func(end time.Time) bool { return !end.IsZero() && m.isOverdue(end.Add(paused)) }
	until := m.now.Add(timeToRenew)
	expiry := ExpiryOf(m.tx, tld, d)
	m.reportMissingHolder(tld, d)
	switch {
	case d.Phase != registry.PhaseNone:
		if !isOver(d.PhaseEndsAt) {
			return
		}
		if d.Phase == registry.PhasePendingDelete {
			until = policy.PurgeAt(tld, until)
		}
		m.lose(LossDeletion, "its %s ended at %s: it goes on until %s, so that nothing is purged by being imported",
			d.RGPPeriods(m.now)[0].Status, FormatTime(d.PhaseEndsAt), FormatTime(until))
		d.PhaseEndsAt = until.Add(-paused)
	case isOver(d.ExpiryGraceEndsAt), d.ExpiryGraceEndsAt.IsZero() && m.isOverdue(d.ExpiresAt) && (expiry.Action != ExpiryRenews || IsUngranted(d)):
		until = Later(until, policy.AddDays(m.now, tld.Policy.ExpiryGraceDays))
		m.reportExpired(tld, d, until)
		d.ExpiryGraceEndsAt = until.Add(-paused)
	case d.ExpiryGraceEndsAt.IsZero() && m.isOverdue(d.ExpiresAt):
		d.PeriodsAsOf = m.now // so that a deletion can undo the renewals for a whole grace period
		if !m.isExtendedByTransfer(d) {
			m.reportRenewals(tld, d)
		}
	}
	m.reportDueTransfer(d.Transfer)
	m.beginOverdueTransfer(d)
	m.beginOverdueCheck(d)
}

// isExtendedByTransfer reports whether a transfer takes place before the term ends, and leaves nothing to renew.
func (m *importer) isExtendedByTransfer(d *registry.Domain) bool {
	return m.has(registry.LevelTransferForecast) && d.Transfer.IsPending() && !d.Transfer.ActAt.After(d.ExpiresAt) &&
		!m.isOverdue(policy.AddYears(d.ExpiresAt, d.Transfer.PeriodYears))
}

// beginOverdueTransfer dates an overdue transfer at the import if the name is still expired after it.
// A transfer ends the expiry grace period, and what follows is counted from its date.
func (m *importer) beginOverdueTransfer(d *registry.Domain) {
	if !d.Transfer.IsPending() || !d.Transfer.ActAt.Before(m.now) || !m.isOverdue(policy.AddYears(d.ExpiresAt, d.Transfer.PeriodYears)) {
		return
	}
	t := *d.Transfer
	t.ActAt = m.now
	d.Transfer = &t
	m.remark("its transfer is dated at the import, because its term has ended even with the years that the transfer adds")
}

// beginOverdueCheck gives new time to a deadline for verification whose next step is due.
func (m *importer) beginOverdueCheck(d *registry.Domain) {
	due := d.Verification.DueAt()
	if !m.isOverdue(due) {
		return
	}
	until := m.now.Add(timeToRenew)
	d.Verification = d.Verification.PutOff(until)
	m.lose(LossExpired, "its deadline for verification ended at %s: unless its registrant is verified by %s, it is held or deleted then",
		FormatTime(due), FormatTime(until))
}

func FormatTime(at time.Time) string { return at.Format(time.RFC3339) }

func (m *importer) reportMissingHolder(tld *registry.TLD, d *registry.Domain) {
	if d.Phase == registry.PhaseNone && ExpiryOf(m.tx, tld, d).Action == ExpiryAwaitsStaff {
		m.remark("it has no holder to ask for payment: it is kept past its expiry, until staff give it a holder, renew it or delete it")
	}
}

// reportExpired warns if expiry deletes a name at the end of the time that it gets.
func (m *importer) reportExpired(tld *registry.TLD, d *registry.Domain, until time.Time) {
	expired := *d
	expired.ExpiryGraceEndsAt = until
	if ExpiryOf(m.tx, tld, &expired).Action == ExpiryDeletes {
		m.lose(LossExpired, "its term ended at %s: unless it is renewed by %s, it is deleted then and leaves the zone", FormatTime(d.ExpiresAt), FormatTime(until))
	}
}

// reportRenewals reports what the next ticks will charge for renewing an expired name. The
// finding's Value is the amount in hundredths, a space and the currency.
func (m *importer) reportRenewals(tld *registry.TLD, d *registry.Domain) {
	var amount money.Amount
	expiry := ExpiryOf(m.tx, tld, d)
	until := d.ExpiresAt
	for ; m.isOverdue(until); until = policy.AddYears(until, autoRenewYears) {
		amount = amount.Plus(expiry.RenewalPrice(m.tx, tld, policy.Renewal(d, autoRenewYears, until)))
	}
	if expiry.IsFree {
		m.remark("its term ended at %s: it is renewed at once until %s, free of charge", FormatTime(d.ExpiresAt), FormatTime(until))
		return
	}
	m.lose(LossRenewal, "its term ended at %s: it is renewed at once until %s, for which %s is charged %s %s",
		FormatTime(d.ExpiresAt), FormatTime(until), d.Sponsor, amount.Format(tld.Policy.Currency), tld.Policy.Currency,
	).Value = amount.HundredthsText() + " " + tld.Policy.Currency
}

func (m *importer) reportDueTransfer(t *registry.Transfer) {
	if t.IsPending() && m.isOverdue(t.ActAt) {
		m.lose(LossDueTransfer, "the time to answer its transfer to %s ended at %s: the transfer takes place at once", t.Requester, FormatTime(t.ActAt))
	}
}
