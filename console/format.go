package console

import (
	"fmt"
	"html/template"
	"strings"

	"cadastre/internal/shellword"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/registry/money"
)

// templateFunctions returns the functions that all templates may call.
func templateFunctions(tz timeZone) template.FuncMap {
	return template.FuncMap{
		"day": tz.day, "minute": tz.minute, "time": tz.format, "zone": tz.name, "iso": formatISO,
		"join": strings.Join, "query": withQuery, "amount": formatAmount,
		"plain": tz.inPlainWords, "long": foldLong,
		"names":   listing.WithWrittenNames,
		"refusal": listing.RefusalWithWrittenNames,
		"count":   func(n any) string { return groupDigits(fmt.Sprint(n)) },
		"path": func(segments ...any) (path string) {
			for _, segment := range segments {
				path += pathTo(fmt.Sprint(segment))
			}
			return path
		},
	}
}

// formatAmount writes an amount as −4,114.00, with the decimals of its currency.
func formatAmount(amount money.Amount, currency string) string {
	return groupDigits(amount.Format(currency))
}

// shortAmount is formatAmount without decimals that are all zero. It then has spaces between its
// groups, because a comma could be taken for the decimal mark.
func shortAmount(amount money.Amount, currency string) string {
	if amount.Fits(registry.WholeAmounts) {
		return strings.ReplaceAll(groupDigits(amount.FormatIn(registry.WholeAmounts)), ",", "\u00a0")
	}
	return formatAmount(amount, currency)
}

// formatMoney is formatAmount with the currency behind it.
func formatMoney(amount money.Amount, currency string) string {
	return formatAmount(amount, currency) + " " + currency
}

type integer interface {
	~int | ~int32 | ~int64 | ~uint32 | ~uint64
}

// formatCount formats a number with thousands separators, such as 1,204.
func formatCount[N integer](n N) string { return groupDigits(fmt.Sprint(n)) }

// counted formats a number with the singular or the plural, such as "1 name" and "1,204 names".
func counted[N integer](n N, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return formatCount(n) + " " + many
}

func groupDigits(number string) string {
	if digits, isNegative := strings.CutPrefix(number, "-"); isNegative {
		return "−" + groupDigits(digits)
	}
	whole, _, _ := strings.Cut(number, ".")
	for at := len(whole) - 3; at > 0; at -= 3 {
		number = number[:at] + "," + number[at:]
	}
	return number
}

// commandLine formats a call of cadastre, with each argument quoted for a shell where needed.
func commandLine(arguments ...string) string {
	line := "cadastre"
	for _, argument := range arguments {
		line += " " + shellword.Quote(argument)
	}
	return line
}
