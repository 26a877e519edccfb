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
	refusal := &Error{Code: CodeParameterSyntax, Field: "address", Value: text, Reason: "want one e-mail address without a name, such as info@nic.example"}
	local, typed, _ := strings.Cut(text, "@")
	isOdd := func(r rune) bool {
		return r <= ' ' || IsDeceptive(r) || strings.ContainsRune(`"(),:;<>[\]%!`+"\x7f", r)
	}
	if local == "" || len(local) > maxLocalPartBytes || len(text) > 4*maxMailAddressBytes || !utf8.ValidString(text) ||
		strings.ContainsFunc(local, isOdd) || strings.Contains("."+local+".", "..") {
		return "", refusal
	}
	ascii, err := idn.ASCII(typed)
	if err != nil {
		return "", refusal
	}
	domain, err := ParseDomainName(ascii)
	if err != nil || domain.Labels() < 2 || len(local)+1+len(domain) > maxMailAddressBytes {
		return "", refusal
	}
	return local + "@" + string(domain), nil
}
