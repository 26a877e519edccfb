package cli

import (
	"cmp"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"cadastre/query/typed"
	"cadastre/registry"
)

// ParseName returns the canonical form of a domain or host name that somebody typed, also as a URL:
// labels that are not ASCII become A-labels. No preview follows, so it keeps "www.", and refuses
// a path that could be meant as more names.
func ParseName(text string) (string, error) {
	name, err := typed.SoleName(text)
	if err != nil && !typed.IsAmbiguous(err) {
		name, err = registry.ParseTypedName(text) // its refusal names the rule
	}
	return string(name), err
}

// ParseAmount is typed.Amount for the fields of commands.
func ParseAmount(text, currency string) (minor int64, err error) {
	amount, err := typed.Amount(text, currency)
	return amount.Minor(), err
}

// ParseDay reads the day that a flag gives.
func ParseDay(flag, text string) (time.Time, error) {
	day, err := typed.Day(text)
	if err != nil {
		return day, &UsageError{fmt.Sprintf("--%s: %v", flag, err)}
	}
	return day, nil
}

// ParseKey is ParseName for an argument that may also be the id of a contact, which is ASCII.
func ParseKey(text string) (string, error) {
	for i := range len(text) {
		if text[i] >= utf8.RuneSelf {
			return ParseName(text)
		}
	}
	return text, nil
}

// ParseMailAddress replaces the e-mail address of a flag by its canonical form, unless it is empty.
func ParseMailAddress(flag string, value *string) error {
	if *value == "" {
		return nil
	}
	address, err := registry.ParseTypedMailAddress(*value)
	if err != nil {
		return &UsageError{fmt.Sprintf("--%s: %v", flag, err)}
	}
	*value = address
	return nil
}

// ParseSpan reads a span such as 45d, 1y or 1d12h, and returns a function that adds the span to a
// time.
func ParseSpan(s string) (func(time.Time) time.Time, error) {
	parts := regexp.MustCompile(`^(?:(\d{1,3})y)?(?:(\d{1,6})d)?((?:\d{1,9}[hms])*)$`).FindStringSubmatch(s)
	if s == "" || parts == nil {
		return nil, &UsageError{fmt.Sprintf("%q is not a span such as 45d, 1y, 1d12h or 90s", s)}
	}
	years, _ := strconv.Atoi(cmp.Or(parts[1], "0")) // digits only
	days, _ := strconv.Atoi(cmp.Or(parts[2], "0"))  // digits only
	rest, err := time.ParseDuration(cmp.Or(parts[3], "0s"))
	if err != nil {
		return nil, &UsageError{fmt.Sprintf("%q is not a span such as 45d, 1y, 1d12h or 90s", s)}
	}
	return func(t time.Time) time.Time { return t.AddDate(years, 0, days).Add(rest) }, nil
}

// ParseRole reads the role of a node: voter or replica.
func ParseRole(s string) (registry.NodeRole, error) {
	for _, role := range []registry.NodeRole{registry.RoleVoter, registry.RoleReplica} {
		if s == role.String() {
			return role, nil
		}
	}
	return 0, &UsageError{fmt.Sprintf("--role %s: want voter or replica", s)}
}

// DSFormat is how the flags write a DS record: as zone files do.
const DSFormat = "'KEYTAG ALGORITHM DIGESTTYPE DIGEST'"

// ParseDS parses DS records as zone files or providers show them. name is their domain, or empty if they
// are for many domains.
func ParseDS(flag, name string, values []string) ([]registry.DelegationSigner, error) {
	domain, _ := registry.ParseTypedName(name) // An invalid name is refused by the command itself.
	records, err := typed.DS(domain, values...)
	if refused, isRefused := errors.AsType[*registry.Error](err); isRefused {
		reason := refused.Reason
		if refused.Code == registry.CodeParameterSyntax {
			reason = "want " + DSFormat + ", such as '12345 13 2 49FD46E6…'"
		}
		return nil, &UsageError{fmt.Sprintf("--%s %q: %s", flag, refused.Value, reason)}
	}
	return records, err
}

// RandomID returns the unique part of an object identifier.
func RandomID() string {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails: crypto/rand ends the process instead
	return strings.ToUpper(hex.EncodeToString(b[:]))
}
