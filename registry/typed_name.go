package registry

import (
	"strings"

	"cadastre/registry/idn"
	"cadastre/registry/idn/unicode15"
)

// isBlank reports whether a character shows nothing. Such characters come along when people copy a
// value from a page, a mail or an address book.
func isBlank(r rune) bool {
	return unicode15.IsSpace(r) || (IsDeceptive(r) && r > 0x9f) || r == '\u200b' || r == '\u2060' || r == '\ufeff'
}

// ParseTypedName returns the canonical form of a domain name as people type and paste it: in any case
// and script, with or without a final dot, and with blanks around it. The error is a *Error of code
// CodeParameterSyntax.
func ParseTypedName(text string) (DomainName, error) {
	ascii, err := idn.ASCII(strings.TrimFunc(text, isBlank))
	if err != nil {
		return "", nameError(text, err.Error())
	}
	return ParseDomainName(ascii)
}

// CheckHostName refuses a name that no name server can have. The error is a *Error of code
// CodeParameterSyntax about the field.
func CheckHostName(field string, name DomainName) error {
	refusal := func(reason string) error {
		return &Error{Code: CodeParameterSyntax, Field: field, Value: string(name), Reason: reason}
	}
	switch last := name[strings.LastIndexByte(string(name), '.')+1:]; {
	case strings.Trim(string(last), "0123456789") == "":
		return refusal("the last label of a host name must not be a number (RFC 1123 section 2.1)")
	case last == name:
		return refusal("a name server needs its full name with at least two labels, such as ns1.host.example")
	}
	return nil
}
