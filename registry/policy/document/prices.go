package document

import (
	"fmt"
	"time"

	"cadastre/internal/timetext"
	"cadastre/registry"
)

// PremiumName is a name with prices of its own as operators write it.
type PremiumName struct {
	Label        string `toml:"label" json:"label" required:"yes" doc:"This is the name without the TLD."`
	Class        string `toml:"class" json:"class" required:"yes" doc:"Registrars see this name of the price class, and price_changes can refer to it."`
	CreatePrice  string `toml:"create_price" json:"create_price" is:"amount" required:"yes" doc:"A registrar pays this price for each year of a new registration."`
	RenewPrice   string `toml:"renew_price" json:"renew_price" is:"amount" required:"yes" doc:"A registrar pays this price for each year of a renewal, and for a transfer."`
	RestorePrice string `toml:"restore_price" json:"restore_price" is:"amount" required:"yes" doc:"A registrar pays this price for a restore."`
}

func premiumNames(names []registry.PremiumName, currency string) (documents []PremiumName) {
	for i := range names {
		name := &names[i]
		documents = append(documents, PremiumName{
			Label: name.Label, Class: name.Class, CreatePrice: registry.FormatAmount(name.CreatePriceMinor, currency),
			RenewPrice: registry.FormatAmount(name.RenewPriceMinor, currency), RestorePrice: registry.FormatAmount(name.RestorePriceMinor, currency),
		})
	}
	return documents
}

func parsePremiumNames(key string, documents []PremiumName, tld registry.DomainName, currency string) ([]registry.PremiumName, error) {
	var names []registry.PremiumName
	for i := range documents {
		input := &documents[i]
		label, err := ParseLabel(input.Label, tld)
		if err != nil {
			return nil, &KeyError{Key: key + ".label", Err: err}
		}
		name := registry.PremiumName{Label: label, Class: input.Class}
		for _, price := range []struct {
			key, text string
			minor     *int64
		}{
			{"create_price", input.CreatePrice, &name.CreatePriceMinor}, {"renew_price", input.RenewPrice, &name.RenewPriceMinor},
			{"restore_price", input.RestorePrice, &name.RestorePriceMinor},
		} {
			if *price.minor, err = ParseAmount(price.text, currency); err != nil {
				return nil, fmt.Errorf("key \"%s.%s\" of %q: %w", key, price.key, input.Label, err)
			}
		}
		names = append(names, name)
	}
	return names, nil
}

// PriceChange is a change of prices by date as operators write it.
type PriceChange struct {
	From          timetext.Value `toml:"from" json:"from" is:"time" required:"yes" doc:"The new prices apply from this time on, for example 2027-07-01T00:00:00Z."`
	Class         string         `toml:"class" json:"class" doc:"The change applies to the premium names of this price class. If it is empty, the change applies to the standard prices."`
	CreatePrice   string         `toml:"create_price" json:"create_price" is:"amount" required:"yes" doc:"This is the new price for each year of a registration."`
	RenewPrice    string         `toml:"renew_price" json:"renew_price" is:"amount" required:"yes" doc:"This is the new price for each year of a renewal."`
	TransferPrice string         `toml:"transfer_price,omitempty" json:"transfer_price,omitempty" is:"amount" omitted:"required without class" doc:"This is the new price of a transfer. Omit it for a price class: the transfer of a premium name costs the same as its renewal."`
	RestorePrice  string         `toml:"restore_price" json:"restore_price" is:"amount" required:"yes" doc:"This is the new price of a restore."`
}

// PriceChanges returns the changes as operators write them.
func PriceChanges(changes []registry.PriceChange, currency string) []PriceChange {
	documents := []PriceChange{}
	for i := range changes {
		c := &changes[i]
		document := PriceChange{
			From: timetext.Value(optionalTime(c.From)), Class: c.Class, CreatePrice: registry.FormatAmount(c.CreatePriceMinor, currency),
			RenewPrice: registry.FormatAmount(c.RenewPriceMinor, currency), RestorePrice: registry.FormatAmount(c.RestorePriceMinor, currency),
		}
		if c.Class == "" {
			document.TransferPrice = registry.FormatAmount(c.TransferPriceMinor, currency)
		}
		documents = append(documents, document)
	}
	return documents
}

// parsePriceChanges reads the changes. Each names every price: one that was left out would be
// free of charge from then on.
func parsePriceChanges(key string, documents []PriceChange, currency string) ([]registry.PriceChange, error) {
	var changes []registry.PriceChange
	for i := range documents {
		input := &documents[i]
		at, err := timetext.Parse(string(input.From))
		if err != nil {
			return nil, &KeyError{Key: key + ".from", Err: err}
		}
		change := registry.PriceChange{From: at.UTC().Truncate(time.Millisecond), Class: input.Class}
		prices := []datedPrice{
			{"create_price", input.CreatePrice, &change.CreatePriceMinor}, {"renew_price", input.RenewPrice, &change.RenewPriceMinor},
			{"restore_price", input.RestorePrice, &change.RestorePriceMinor}, {"transfer_price", input.TransferPrice, &change.TransferPriceMinor},
		}
		if input.Class != "" && input.TransferPrice == "" {
			prices = prices[:len(prices)-1]
		}
		if err := parseDatedPrices(key, input.From, currency, prices); err != nil {
			return nil, err
		}
		changes = append(changes, change)
	}
	return changes, nil
}

// datedPrice is one price of a change, and where to store it.
type datedPrice struct {
	key, text string
	minor     *int64
}

func parseDatedPrices(key string, from timetext.Value, currency string, prices []datedPrice) (err error) {
	for _, price := range prices {
		if price.text == "" {
			return fmt.Errorf("key \"%s.%s\" is missing in the change from %s: list every price, also those that stay the same", key, price.key, from)
		}
		if *price.minor, err = ParseAmount(price.text, currency); err != nil {
			return fmt.Errorf("key \"%s.%s\" from %s: %w", key, price.key, from, err)
		}
	}
	return nil
}
