package model

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func (m *Model) domainDelete(actor string, c *fsmpb.DomainDelete) registry.Code {
	d := m.Domains[c.GetName()]
	switch {
	case d == nil:
		return registry.CodeObjectDoesNotExist
	case d.Sponsor != actor:
		return registry.CodeAuthorization
	case !mayDelete(d.Statuses), slices.ContainsFunc(m.variants(d.Name), func(v *Domain) bool { return v.Transfer.pending() }):
		return registry.CodeStatusProhibits
	}
	hosts := m.subordinates(d.Name)
	if len(hosts) > 0 && m.Policy.Sacrificial == "" || len(m.attributeUsers(d.Name)) > 0 {
		return registry.CodeAssociationForbids
	}
	inAddGrace := slices.ContainsFunc(d.Graces, func(g Grace) bool { return g.Kind == "add" && g.EndsAt.After(m.Now) })
	refunds := !inAddGrace || m.refundsAddGrace(actor)
	running := m.running(d.Graces, m.Now)
	d.ExpiresAt = m.without(d.ExpiresAt, running) // what is paid back is not registered any more
	deletion := Deletion{Refunded: refunds}
	for _, g := range running {
		row := g.Charge
		if refunds {
			row = m.undo("refund", g.Charge)
		}
		deletion.Rows = append(deletion.Rows, row)
	}
	if inAddGrace {
		m.Registrars[actor].Deletions = append(m.Registrars[actor].Deletions, deletion)
	}
	if inAddGrace && len(hosts) == 0 {
		delete(m.Domains, d.Name)
		return registry.CodeOK
	}
	m.redeem(d, m.Now)
	if inAddGrace { // the next tick sees to its hosts
		d.Phase, d.PhaseEndsAt = "pendingDelete", m.Now
	}
	d.DeletedByCommand = true
	return registry.CodeOKPending
}

// without is when a registration that ends at expires would end without what the grace
// periods were charged for.
func (m *Model) without(expires time.Time, graces []Grace) time.Time {
	for _, g := range slices.Backward(graces) {
		if g.After.Equal(expires) {
			expires = g.Before
		} else {
			expires = addYears(expires, -g.Charge.Years)
		}
	}
	return expires
}

// month returns the registrar with its counts of this month.
func (m *Model) month(actor string) *Registrar {
	r := m.Registrars[actor]
	if now := m.Now.Format("2006-01"); r.Month != now {
		r.Month, r.Adds, r.Deletes, r.Refunds = now, 0, 0, 0
	}
	return r
}

// refundsAddGrace counts a deletion in the add grace period; money comes back for fifty in a
// month or, if that is more, for a tenth of the registrations that stay.
func (m *Model) refundsAddGrace(actor string) bool {
	r := m.month(actor)
	r.Deletes++
	if r.Refunds >= max(50, (r.Adds-r.Deletes)/10) {
		return false
	}
	r.Refunds++
	return true
}

// monthEnd is when the deletions of a registrar are settled.
func monthEnd(r *Registrar) time.Time {
	begin, err := time.Parse("2006-01", r.Month)
	if err != nil || len(r.Deletions) == 0 {
		return time.Time{}
	}
	return begin.AddDate(0, 1, 0)
}

// settle gives back, or takes, what the counts of the whole month say otherwise than those at the
// time of a deletion.
func (m *Model) settle(r *Registrar) {
	for i, d := range r.Deletions {
		if d.Refunded == (i < max(50, (r.Adds-r.Deletes)/10)) {
			continue
		}
		for _, row := range d.Rows {
			m.undo(map[bool]string{true: "recharge", false: "refund"}[d.Refunded], row)
		}
	}
	r.Deletions = nil
}

func (m *Model) redeem(d *Domain, at time.Time) {
	d.Statuses = with(d.Statuses, "pendingDelete")
	d.Phase, d.Graces, d.DeletedByCommand, d.ExpiryGraceEndsAt = "redemption", nil, false, time.Time{}
	d.DeletedByExpiry = false
	d.HasWaited = false
	d.PhaseEndsAt = at.Add(time.Duration(m.Policy.RedemptionDays) * 24 * time.Hour)
}
