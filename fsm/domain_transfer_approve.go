package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// domainTransferApprove lets a domain go to the registrar that asked for it (RFC 5731 section
// 3.2.4).
func (r *applier) domainTransferApprove(c *fsmpb.DomainTransferApprove) (*fsmpb.Result, error) {
	domain, tld, err := r.pendingDomain(c.GetName())
	if err != nil {
		return nil, err
	}
	if err := r.requireAnswerable(&domain.Provenance, domain.Transfer, "name", c.GetName()); err != nil {
		return nil, err
	}
	domain = r.withSuccessor(domain)
	if err := requirePending(domain.Transfer, "name", c.GetName()); err != nil {
		return nil, err
	}
	if err := r.requireReceiver(domain.Transfer.Requester, tld.Name); err != nil {
		return nil, err
	}
	if domain, err = r.holdTransfer(tld, domain, true); err != nil {
		return nil, err
	}
	if waitsOnlyForStaff(domain) {
		result := transferResult(domain.Transfer)
		return r.accounted(result, tld, r.balance(tld)), nil
	}
	before := r.balance(tld)
	r.isApproved = domain.Transfer.IsReviewed
	result := transferResult(r.completeDomainTransfer(tld, domain, registry.TransferClientApproved, r.now).Transfer)
	return r.accounted(result, tld, before), nil
}
