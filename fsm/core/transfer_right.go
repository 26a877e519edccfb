package core

import (
	"cmp"
	"slices"

	"cadastre/registry"
)

// requireReceiver reports whether a registrar that asked for an object may still have it: whoever
// may not ask any more does not get what he asked for before. tld is "" for a contact, which
// belongs to none.
func (r *Context) requireReceiver(id registry.RegistrarID, tld registry.DomainName) error {
	if !r.Has(registry.LevelTransferRights) {
		return nil
	}
	registrar, found := r.tx.Registrar(id)
	switch {
	case !found || registrar.State != registry.RegistrarActive && !registrar.AwaitsActivation:
		return Refuse(registry.CodeNotTransferable, "clID", string(id), "the registrar that asked for the object may not change anything any more")
	case tld != "" && !slices.Contains(registrar.TLDs, tld):
		return Refuse(registry.CodeNotTransferable, "clID", string(id), "the registrar that asked for the object is not accredited for .%s any more", tld)
	}
	return nil
}

// endDomainTransfer gives a domain whose sponsor did not answer in time to the registrar that asked
// for it, if that one may have it. It counts against the sponsor's change limit like a transfer
// that it approved.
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

// deferExpiry leaves a domain as it is whose term ends while a transfer is pending, which was
// promised to add to the term, or while a case locks it. If the transfer fails or the lock goes,
// the domain expires then.
func (r *Context) deferExpiry(d *registry.Domain) {
	next := *d
	next.ExpiryWaits = true
	r.putDomain(d, &next)
}
