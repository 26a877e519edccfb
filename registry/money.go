package registry

import (
	"math/bits"
	"strconv"
	"strings"
)

// In every field whose name ends in Minor, an amount counts hundredths unless it HasThirdDecimal.
// Calculate with Sum, Times and CompareAmounts, or convert it with InThousandths. The Unit of the
// currency says how amounts are read, rounded and written.

// Unit is the smallest part of a currency. Stored.
type Unit uint8

// The units.
const (
	// Hundredths is the unit of most currencies, and that of all before LevelCurrencyUnits.
	Hundredths Unit = 0
	// WholeAmounts is that of the currencies without decimals, such as the yen.
	WholeAmounts Unit = 1
	// Thousandths is that of the currencies with three decimals, such as the Kuwaiti dinar.
	Thousandths Unit = 2
)

// UnitAt returns the unit to which the rules of a feature level round a currency.
func UnitAt(level uint32, currency string) Unit {
	if level < LevelCurrencyUnits {
		return Hundredths
	}
	return UnitOf(currency)
}

// Decimals returns the number of decimals that amounts are written with.
func (u Unit) Decimals() int {
	switch u {
	case WholeAmounts:
		return 0
	case Thousandths:
		return 3
	default:
		return 2
	}
}

// Cut returns an amount without what is finer than the unit.
func (u Unit) Cut(amount int64) (minor int64) {
	switch u {
	case Thousandths:
		return amount
	case WholeAmounts:
		return InHundredths(amount) / 100 * 100
	default:
		return InHundredths(amount)
	}
}

// Holds reports whether an amount is no finer than the unit.
func (u Unit) Holds(minor int64) bool { return u.Cut(minor) == minor }

// Check refuses an amount that is finer than the unit.
func (u Unit) Check(field string, minor int64) error {
	if u.Holds(minor) {
		return nil
	}
	reason := "this currency has two decimals; leave out the third"
	if u == WholeAmounts {
		reason = "this currency has no decimals; give a whole amount"
	}
	return &Error{Code: CodeParameterPolicy, Field: field, Value: u.Format(minor), Reason: reason}
}

// Share returns amount × numerator ÷ denominator, rounded once to the unit, with halves away from
// zero. The numerator is not negative and the denominator is positive; both are plain numbers or both
// are amounts. The caller's bounds must keep the result within an int64; the product need not be.
func (u Unit) Share(amountMinor, numerator, denominator int64) (minor int64) {
	return u.share(amountMinor, numerator, denominator, true)
}

// ShareDown is Share, but rounds towards zero.
func (u Unit) ShareDown(amountMinor, numerator, denominator int64) (minor int64) {
	return u.share(amountMinor, numerator, denominator, false)
}

func (u Unit) share(minor, numerator, denominator int64, toNearest bool) int64 {
	if HasThirdDecimal(numerator) || HasThirdDecimal(denominator) {
		numerator, denominator = InThousandths(numerator), InThousandths(denominator)
	}
	// The exact result is hundredths + (third + rest ÷ divisor) ÷ 10.
	whole, digit := splitAmount(max(minor, -minor))
	divisor := uint64(denominator)
	high, low := bits.Mul64(uint64(whole), uint64(numerator))
	hundredths, rest := bits.Div64(high%divisor, low, divisor)
	rest = rest*10 + uint64(digit*numerator)
	third, rest := rest/divisor, rest%divisor
	switch { // add half of the unit
	case !toNearest:
	case u == WholeAmounts:
		third += 500
	case u == Hundredths:
		third += 5
	case rest >= divisor-rest:
		third++
	}
	size := u.Cut(joinAmount(int64(hundredths), int64(third)))
	if minor < 0 {
		return -size
	}
	return size
}

// Format writes an amount with the decimals of the unit. A fraction of a currency that has none, as
// earlier releases could store it, is written with two decimals, so that no value is hidden.
func (u Unit) Format(minor int64) string {
	var room [24]byte
	b := room[:0]
	if minor < 0 {
		b, minor = append(b, '-'), -minor
	}
	minor, third := splitAmount(minor)
	b = strconv.AppendInt(b, minor/100, 10)
	if u != WholeAmounts || minor%100 != 0 || third != 0 {
		b = append(b, '.', byte('0'+minor/10%10), byte('0'+minor%10))
	}
	if u == Thousandths || third != 0 {
		b = append(b, byte('0'+third))
	}
	return string(b)
}

// FormatAmount writes an amount as its currency has it: 1357 for yen, 13.57 for euros, 1.255 for dinars.
func FormatAmount(minor int64, currency string) string { return UnitOf(currency).Format(minor) }

// FormatMoney is FormatAmount with the currency behind it.
func FormatMoney(minor int64, currency string) string {
	return FormatAmount(minor, currency) + " " + currency
}

// ParseAmount reads a decimal amount such as "10.00", "10" or "-3.5". It reads all that FormatAmount
// writes, and so also an old fraction of a yen. The state machine refuses new ones.
func ParseAmount(text, currency string) (minor int64, err error) {
	unit := UnitOf(currency)
	value, isNumber := parseDecimal(text, max(2, unit.Decimals()))
	if !isNumber {
		form := [...]string{Hundredths: "with at most two decimals", WholeAmounts: "without decimals", Thousandths: "with at most three decimals"}[unit]
		return 0, &Error{Code: CodeParameterSyntax, Field: "amount", Value: text, Reason: "an amount is digits " + form}
	}
	return FromThousandths(value), nil
}

// FormatPercent writes hundredths of a percent, such as a rate of tax, with two decimals.
func FormatPercent(hundredths int64) string { return FormatMinorUnits(hundredths) }

// ParsePercent reads a percentage as hundredths of a percent.
func ParsePercent(text string) (int64, error) {
	value, err := ParseMinorUnits(text)
	if err != nil {
		return 0, &Error{Code: CodeParameterSyntax, Field: "rate", Value: text, Reason: "a percentage is digits with at most two decimals"}
	}
	return value, nil
}

// FormatMinorUnits writes hundredths with two decimals. For money, use FormatAmount.
func FormatMinorUnits(minor int64) string { return Hundredths.Format(minor) }

// ParseMinorUnits reads a number with at most two decimals as hundredths. For money, use ParseAmount.
func ParseMinorUnits(s string) (int64, error) { return ParseAmount(s, "") }

// parseDecimal reads a number with at most so many decimals, of up to three, as thousandths.
func parseDecimal(text string, decimals int) (int64, bool) {
	digits, isNegative := strings.CutPrefix(text, "-")
	whole, fraction, _ := strings.Cut(digits, ".")
	if whole == "" || len(whole) > 15 || len(fraction) > decimals {
		return 0, false
	}
	value, err := strconv.ParseUint(whole+(fraction + "000")[:3], 10, 62)
	if isNegative {
		return -int64(value), err == nil
	}
	return int64(value), err == nil
}
