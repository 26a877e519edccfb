package fsm

import (
	"slices"

	"cadastre/registry"
)

// requireReceiver says whether a registrar that asked for an object may still have it: whoever may not ask any more
// does not get what he asked for before. tld is "" for a contact, which belongs to none.
func (r *applier) requireReceiver(id registry.RegistrarID, tld registry.DomainName) error {
	if r.tx.FeatureLevel() < registry.Level5 {
		return nil
	}
	registrar, found := r.tx.Registrar(id)
	switch {
	case !found || registrar.State != registry.RegistrarActive && !registrar.AwaitsActivation:
		return refuse(registry.CodeNotTransferable, "clID", string(id), "the registrar that asked for the object may not change anything any more")
	case tld != "" && !slices.Contains(registrar.TLDs, tld):
		return refuse(registry.CodeNotTransferable, "clID", string(id), "the registrar that asked for the object is not accredited for .%s any more", tld)
	}
	return nil
}

// endDomainTransfer gives a domain whose sponsor did not answer in time to the registrar that asked for it, if that
// one may have it.
func (r *applier) endDomainTransfer(tld *registry.TLD, d *registry.Domain) {
	if d = r.withSuccessor(d); !d.Transfer.IsPending() {
		return
	}
	if r.waitsForStaff(d) {
		return
	}
	if r.requireReceiver(d.Transfer.Requester, tld.Name) != nil {
		r.failDomainTransfer(d, registry.TransferServerCancelled, d.Transfer.ActAt)
		return
	}
	r.completeDomainTransfer(tld, d, registry.TransferServerApproved, d.Transfer.ActAt)
}

// waitForTransfer leaves a domain as it is whose term ends while a transfer is pending: the transfer was promised to
// add to the term, and nobody can renew the domain meanwhile. If it fails, the domain expires then.
func (r *applier) waitForTransfer(d *registry.Domain) {
	next := *d
	next.ExpiryWaits = true
	r.tx.PutDomain(d, &next)
}
