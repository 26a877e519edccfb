package registry

import (
	"cmp"
	"strconv"
)

// An amount of money is an int64 that counts hundredths, whatever its currency is. The exception is
// an amount whose third decimal is not 0. It is encoded as thousandthsMark plus its thousandths,
// and negated if it is negative. So 1.250 is 125, and 1.255 is 7000000000000001255.
//
// Each amount thus carries its own scale and has one form, which is the same in memory, in the
// store and in the log. It may be copied, negated, tested for equality and compared with 0. All
// other arithmetic goes through the functions of this file and of Unit. Outside this package,
// convert it to a money.Amount instead.
const (
	thousandthsMark int64 = 7e18
	// maxThousandths is twice the most that ParseAmount reads. Larger sums have no third decimal.
	maxThousandths int64 = 2e18
)

// HasThirdDecimal reports whether an amount is no whole number of hundredths.
func HasThirdDecimal(minor int64) bool {
	size := max(minor, -minor)
	return size > thousandthsMark && size < thousandthsMark+maxThousandths && size%10 != 0
}

// splitAmount returns the whole hundredths and the third decimal, both with the sign of the amount.
func splitAmount(minor int64) (hundredths, third int64) {
	if !HasThirdDecimal(minor) {
		return minor, 0
	}
	thousandths := minor % thousandthsMark
	return thousandths / 10, thousandths % 10
}

// joinAmount returns the sum of any numbers of hundredths and thousandths.
func joinAmount(hundredths, thousandths int64) (minor int64) {
	hundredths = hundredths + thousandths/10
	thousandths = thousandths % 10
	if thousandths == 0 || hundredths >= maxThousandths/10 || hundredths <= -maxThousandths/10 {
		return hundredths
	}
	if thousandths += hundredths * 10; thousandths < 0 {
		return thousandths - thousandthsMark
	}
	return thousandths + thousandthsMark
}

// FromThousandths converts a plain number of thousandths to an amount.
func FromThousandths(thousandths int64) (minor int64) { return joinAmount(0, thousandths) }

// InThousandths returns an amount as a plain number of thousandths.
func InThousandths(minor int64) int64 {
	hundredths, third := splitAmount(minor)
	return hundredths*10 + third
}

// InHundredths returns an amount as a plain number of hundredths, without its third decimal.
func InHundredths(minor int64) int64 {
	hundredths, _ := splitAmount(minor)
	return hundredths
}

// HundredthsText writes an amount exactly as a number of hundredths: 125 for 1.250, 125.5 for 1.255.
func HundredthsText(minor int64) string {
	if !HasThirdDecimal(minor) {
		return strconv.FormatInt(minor, 10)
	}
	if minor < 0 {
		return "-" + HundredthsText(-minor)
	}
	hundredths, third := splitAmount(minor)
	return strconv.FormatInt(hundredths, 10) + "." + strconv.FormatInt(third, 10)
}

// ParseHundredths reads what HundredthsText writes.
func ParseHundredths(text string) (minor int64, err error) {
	point := len(text) - 2
	if point < 1 || text[point] != '.' {
		return strconv.ParseInt(text, 10, 64)
	}
	thousandths, err := strconv.ParseInt(text[:point]+text[point+1:], 10, 64)
	return FromThousandths(thousandths), err
}

// Sum adds amounts. To subtract one, negate it.
func Sum(amounts ...int64) (minor int64) {
	var hundredths, thousandths int64
	for _, amount := range amounts {
		whole, third := splitAmount(amount)
		hundredths = hundredths + whole
		thousandths = thousandths + third
	}
	return joinAmount(hundredths, thousandths)
}

// Times multiplies an amount by a plain number.
func Times(amount, factor int64) (minor int64) {
	hundredths, third := splitAmount(amount)
	return joinAmount(hundredths*factor, third*factor)
}

// CompareAmounts is cmp.Compare for amounts.
func CompareAmounts(a, b int64) int {
	aWhole, aThird := splitAmount(a)
	bWhole, bThird := splitAmount(b)
	return cmp.Or(cmp.Compare(aWhole, bWhole), cmp.Compare(aThird, bThird))
}

// IsLess reports whether amount a is less than b.
func IsLess(a, b int64) bool { return CompareAmounts(a, b) < 0 }

// IsMore reports whether amount a is more than b.
func IsMore(a, b int64) bool { return CompareAmounts(a, b) > 0 }

// IsBetween reports whether an amount is at least low and at most high.
func IsBetween(minor, low, high int64) bool { return !IsLess(minor, low) && !IsMore(minor, high) }

// Least is min for amounts.
func Least(first int64, others ...int64) (minor int64) {
	for _, other := range others {
		if IsLess(other, first) {
			first = other
		}
	}
	return first
}

// Most is max for amounts.
func Most(first int64, others ...int64) (minor int64) {
	for _, other := range others {
		if IsMore(other, first) {
			first = other
		}
	}
	return first
}
