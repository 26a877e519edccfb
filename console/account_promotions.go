package console

import (
	"cmp"
	"fmt"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

func accountPromotions(req *request, r *registry.Registrar) (*list, error) {
	l := &list{
		Head: accountHead(r, "Promotions", "They need no token. If several apply, the lowest price holds."),
		Columns: []column{
			{Name: "tld", Label: "TLD"}, {Name: "name", Label: "Promotion"},
			{Name: "from", Label: "From"}, {Name: "until", Label: "Until"}, {Name: "offer", Label: "Offer"},
		},
		Empty: "No promotion runs or is announced.",
	}
	return l, req.view(func(tx *store.ReadTx) error {
		for _, name := range r.TLDs {
			tld, found := tx.TLD(name)
			if !found {
				continue
			}
			for _, p := range policy.PromotionsFor(&tld.Policy, r.ID, req.now) {
				l.Rows = append(l.Rows, row{Cells: []cell{
					{Text: idn.Display(string(name)), Value: string(name), Class: "m"}, {Text: p.Name},
					{Text: req.zone.minute(p.From), Value: formatISO(p.From)},
					{Text: req.zone.minute(p.Until), Value: formatISO(p.Until)}, {Text: promotionText(&p, tld.Policy.Currency)},
				}})
			}
		}
		return nil
	})
}

func promotionText(p *registry.Promotion, currency string) string {
	listed := func(values any) string { return strings.ReplaceAll(strings.Trim(fmt.Sprint(values), "[]"), " ", ", ") }
	price := formatMoney(money.Of(p.PriceMinor), currency) + " a year, or a restore,"
	names := "without"
	if p.DiscountPercent != 0 {
		price = fmt.Sprintf("%d%% off", p.DiscountPercent)
	} else if !strings.Contains(listed(p.Operations), string(registry.OperationRestore)) {
		price = formatMoney(money.Of(p.PriceMinor), currency) + " a year"
	}
	if p.IncludesPremium {
		names = "with"
	}
	return fmt.Sprintf("%s for %s; terms in years: %s; %s premium names", price, listed(p.Operations), cmp.Or(listed(p.Years), "all"), names)
}
