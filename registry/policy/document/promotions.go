package document

import (
	"fmt"
	"time"

	"cadastre/internal/timetext"
	"cadastre/registry"
)

// Promotion is a promotion as operators write it.
type Promotion struct {
	Name            string         `toml:"name" json:"name" required:"yes" doc:"Registrars see this name beside the price."`
	From            timetext.Value `toml:"from" json:"from" is:"time" required:"yes" doc:"The promotion begins at this time."`
	Until           timetext.Value `toml:"until" json:"until" is:"time" required:"yes" doc:"The promotion ends at this time. A date means the start of that day in UTC."`
	Operations      []string       `toml:"operations" json:"operations" required:"yes" range:"create, renew, transfer, restore" doc:"It applies to these operations. Automatic renewals count as renew."`
	Years           []uint32       `toml:"years" json:"years" doc:"It applies to terms of exactly these numbers of years. If the list is empty, it applies to all terms."`
	Registrars      []string       `toml:"registrars" json:"registrars" doc:"It applies to the registrars with these ids. If the list is empty, it applies to all."`
	Price           string         `toml:"price,omitempty" json:"price,omitempty" is:"amount" omitted:"required without discount_percent" doc:"This is the price for each year, or the price of a restore."`
	DiscountPercent uint32         `toml:"discount_percent,omitempty" json:"discount_percent,omitempty" range:"1 to 100" omitted:"required without price" doc:"This percentage is taken off the list price."`
	Premium         bool           `toml:"premium" json:"premium" doc:"If true, it applies to premium names too."`
}

// Promotions returns the promotions as operators write them.
func Promotions(promotions []registry.Promotion, currency string) []Promotion {
	documents := []Promotion{}
	for i := range promotions {
		p := &promotions[i]
		document := Promotion{
			Name: p.Name, From: timetext.Value(optionalTime(p.From)), Until: timetext.Value(optionalTime(p.Until)),
			Operations: []string{}, Years: present(p.Years), Registrars: []string{}, DiscountPercent: p.DiscountPercent, Premium: p.IncludesPremium,
		}
		for _, operation := range p.Operations {
			document.Operations = append(document.Operations, string(operation))
		}
		for _, id := range p.Registrars {
			document.Registrars = append(document.Registrars, string(id))
		}
		if p.DiscountPercent == 0 {
			document.Price = registry.FormatAmount(p.PriceMinor, currency)
		}
		documents = append(documents, document)
	}
	return documents
}

func parsePromotions(key string, documents []Promotion, currency string) (promotions []registry.Promotion, err error) {
	for i := range documents {
		input := &documents[i]
		p := registry.Promotion{
			Name: input.Name, Years: append([]uint32(nil), input.Years...), DiscountPercent: input.DiscountPercent, IncludesPremium: input.Premium,
		}
		if p.From, err = timetext.Parse(string(input.From)); err != nil {
			return nil, fmt.Errorf("key \"%s.from\" of %q: %w", key, p.Name, err)
		}
		if p.Until, err = timetext.Parse(string(input.Until)); err != nil {
			return nil, fmt.Errorf("key \"%s.until\" of %q: %w", key, p.Name, err)
		}
		p.From, p.Until = p.From.UTC().Truncate(time.Millisecond), p.Until.UTC().Truncate(time.Millisecond)
		if (input.Price == "") == (input.DiscountPercent == 0) { // otherwise a forgotten price would be 0.00
			return nil, &KeyError{Key: key, Err: fmt.Errorf("give %q either a price or a discount_percent", p.Name)}
		}
		if input.Price != "" {
			if p.PriceMinor, err = ParseAmount(input.Price, currency); err != nil {
				return nil, fmt.Errorf("key \"%s.price\" of %q: %w", key, p.Name, err)
			}
		}
		for _, operation := range input.Operations {
			p.Operations = append(p.Operations, registry.Operation(operation))
		}
		for _, id := range input.Registrars {
			p.Registrars = append(p.Registrars, registry.RegistrarID(id))
		}
		promotions = append(promotions, p)
	}
	return promotions, nil
}
