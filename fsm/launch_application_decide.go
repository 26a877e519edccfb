package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// launchApplicationDecide moves an application on for an operator and tells the applicant
// (RFC 8334 sections 2.4 and 2.5). Allocated, it becomes a domain and is paid for; invalid
// or rejected, the price is given back.
func (r *applier) launchApplicationDecide(c *fsmpb.LaunchApplicationDecide) (*fsmpb.Result, error) {
	a, found := r.tx.Application(c.GetApplicationId())
	if !found {
		return nil, refuse(registry.CodeObjectDoesNotExist, "applicationID", c.GetApplicationId(), "there is no such application; see: cadastre launch applications")
	}
	status := registry.ApplicationStatus(c.GetStatus())
	if err := policy.CheckStep(a.Status, status); err != nil {
		return nil, err
	}
	next := *a
	next.Status, next.StatusName, next.StatusAt = status, c.GetStatusName(), r.now
	result := ok()
	if status == registry.ApplicationAllocated {
		next.OpensReserved = next.OpensReserved || c.GetOpensReserved()
		if err := r.allocate(&next); err != nil {
			return nil, err
		}
		result.Roid, result.ExpiresAtMs = string(next.Domain.ROID), next.Domain.ExpiresAt.UnixMilli()
	} else if status.IsFinal() {
		r.releaseRow(a.ReservedRow)
		next.ReservedRow = 0
	}
	r.tx.PutApplication(&next)
	r.notifyApplication(&next)
	return result, nil
}

// allocate makes the domain that the application is for. What it names may have gone since.
func (r *applier) allocate(a *registry.Application) error {
	domain := a.Domain
	if r.tx.HasDomain(domain.Name) {
		return refuse(registry.CodeObjectExists, "name", string(domain.Name), "the name is registered; reject the application")
	}
	tld, err := r.requireTLD(domain.TLD)
	if err != nil {
		return err
	}
	if err := r.requireReceiver(domain.Sponsor, tld.Name); err != nil {
		return err
	}
	if err := r.requireStillFree(tld, a, &domain); err != nil {
		return err
	}
	if err := r.requireLinksOf(tld, a, &domain); err != nil {
		return err
	}
	reserved := r.releaseRow(a.ReservedRow)
	row := r.post(store.LedgerRow{
		Kind: store.LedgerCreate, From: store.RegistrarAccount(domain.Sponsor), To: store.AccountRevenue,
		AmountMinor: reserved.AmountMinor, Currency: reserved.Currency, Object: string(domain.Name), Years: a.PeriodYears, At: r.now,
	})
	a.ReservedRow = 0
	domain.Statuses = domain.Statuses.Without(registry.StatusPendingCreate)
	domain.CreatedAt, domain.ExpiresAt = r.now, policy.AddYears(r.now, a.PeriodYears)
	domain.Graces = []registry.Grace{{Kind: registry.GraceAdd, EndsAt: policy.AddDays(r.now, tld.Policy.AddGraceDays), ChargeRow: row}}
	r.countAdd(&domain)
	r.setDelegation(nil, &domain)
	if tld.Policy.SacrificialDomain != "" {
		r.returnHosts(&domain)
	}
	r.adoptHosts(&domain)
	a.Domain = domain
	return nil
}

// requireStillFree says whether the name can be had by the rules that hold now, not when it was applied for.
func (r *applier) requireStillFree(tld *registry.TLD, a *registry.Application, domain *registry.Domain) error {
	if !r.has(registry.LevelApplicationLinks) {
		return r.requireNoOtherVariant(tld, domain)
	}
	named, err := policy.CheckName(r.tx, &policy.Wish{
		TLD: tld, Name: domain.Name, Registrar: domain.Sponsor, IDNTable: domain.IDN.Table, OpensReserved: a.OpensReserved, IsApplication: true,
	})
	switch policy.ObstacleOf(err) {
	case policy.NoObstacle:
		domain.IDN = named
		return err
	case policy.ObstacleReserved, policy.ObstacleReservedVariant:
		return refuse(registry.CodeParameterPolicy, "name", string(domain.Name), "the label, or one of which it is a variant, was reserved since it was applied for; allocate it with --reserved, or reject the application")
	default:
		return err
	}
}

// requireLinksOf says whether the contacts and hosts that an application names are still
// there, not others of their names, the contacts with its sponsor, and whether its host attributes are still possible:
// else the delegation might point to a name that somebody registers next (RFC 9874).
func (r *applier) requireLinksOf(tld *registry.TLD, a *registry.Application, d *registry.Domain) error {
	contacts := []registry.ContactID{}
	if d.Registrant != "" {
		contacts = append(contacts, d.Registrant)
	}
	for _, link := range d.Contacts {
		contacts = append(contacts, link.ID)
	}
	for _, id := range contacts {
		contact, found := r.tx.Contact(id)
		if !found || contact.Sponsor != d.Sponsor || !r.isMeant(a, registry.ObjectLink{Kind: registry.KindContact, ID: id.Key()}, &contact.Provenance) {
			return refuse(registry.CodeAssociationForbids, "contact", string(id), "the applicant no longer has the contact that the application names; it must change the application")
		}
	}
	for _, name := range d.NameServers {
		host, found := r.tx.Host(name)
		if !found || !r.isMeant(a, registry.ObjectLink{Kind: registry.KindHost, ID: string(name)}, &host.Provenance) {
			return refuse(registry.CodeAssociationForbids, "ns", string(name), "the host that the application names is gone; the applicant must change the application")
		}
	}
	for i := range d.HostAttributes {
		if err := r.checkHostAttribute(tld, d, &d.HostAttributes[i]); err != nil {
			return refuse(registry.CodeAssociationForbids, "hostAttr", string(d.HostAttributes[i].Name), "the name server that the application names is no longer possible: %v; the applicant must change the application", err)
		}
	}
	for _, link := range d.Orgs {
		org, found := r.tx.Org(link.ID)
		if found {
			_, found = org.Role(link.Role)
		}
		if !found || org.Sponsor != d.Sponsor || org.Statuses.Has(registry.StatusTerminated) || !r.isMeant(a, registry.ObjectLink{Kind: registry.KindOrg, ID: link.ID.Key()}, &org.Provenance) {
			return refuse(registry.CodeAssociationForbids, orgExtField, string(link.ID), "the organisation that the application names is gone, is terminated or has its role no more; the applicant must change the application")
		}
	}
	return nil
}
