package bankfile

import (
	"fmt"
	"strings"
	"time"

	"cadastre/registry/policy/document"
)

// parseAmount reads an amount with the signs and currency marks that banks put around it.
func parseAmount(text, currency string) (int64, error) {
	symbol := map[string]string{"EUR": "€", "USD": "$", "GBP": "£"}[currency]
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
		plain, sign = strings.Trim(plain, "+"), 1
	}
	minor, err := document.ParseAmount(plain, currency)
	if err != nil || minor < 0 || minor > maxMinor {
		return 0, fmt.Errorf("%.40q is no amount in %.10s with at most two decimals, such as 1500.00 or -1.500,00", text, currency)
	}
	return sign * minor, nil
}

// parseDay reads a date, and ignores a time behind it. Without an order, a date that ends with the
// year is read only if it has dots, which no country uses with the month first.
func parseDay(text, order string) (time.Time, error) {
	for _, layout := range []string{"2 Jan 2006", "2-Jan-2006", "2-Jan-06", "2 January 2006", "Jan 2, 2006", "January 2, 2006"} {
		if day, err := time.Parse(layout, text); err == nil {
			return day, nil
		}
	}
	date, _, _ := strings.Cut(strings.Replace(text, "T", " ", 1), " ")
	if order == "" && strings.Contains(date, ".") {
		order = "dmy"
	}
	date = strings.NewReplacer(".", "-", "/", "-").Replace(date)
	layouts := map[string][]string{"dmy": {"2-1-2006", "2-1-06"}, "mdy": {"1-2-2006", "1-2-06"}}[order]
	for _, layout := range append([]string{"2006-1-2", "20060102"}, layouts...) {
		if day, err := time.Parse(layout, date); err == nil {
			return day, nil
		}
	}
	if order == "" && strings.Count(date, "-") == 2 {
		return time.Time{}, fmt.Errorf("the date %.40q could have the day or the month first: give the order of dates, dmy or mdy", text)
	}
	return time.Time{}, fmt.Errorf("%.40q is no date such as 2027-03-31 or 31.03.2027; delete rows that are no payments, such as sums", text)
}

// parseStatus reports whether the bank has booked a row.
func parseStatus(word string) (bool, error) {
	switch strings.ToLower(word) {
	case "book", "booked", "posted", "completed", "settled", "cleared", "gebucht", "umsatz gebucht":
		return true, nil
	case "pdng", "pending", "info", "futr", "reserved", "vorgemerkt", "umsatz vorgemerkt":
		return false, nil
	default:
		return false, fmt.Errorf("the status %.40q is not known: want booked or pending", word)
	}
}
