package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func (req *request) promotionSection(tld *registry.TLD) recordSection {
	t := table{Label: "Promotions", Columns: []column{{Label: "Promotion"}, {Label: "State"}, {Label: "From"}, {Label: "Until"}, {Label: "Offer"}}}
	for _, p := range tld.Policy.Promotions {
		offer := promotionText(&p, tld.Policy.Currency)
		if len(p.Registrars) > 0 {
			offer += "; for " + counted(len(p.Registrars), "registrar", "registrars")
		}
		cells := []cell{{Text: p.Name}, periodState(p.From, p.Until, req.now), req.zone.minuteCell(p.From), req.zone.minuteCell(p.Until), {Text: offer}}
		t.Rows = append(t.Rows, row{Cells: append(cells, promotions().actions(req, tld, &p)...)})
	}
	text := "If several apply, the lowest price holds."
	if len(t.Rows) == 0 {
		text = "There is no promotion."
	}
	return recordSection{Title: "Promotions", Tables: withActions(t), Text: phrase{{Text: text}}, Links: promotions().addLink(req, tld)}
}

func promotions() schedule[registry.Promotion] {
	return schedule[registry.Promotion]{
		path: "promotions", page: pricesPage, add: "Add a promotion", change: "Change the promotion", remove: "Remove the promotion",
		subtitle: "It lowers some prices for a while, without a token.",
		done:     "The promotion is scheduled.",
		entries:  func(p *registry.TLDPolicy) *[]registry.Promotion { return &p.Promotions },
		blank:    func(*registry.TLD) registry.Promotion { return registry.Promotion{} },
		begins:   func(p *registry.Promotion) time.Time { return p.From },
		fields:   promotionFields, read: readPromotion,
	}
}

func promotionFields(req *request, tld *registry.TLD, p *registry.Promotion) ([]field, error) {
	until := req.timeField("until", "Until", "It ends when this day begins, or at this time.", p.Until)
	until.Required = true
	price := priceField("price", "Or a price", "For each year, or for a restore, without tax.", tld, p.PriceMinor)
	price.Required = false
	discount := field{Name: "discount", Label: "Discount in per cent", Kind: fieldNumber, Unit: "%", Most: policy.MaxDiscountPercent}
	if p.DiscountPercent != 0 {
		discount.Value = fmt.Sprint(p.DiscountPercent)
	}
	if p.DiscountPercent != 0 || p.Name == "" {
		price.Value = ""
	}
	premium := field{Name: "premium", Label: "Premium names", Kind: fieldTicks, Options: []option{{"true", "It holds for them too"}}}
	if p.IncludesPremium {
		premium.Values = []string{"true"}
	}
	registrars := field{Name: "registrar", Label: "Only for these registrars", Hint: "Tick none for all.", Kind: fieldTicks, Values: asTexts(p.Registrars)}
	err := req.readVisible(func(v *visible.View) error {
		for _, r := range v.Parties() {
			if v.IsAccredited(r.ID, tld.Name) || slices.Contains(p.Registrars, r.ID) {
				registrars.Options = append(registrars.Options, option{string(r.ID), r.Name})
			}
		}
		return nil
	})
	for _, id := range registrars.Values { // without its box, the form would widen a promotion for a registrar that is yet to come
		if !slices.ContainsFunc(registrars.Options, func(o option) bool { return o.Value == id }) {
			registrars.Options = append(registrars.Options, option{Value: id})
		}
	}
	return []field{
		{Name: "name", Label: "Name", Hint: "Registrars see it beside the price.", Value: p.Name, Required: true}, req.fromField(p.From), until,
		{Name: "operation", Label: "For", Kind: fieldTicks, Values: asTexts(p.Operations), Required: true, Options: []option{
			{string(registry.OperationCreate), "New names"}, {string(registry.OperationRenew), "Renewals, also automatic ones"},
			{string(registry.OperationTransfer), "Transfers"}, {string(registry.OperationRestore), "Restores"},
		}},
		discount, price,
		{Name: "years", Label: "Only for terms of these years", Hint: "Such as 1, 2. Leave it empty for all.", Value: strings.Trim(fmt.Sprint(p.Years), "[]")},
		premium, registrars,
	}, err
}

// inOrderOf returns the ticked values, or old if those are the same in another order.
func inOrderOf[T ~string](old []T, ticked []string) (values []T) {
	for _, value := range ticked {
		values = append(values, T(value))
	}
	if slices.Equal(slices.Sorted(slices.Values(old)), slices.Sorted(slices.Values(values))) {
		return old
	}
	return values
}

func readPromotion(req *request, tld *registry.TLD, p *registry.Promotion, others []registry.Promotion) error {
	p.Name, p.IncludesPremium = req.value("name"), req.value("premium") != ""
	p.Operations, p.Registrars = inOrderOf(p.Operations, req.values("operation")), inOrderOf(p.Registrars, req.values("registrar"))
	if err := cmp.Or(req.readTime("from", &p.From), req.readTime("until", &p.Until), req.readOffer(tld, p)); err != nil {
		return err
	}
	p.Years = nil
	for _, word := range splitWords(req.value("years")) {
		years, err := strconv.ParseUint(word, 10, 32)
		if err != nil || years == 0 || years > policy.MaxTermYears {
			return invalid("years", fmt.Sprintf("Write numbers from 1 to %d, such as 1, 2", policy.MaxTermYears))
		}
		p.Years = append(p.Years, uint32(years))
	}
	switch {
	case slices.ContainsFunc(others, func(other registry.Promotion) bool { return other.Name == p.Name }):
		return invalid("name", "Another promotion has this name")
	case !p.Until.After(p.From):
		return invalid("until", "The promotion has to end after it begins")
	case len(p.Years) > 0 && slices.Contains(p.Operations, registry.OperationRestore):
		return invalid("years", "A restore has no term. Leave this empty, or give restores a promotion of their own")
	}
	return nil
}

// readOffer reads the discount or the price of a promotion.
func (req *request) readOffer(tld *registry.TLD, p *registry.Promotion) error {
	p.DiscountPercent, p.PriceMinor = 0, 0
	if (req.value("discount") == "") == (req.value("price") == "") {
		return invalid("discount", "Give either a discount, such as 20, or a price")
	}
	if req.value("price") != "" {
		return req.readPrice("price", tld, &p.PriceMinor)
	}
	if p.DiscountPercent = req.number32("discount"); p.DiscountPercent == 0 {
		return invalid("discount", "A discount is a whole number from 1 to 100, such as 20")
	}
	return nil
}
