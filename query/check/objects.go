package check

import (
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// objectCheck holds the state of the walk over all objects, including what it collects from some
// objects to check others.
type objectCheck struct {
	*checker
	registrars map[registry.RegistrarID]bool
	tlds       map[registry.DomainName]*registry.TLD
	// hasCases is set if any case may apply to a name.
	hasCases bool
	// awaited has the numbers of the proposals that a pending change waits for.
	awaited map[uint64]bool
	// reserved is the money that pending operations have set aside, by currency.
	reserved map[string]money.Amount
}

func (c *checker) objects() {
	o := &objectCheck{
		checker: c, registrars: map[registry.RegistrarID]bool{}, tlds: map[registry.DomainName]*registry.TLD{},
		awaited: map[uint64]bool{}, reserved: map[string]money.Amount{},
	}
	_, isSpreading := c.tx.FirstTask(store.TaskCase)
	o.hasCases = isSpreading || c.tx.HasOpenCases()
	for _, tld := range c.tx.TLDs() {
		o.tlds[tld.Name] = tld
	}
	o.registrarRecords()
	o.domains()
	o.registrarWaits()
	c.tx.EachHost(func(h *registry.Host) bool { o.host(h); return c.next() })
	c.tx.EachContactFrom("", "", func(contact *registry.Contact) bool { o.contact(contact); return c.next() })
	c.tx.EachOrgAfter("", func(org *registry.Org) bool { o.org(org); return c.next() })
	c.tx.EachApplication(func(a *registry.Application) bool { o.application(a); return c.next() })
	c.tx.EachAllocationToken(func(t *registry.AllocationToken) bool { o.token(t); return c.next() })
	c.tx.EachCaseFile(func(file *store.CaseFile) bool { o.caseFile(file); return c.next() })
	c.tx.EachCaseLink(func(name registry.DomainName, id string) bool { o.caseLink(name, id); return c.next() })
	c.tx.EachProposal(func(p *registry.Proposal) bool { o.proposal(p); return c.next() })
	o.failingDelegations()
	o.plans()
	o.reservedMoney()
	o.webhooks()
	o.periodHold()
	o.mirroredObjects()
	o.trademarks()
	o.idnTables()
	o.apiTokens()
	o.mail()
	o.portal()
	c.erasures()
}

func (o *objectCheck) requireTLD(object string, name registry.DomainName) {
	if o.tlds[name] == nil {
		o.problem(MissingReference, object, "its TLD .%s does not exist", name)
	}
}

func (o *objectCheck) requireRegistrar(object string, id registry.RegistrarID) {
	if !o.registrars[id] {
		o.problem(MissingReference, object, "the registrar %s does not exist", id)
	}
}

func (o *objectCheck) requireOrgs(object string, links []registry.OrgLink) {
	for _, link := range links {
		if !o.tx.HasOrg(link.ID) {
			o.problem(MissingReference, object, "its organisation %s does not exist", link.ID)
		}
	}
}

func (o *objectCheck) requireContact(object, role string, id registry.ContactID) {
	if id != "" && !o.tx.HasContact(id) {
		o.problem(MissingReference, object, "its %s contact does not exist", role)
	}
}

// requireStatus checks that a status is set exactly while the thing that it announces is pending.
func (o *objectCheck) requireStatus(object string, statuses registry.Statuses, status registry.Status, isPending bool) {
	switch has := statuses.Has(status); {
	case has && !isPending:
		o.problem(WrongStatus, object, "it has the status %s, but nothing of the kind is pending", status)
	case isPending && !has:
		o.problem(WrongStatus, object, "it lacks the status %s", status)
	}
}

func (o *objectCheck) transfer(object string, sponsor registry.RegistrarID, statuses registry.Statuses, t *registry.Transfer) {
	o.requireStatus(object, statuses, registry.StatusPendingTransfer, t.IsPending())
	if !t.IsPending() {
		return
	}
	o.requireRegistrar(object, t.Requester)
	if t.Requester == sponsor {
		o.problem(WrongStatus, object, "a transfer is pending to %s, which sponsors it already", sponsor)
	}
}

func (o *objectCheck) contact(contact *registry.Contact) {
	object := "contact " + string(contact.ROID)
	o.requireRegistrar(object, contact.Sponsor)
	o.requireOrgs(object, contact.Orgs)
	o.transfer(object, contact.Sponsor, contact.Statuses, contact.Transfer)
	o.requests(contact)
}

func (o *objectCheck) org(org *registry.Org) {
	object := "organisation " + string(org.ID)
	o.requireRegistrar(object, org.Sponsor)
	if org.Parent != "" && !o.tx.HasOrg(org.Parent) {
		o.problem(MissingReference, object, "its parent %s does not exist", org.Parent)
	}
	for _, contact := range org.Contacts {
		o.requireContact(object, contact.Type, contact.ID)
	}
}

// application checks a launch application. It does not check the contacts and hosts that the
// application names, because an application does not keep them from being deleted.
func (o *objectCheck) application(a *registry.Application) {
	object := "application " + a.ID
	o.requireRegistrar(object, a.Domain.Sponsor)
	if !a.Status.IsFinal() {
		o.requireTLD(object, a.Domain.TLD)
		o.reservation(object, a.ReservedRow, a.Domain.Name, a.Domain.Sponsor)
	}
}

// token checks an allocation token. It does not check the TLD, because a token may outlive its TLD.
func (o *objectCheck) token(t *registry.AllocationToken) {
	if t.Registrar != "" {
		o.requireRegistrar("an allocation token", t.Registrar)
	}
}
