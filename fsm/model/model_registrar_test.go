package model

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// registrarUpdate is an operator's change of what a registrar may do; the money that comes with it
// is paid in.
func (m *Model) registrarUpdate(c *fsmpb.RegistrarUpdate) registry.Code {
	r := m.Registrars[c.GetId()]
	if r == nil {
		return registry.CodeObjectDoesNotExist
	}
	for _, tld := range slices.Concat(c.GetAddTlds(), c.GetAddThinTlds()) {
		if tld != m.Policy.TLD {
			return registry.CodeObjectDoesNotExist
		}
	}
	couldRenew := r.mayRenew()
	r.Accredited = (r.Accredited || len(c.GetAddTlds()) > 0) && (len(c.GetAddTlds()) > 0 || !slices.Contains(c.GetRemoveTlds(), m.Policy.TLD))
	r.Thin = (r.Thin || len(c.GetAddThinTlds()) > 0) && (len(c.GetAddThinTlds()) > 0 || !slices.Contains(c.GetRemoveThinTlds(), m.Policy.TLD))
	if c.State != nil {
		r.Suspended = registry.RegistrarState(c.GetState()) == registry.RegistrarSuspended
	}
	if !couldRenew && r.mayRenew() {
		r.BackAt = m.Now
	}
	if c.GetDepositMinor() != 0 {
		m.post(&Row{Kind: "deposit", From: "bank", To: c.GetId(), AmountMinor: c.GetDepositMinor()})
	}
	return registry.CodeOK
}

func (r *Registrar) mayRenew() bool { return !r.Suspended && r.Accredited }

func isOpenToSuspended(c *fsmpb.Command) bool {
	return c.GetPollAck() != nil || c.GetAuthInfoFailure() != nil ||
		c.GetDomainTransferApprove() != nil || c.GetDomainTransferReject() != nil || c.GetContactTransferApprove() != nil || c.GetContactTransferReject() != nil
}

// keepsForSponsor moves the end of the time to renew or restore a name, and reports whether it did: from day to
// day while the sponsor cannot renew, and then by a week.
func (m *Model) keepsForSponsor(d *Domain, end *time.Time) bool {
	r := m.Registrars[d.Sponsor]
	if d.Phase != "" && m.Policy.RedemptionDays == 0 {
		return false
	}
	if !r.mayRenew() {
		d.HasWaited = true
		*end = m.days(1)
		return true
	}
	until := r.BackAt.Add(week)
	if d.HasWaited {
		until = m.Now.Add(week)
	}
	d.HasWaited = false
	if !until.After(m.Now) {
		return false
	}
	*end = until
	dates := fmt.Sprintf("expires %s act %s", day(d.ExpiresAt), day(until))
	if d.Phase == "" {
		m.tell(d.Sponsor, "expired", d.Name, dates)
	} else if d.DeletedByExpiry {
		m.tell(d.Sponsor, "redemption", d.Name, dates)
	}
	return true
}
