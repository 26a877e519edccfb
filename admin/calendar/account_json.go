package calendar

import (
	"encoding/json"

	"cadastre/registry"
)

// accountFields is an Account without its methods.
type accountFields Account

// accountJSON is the JSON form of an Account. The members that end in _minor hold whole hundredths.
// For a currency with three decimals, Thousandths also has the exact amounts.
type accountJSON struct {
	accountFields
	Thousandths *exactAmounts `json:"thousandths,omitempty"`
}

type exactAmounts struct {
	Start       int64   `json:"start"`
	CreditLimit int64   `json:"credit_limit"`
	Balance     []int64 `json:"balance"`
}

// MarshalJSON implements json.Marshaler.
func (a *Account) MarshalJSON() ([]byte, error) {
	out := accountJSON{accountFields: accountFields(*a)}
	out.StartMinor, out.CreditLimitMinor = registry.InHundredths(a.StartMinor), registry.InHundredths(a.CreditLimitMinor)
	out.BalanceMinor = converted(a.BalanceMinor, registry.InHundredths)
	if registry.UnitOf(a.Currency) == registry.Thousandths {
		out.Thousandths = &exactAmounts{
			registry.InThousandths(a.StartMinor), registry.InThousandths(a.CreditLimitMinor), converted(a.BalanceMinor, registry.InThousandths),
		}
	}
	return json.Marshal(out)
}

// UnmarshalJSON implements json.Unmarshaler.
func (a *Account) UnmarshalJSON(text []byte) error {
	var in accountJSON
	if err := json.Unmarshal(text, &in); err != nil {
		return err
	}
	*a = Account(in.accountFields)
	if exact := in.Thousandths; exact != nil {
		a.StartMinor, a.CreditLimitMinor = registry.FromThousandths(exact.Start), registry.FromThousandths(exact.CreditLimit)
		for i, thousandths := range exact.Balance[:min(len(exact.Balance), len(a.BalanceMinor))] {
			a.BalanceMinor[i] = registry.FromThousandths(thousandths)
		}
	}
	return nil
}

// converted applies convert to amounts in their stored form, and returns the resulting plain
// numbers.
func converted(amounts []int64, convert func(minor int64) int64) []int64 {
	numbers := make([]int64, len(amounts))
	for i, minor := range amounts {
		numbers[i] = convert(minor)
	}
	return numbers
}
