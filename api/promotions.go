package api

import (
	"crypto/rand"
	"slices"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
	"cadastre/store"
)

func promotionRoutes() []route {
	return []route{
		handle("GET /v1/registrars/{id}/promotions", "listPromotions", "List the promotions that run or are announced for a registrar",
			access{Staff: registry.ViewerRole, Registrar: registry.RegistrarRoles()}, listPromotions),
		handle("GET /v1/tlds/{tld}/promotions", "listTLDPromotions", "List the promotions in a TLD's policy",
			calls.AccessTo(clusterpb.Admin_GetTLD_FullMethodName), listTLDPromotions),
		handle("PUT /v1/tlds/{tld}/promotions/{name}", "putPromotion", "Add or replace a promotion", calls.AccessToSend(&fsmpb.TLDPut{}), putPromotion).
			explained("Give either price or discount_percent. This changes the TLD's policy, so the approval rule tld applies."),
		handle("DELETE /v1/tlds/{tld}/promotions/{name}", "deletePromotion", "End a promotion, and take it out of the policy",
			calls.AccessToSend(&fsmpb.TLDPut{}), deletePromotion),
	}
}

// Promotion lowers prices under a TLD for a period.
type Promotion struct {
	TLD             string   `json:"tld"`
	Name            string   `json:"name"`
	From            string   `json:"from" format:"date-time"`
	Until           string   `json:"until" format:"date-time"`
	Operations      []string `json:"operations" enum:"create,renew,transfer,restore"`
	Years           []uint32 `json:"years" doc:"The terms that it is for. An empty list means all."`
	Price           string   `json:"price,omitempty" doc:"The price of a year, or of a restore."`
	Currency        string   `json:"currency"`
	DiscountPercent uint32   `json:"discount_percent,omitempty"`
	Premium         bool     `json:"premium" doc:"Whether it is for premium names too."`
	Registrars      []string `json:"registrars,omitempty" doc:"In the list of a TLD: the only registrars that get it."`
}

func promotionsOf(tld registry.DomainName, currency string, promotions []registry.Promotion) []Promotion {
	return converted(document.Promotions(promotions, currency), func(p document.Promotion) Promotion {
		return Promotion{string(tld), p.Name, string(p.From), string(p.Until), p.Operations, p.Years, p.Price, currency, p.DiscountPercent, p.Premium, p.Registrars}
	})
}

type listPromotionsInput struct {
	ID string `path:"id" example:"registrar-a"`
	paging
}

func listPromotions(c *call, in *listPromotionsInput) (*Page[Promotion], error) {
	var all []Promotion
	err := c.view(func(tx *store.ReadTx) error {
		registrar, found := tx.Registrar(registry.RegistrarID(in.ID))
		if !found {
			return notFound("registrar", in.ID)
		}
		for _, name := range registrar.TLDs {
			if tld, found := tx.TLD(name); found {
				all = append(all, promotionsOf(name, tld.Policy.Currency, policy.PromotionsFor(&tld.Policy, registrar.ID, tx.Now()))...)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return pageOf(all, in.paging, func(p Promotion) string { return p.TLD + " " + p.Name })
}

func listTLDPromotions(c *call, in *struct {
	tldPath
	paging
}) (*Page[Promotion], error) {
	tld, err := c.admin().GetTLD(c.ctx, &clusterpb.GetTLDRequest{Name: string(in.TLD)})
	if err != nil {
		return nil, err
	}
	rules := core.PolicyFromProto(tld.GetPolicy())
	return pageOf(promotionsOf(in.TLD, rules.Currency, rules.Promotions), in.paging, func(p Promotion) string { return p.Name })
}

type promotionPath struct {
	tldPath
	Name string `path:"name" example:"Spring"`
}

type putPromotionInput struct {
	promotionPath
	From            instant  `json:"from"`
	Until           instant  `json:"until" doc:"A date means the start of that day in UTC."`
	Operations      []string `json:"operations" enum:"create,renew,transfer,restore"`
	Years           []uint32 `json:"years,omitempty" doc:"Only terms of exactly these lengths. The default is all."`
	Registrars      []string `json:"registrars,omitempty" max:"200" doc:"Only these registrars. The default is all."`
	Price           *amount  `json:"price,omitempty" doc:"The price of a year, or of a restore."`
	DiscountPercent uint32   `json:"discount_percent,omitempty" max:"100"`
	Premium         bool     `json:"premium,omitempty" doc:"Apply it to premium names too."`
	Reason          string   `json:"reason,omitempty" doc:"The audit log keeps it."`
}

func putPromotion(c *call, in *putPromotionInput) (*Outcome, error) {
	switch {
	case (in.Price == nil) == (in.DiscountPercent == 0):
		// One of the two is required, or a forgotten price would be taken as 0.00.
		return nil, invalid("price", "give either price or discount_percent")
	case in.Registrars != nil && len(in.Registrars) == 0:
		return nil, invalid("registrars", "name at least one, or leave the list out to mean all registrars")
	}
	p := &fsmpb.Promotion{
		Name: in.Name, FromMs: in.From.unixMilli(), UntilMs: in.Until.unixMilli(), Operations: in.Operations, Years: in.Years,
		Registrars: in.Registrars, DiscountPercent: in.DiscountPercent, IncludesPremium: in.Premium,
	}
	if in.Price != nil {
		minor, err := c.priceUnder(in.TLD, in.Price)
		if err != nil {
			return nil, err
		}
		p.PriceMinor = *minor
	}
	return in.replace(c, in.Reason, p)
}

func deletePromotion(c *call, in *struct {
	promotionPath
	Reason string `query:"reason" doc:"The audit log keeps it."`
}) (*Outcome, error) {
	return in.replace(c, in.Reason, nil)
}

// replace puts p in the place of the named promotion, or removes the promotion if p is nil. The
// command carries the policy's revision, so that it cannot undo another change of the policy that
// comes in between.
func (in *promotionPath) replace(c *call, reason string, p *fsmpb.Promotion) (*Outcome, error) {
	tld, err := c.admin().GetTLD(c.ctx, &clusterpb.GetTLDRequest{Name: string(in.TLD)})
	if err != nil {
		return nil, err
	}
	rules := tld.GetPolicy()
	switch at := slices.IndexFunc(rules.GetPromotions(), func(old *fsmpb.Promotion) bool { return old.GetName() == in.Name }); {
	case at < 0 && p == nil:
		return nil, notFound("promotion", in.Name)
	case at < 0:
		rules.Promotions = append(rules.Promotions, p)
	case p == nil:
		rules.Promotions = slices.Delete(rules.Promotions, at, at+1)
	default:
		rules.Promotions[at] = p
	}
	put := &fsmpb.TLDPut{Name: tld.GetName(), Roid: rand.Text()[:16], Policy: rules, ExpectedRevision: tld.Revision}
	return c.execute(reason, &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: put}})
}
