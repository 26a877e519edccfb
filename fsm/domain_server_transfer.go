package fsm

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// domainServerTransfer gives a domain, with its variants, to another registrar because an operator decided so: past all locks,
// which stay, and in any state.
func (r *applier) domainServerTransfer(c *fsmpb.DomainServerTransfer) (*fsmpb.Result, error) {
	domain, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireCase(c.GetCase()); err != nil {
		return nil, err
	}
	to := registry.RegistrarID(c.GetTo())
	if domain.Sponsor == to {
		return nil, refuse(registry.CodeNotTransferable, "to", c.GetTo(), "the registrar sponsors the domain already")
	}
	if err := r.requireDecided(domain); err != nil {
		return nil, err
	}
	if err := r.requireNewSponsor(to, tld); err != nil {
		return nil, err
	}
	var registrant registry.ContactID
	if c.GetRegistrant() != "" {
		contact, found := r.tx.Contact(registry.ContactID(c.GetRegistrant()))
		if !found || contact.Sponsor != to {
			return nil, refuse(registry.CodeObjectDoesNotExist, "registrant", c.GetRegistrant(), "%s has no such contact", to)
		}
		receiver, _ := r.tx.Registrar(to)
		if err := policy.CheckContactsAllowed(tld, receiver, "registrant", c.GetRegistrant()); err != nil {
			return nil, err
		}
		registrant = contact.ID
	}
	change := r.changeBy(registry.ChangeTransfer, c.GetCase())
	var transfer *registry.Transfer
	for _, d := range append(policy.VariantsOf(r.tx, tld, domain.Name, domain.IDN), domain) {
		isThere := d.Sponsor == to && r.has(registry.LevelGate) // an import can bring a variant of another registrar
		if !isThere && !r.endsUngranted(tld, d) {
			transfer = r.decideTransfer(tld, d, to, registrant, change)
		}
	}
	result := ok()
	result.Transfer = TransferToProto(transfer)
	return result, nil
}

// requireNewSponsor says whether a registrar can be given names under the TLD.
func (r *applier) requireNewSponsor(to registry.RegistrarID, tld *registry.TLD) error {
	registrar, found := r.tx.Registrar(to)
	switch {
	case !found:
		return refuse(registry.CodeObjectDoesNotExist, "to", string(to), "there is no such registrar")
	case registrar.State != registry.RegistrarActive:
		return refuse(registry.CodeNotTransferable, "to", string(to), "the registrar is %s", registrar.State)
	case !slices.Contains(registrar.TLDs, tld.Name):
		return refuse(registry.CodeNotTransferable, "to", string(to), "the registrar is not accredited for .%s; see: cadastre registrar set --add-tld", tld.Name)
	}
	return r.requireCredit(tld, registrar, 0) // its account is in the currency of the TLD
}

// decideTransfer hands one domain over. What was the losing registrar's as the domain's organisation has no part in it any more.
func (r *applier) decideTransfer(tld *registry.TLD, d *registry.Domain, to registry.RegistrarID, registrant registry.ContactID, change registry.Change) *registry.Transfer {
	if d.Transfer.IsPending() {
		d = r.failDomainTransfer(d, registry.TransferServerCancelled, r.now)
	}
	transfer := r.handedOver(d, to)
	next := r.changeSponsor(d, to, r.now, func(next *registry.Domain) {
		next.Transfer, next.Orgs = transfer, nil
		if registrant == "" {
			r.takeContacts(tld, next)
			return
		}
		replaceContacts(next, func(registry.ContactID) registry.ContactID { return registrant })
		next.Registrant = registrant
	})
	r.tellOfTransfer(next, transfer)
	change.State = registry.ChangeBefore
	r.notifyState(transfer.Losing, registry.KindDomain, next.ROID, string(next.Name), change)
	change.State = registry.ChangeAfter
	r.notifyState(to, registry.KindDomain, next.ROID, string(next.Name), change)
	return transfer
}

// requireDecided refuses a decision about a name whose registration still waits for staff.
func (r *applier) requireDecided(d *registry.Domain) error {
	if isUngranted(d) && r.has(registry.LevelRequestLife) {
		return refuse(registry.CodeStatusProhibits, "status", string(registry.StatusPendingCreate), "the registration waits for the registry: approve or refuse it first; see: cadastre approval list")
	}
	return nil
}
