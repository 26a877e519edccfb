package fsm

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func (k *checker) priceChanges(changes []*fsmpb.PriceChange) {
	k.count("price_changes", len(changes), policy.MaxPriceChanges)
	for _, c := range changes {
		k.timeInRange("from", c.GetFromMs())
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

// checkCurrencyChange says whether a TLD can have the currency of its new policy. Registrations
// are renewed at the cost of their registrars, from their accounts in the currency of the TLD.
func (r *applier) checkCurrencyChange(old, next *registry.TLD) error {
	if old.Policy.Currency == next.Policy.Currency {
		return nil
	}
	if r.has(registry.LevelCurrencyInUse) {
		if err := r.requireNobodyPays(old, next.Policy.Currency); err != nil {
			return err
		}
	}
	for _, registrar := range r.tx.Registrars() {
		if registrar.HasAccount(old.Policy.Currency) && slices.Contains(registrar.TLDs, old.Name) {
			return refuse(registry.CodeAssociationForbids, "currency", next.Policy.Currency, "%s registers under .%s and has its account in %s", registrar.ID, old.Name, old.Policy.Currency)
		}
	}
	return nil
}
