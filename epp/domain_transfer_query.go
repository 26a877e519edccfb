package epp

import (
	"context"

	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/store"
)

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
		if q.AuthInfo != nil {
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
		Currency: row.Currency, Fees: []eppxml.Fee{refundableFee(feeTransfer, row.AmountMinor, c.policyOf(string(domain.Name)).TransferGraceDays)},
	}
	if row.Years > 0 {
		fees.Period = eppxml.Period{Count: int(row.Years), Unit: eppxml.UnitYear}
	}
	return []extensionData{{uri: eppxml.NSFee, xml: eppxml.AppendFeeResult(nil, "trnData", fees)}}
}
