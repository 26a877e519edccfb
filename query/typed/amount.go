package typed

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/text/currency"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy/document"
)

// Amount reads an amount of money in a currency, which may be "" for any with two decimals. It
// takes a decimal point or comma, groups of digits, and the currency's code or sign on either side.
// What a file of prices may have means the same here.
func Amount(text, code string) (money.Amount, error) {
	number := withoutCurrency(plain(text), code)
	minor, err := document.ParseAmount(number, code)
	if err == nil {
		return money.Of(minor), nil
	}
	digits, isNegative := strings.CutPrefix(number, "-")
	unit := registry.UnitOf(code)
	whole, isWhole := ungrouped(digits)
	fraction, isFraction := withDecimalPoint(digits)
	switch {
	case isWhole && isFraction && unit != registry.WholeAmounts:
		sign := strings.TrimSuffix(number, digits)
		return money.Amount{}, ambiguous(text, sign+whole, sign+shortDecimal(fraction, unit))
	case isWhole:
		minor, err = registry.ParseAmount(whole, code)
	case isFraction:
		minor, err = registry.ParseAmount(fraction, code)
	}
	if err != nil {
		decimals := [...]string{registry.Hundredths: "at most two decimals", registry.WholeAmounts: "no decimals", registry.Thousandths: "at most three decimals"}
		what := strings.TrimSuffix("amount of money in "+code, " in ")
		return money.Amount{}, unreadable(text, fmt.Sprintf("is no %s. Write one with %s, such as %s", what, decimals[unit], unit.Format(150000)))
	}
	if isNegative {
		return money.Of(minor).Neg(), nil
	}
	return money.Of(minor), nil
}

// currencyCode matches what may be the code of a currency, also of one that is newer than the library's list.
var currencyCode = regexp.MustCompile(`[A-Z]{3}`)

// CheckAmount refuses a text that is an amount in no currency. The refusal is that for the likely
// currency, which may be "".
func CheckAmount(text, likely string) error {
	_, refusal := Amount(text, likely)
	if refusal == nil {
		return nil
	}
	codes := currencyCode.FindAllString(strings.ToUpper(plain(text)), -1)
	for known := currency.Query(currency.Historical, currency.NonTender); known.Next(); {
		codes = append(codes, known.Unit().String())
	}
	for _, code := range codes {
		if _, err := Amount(text, code); err == nil {
			return nil
		}
	}
	return refusal
}

// shortDecimal cuts a number with three decimals to those of the unit.
func shortDecimal(number string, unit registry.Unit) string {
	return number[:len(number)-registry.Thousandths.Decimals()+unit.Decimals()]
}

// withoutCurrency leaves the number of an amount, with a minus if it is negative.
func withoutCurrency(text, code string) string {
	signs := []string{code}
	if unit, err := currency.ParseISO(code); err == nil {
		signs = append(signs, fmt.Sprint(currency.Symbol(unit)), fmt.Sprint(currency.NarrowSymbol(unit)))
	}
	minus := ""
	if rest, isNegative := strings.CutPrefix(text, "-"); isNegative {
		minus = "-"
		text = rest
	} else {
		text = strings.TrimPrefix(text, "+")
	}
	text = strings.ToUpper(strings.TrimSpace(text))
	for _, sign := range signs {
		if rest, found := cutSign(text, strings.ToUpper(sign)); found && sign != "" {
			text = strings.TrimSpace(rest)
			break
		}
	}
	for _, noCents := range []string{",-", ".-", ",--", ".--"} {
		if whole, found := strings.CutSuffix(text, noCents); found {
			return minus + whole + noCents[:1] + "00"
		}
	}
	return minus + text
}

// cutSign removes a currency's sign from either end. One of letters may end with a full stop.
func cutSign(text, sign string) (rest string, found bool) {
	if rest, found = strings.CutPrefix(text, sign+". "); found {
		return rest, true
	}
	if rest, found = strings.CutPrefix(text, sign); found {
		return rest, true
	}
	return strings.CutSuffix(strings.TrimSuffix(text, "."), sign)
}

// grouped matches a whole number in groups of three, or in the groups of India.
var grouped = regexp.MustCompile(`^(?:[1-9]\d{0,2}(?:(?:,\d{3})+|(?:\.\d{3})+|(?: \d{3})+|(?:'\d{3})+)|[1-9]\d?(?:,\d\d)+,\d{3})$`)

// ungrouped returns the digits of a whole number.
func ungrouped(number string) (digits string, isWhole bool) {
	return strings.NewReplacer(",", "", ".", "", " ", "", "'", "").Replace(number), isDigits(number) || grouped.MatchString(number)
}

// withDecimalPoint reads the last point or comma as the decimal mark.
func withDecimalPoint(number string) (decimal string, isDecimal bool) {
	mark := strings.LastIndexAny(number, ".,")
	if mark < 0 {
		return "", false
	}
	whole, isWhole := ungrouped(number[:mark])
	return whole + "." + number[mark+1:], isWhole && isDigits(number[mark+1:]) && strings.IndexByte(number, number[mark]) == mark
}

// Percent reads a percentage, with or without its sign, as hundredths of a percent.
func Percent(text string) (int64, error) {
	number := strings.TrimSpace(strings.Trim(plain(text), "%"))
	hundredths, err := registry.ParsePercent(strings.Replace(number, ",", ".", 1))
	if err != nil || hundredths < 0 {
		return 0, unreadable(text, "is no percentage. Write one with at most two decimals, such as 21 or 8.25")
	}
	return hundredths, nil
}

// Rate returns a rate of exchange with a decimal point. A comma before three digits could also
// separate thousands.
func Rate(text string) (string, error) {
	number := plain(text)
	whole, isWhole := ungrouped(number)
	decimal, isDecimal := withDecimalPoint(number)
	switch {
	case isWhole && isDecimal && strings.Contains(number, ","):
		return "", ambiguous(text, whole, decimal)
	case isDecimal:
		return decimal, nil
	case isWhole:
		return whole, nil
	}
	return "", unreadable(text, "is no rate. Write one such as 0.9213")
}

// Share reads the amount in a text such as "shop.example = 24,20", and returns the text with that
// amount in its strict form. The = may be left out between two words.
func Share(text, code string) (string, error) {
	payer, written, found := strings.Cut(text, "=")
	if words := strings.Fields(text); !found && len(words) == 2 {
		payer = words[0]
		written = words[1]
	} else if !found {
		return "", unreadable(text, "is no share. Write a reference, a domain name or a registrar, then = and its amount, such as bakery.example=24.20")
	}
	amount, err := Amount(written, code)
	return Trim(payer) + " = " + amount.Format(code), err
}

// Number reads a whole number from 0 to most, which may have groups. It may be followed by its unit,
// such as "day" or "%", also in the plural.
func Number(text, unit string, most uint64) (uint64, error) {
	written := strings.ToLower(plain(text))
	if unit != "" {
		written = strings.TrimSpace(strings.TrimSuffix(strings.TrimSuffix(written, unit+"s"), unit))
	}
	digits, isWhole := ungrouped(written)
	number, err := strconv.ParseUint(digits, 10, 64)
	switch {
	case !isWhole:
		return 0, unreadable(text, fmt.Sprintf("is no whole number. Write one in digits, such as %d", min(most, 2)))
	case err != nil || number > most:
		return 0, unreadable(text, fmt.Sprintf("is too much. The most is %d", most))
	}
	return number, nil
}

// bankCode matches a BIC (ISO 9362).
var bankCode = regexp.MustCompile(`^[A-Z]{6}[A-Z0-9]{2}(?:[A-Z0-9]{3})?$`)

// BankAccount reads an IBAN or another account number, which may be in groups and may be followed
// by the code of its bank.
func BankAccount(text string) (number, bank string, err error) {
	words := strings.Fields(strings.TrimPrefix(strings.TrimPrefix(strings.ToUpper(plain(text)), "IBAN:"), "IBAN "))
	number = strings.Join(words, "")
	if last := len(words) - 1; last > 0 && (bankCode.MatchString(words[last]) || (last == 1 && registry.Mod97(number) != 1)) {
		number = strings.Join(words[:last], "")
		bank = words[last]
	}
	if number == "" || registry.IsMistypedIBAN(number) {
		return "", "", unreadable(text, "is no IBAN: its check digits do not fit. Compare it with a statement; an IBAN looks like NL91 ABNA 0417 1643 00")
	}
	return number, bank, nil
}
