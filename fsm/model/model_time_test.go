package model

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// due is what happens to an object when nobody does anything.
type due struct {
	at      time.Time
	order   int // at one instant: domains first
	name    string
	domain  *Domain
	contact *Contact
	month   *Registrar // whose month ends
}

// upcoming is all that will happen when nobody does anything.
func (m *Model) upcoming() []due {
	var all []due
	for name, d := range m.Domains {
		all = append(all, due{at: m.dueAt(d), name: name, domain: d})
	}
	for key, c := range m.Contacts {
		if c.Transfer.pending() {
			all = append(all, due{at: c.Transfer.ActAt, order: 1, name: key, contact: c})
		}
	}
	for id, r := range m.Registrars {
		if end := monthEnd(r); !end.IsZero() {
			all = append(all, due{at: end, order: 2, name: id, month: r})
		}
	}
	slices.SortFunc(all, func(a, b due) int {
		return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.order, b.order), cmp.Compare(a.name, b.name))
	})
	return all
}

// Next is when something happens next, after now or at the latest at the given time.
func (m *Model) Next(latest time.Time) time.Time {
	for _, x := range m.upcoming() {
		if x.at.After(m.Now) && x.at.Before(latest) {
			return x.at
		}
	}
	return latest
}

// IsBehind says whether the next tick has something to do already.
func (m *Model) IsBehind() bool {
	all := m.upcoming()
	return len(m.returning) > 0 || len(all) > 0 && !all[0].at.After(m.Now)
}

// Advance lets time pass to now: what falls due happens in order of time, domains before
// contacts, then by name.
func (m *Model) Advance(now time.Time) {
	tell := m.lowBalances()
	m.Now = now
	for {
		all := m.upcoming()
		if len(all) == 0 || all[0].at.After(now) {
			m.comeBack()
			m.forget()
			tell()
			return
		}
		switch first := all[0]; {
		case first.contact != nil:
			status := "serverApproved"
			if !m.mayReceive(first.contact.Transfer.Requester, false) {
				status = "serverCancelled"
			}
			m.endContactTransfer(first.contact, status, first.at)
		case first.month != nil:
			m.settle(first.month)
		default:
			m.happen(first.domain)
		}
	}
}

// forget looks once a day at what is done with.
func (m *Model) forget() {
	today := m.Now.Format(time.DateOnly)
	if len(m.Tokens) > 0 && m.forgot["tokens"] != today {
		m.forgot["tokens"] = today
		m.forgetTokens()
	}
	if len(m.Applications) > 0 && m.forgot["applications"] != today {
		m.forgot["applications"] = today
		m.forgetApplications()
	}
}

func (m *Model) dueAt(d *Domain) time.Time {
	at := d.ExpiresAt
	if !d.ExpiryGraceEndsAt.IsZero() {
		at = d.ExpiryGraceEndsAt
	}
	if d.Phase != "" {
		at = d.PhaseEndsAt
	}
	if d.Transfer.pending() && (d.ExpiryWaits || d.Transfer.ActAt.Before(at)) {
		at = d.Transfer.ActAt
	}
	return at
}

// happen does what is due for the domain.
func (m *Model) happen(d *Domain) {
	at := m.dueAt(d)
	switch {
	case d.Transfer.pending() && !d.Transfer.ActAt.After(at):
		if !m.mayReceive(d.Transfer.Requester, true) || m.hasLockedVariant(d) {
			m.keepDomain(d, "serverCancelled", at)
			return
		}
		m.moveDomain(d, "serverApproved", at)
	case d.Phase == "pendingRestore": // the report did not come: the rest of the redemption period runs
		d.Phase, d.PhaseEndsAt = "redemption", at.Add(d.RedemptionLeft)
		m.tell(d.Sponsor, "restore lapsed", d.Name, fmt.Sprintf("expires %s act %s", day(d.ExpiresAt), day(d.PhaseEndsAt)))
	case d.Phase == "redemption":
		if m.keepsForSponsor(d, &d.PhaseEndsAt) {
			return
		}
		d.Phase, d.PhaseEndsAt = "pendingDelete", m.purgeAt(at.Add(time.Duration(m.Policy.PendingDeleteDays)*24*time.Hour))
	case d.Phase == "pendingDelete":
		m.purge(d, at)
	case !d.ExpiryGraceEndsAt.IsZero(): // as its sponsor was told, whatever the policy is by now
		m.expire(d, at)
	case m.Policy.AutoRenew:
		row := m.charge("autoRenew", d.Sponsor, d.Name, 1, m.PricesOf(d).RenewMinor)
		before := d.ExpiresAt
		d.ExpiresAt = addYears(before, 1)
		graceFrom := slices.MaxFunc([]time.Time{at, d.RestoredExpiredAt}, time.Time.Compare)
		d.Graces = append(m.running(d.Graces, at), Grace{Kind: "autoRenew", Before: before, After: d.ExpiresAt, Charge: row, EndsAt: graceFrom.Add(time.Duration(m.Policy.AutoGraceDays) * 24 * time.Hour)})
		m.tell(d.Sponsor, "auto-renewal", d.Name, fmt.Sprintf("expires %s act %s", day(d.ExpiresAt), day(at)))
	case m.Policy.ExpiryGraceDays > 0 || d.WeekEndsAt.After(at):
		d.ExpiryGraceEndsAt = slices.MaxFunc([]time.Time{m.lastDayOfPolicy(d), d.WeekEndsAt}, time.Time.Compare)
		m.tell(d.Sponsor, "expired", d.Name, fmt.Sprintf("expires %s act %s", day(d.ExpiresAt), day(d.ExpiryGraceEndsAt)))
	default:
		m.expire(d, at)
	}
}

func (m *Model) expire(d *Domain, at time.Time) {
	if d.Transfer.pending() { // it adds to the term; only if it fails is the name lost
		d.ExpiryWaits = true
		return
	}
	if m.keepsForSponsor(d, &d.ExpiryGraceEndsAt) {
		return
	}
	m.redeem(d, at)
	d.DeletedByExpiry = true
	m.tell(d.Sponsor, "redemption", d.Name, fmt.Sprintf("expires %s act %s", day(d.ExpiresAt), day(d.PhaseEndsAt)))
}

// purgeAt is when a name becomes free whose pending deletion ends then: at the next time of the
// day at which names are released.
func (m *Model) purgeAt(end time.Time) time.Time {
	if m.Policy.PurgeTime == 0 {
		return end
	}
	at := time.Date(end.Year(), end.Month(), end.Day(), 0, 0, 0, 0, time.UTC).Add(m.Policy.PurgeTime)
	if at.Before(end) {
		at = at.AddDate(0, 0, 1)
	}
	return at
}

// purge frees the name. The hosts below it go too, but for those that live on elsewhere.
func (m *Model) purge(d *Domain, at time.Time) {
	moved := map[string]string{}
	for _, user := range m.usersBelow(d.Name) {
		m.release(d.Name, user, moved)
	}
	for _, host := range m.subordinates(d.Name) {
		delete(m.Hosts, host)
	}
	m.tell(d.Sponsor, "purge", d.Name, fmt.Sprintf("expires %s act %s by command %v", day(d.ExpiresAt), day(at), d.DeletedByCommand))
	delete(m.Domains, d.Name)
}
