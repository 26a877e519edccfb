package simulation_test

import (
	"time"

	"cadastre/registry"
)

// registrarWaits: no name is lost while its registrar cannot renew it, nor in the week after.
// The rules are those of docs/concepts/life-of-a-name.md.
const registrarWaits invariant = "registrar waits"

// accreditation is a registrar in a TLD.
type accreditation struct {
	registrar registry.RegistrarID
	tld       registry.DomainName
}

// noteUnableRegistrars remembers until when each registrar could not renew its names.
func (b *books) noteUnableRegistrars(e *event) {
	for _, r := range e.was.registrars.rows {
		for _, tld := range e.was.tlds.rows {
			if !e.was.mayHold(r.ID, tld.Name) {
				b.unableUntil[accreditation{r.ID, tld.Name}] = e.is.now
			}
		}
	}
}

// lastUnable returns when the registrar of a name last could not renew it, or zero if that does not count.
func (b *books) lastUnable(e *event, d *registry.Domain) time.Time {
	if e.tx.FeatureLevel() < registry.LevelAwaitsRegistrar {
		return time.Time{}
	}
	return b.unableUntil[accreditation{d.Sponsor, d.TLD}]
}

// registrarWait follows one name that a command has touched.
func (b *books) registrarWait(e *event, t *touch) {
	if e.verb != "tick" || t.old == nil || t.next == nil {
		return
	}
	r := b.names[t.old.ROID]
	hasExpired := isLiving(t.old) && t.effects.has(ends) && r.hasLapsed
	isBeyondRestore := t.old.Phase == registry.PhaseRedemption && t.next.Phase == registry.PhasePendingDelete && !r.isPurgeOrdered &&
		e.was.policyOf(t.old.Name).RedemptionDays > 0 && !e.tx.IsPurgeOrdered(t.next) && !t.old.IsDeletedByStaff
	hasLostReport := t.old.Phase == registry.PhasePendingRestore && t.next.Phase == registry.PhaseRedemption &&
		e.tx.FeatureLevel() >= registry.LevelWaitsUnchanged
	unable := b.lastUnable(e, t.old)
	b.require(e, (!hasExpired && !isBeyondRestore && !hasLostReport) || !e.is.now.Before(unable.Add(week)), registrarWaits,
		"%s is lost, though its registrar could not renew it until %v", t.old.Name, unable)
}
