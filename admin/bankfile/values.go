package bankfile

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"cadastre/registry"
)

// parseAmount reads an amount with the signs and currency marks that banks put around it.
func parseAmount(text, currency, decimalMark string) (int64, error) {
	symbol := map[string]string{"EUR": "€", "USD": "$", "GBP": "£", "JPY": "¥", "KRW": "₩", "INR": "₹", "CZK": "Kč", "HUF": "Ft", "PLN": "zł"}[currency]
	plain := strings.ReplaceAll(text, "−", "-")
	for _, mark := range []string{currency, symbol} {
		plain = strings.TrimSpace(strings.Replace(plain, mark, "", 1))
	}
	sign := int64(-1)
	switch {
	case strings.HasPrefix(plain, "-"):
		plain = plain[1:]
	case strings.HasSuffix(plain, "-"):
		plain = plain[:len(plain)-1]
	case strings.HasPrefix(plain, "(") && strings.HasSuffix(plain, ")"):
		plain = plain[1 : len(plain)-1]
	default:
		plain = strings.Trim(plain, "+")
		sign = 1
	}
	plain = strings.TrimSpace(plain)
	var found []int64
	for _, mark := range [][2]string{{"point", "."}, {"comma", ","}} {
		if milli, isAmount := parseGrouped(plain, mark[1], currency); isAmount && (decimalMark == "" || decimalMark == mark[0]) {
			found = append(found, sign*milli)
		}
	}
	switch {
	case len(found) == 0:
		example := map[string]string{"point": "-1,500.00", "comma": "-1.500,00", "": "1500.00 or -1.500,00"}[decimalMark]
		return 0, fmt.Errorf("%.40q is no amount in %.10s with at most %s decimals, such as %s", text, currency, decimalsOf(currency), example)
	case decimalMark == "" && hasOneMarkBeforeThree(plain):
		return 0, fmt.Errorf("the amount %.40q could have decimals or thousands after its mark: give the decimal mark, point or comma", text)
	}
	return found[0], nil
}

// hasOneMarkBeforeThree reports whether a number has the form of 1.250. That is the only form whose
// value depends on whether the decimal mark is a point or a comma.
func hasOneMarkBeforeThree(text string) bool {
	at := strings.IndexAny(text, ".,")
	return at >= 1 && at <= 3 && at == len(text)-4 && text[0] != '0'
}

// parseGrouped reads a number with the given decimal mark, and perhaps another mark between groups
// of digits. It accepts the Indian form, whose groups before the last three digits have two digits.
func parseGrouped(text, mark, currency string) (milli int64, isAmount bool) {
	whole, fraction, _ := strings.Cut(text, mark)
	if at := strings.IndexAny(whole, ".,'’ \u00a0\u202f"); at >= 0 {
		separator, _ := utf8.DecodeRuneInString(whole[at:])
		groups := strings.Split(whole, string(separator))
		for i, group := range groups {
			if len(group) > 3 || (i == 0 && (group == "" || group[0] == '0')) || (i > 0 && len(group) < 2) || (i == len(groups)-1 && len(group) < 3) {
				return 0, false
			}
		}
		whole = strings.Join(groups, "")
	}
	return parsePlain(whole+"."+fraction, currency)
}

// parsePlain reads digits with a decimal point. Zeros may pad them at either end.
func parsePlain(text, currency string) (milli int64, isAmount bool) {
	whole, fraction, _ := strings.Cut(text, ".")
	if whole+fraction == "" || strings.Trim(whole+fraction, "0123456789") != "" {
		return 0, false
	}
	plain := cmp.Or(strings.TrimLeft(whole, "0"), "0") + "." + strings.TrimRight(fraction, "0")
	minor, err := registry.ParseAmount(strings.TrimSuffix(plain, "."), currency)
	milli = registry.InThousandths(minor)
	return milli, err == nil && milli <= maxMilli
}

// decimalsOf says in a word how many decimals are read.
func decimalsOf(currency string) string {
	if registry.UnitOf(currency).Decimals() == 3 {
		return "three"
	}
	return "two"
}

// numericDate matches three numbers, the mark after the first and a final dot, such as 2026. 11. 23. or 2026年11月23日.
var numericDate = regexp.MustCompile(`^(\d{1,4})\p{Zs}*([./年년-])\p{Zs}*(\d{1,2})\p{Zs}*[./月월-]\p{Zs}*(\d{1,4})(\.?)(?:$|[\p{Zs}T,日일rг])`)

// parseDay reads a date, and ignores a time after it. If order is empty, a numeric date that ends
// with the year is read only if it has dots, because no country writes dots with the month first.
func parseDay(text, order string) (time.Time, error) {
	for _, layout := range []string{"2 Jan 2006", "2-Jan-2006", "2-Jan-06", "2 January 2006", "Jan 2, 2006", "January 2, 2006"} {
		if day, err := time.Parse(layout, text); err == nil {
			return day, nil
		}
	}
	date, _, _ := strings.Cut(strings.Replace(text, "T", " ", 1), " ")
	if parts := numericDate.FindStringSubmatch(text); parts != nil {
		date = parts[1] + "-" + parts[3] + "-" + parts[4]
		// Hungary ends a date with a dot, and puts even a short year first.
		if order == "" && parts[2] == "." && (len(parts[4]) == 4 || parts[5] == "") {
			order = "dmy"
		}
		if parts[2] == "." && len(parts[1]) <= 2 && len(parts[4]) <= 2 && order == "" {
			return time.Time{}, fmt.Errorf("the date %.40q could have the day or the year first: export years with four digits, or give the order dmy", text)
		}
	}
	layouts := map[string][]string{"dmy": {"2-1-2006", "2-1-06"}, "mdy": {"1-2-2006", "1-2-06"}}[order]
	for _, layout := range append([]string{"2006-1-2", "20060102"}, layouts...) {
		if day, err := time.Parse(layout, date); err == nil {
			return day, nil
		}
	}
	if order == "" && strings.Count(date, "-") == 2 {
		return time.Time{}, dateOrderError(fmt.Sprintf("the date %.40q could have the day or the month first: give the order of dates, dmy or mdy", text))
	}
	return time.Time{}, fmt.Errorf("%.40q is no date such as 2027-03-31 or 31.03.2027; delete rows that are no payments, such as sums", text)
}

// isRounded reports whether the text is a long number as a spreadsheet shortens it, such as 1.23457E+15.
func isRounded(text string) bool {
	mantissa, exponent, found := strings.Cut(text, "E+")
	return found && mantissa != "" && len(exponent) == 2 && strings.Trim(mantissa+exponent, "0123456789.,") == ""
}

// parseStatus reports whether the bank has booked a row.
func parseStatus(word string) (bool, error) {
	switch strings.ToLower(word) {
	case "book", "booked", "posted", "completed", "settled", "cleared", "gebucht", "umsatz gebucht":
		return true, nil
	case "pdng", "pending", "info", "futr", "reserved", "vorgemerkt", "umsatz vorgemerkt":
		return false, nil
	default:
		return false, fmt.Errorf("the status %.40q is not known: want booked or pending, or remove the row if it has moved no money", word)
	}
}

// dateOrderError refuses a date that can be read only if the order of dates is given.
type dateOrderError string

func (e dateOrderError) Error() string { return string(e) }
