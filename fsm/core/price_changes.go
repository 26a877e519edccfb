package core

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func (k *Checker) priceChanges(changes []*fsmpb.PriceChange) {
	k.Count("price_changes", len(changes), policy.MaxPriceChanges)
	for _, c := range changes {
		k.TimeInRange("from", c.GetFromMs())
	}
}

func priceChangesFromProto(changes []*fsmpb.PriceChange) []registry.PriceChange {
	var out []registry.PriceChange
	for _, c := range changes {
		out = append(out, registry.PriceChange{
			From: time.UnixMilli(c.GetFromMs()).UTC(), Class: c.GetClass(), CreatePriceMinor: c.GetCreatePriceMinor(), RenewPriceMinor: c.GetRenewPriceMinor(),
			TransferPriceMinor: c.GetTransferPriceMinor(), RestorePriceMinor: c.GetRestorePriceMinor(),
		})
	}
	return out
}

func priceChangesToProto(changes []registry.PriceChange) []*fsmpb.PriceChange {
	var out []*fsmpb.PriceChange
	for i := range changes {
		c := &changes[i]
		out = append(out, &fsmpb.PriceChange{
			FromMs: c.From.UnixMilli(), Class: c.Class, CreatePriceMinor: c.CreatePriceMinor, RenewPriceMinor: c.RenewPriceMinor,
			TransferPriceMinor: c.TransferPriceMinor, RestorePriceMinor: c.RestorePriceMinor,
		})
	}
	return out
}

func (k *Checker) directPriceChanges(changes []*fsmpb.DirectPriceChange) {
	k.Count("direct_price_changes", len(changes), policy.MaxPriceChanges)
	for _, c := range changes {
		k.TimeInRange("from", c.GetFromMs())
	}
}

func directPriceChangesFromProto(changes []*fsmpb.DirectPriceChange) (out []registry.DirectPriceChange) {
	for _, c := range changes {
		out = append(out, registry.DirectPriceChange{
			From:             time.UnixMilli(c.GetFromMs()).UTC(),
			CreatePriceMinor: c.GetCreatePriceMinor(), RenewPriceMinor: c.GetRenewPriceMinor(), RestorePriceMinor: c.GetRestorePriceMinor(),
		})
	}
	return out
}

func directPriceChangesToProto(changes []registry.DirectPriceChange) (out []*fsmpb.DirectPriceChange) {
	for _, c := range changes {
		out = append(out, &fsmpb.DirectPriceChange{
			FromMs:           c.From.UnixMilli(),
			CreatePriceMinor: c.CreatePriceMinor, RenewPriceMinor: c.RenewPriceMinor, RestorePriceMinor: c.RestorePriceMinor,
		})
	}
	return out
}

// checkCurrencyChange says whether a TLD can have the currency of its new policy. Registrations
// are renewed at the cost of their registrars, from their accounts in the currency of the TLD.
func (r *Context) checkCurrencyChange(old, next *registry.TLD) error {
	if old.Policy.Currency == next.Policy.Currency {
		return nil
	}
	if r.Has(registry.LevelCurrencyInUse) {
		if err := r.requireNobodyPays(old, next.Policy.Currency); err != nil {
			return err
		}
	}
	for _, registrar := range r.tx.Registrars() {
		if registrar.HasAccount(old.Policy.Currency) && slices.Contains(registrar.TLDs, old.Name) {
			return Refuse(registry.CodeAssociationForbids, "currency", next.Policy.Currency, "%s registers under .%s and has its account in %s", registrar.ID, old.Name, old.Policy.Currency)
		}
	}
	return r.requireNoSeparatePrices(old, next.Policy.Currency)
}

// maxTokensRead bounds the allocation tokens that a change of currency reads, which takes some tens
// of milliseconds. They have no index by TLD.
const maxTokensRead = 100_000

// requireNoSeparatePrices refuses a new currency while amounts that the policy does not show would pass into it unchanged.
func (r *Context) requireNoSeparatePrices(tld *registry.TLD, currency string) (err error) {
	if !r.Has(registry.LevelPricesKeepCurrency) {
		return nil
	}
	r.tx.EachPremiumName(tld.Name, "", func(registry.PremiumName) bool {
		err = Refuse(registry.CodeAssociationForbids, "currency", currency,
			"the loaded premium names have prices in %s; remove them, and load them with new prices afterwards; see: cadastre premium list --tld %s", tld.Policy.Currency, tld.Name)
		return false
	})
	read := 0
	r.tx.EachAllocationToken(func(t *registry.AllocationToken) bool {
		if read++; read > maxTokensRead {
			err = Refuse(registry.CodeAssociationForbids, "currency", currency,
				"the registry has more than %d allocation tokens, too many to search for prices in %s; try again when keep_token_days has removed ended ones",
				maxTokensRead, tld.Policy.Currency)
		}
		isUsable := !t.IsSpent() && t.RevokedAt.IsZero() && !r.tx.HasTokenExpired(t)
		if err == nil && isUsable && t.PriceMinor != 0 && (t.TLD == tld.Name || t.Name.Parent() == tld.Name) {
			err = Refuse(registry.CodeAssociationForbids, "currency", currency,
				"allocation tokens for .%s have prices in %s; revoke them first; see: cadastre token list", tld.Name, tld.Policy.Currency)
		}
		return err == nil
	})
	return err
}
