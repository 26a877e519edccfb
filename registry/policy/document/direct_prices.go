package document

import (
	"time"

	"cadastre/internal/timetext"
	"cadastre/registry"
)

// directPriceChange is a change of the direct customers' prices as operators write it.
type directPriceChange struct {
	From         timetext.Value `toml:"from" json:"from" is:"time" required:"yes" doc:"Payment requests that are made from this time on have the new prices, for example 2027-07-01T00:00:00Z."`
	CreatePrice  string         `toml:"create_price" json:"create_price" is:"amount" required:"yes" doc:"This price, which includes tax, replaces direct.create_price."`
	RenewPrice   string         `toml:"renew_price" json:"renew_price" is:"amount" required:"yes" doc:"This price, which includes tax, replaces direct.renew_price."`
	RestorePrice string         `toml:"restore_price" json:"restore_price" is:"amount" required:"yes" doc:"This price, which includes tax, replaces direct.restore_price."`
}

func directPriceChanges(changes []registry.DirectPriceChange, currency string) []directPriceChange {
	documents := []directPriceChange{}
	for _, c := range changes {
		documents = append(documents, directPriceChange{
			From: timetext.Value(optionalTime(c.From)), CreatePrice: registry.FormatAmount(c.CreatePriceMinor, currency),
			RenewPrice: registry.FormatAmount(c.RenewPriceMinor, currency), RestorePrice: registry.FormatAmount(c.RestorePriceMinor, currency),
		})
	}
	return documents
}

func parseDirectPriceChanges(key string, documents []directPriceChange, currency string) (changes []registry.DirectPriceChange, _ error) {
	for _, input := range documents {
		at, err := timetext.Parse(string(input.From))
		if err != nil {
			return nil, &KeyError{Key: key + ".from", Err: err}
		}
		change := registry.DirectPriceChange{From: at.UTC().Truncate(time.Millisecond)}
		err = parseDatedPrices(key, input.From, currency, []datedPrice{
			{"create_price", input.CreatePrice, &change.CreatePriceMinor}, {"renew_price", input.RenewPrice, &change.RenewPriceMinor},
			{"restore_price", input.RestorePrice, &change.RestorePriceMinor},
		})
		if err != nil {
			return nil, err
		}
		changes = append(changes, change)
	}
	return changes, nil
}
