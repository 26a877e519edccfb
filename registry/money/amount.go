// Package money has the type in which amounts are calculated.
//
// The log, the store's rows and the released Go types have an amount as an int64 whose name ends in
// Minor. That is no plain number: 1.250 is 125, and 1.255 is 7000000000000001255 (see
// registry/amount.go). So such a field is only copied, compared with 0, or converted with [Of], and
// [Amount.Minor] converts back.
package money

import (
	"cmp"

	"cadastre/registry"
)

// Amount is a sum of money, without its currency. The zero value is an amount of zero. Amounts can
// be compared with ==.
type Amount struct{ minor int64 }

// Of converts a field whose name ends in Minor.
func Of(minor int64) Amount { return Amount{minor} }

// Minor returns a in the form for a field whose name ends in Minor.
func (a Amount) Minor() int64 { return a.minor }

// Plus returns a + b.
func (a Amount) Plus(b Amount) Amount { return Amount{registry.Sum(a.minor, b.minor)} }

// Minus returns a − b.
func (a Amount) Minus(b Amount) Amount { return a.Plus(b.Neg()) }

// Neg returns −a.
func (a Amount) Neg() Amount { return Amount{-a.minor} }

// Abs returns a without its sign.
func (a Amount) Abs() Amount { return Amount{max(a.minor, -a.minor)} }

// AtLeastZero returns a, or zero if it is negative.
func (a Amount) AtLeastZero() Amount { return Amount{max(0, a.minor)} }

// Times multiplies by a plain number.
func (a Amount) Times(factor int64) Amount { return Amount{registry.Times(a.minor, factor)} }

// Share returns a × numerator ÷ denominator, rounded once to the unit, with halves away from zero.
// The numerator is not negative, and the denominator is positive.
func (a Amount) Share(numerator, denominator int64, unit registry.Unit) Amount {
	return Amount{unit.Share(a.minor, numerator, denominator)}
}

// ShareDown is Share, but rounds towards zero.
func (a Amount) ShareDown(numerator, denominator int64, unit registry.Unit) Amount {
	return Amount{unit.ShareDown(a.minor, numerator, denominator)}
}

// Prorate is Share for the ratio of two amounts.
func (a Amount) Prorate(part, whole Amount, unit registry.Unit) Amount {
	return Amount{unit.Share(a.minor, part.minor, whole.minor)}
}

// Tax returns the tax on a net amount, rounded to the unit.
func (a Amount) Tax(tax registry.Tax, unit registry.Unit) Amount {
	return Amount{tax.InUnit(a.minor, unit)}
}

// WithoutTax returns the net part of an amount that includes the tax.
func (a Amount) WithoutTax(tax registry.Tax, unit registry.Unit) Amount {
	return Amount{tax.NetOf(a.minor, unit)}
}

// Cut returns a without what is finer than the unit.
func (a Amount) Cut(unit registry.Unit) Amount { return Amount{unit.Cut(a.minor)} }

// Fits reports whether a is no finer than the unit.
func (a Amount) Fits(unit registry.Unit) bool { return unit.Holds(a.minor) }

// IsZero reports whether a is nothing.
func (a Amount) IsZero() bool { return a.minor == 0 }

// IsPositive reports whether a is above zero.
func (a Amount) IsPositive() bool { return a.minor > 0 }

// IsNegative reports whether a is below zero.
func (a Amount) IsNegative() bool { return a.minor < 0 }

// Sign returns −1, 0 or 1.
func (a Amount) Sign() int { return cmp.Compare(a.minor, 0) }

// Compare is cmp.Compare for amounts.
func (a Amount) Compare(b Amount) int { return registry.CompareAmounts(a.minor, b.minor) }

// Equal reports whether a == b. With it, go-cmp can compare rows that have amounts.
func (a Amount) Equal(b Amount) bool { return a == b }

// Less reports whether a < b.
func (a Amount) Less(b Amount) bool { return a.Compare(b) < 0 }

// Greater reports whether a > b.
func (a Amount) Greater(b Amount) bool { return a.Compare(b) > 0 }

// IsBetween reports whether low ≤ a ≤ high.
func (a Amount) IsBetween(low, high Amount) bool {
	return registry.IsBetween(a.minor, low.minor, high.minor)
}

// Min is min for amounts.
func Min(first Amount, others ...Amount) Amount {
	for _, other := range others {
		first.minor = registry.Least(first.minor, other.minor)
	}
	return first
}

// Max is max for amounts.
func Max(first Amount, others ...Amount) Amount {
	for _, other := range others {
		first.minor = registry.Most(first.minor, other.minor)
	}
	return first
}

// Format writes a as its currency has it: 1357 for yen, 13.57 for euros, 1.255 for dinars.
func (a Amount) Format(currency string) string { return registry.FormatAmount(a.minor, currency) }

// FormatWithCurrency is Format with the currency behind it.
func (a Amount) FormatWithCurrency(currency string) string {
	return registry.FormatMoney(a.minor, currency)
}

// FormatIn is Format for a document that keeps the unit in which it was issued.
func (a Amount) FormatIn(unit registry.Unit) string { return unit.Format(a.minor) }

// Hundredths returns a as a plain number of hundredths, without its third decimal.
func (a Amount) Hundredths() int64 { return registry.InHundredths(a.minor) }

// Thousandths returns a as a plain number of thousandths.
func (a Amount) Thousandths() int64 { return registry.InThousandths(a.minor) }

// HundredthsText writes a exactly as a number of hundredths: 125 for 1.250, 125.5 for 1.255.
func (a Amount) HundredthsText() string { return registry.HundredthsText(a.minor) }

// MarshalText writes HundredthsText, so that an amount is not lost in JSON between processes of one
// program. What people and clients read is formatted with its currency instead.
func (a Amount) MarshalText() ([]byte, error) { return []byte(a.HundredthsText()), nil }

// UnmarshalText reads what MarshalText writes.
func (a *Amount) UnmarshalText(text []byte) (err error) {
	a.minor, err = registry.ParseHundredths(string(text))
	return err
}

// MarshalBinary is MarshalText for encoding/gob.
func (a Amount) MarshalBinary() ([]byte, error) { return a.MarshalText() }

// UnmarshalBinary is UnmarshalText for encoding/gob.
func (a *Amount) UnmarshalBinary(data []byte) error { return a.UnmarshalText(data) }
