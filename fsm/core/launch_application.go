package core

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// launchApplicationCreate applies for a name (RFC 8334 section 3.3). The price is set
// aside until the application is decided.
func (r *Context) launchApplicationCreate(c *fsmpb.LaunchApplicationCreate) (*fsmpb.Result, error) {
	o, err := r.offerOf(c.GetDomain(), true)
	if err != nil {
		return nil, err
	}
	phase, err := policy.RunningPhase(o.tld, phaseFromProto(c.GetDomain().GetLaunchPhase()), r.now)
	if err != nil {
		return nil, err
	}
	if !phase.Applications {
		return nil, Refuse(registry.CodeParameterPolicy, "phase", phase.Type, "the phase %s takes registrations, not applications", phase.Phase)
	}
	isSigned := c.GetDomain().GetSignedMark() != nil
	if err := policy.CheckCodes(phase, len(c.GetCodes())); err != nil && !isSigned {
		return nil, err
	}
	if err := r.noteNotices(o, phase, c.GetDomain()); err != nil {
		return nil, err
	}
	if err := r.completeOffer(o, c.GetDomain()); err != nil {
		return nil, err
	}
	id, err := r.newROID(c.GetApplicationRoid(), o.tld.Policy.ROIDSuffix)
	if err != nil {
		return nil, err
	}
	o.domain.LaunchPhase = phase.Phase
	o.domain.Statuses = o.domain.Statuses.With(registry.StatusPendingCreate)
	at := r.tx.At()
	a := &registry.Application{
		ID: string(id), Phase: phase.Phase, Status: policy.FirstStatus(len(c.GetCodes())), StatusAt: r.now, Domain: *o.domain, PeriodYears: o.years,
		Action:      registry.Action{CLTRID: r.clTRID, Term: at.Term, Index: at.Index, InEntry: at.InEntry},
		ReservedRow: r.reserve(o.tld, o.domain, o.years, o.price, nil),
		// Stored only at the levels at which an allocation reads it.
		OpensReserved: r.Has(registry.LevelApplicationLinks) && o.token != nil && o.token.UnlocksReserved,
	}
	a.Domain.ExpiresAt = time.Time{} // the years begin when the name is allocated
	for _, code := range c.GetCodes() {
		a.Codes = append(a.Codes, registry.LaunchCode{Code: code.GetCode(), ValidatorID: code.GetValidatorId(), Mark: code.GetMark()})
	}
	a.Links = r.linksOf(a, &a.Domain, createOf(&a.Domain))
	r.spendToken(o.token, o.domain.Name)
	r.putApplication(nil, a)
	if isSigned {
		r.tx.PutMarkContent(a.ID, &registry.MarkContent{Name: c.GetMarkName(), Document: c.GetMark()})
	}
	result := r.createdResult(o.domain.ROID)
	result.Code = uint32(registry.CodeOKPending)
	result.ApplicationId = a.ID
	r.settled(result, o.tld, o.price, o.years)
	return result, nil
}

// launchApplicationUpdate changes an application that is not decided yet (RFC 8334 section 3.4).
// Statuses cannot be set until the domain is allocated.
func (r *Context) launchApplicationUpdate(c *fsmpb.LaunchApplicationUpdate) (*fsmpb.Result, error) {
	change := c.GetChange()
	a, err := r.ownApplication(c.GetApplicationId(), c.GetLaunchPhase(), change.GetName())
	if err != nil {
		return nil, err
	}
	if len(change.GetAddStatuses())+len(change.GetRemoveStatuses()) > 0 {
		return nil, Refuse(registry.CodeParameterPolicy, "status", "", "an application has no statuses that can be set; the domain has, once it is allocated")
	}
	tld, err := r.RequireTLD(a.Domain.TLD)
	if err != nil {
		return nil, err
	}
	next := *a
	if err := r.changeDomainLinks(tld, &next.Domain, change); err != nil {
		return nil, err
	}
	if err := r.changeSecurity(tld, &next.Domain, change); err != nil {
		return nil, err
	}
	if next.Domain.Orgs, err = r.changeOrgs(a.Domain.Orgs, change); err != nil {
		return nil, err
	}
	if next.Domain.TTLs, err = changeTTLs(tld, registry.KindDomain, a.Domain.TTLs, change.GetTtls()); err != nil {
		return nil, err
	}
	if err := policy.CheckAuthInfo(tld, change.GetAuthInfo().GetWeak()); err != nil {
		return nil, err
	}
	if change.AuthInfo != nil {
		next.Domain.AuthInfo = r.newAuthInfo(change.GetAuthInfo(), tld)
	}
	next.Links = r.linksOf(a, &next.Domain, change)
	r.updated(&next.Domain.Provenance)
	r.putApplication(a, &next)
	return r.accounted(OK(), tld, r.balance(tld)), nil
}

// launchApplicationDecide sets the status of an application on an operator's decision, and tells
// the applicant (RFC 8334 sections 2.4 and 2.5). An allocated application becomes a domain and is
// paid for. For an invalid or rejected application, the reserved price is given back.
func (r *Context) launchApplicationDecide(c *fsmpb.LaunchApplicationDecide) (*fsmpb.Result, error) {
	a, found := r.tx.Application(c.GetApplicationId())
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "applicationID", c.GetApplicationId(), "there is no such application; see: cadastre launch applications")
	}
	status := registry.ApplicationStatus(c.GetStatus())
	if err := policy.CheckStep(a.Status, status); err != nil {
		return nil, err
	}
	next := *a
	next.Status = status
	next.StatusName = c.GetStatusName()
	next.StatusAt = r.now
	result := OK()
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
	r.putApplication(a, &next)
	r.notifyApplication(&next)
	return result, nil
}

// allocate creates the domain that the application is for. It checks the objects that the
// application names again, because they may have been deleted since.
func (r *Context) allocate(a *registry.Application) error {
	domain := a.Domain
	if r.tx.HasDomain(domain.Name) {
		return Refuse(registry.CodeObjectExists, "name", string(domain.Name), "the name is registered; reject the application")
	}
	tld, err := r.RequireTLD(domain.TLD)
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
	row := r.postSale(&domain, r.now, store.LedgerRow{
		Kind: store.LedgerCreate, From: store.RegistrarAccount(domain.Sponsor), To: store.AccountRevenue,
		Amount: reserved.Amount, Currency: reserved.Currency, Object: string(domain.Name), Years: a.PeriodYears, At: r.now,
	})
	a.ReservedRow = 0
	domain.Statuses = domain.Statuses.Without(registry.StatusPendingCreate)
	domain.CreatedAt, domain.ExpiresAt = r.now, policy.AddYears(r.now, a.PeriodYears)
	domain.Graces = []registry.Grace{{Kind: registry.GraceAdd, EndsAt: policy.AddDays(r.now, tld.Policy.AddGraceDays), ChargeRow: row}}
	r.countAdd(&domain)
	r.queueLordn(&domain, a.Domain.CreatedAt)
	r.setDelegation(nil, &domain)
	if !r.Has(registry.LevelHostReturnByOrder) && tld.Policy.SacrificialDomain != "" {
		r.returnHosts(&domain)
	}
	r.adoptHosts(&domain)
	a.Domain = domain
	return nil
}

// requireStillFree refuses a name that is not available under the current rules, whatever the rules
// were when it was applied for.
func (r *Context) requireStillFree(tld *registry.TLD, a *registry.Application, domain *registry.Domain) error {
	if !r.Has(registry.LevelApplicationLinks) {
		return r.requireNoOtherVariant(tld, domain)
	}
	named, err := r.checkFreeName(&policy.NameRequest{
		TLD: tld, Name: domain.Name, Registrar: domain.Sponsor, IDNTable: domain.IDN.Table, OpensReserved: a.OpensReserved, IsApplication: true,
		Token: r.winnersTokenUsedFor(domain),
	})
	switch policy.ReasonOf(err) {
	case policy.Available:
		domain.IDN = named
		return err
	case policy.UnavailableReserved, policy.UnavailableReservedVariant:
		return Refuse(registry.CodeParameterPolicy, "name", string(domain.Name),
			"the label, or one of which it is a variant, was reserved since it was applied for; allocate it with --reserved, or reject the application")
	default:
		return err
	}
}

// winnersTokenUsedFor returns the token of an auction's winner if the domain's registrar has applied
// for the name with it, and nil otherwise.
func (r *Context) winnersTokenUsedFor(d *registry.Domain) *registry.AllocationToken {
	held, _ := policy.AuctionName(r.tx, d.Name)
	if held == nil || !r.Has(registry.LevelWinnerApplies) {
		return nil
	}
	token, found := r.tx.AllocationToken(held.WinnerSHA256)
	if !found || token.LastUsedFor != d.Name || token.LastUsedBy != d.Sponsor {
		return nil
	}
	return token
}

// launchApplicationDelete withdraws an application that is not decided (RFC 8334 section
// 3.5) and gives the price back.
func (r *Context) launchApplicationDelete(c *fsmpb.LaunchApplicationDelete) (*fsmpb.Result, error) {
	a, err := r.ownApplication(c.GetApplicationId(), c.GetLaunchPhase(), c.GetName())
	if err != nil {
		return nil, err
	}
	tld, err := r.RequireTLD(a.Domain.TLD)
	if err != nil {
		return nil, err
	}
	released := r.releaseRow(a.ReservedRow)
	r.putApplication(a, nil)
	result := OK()
	r.settled(result, tld, released.Amount.Neg(), 0)
	return result, nil
}
