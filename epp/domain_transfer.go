package epp

import (
	"context"

	"cadastre/epp/eppxml"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// domainTransfer is <transfer> of a domain, whatever its operation (RFC 5731 sections 3.1.3
// and 3.2.4).
func (c *call) domainTransfer(ctx context.Context, q *eppxml.DomainTransfer) (*commandResult, error) {
	name, err := canonicalName("name", q.Name)
	if err != nil {
		return nil, err
	}
	switch q.Op {
	case eppxml.TransferRequest:
		return c.domainTransferRequest(ctx, name, q)
	case eppxml.TransferQuery:
		return c.domainTransferQuery(ctx, name, q)
	}
	if err := c.checkAnswerAuthInfo(ctx, name, q.AuthInfo); err != nil {
		return nil, err
	}
	switch q.Op {
	case eppxml.TransferApprove:
		return c.domainTransferApprove(ctx, name)
	case eppxml.TransferReject:
		return c.domainTransferReject(ctx, name)
	default:
		return c.domainTransferCancel(ctx, name)
	}
}

// checkAnswerAuthInfo refuses wrong authorisation information also where none is needed.
func (c *call) checkAnswerAuthInfo(ctx context.Context, name string, given *eppxml.AuthInfo) error {
	if given == nil {
		return nil
	}
	return c.view(ctx, func(tx *store.ReadTx) error {
		domain, found := tx.Domain(registry.DomainName(name))
		if !found {
			return nil // refused when it is applied
		}
		return c.checkDomainAuthInfo(tx, domain, given)
	})
}

// domainTransferred has a command of a transfer done and answers with how it stands.
func (c *call) domainTransferred(ctx context.Context, name string, command *fsmpb.Command) (*commandResult, error) {
	result, err := c.carryOut(ctx, command)
	if err != nil {
		return nil, err
	}
	a := c.done(result, domainTrnData(name, core.TransferFromProto(result.GetTransfer())))
	return c.withFees(a, "trnData", charged(feeRefund, result), result), nil
}

// domainTransferRequest asks for a domain of another registrar.
func (c *call) domainTransferRequest(ctx context.Context, name string, q *eppxml.DomainTransfer) (*commandResult, error) {
	years, err := periodYears(q.Period)
	if err != nil {
		return nil, err
	}
	if err := requirePresented(q.AuthInfo); err != nil {
		return nil, err
	}
	request := &fsmpb.DomainTransferRequest{Name: name, PeriodYears: years, AllocationTokenSha256: c.tokenHash()}
	if request.Fee, err = c.agreedFee(request.GetName()); err != nil {
		return nil, err
	}
	err = c.view(ctx, func(tx *store.ReadTx) error {
		domain, found := tx.Domain(registry.DomainName(name))
		if !found {
			return refuse(registry.CodeObjectDoesNotExist, "name", q.Name, "the name is not registered")
		}
		if domain.Sponsor == c.registrar {
			return nil // refused when it is applied, whatever was presented
		}
		target, err := targetBehind(tx, domain, q.AuthInfo)
		if err != nil {
			return err
		}
		request.AuthProof, err = c.proveAuthInfo(tx, target, q.AuthInfo)
		return err
	})
	if err != nil {
		return nil, err
	}
	result, err := c.carryOut(ctx, &fsmpb.Command{Body: &fsmpb.Command_DomainTransferRequest{DomainTransferRequest: request}})
	if err != nil {
		return nil, err
	}
	a := c.done(result, domainTrnData(name, core.TransferFromProto(result.GetTransfer())))
	return c.withFees(a, "trnData", chargedUntil(feeTransfer, result, c.policyOf(name).TransferGraceDays), result), nil
}

// targetBehind returns what the presented information is to be compared with: the domain's
// or, where it carries an object identifier and the TLD allows that, that of a contact of the
// domain with the same sponsor.
func targetBehind(tx *store.ReadTx, domain *registry.Domain, given *eppxml.AuthInfo) (*authTarget, error) {
	target := &authTarget{object: domain.ROID, sponsor: domain.Sponsor}
	if given.ROID == "" || registry.ROID(given.ROID) == domain.ROID {
		target.stored = domain.AuthInfo
		return target, nil
	}
	if err := policy.CheckContactCode(tx, domain); err != nil {
		return nil, err
	}
	kind, key, found := tx.ROID(registry.ROID(given.ROID))
	if !found || kind != registry.KindContact {
		return target, nil
	}
	contact, found := tx.Contact(registry.ContactID(key))
	if !found || contact.Sponsor != domain.Sponsor || !isContactOf(domain, contact.ID) {
		return target, nil
	}
	return contactTarget(contact), nil
}

// domainTransferQuery tells how the latest transfer of a domain stands or ended (RFC 5731
// section 3.1.3).
func (c *call) domainTransferQuery(ctx context.Context, name string, q *eppxml.DomainTransfer) (*commandResult, error) {
	var transfer *registry.Transfer
	var fees []extensionData
	err := c.view(ctx, func(tx *store.ReadTx) error {
		domain, found := tx.Domain(registry.DomainName(name))
		if !found {
			return refuse(registry.CodeObjectDoesNotExist, "name", q.Name, "the name is not registered")
		}
		if q.AuthInfo != nil && !c.isPartyTo(domain.Transfer) {
			if err := c.checkDomainAuthInfo(tx, domain, q.AuthInfo); err != nil {
				return err
			}
		}
		transfer, fees = domain.Transfer, c.shownTransferFee(tx, domain)
		return c.requireTransferReader(domain.Sponsor, transfer, q.AuthInfo != nil, "name", q.Name)
	})
	if err != nil {
		return nil, err
	}
	a := ok(domainTrnData(name, transfer))
	a.extensions = fees
	return a, nil
}

// shownTransferFee is what the transfer costs, for the registrar that pays it (RFC 8748 section 5.1.2): while it is pending,
// and afterwards as long as the fee can be had back.
func (c *call) shownTransferFee(tx *store.ReadTx, domain *registry.Domain) []extensionData {
	if domain.Transfer == nil || domain.Transfer.Requester != c.registrar || !c.services.hasExtension(eppxml.NSFee) {
		return nil
	}
	number := domain.Transfer.ReservedRow
	for _, grace := range domain.Graces {
		if grace.Kind == registry.GraceTransfer && grace.EndsAt.After(tx.Now()) && !domain.Transfer.IsPending() {
			number = grace.ChargeRow
		}
	}
	row, found := tx.LedgerRow(number)
	if !found {
		return nil
	}
	fees := &eppxml.FeeResult{
		Currency: row.Currency, Fees: []eppxml.Fee{refundableFee(feeTransfer, row.Amount, row.Currency, c.policyOf(string(domain.Name)).TransferGraceDays)},
	}
	if row.Years > 0 {
		fees.Period = eppxml.Period{Count: int(row.Years), Unit: eppxml.UnitYear}
	}
	return []extensionData{{uri: eppxml.NSFee, xml: eppxml.AppendFeeResult(nil, "trnData", fees)}}
}

// domainTransferApprove lets a domain go to the registrar that asked for it.
func (c *call) domainTransferApprove(ctx context.Context, name string) (*commandResult, error) {
	return c.domainTransferred(ctx, name, &fsmpb.Command{Body: &fsmpb.Command_DomainTransferApprove{
		DomainTransferApprove: &fsmpb.DomainTransferApprove{Name: name},
	}})
}

// domainTransferReject keeps a domain that another registrar asked for.
func (c *call) domainTransferReject(ctx context.Context, name string) (*commandResult, error) {
	return c.domainTransferred(ctx, name, &fsmpb.Command{Body: &fsmpb.Command_DomainTransferReject{
		DomainTransferReject: &fsmpb.DomainTransferReject{Name: name},
	}})
}

// domainTransferCancel takes the request for a domain back, and says what it gives back.
func (c *call) domainTransferCancel(ctx context.Context, name string) (*commandResult, error) {
	return c.domainTransferred(ctx, name, &fsmpb.Command{Body: &fsmpb.Command_DomainTransferCancel{
		DomainTransferCancel: &fsmpb.DomainTransferCancel{Name: name},
	}})
}
