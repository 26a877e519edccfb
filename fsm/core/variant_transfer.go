package core

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A set of variants has one transfer, which is pending on the name that was asked for. The other names
// go along when it completes. They keep their terms, and their transfer costs nothing.

// includeVariants checks that the variants of a domain can be transferred with it. It stores the
// list of these variants, so that they go along even if the IDN tables change during the transfer.
func (r *Context) includeVariants(tld *registry.TLD, d *registry.Domain) error {
	if !r.Has(registry.LevelVariantSets) {
		return r.requireNoVariants(tld, d)
	}
	if err := policy.CheckVariantsKnown(r.tx, tld, d.Name); err != nil {
		return err
	}
	variants := policy.VariantsOfSameHolder(r.tx, d)
	if len(variants) == 0 {
		return nil
	}
	for _, variant := range variants {
		if err := requireTransferable(variant.Statuses); err != nil && variant.Phase == registry.PhaseNone {
			return refuseForVariant(variant, err)
		}
	}
	r.tx.PutTransferVariants(d, variants)
	return r.requireVariantsUnlocked(tld, d)
}

// forgetTransferVariants deletes the list that includeVariants stored, when the transfer ends in
// any way.
func (r *Context) forgetTransferVariants(old, next *registry.Domain) {
	if old != nil && old.Transfer.IsPending() && (next == nil || !next.Transfer.IsPending()) {
		r.tx.PutTransferVariants(old, nil)
	}
}

// VariantsInTransfer returns the names that the pending transfer of a domain takes along: its holder's
// variants, now or at the time of the request.
func (r *Context) VariantsInTransfer(tld *registry.TLD, d *registry.Domain) []*registry.Domain {
	return variantsTakenAlong(&r.tx.ReadTx, tld, d)
}

func variantsTakenAlong(tx *store.ReadTx, tld *registry.TLD, d *registry.Domain) []*registry.Domain {
	variants := policy.VariantsOfSameHolder(tx, d)
	for _, noted := range tx.TransferVariants(d) {
		if !containsDomain(variants, noted) && (policy.SharesHolder(tx, tld, d, noted) || isPartedByMove(tx, d, noted)) {
			variants = append(variants, noted)
		}
	}
	return variants
}

// PendingTransferOf returns the domain whose pending transfer would move d: d itself, or a variant
// that takes it along.
func PendingTransferOf(tx *store.ReadTx, d *registry.Domain) (asked *registry.Domain, found bool) {
	if d.Transfer.IsPending() {
		return d, true
	}
	return variantInTransfer(tx, d)
}

// variantInTransfer returns a variant whose pending transfer takes d along.
func variantInTransfer(tx *store.ReadTx, d *registry.Domain) (*registry.Domain, bool) {
	variants := policy.VariantsOfSameHolder(tx, d)
	if asked, isNoted := tx.TransferOfVariant(d); isNoted {
		if tld, found := tx.TLD(d.TLD); found && containsDomain(variantsTakenAlong(tx, tld, asked), d) {
			variants = append(variants, asked)
		}
	}
	for _, variant := range variants {
		if variant.Transfer.IsPending() {
			return variant, true
		}
	}
	return nil, false
}

func containsDomain(domains []*registry.Domain, d *registry.Domain) bool {
	return slices.ContainsFunc(domains, func(other *registry.Domain) bool { return other.ROID == d.ROID })
}

// isPartedByMove reports whether a is in transfer, and a bulk move of a registrar's objects to
// another registrar has so far reached only one of a and b.
func isPartedByMove(tx *store.ReadTx, a, b *registry.Domain) bool {
	follows := func(behind, ahead *registry.Domain) bool {
		move, found := tx.RegistrarMove(behind.Sponsor)
		return found && move.Concerns(behind.TLD) && move.To == ahead.Sponsor && move.To != a.Transfer.Requester
	}
	return a.Transfer.IsPending() && (follows(a, b) || follows(b, a))
}

// requireVariantsUnlocked refuses a transfer that would take along a name that the registry has
// locked. A registrar's lock counts too if the name became a variant after the transfer was
// requested, because the request did not check that lock.
func (r *Context) requireVariantsUnlocked(tld *registry.TLD, d *registry.Domain) error {
	for _, variant := range r.VariantsInTransfer(tld, d) {
		if variant.Statuses.Has(registry.StatusClientTransferProhibited) && !containsDomain(r.tx.TransferVariants(d), variant) {
			return refuseForVariant(variant, requireTransferable(registry.Statuses{registry.StatusClientTransferProhibited}))
		}
		if variant.Statuses.Has(registry.StatusServerTransferProhibited) {
			return refuseForVariant(variant, requireTransferable(registry.Statuses{registry.StatusServerTransferProhibited}))
		}
	}
	return nil
}

// takeVariantsAlong gives the variants to the registrar and the registrant of a transferred domain.
func (r *Context) takeVariantsAlong(tld *registry.TLD, moved *registry.Domain, variants []*registry.Domain, own copier, at time.Time) {
	for _, variant := range variants {
		if variant = r.WithStoppedTime(variant); r.endsUngranted(tld, variant) {
			continue
		}
		if variant.Transfer.IsPending() { // The name became a variant after transfers of both names were requested.
			variant = r.cancelForMove(variant)
		}
		transfer := r.handedOver(variant, moved.Sponsor)
		transfer.RequestedAt = moved.Transfer.RequestedAt
		transfer.ActAt = at
		r.changeSponsor(variant, moved.Sponsor, at, func(next *registry.Domain) {
			next.Transfer = transfer
			next.Orgs = nil
			if moved.Registrant != "" { // If the transfer copied the registrant, the variant gets the same copy.
				next.Registrant = moved.Registrant
			}
			r.takeContacts(tld, next, own)
			r.takeAutoRenewals(tld, next, at)
		}, func(next *registry.Domain) { r.notifyTransfer(next, transfer) })
	}
}

// takeAutoRenewals refunds those automatic renewals of a variant that are still in their grace
// period, and charges them to the new sponsor. Only the new sponsor can still delete the name for a
// refund.
func (r *Context) takeAutoRenewals(tld *registry.TLD, d *registry.Domain, at time.Time) {
	d.Graces = slices.Clone(d.Graces)
	for i, g := range d.Graces {
		paid, found := r.tx.LedgerRow(g.ChargeRow)
		if !found || g.Kind != registry.GraceAutoRenew || !g.EndsAt.After(at) {
			continue
		}
		r.refundGrace(g)
		d.Graces[i].ChargeRow = r.postSale(d, paid.PaysFrom, store.LedgerRow{
			Kind: store.LedgerAutoRen, From: store.RegistrarAccount(d.Sponsor), To: store.AccountRevenue, Object: string(d.Name), Years: autoRenewYears,
			Amount: policy.Price(r.tx, tld, policy.Renewal(d, autoRenewYears, at)).Amount, Currency: tld.Policy.Currency, At: r.now,
		})
	}
}

// requireNoVariantInTransfer refuses to delete a name that a pending transfer would take along.
func (r *Context) requireNoVariantInTransfer(d *registry.Domain) error {
	if variant, found := variantInTransfer(&r.tx.ReadTx, d); found {
		return Refuse(registry.CodeStatusProhibits, "name", string(d.Name),
			"the name goes along with its variant %s, whose transfer is pending: reject that first", variant.Name)
	}
	return nil
}

// variantsOfDecision returns the names that go along when staff transfers a domain.
func (r *Context) variantsOfDecision(tld *registry.TLD, d *registry.Domain) ([]*registry.Domain, error) {
	if !r.Has(registry.LevelVariantSets) {
		return policy.VariantsOf(r.tx, tld, d.Name, d.IDN), nil
	}
	return policy.VariantsOfSameHolder(r.tx, d), policy.CheckVariantsKnown(r.tx, tld, d.Name)
}
