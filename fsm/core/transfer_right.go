package core

import (
	"cmp"
	"slices"

	"cadastre/registry"
)

// requireReceiver refuses to give an object to a registrar that asked for it earlier, but could not
// ask for it now. tld is "" for a contact, which belongs to no TLD.
func (r *Context) requireReceiver(id registry.RegistrarID, tld registry.DomainName) error {
	if !r.Has(registry.LevelTransferRights) {
		return nil
	}
	registrar, found := r.tx.Registrar(id)
	switch {
	case !found || (registrar.State != registry.RegistrarActive && !registrar.AwaitsActivation):
		return Refuse(registry.CodeNotTransferable, "clID", string(id), "the registrar that asked for the object may not change anything any more")
	case tld != "" && !slices.Contains(registrar.TLDs, tld):
		return Refuse(registry.CodeNotTransferable, "clID", string(id), "the registrar that asked for the object is not accredited for .%s any more", tld)
	}
	return nil
}

// endDomainTransfer ends a transfer that the sponsor did not answer in time. It gives the domain to
// the requester, if the requester may still have it. The transfer counts against the sponsor's
// change limit as if the sponsor had approved it.
func (r *Context) endDomainTransfer(tld *registry.TLD, d *registry.Domain) {
	if d = r.withSuccessor(d); !d.Transfer.IsPending() {
		return
	}
	mayNot := cmp.Or(r.requireReceiver(d.Transfer.Requester, tld.Name), r.requireVariantsUnlocked(tld, d))
	counts := r.Has(registry.LevelGate) && mayNot == nil
	d, err := r.sendTransferToReview(tld, d, counts)
	switch {
	case waitsOnlyForStaff(d):
	case err != nil || mayNot != nil:
		r.FailDomainTransfer(d, registry.TransferServerCancelled, d.Transfer.ActAt)
	default:
		if counts && !d.Transfer.IsReviewed {
			r.countChanges(d.Sponsor, 1+len(r.VariantsInTransfer(tld, d)))
		}
		r.completeDomainTransfer(tld, d, registry.TransferServerApproved, d.Transfer.ActAt)
	}
}

// deferExpiry postpones the expiry of a domain whose term ends while a case locks it or a transfer
// is pending, since the transfer was promised to extend the term. The domain expires when the
// transfer fails or the lock is lifted.
func (r *Context) deferExpiry(d *registry.Domain) {
	next := *d
	next.ExpiryWaits = true
	r.putDomain(d, &next)
}
