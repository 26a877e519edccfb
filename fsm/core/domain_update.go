package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func (r *Context) domainUpdate(c *fsmpb.DomainUpdate) (*fsmpb.Result, error) {
	old, tld, err := r.ownDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if r.isEndOfCodeOnSite(c) {
		r.RemoveCodesThatOpen(old)
		return r.accounted(OK(), tld, r.balance(tld)), nil
	}
	next, err := r.updatedDomain(tld, old, c)
	if err != nil {
		return nil, err
	}
	if need := r.staffNeedOf(tld, old, next, c.AuthInfo != nil); need != 0 {
		return r.updatePending(old, tld, c, need)
	}
	r.putUpdate(old, next)
	return r.accounted(OK(), tld, r.balance(tld)), nil
}

// updatedDomain returns the version of a domain that an update asks for. It writes nothing.
func (r *Context) updatedDomain(tld *registry.TLD, old *registry.Domain, c *fsmpb.DomainUpdate) (*registry.Domain, error) {
	onlyStatuses := len(c.GetAddHostAttributes()) == 0 && len(c.GetRemoveHostAttributes()) == 0 &&
		len(c.GetAddNameServers()) == 0 && len(c.GetRemoveNameServers()) == 0 && len(c.GetAddContacts()) == 0 &&
		len(c.GetRemoveContacts()) == 0 && c.Registrant == nil && c.AuthInfo == nil && len(c.GetTtls()) == 0 && !ChangesSecurity(c) && !changesOrgs(c)
	if err := r.requireUpdatable(old.Statuses, onlyStatuses, c.GetAddStatuses(), c.GetRemoveStatuses()); err != nil {
		return nil, err
	}
	next := *old
	var err error
	next.Statuses, err = changeStatuses(registry.KindDomain, old.Statuses, c.GetAddStatuses(), c.GetRemoveStatuses())
	if err != nil {
		return nil, err
	}
	if err := r.changeDomainLinks(tld, &next, c); err != nil {
		return nil, err
	}
	if err := r.changeSecurity(tld, &next, c); err != nil {
		return nil, err
	}
	if next.Orgs, err = r.changeOrgs(old.Orgs, c); err != nil {
		return nil, err
	}
	if next.TTLs, err = changeTTLs(tld, registry.KindDomain, old.TTLs, c.GetTtls()); err != nil {
		return nil, err
	}
	if err := policy.CheckAuthInfo(tld, c.GetAuthInfo().GetWeak()); err != nil {
		return nil, err
	}
	if c.AuthInfo != nil {
		next.AuthInfo = r.newAuthInfo(c.GetAuthInfo(), tld)
	}
	if changesRegistrantOnly(old, &next) {
		if err := r.RequireVariantsUpdatable(old); err != nil {
			return nil, err
		}
	}
	return &next, r.requireEligible(old, &next) // before it may wait for staff, and so before the gate
}

// putUpdate writes a domain that its registrar has updated.
func (r *Context) putUpdate(old, next *registry.Domain) {
	r.updated(&next.Provenance)
	if sameNameServers(old, next) && sameSecurity(old, next) && slices.Equal(old.TTLs, next.TTLs) && old.IsDelegated() == next.IsDelegated() {
		r.putDomain(old, next)
		return
	}
	r.setDelegation(old, next)
}

func sameNameServers(old, next *registry.Domain) bool {
	return slices.Equal(old.NameServers, next.NameServers) && slices.EqualFunc(old.HostAttributes, next.HostAttributes, func(a, b registry.HostAttribute) bool {
		return a.Name == b.Name && slices.Equal(a.Addresses, b.Addresses)
	})
}

// ownDomain returns a domain that the acting registrar sponsors, with its TLD.
func (r *Context) ownDomain(name string) (*registry.Domain, *registry.TLD, error) {
	domain, found := r.tx.Domain(registry.DomainName(name))
	if !found {
		return nil, nil, Refuse(registry.CodeObjectDoesNotExist, "name", name, "the name is not registered")
	}
	if err := r.requireSponsor(&domain.Provenance, "name", name); err != nil {
		return nil, nil, err
	}
	tld, err := r.RequireTLD(domain.TLD)
	return r.WithStoppedTime(domain), tld, err
}

// changeDomainLinks removes first, so that a swap stays within the bounds.
func (r *Context) changeDomainLinks(tld *registry.TLD, domain *registry.Domain, c *fsmpb.DomainUpdate) error {
	objects, attributes := len(c.GetAddNameServers())+len(c.GetRemoveNameServers()), len(c.GetAddHostAttributes())+len(c.GetRemoveHostAttributes())
	if err := requireHostModel(tld, objects, attributes); err != nil {
		return err
	}
	if err := removeHostAttributes(domain, c.GetRemoveHostAttributes()); err != nil {
		return err
	}
	for _, s := range c.GetRemoveNameServers() {
		at := slices.Index(domain.NameServers, registry.DomainName(s))
		if at < 0 {
			return Refuse(registry.CodeParameterPolicy, "ns", s, "the name server to remove is not there")
		}
		domain.NameServers = slices.Delete(slices.Clone(domain.NameServers), at, at+1)
	}
	for _, remove := range c.GetRemoveContacts() {
		key := registry.ContactID(remove.GetId()).Key()
		at := slices.IndexFunc(domain.Contacts, func(have registry.DomainContact) bool {
			return string(have.Role) == remove.GetRole() && have.ID.Key() == key
		})
		if at < 0 {
			return Refuse(registry.CodeParameterPolicy, "contact", remove.GetId(), "the contact to remove does not have that role")
		}
		domain.Contacts = slices.Delete(slices.Clone(domain.Contacts), at, at+1)
	}
	if c.Registrant != nil {
		if err := r.setRegistrant(tld, domain, c.GetRegistrant()); err != nil {
			return err
		}
	}
	if err := r.addContacts(tld, domain, c.GetAddContacts()); err != nil {
		return err
	}
	if err := r.addNameServers(tld, domain, c.GetAddNameServers()); err != nil {
		return err
	}
	if err := r.addHostAttributes(tld, domain, c.GetAddHostAttributes()); err != nil {
		return err
	}
	if objects+attributes == 0 { // a purge or a new policy may have broken the bounds, which is no reason to refuse another change
		return nil
	}
	return policy.CheckNameServerCount(tld, len(domain.NameServers)+len(domain.HostAttributes))
}
