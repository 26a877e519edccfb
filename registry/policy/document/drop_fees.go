package document

import (
	"fmt"

	"cadastre/registry"
)

// dropFee is a step of the falling price as operators write it.
type dropFee struct {
	Days   uint32 `toml:"days" json:"days" required:"yes" range:"1 to 365" doc:"The amount holds until this many days after the name became free."`
	Amount string `toml:"amount" json:"amount" is:"amount" required:"yes" doc:"A registrar pays this amount once, on top of the price of the registration."`
}

func dropFees(fees []registry.DropFee, currency string) []dropFee {
	documents := []dropFee{}
	for _, fee := range fees {
		documents = append(documents, dropFee{Days: fee.Days, Amount: registry.FormatAmount(fee.AmountMinor, currency)})
	}
	return documents
}

func parseDropFees(key string, documents []dropFee, currency string) (fees []registry.DropFee, err error) {
	for i, input := range documents {
		minor, err := ParseAmount(input.Amount, currency)
		if err != nil {
			return nil, fmt.Errorf("key \"%s.amount\" of entry %d: %w", key, i+1, err)
		}
		fees = append(fees, registry.DropFee{Days: input.Days, AmountMinor: minor})
	}
	return fees, nil
}
