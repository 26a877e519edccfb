package registry

import (
	"math/bits"
	"strconv"
	"strings"
)

// Money is an amount in a currency.
//
// Amounts are counted in hundredths whatever their currency is, here and in every field whose name
// ends in Minor. The Unit of the currency says how they are read, rounded and written.
type Money struct {
	MinorUnits int64
	Currency   string // ISO 4217 code
}

// Unit is the smallest part of a currency. Stored.
type Unit uint8

// The units.
const (
	// Hundredths is the unit of most currencies, and that of all before LevelCurrencyUnits.
	Hundredths Unit = 0
	// WholeAmounts is that of the currencies without decimals, such as the yen.
	WholeAmounts Unit = 1
	// Thousandths is that of the currencies with three decimals, such as the Kuwaiti dinar. Their
	// last decimal is always 0, because EN 16931 allows only two in the amounts of an invoice.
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

// Step returns the smallest amount that is charged.
func (u Unit) Step() int64 {
	if u == WholeAmounts {
		return 100
	}
	return 1
}

// Check refuses an amount that is finer than the unit.
func (u Unit) Check(field string, minor int64) error {
	if minor%u.Step() != 0 {
		return &Error{Code: CodeParameterPolicy, Field: field, Value: u.Format(minor), Reason: "this currency has no decimals; give a whole amount"}
	}
	return nil
}

// Share returns minor × numerator ÷ denominator, rounded once to the unit, with halves away from
// zero. The numerator is not negative and the denominator is positive. The caller's bounds must keep
// the result within an int64; the product need not be.
func (u Unit) Share(minor, numerator, denominator int64) int64 {
	if minor < 0 {
		return -u.Share(-minor, numerator, denominator)
	}
	divisor := uint64(denominator * u.Step())
	high, low := bits.Mul64(uint64(minor), uint64(numerator))
	steps, rest := bits.Div64(high%divisor, low, divisor)
	if rest >= divisor-rest {
		steps++
	}
	return int64(steps) * u.Step()
}

// Format writes an amount with the decimals of the unit. A fraction of a currency that has none, as
// earlier releases could store it, is written with two decimals, so that no value is hidden.
func (u Unit) Format(minor int64) string {
	var room [24]byte
	b := room[:0]
	if minor < 0 {
		b, minor = append(b, '-'), -minor
	}
	b = strconv.AppendInt(b, minor/100, 10)
	if u != WholeAmounts || minor%100 != 0 {
		b = append(b, '.', byte('0'+minor/10%10), byte('0'+minor%10))
	}
	if u == Thousandths {
		b = append(b, '0')
	}
	return string(b)
}

// FormatAmount writes an amount as its currency has it: 1357 for yen, 13.57 for euros, 1.250 for dinars.
func FormatAmount(minor int64, currency string) string { return UnitOf(currency).Format(minor) }

// FormatThousandths is FormatAmount for an amount as a bank has it, which can have a third decimal.
func FormatThousandths(thousandths int64, currency string) string {
	if thousandths%10 == 0 {
		return FormatAmount(thousandths/10, currency)
	}
	text := Hundredths.Format(max(thousandths, -thousandths)/10) + strconv.FormatInt(max(thousandths, -thousandths)%10, 10)
	if thousandths < 0 {
		return "-" + text
	}
	return text
}

// FormatMoney is FormatAmount with the currency behind it.
func FormatMoney(minor int64, currency string) string {
	return FormatAmount(minor, currency) + " " + currency
}

// ParseAmount reads a decimal amount such as "10.00", "10" or "-3.5". It reads all that FormatAmount
// writes, and so also an old fraction of a yen. The state machine refuses new ones.
func ParseAmount(text, currency string) (int64, error) {
	thousandths, err := ParseThousandths(text, currency)
	if err == nil && thousandths%10 != 0 {
		return 0, &Error{Code: CodeParameterPolicy, Field: "amount", Value: text,
			Reason: "amounts in " + currency + " go in steps of 0.010, because an electronic invoice (EN 16931) has at most two decimals"}
	}
	return thousandths / 10, err
}

// ParseThousandths reads an amount exactly, as thousandths of its currency.
func ParseThousandths(text, currency string) (int64, error) {
	unit := UnitOf(currency)
	value, isNumber := parseDecimal(text, max(2, unit.Decimals()))
	if !isNumber {
		form := [...]string{Hundredths: "with at most two decimals", WholeAmounts: "without decimals", Thousandths: "with at most three decimals"}[unit]
		return 0, &Error{Code: CodeParameterSyntax, Field: "amount", Value: text, Reason: "an amount is digits " + form}
	}
	return value, nil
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
