package core

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func (k *Checker) promotions(promotions []*fsmpb.Promotion) {
	k.Count("promotions", len(promotions), policy.MaxPromotions)
	for _, p := range promotions {
		k.TimeInRange("from", p.GetFromMs())
		k.TimeInRange("until", p.GetUntilMs())
	}
}

// requirePromotedRegistrars refuses a promotion for an unknown registrar, since a mistyped id would
// silently get no discount. It is not called for a new TLD, which may be created before its
// registrars, as when a registry is rebuilt from a deposit.
func (r *Context) requirePromotedRegistrars(old, next *registry.TLD) error {
	for _, p := range next.Policy.Promotions {
		for _, id := range p.Registrars {
			namesIt := func(before registry.Promotion) bool { return slices.Contains(before.Registrars, id) }
			if _, found := r.tx.Registrar(id); !found && !slices.ContainsFunc(old.Policy.Promotions, namesIt) {
				return Refuse(registry.CodeObjectDoesNotExist, "promotions", string(id), "there is no such registrar; see: cadastre registrar list")
			}
		}
	}
	return nil
}

func promotionsFromProto(promotions []*fsmpb.Promotion) (out []registry.Promotion) {
	for _, p := range promotions {
		out = append(out, registry.Promotion{
			Name: p.GetName(), From: time.UnixMilli(p.GetFromMs()).UTC(), Until: time.UnixMilli(p.GetUntilMs()).UTC(),
			Operations: convertTexts[registry.Operation](p.GetOperations()),
			Years:      slices.Clone(p.GetYears()), Registrars: convertTexts[registry.RegistrarID](p.GetRegistrars()),
			PriceMinor: p.GetPriceMinor(), DiscountPercent: p.GetDiscountPercent(), IncludesPremium: p.GetIncludesPremium(),
		})
	}
	return out
}

func promotionsToProto(promotions []registry.Promotion) (out []*fsmpb.Promotion) {
	for _, p := range promotions {
		out = append(out, &fsmpb.Promotion{
			Name: p.Name, FromMs: p.From.UnixMilli(), UntilMs: p.Until.UnixMilli(),
			Operations: convertTexts[string](p.Operations), Years: p.Years, Registrars: convertTexts[string](p.Registrars),
			PriceMinor: p.PriceMinor, DiscountPercent: p.DiscountPercent, IncludesPremium: p.IncludesPremium,
		})
	}
	return out
}

func convertTexts[To, From ~string](texts []From) (out []To) {
	for _, text := range texts {
		out = append(out, To(text))
	}
	return out
}
