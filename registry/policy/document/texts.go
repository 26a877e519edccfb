package document

import (
	"errors"
	"fmt"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/policy"
)

// ParseLabel returns the label under the TLD that an operator means by text, which may be the label
// or the whole name.
func ParseLabel(text string, tld registry.DomainName) (string, error) {
	name, err := registry.ParseTypedName(text)
	if err != nil {
		return "", err
	}
	label := strings.TrimSuffix(string(name), "."+string(tld))
	return label, policy.CheckLabel(label)
}

// ParseReservedLabel is ParseLabel for reserved labels, which may also be patterns.
func ParseReservedLabel(text string, tld registry.DomainName) (string, error) {
	if !registry.IsLabelPattern(text) {
		return ParseLabel(text, tld)
	}
	pattern := strings.TrimSuffix(unicode15.Lower(strings.TrimSpace(text)), "."+string(tld))
	return pattern, policy.CheckReservedLabel(pattern)
}

// ParseAmount reads an amount of money as people and spreadsheets write it: 1500, 1500.00, 1.500,00
// or 1 500,00. If three digits follow the last point or comma, it could be a decimal mark or a
// thousands separator, and the amount is refused. In a currency with three decimals, a point is the
// decimal mark.
func ParseAmount(text, currency string) (int64, error) {
	plain := strings.TrimSpace(text)
	unit := registry.UnitOf(currency)
	if mark := strings.LastIndexAny(plain, ".,"); mark >= 0 && (len(plain)-mark-1 <= 2 || (unit == registry.Thousandths && plain[mark] == '.')) {
		whole, isGrouped := withoutGroups(plain[:mark], plain[mark])
		if isGrouped {
			plain = whole + "." + plain[mark+1:]
		}
	} else if whole, isGrouped := withoutGroups(plain, '.'); mark < 0 && isGrouped {
		plain = whole
	}
	minor, err := registry.ParseAmount(plain, currency)
	if refused, is := errors.AsType[*registry.Error](err); is {
		if unit == registry.Thousandths && strings.Contains(plain, ",") {
			refused.Reason = "write the decimals after a point, since a comma may also separate thousands"
		}
		return 0, fmt.Errorf("%q is no amount of money such as %s: %s", text, unit.Format(150000), refused.Reason)
	}
	return minor, err
}

// withoutGroups removes the thousands separators from a whole number. It reports false if they do
// not divide the digits into groups of three. The character decimal is never taken for a separator.
func withoutGroups(number string, decimal byte) (string, bool) {
	for _, mark := range []string{",", ".", " ", "\u00a0", "\u202f", "'", "’"} {
		groups := strings.Split(strings.TrimPrefix(number, "-"), mark)
		if len(groups) == 1 || mark == string(decimal) {
			continue
		}
		for i, group := range groups {
			if len(group) > 3 || (i > 0 && len(group) < 3) {
				return "", false
			}
		}
		return strings.ReplaceAll(number, mark, ""), true
	}
	return number, true
}
