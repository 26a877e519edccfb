package search

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxOffers bounds the TLDs in which a bare label is offered.
const maxOffers = 10

// Offer is a free name with the price of its registration.
type Offer struct {
	Name       string `json:"name"`
	Price      string `json:"price" doc:"It is for the shortest period, with any drop fee and without tax."`
	Currency   string `json:"currency"`
	Years      uint32 `json:"years"`
	Class      string `json:"class,omitempty" doc:"The price class of a premium name."`
	Promotion  string `json:"promotion,omitempty" doc:"The promotion that gives the price."`
	PriceMinor int64  `json:"-"`
}

// Offers returns the names for a text that can be registered now without an allocation token. The
// text is a whole name, or a label that is tried in each TLD. A registrar's people get that
// registrar's TLDs and prices.
func Offers(tx *store.ReadTx, p *registry.Person, text string) (offers []Offer) {
	typed, err := registry.ParseTypedName(text)
	if err != nil {
		return nil
	}
	registrar, isRegistrar := tx.Registrar(p.Registrar)
	for _, tld := range tx.TLDs() {
		name := typed
		if typed.Labels() == 1 {
			name += "." + tld.Name
		}
		if name.Parent() != tld.Name || !seesTLD(p, tld.Name) || (isRegistrar && !slices.Contains(registrar.TLDs, tld.Name)) || len(offers) == maxOffers {
			continue
		}
		_, notOpen := policy.OpenPhase(tld, tx.Now())
		_, notFree := policy.CheckName(tx, &policy.NameRequest{TLD: tld, Name: name, Registrar: p.Registrar, OnlyAsks: true})
		years, noPeriod := policy.PeriodYears(tld, 0)
		if notOpen != nil || notFree != nil || noPeriod != nil {
			continue
		}
		quote := policy.Price(tx, tld, policy.Sale{Operation: registry.OperationCreate, Name: name, Registrar: p.Registrar, Years: years, At: tx.Now()})
		amount := quote.Amount.Plus(policy.DropFee(tx, tld, name))
		offer := Offer{Name: string(name), Price: amount.Format(tld.Policy.Currency), PriceMinor: amount.Minor(), Currency: tld.Policy.Currency,
			Years: years, Promotion: quote.Promotion}
		if quote.List.IsPremium() {
			offer.Class = quote.List.Class
		}
		offers = append(offers, offer)
	}
	return offers
}
