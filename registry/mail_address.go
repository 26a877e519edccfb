package registry

import (
	"strings"
	"unicode/utf8"

	"cadastre/registry/idn"
)

// The longest local part and address (RFC 5321 section 4.5.3.1).
const maxLocalPartBytes, maxMailAddressBytes = 64, 254

// ParseMailAddress returns a single address as SMTP takes it, with A-labels in its domain. The local
// part may be UTF-8 (RFC 6531). Quoted local parts, address literals, and the source routes that
// some relays read into "%" and "!" are refused.
func ParseMailAddress(text string) (string, error) {
	refusal := func(reason string) (string, error) {
		return "", &Error{Code: CodeParameterSyntax, Field: "address", Value: text, Reason: reason}
	}
	local, typed, hasAt := strings.Cut(text, "@")
	isOdd := func(r rune) bool {
		return r <= ' ' || IsDeceptive(r) || strings.ContainsRune(`"(),:;<>[\]`, r)
	}
	switch {
	case !hasAt || local == "" || len(text) > 4*maxMailAddressBytes || !utf8.ValidString(text):
		return refusal("want one e-mail address without a name, such as info@nic.example")
	case strings.ContainsFunc(local, isOdd):
		return refusal(`want one e-mail address without a name, and with no space and none of "(),:;<>[\] before the @ (RFC 5322 section 3.2.3)`)
	case strings.ContainsAny(local, "%!"):
		return refusal("the part before the @ must not have % or !, because mail relays take them for a route to another address")
	case len(local) > maxLocalPartBytes:
		return refusal("the part before the @ has at most 64 octets (RFC 5321 section 4.5.3.1.1)")
	case strings.Contains("."+local+".", ".."):
		return refusal("the part before the @ has dots only between other characters (RFC 5322 section 3.2.3)")
	}
	ascii, notIDN := idn.ASCII(typed)
	domain, err := ParseDomainName(ascii)
	switch {
	case notIDN != nil || err != nil || domain.Labels() < 2:
		return refusal("the part after the @ is not a fully qualified domain name")
	case len(local)+1+len(domain) > maxMailAddressBytes:
		return refusal("an e-mail address has at most 254 octets (RFC 5321 section 4.5.3.1.3)")
	}
	return local + "@" + string(domain), nil
}

// ParseTypedMailAddress is ParseMailAddress for one address as people paste it: with blanks around
// it, from a mailto link, or in angle brackets behind a name.
func ParseTypedMailAddress(text string) (string, error) {
	address := strings.TrimFunc(text, func(r rune) bool { return isBlank(r) || r == ',' || r == ';' })
	if name, rest, hasBracket := strings.Cut(address, "<"); hasBracket {
		// A name with an @ is the first address of a list, unless it repeats this one.
		if inner, isClosed := strings.CutSuffix(rest, ">"); isClosed && (!strings.Contains(name, "@") || strings.Trim(name, `"' `) == inner) {
			address = inner
		}
	}
	if scheme, rest, _ := strings.Cut(address, ":"); lowerASCII(scheme) == "mailto" {
		address = rest
	}
	if strings.ContainsFunc(address, isBlank) {
		const reason = "want one e-mail address without spaces or invisible characters, such as info@nic.example"
		return "", &Error{Code: CodeParameterSyntax, Field: "address", Value: text, Reason: reason}
	}
	return ParseMailAddress(address)
}
