package registry

import (
	"slices"
	"strings"
)

// ContactKind tells whether a contact is a natural person or an organisation. It is empty where the
// registrar has not said; such a contact is protected like a person.
type ContactKind string

// The kinds of contacts.
const (
	ContactPerson       ContactKind = "person"
	ContactOrganisation ContactKind = "organisation"
)

// Check refuses a kind that is neither empty nor known. The error leaves out the value, which may be
// an identity number in the wrong place.
func (k ContactKind) Check() error {
	if k == "" || k == ContactPerson || k == ContactOrganisation {
		return nil
	}
	return &Error{Code: CodeParameterSyntax, Field: "kind", Reason: "the kind of a contact is person or organisation"}
}

// IdentityNumber is the number under which a country knows a person or an organisation. The zero
// value is none. Unless the contact is an organisation, it must never be public or logged.
type IdentityNumber struct {
	// Type is one of IdentityTypes.
	Type string
	// Country is the ISO 3166-1 alpha-2 code of the country that issued the number.
	Country string
	// Number is as the registrar wrote it.
	Number string
}

// MaxIdentityNumberLength is about twice the length of the longest numbers in use.
const MaxIdentityNumberLength = 64

// identitySeparators may stand between the characters of a number, and do not change it.
const identitySeparators = " .-/+"

// IdentityTypes returns the types of identity numbers: a personal number or identity card, a
// passport, an entry in a register of companies or associations, a tax or VAT number, any other.
func IdentityTypes() []string { return []string{"national", "passport", "company", "tax", "other"} }

// IsZero reports whether there is no number.
func (n IdentityNumber) IsZero() bool { return n == IdentityNumber{} }

// String returns TYPE:COUNTRY:NUMBER, and "" for none.
func (n IdentityNumber) String() string {
	if n.IsZero() {
		return ""
	}
	return n.Type + ":" + n.Country + ":" + n.Number
}

// ParseIdentityNumber is the inverse of String. It takes the country in either case.
func ParseIdentityNumber(text string) (IdentityNumber, error) {
	if text == "" {
		return IdentityNumber{}, nil
	}
	parts := strings.SplitN(text, ":", 3)
	if len(parts) != 3 || parts[2] == "" {
		return IdentityNumber{}, &Error{
			Code: CodeParameterSyntax, Field: "identity", Reason: "write an identity number as TYPE:COUNTRY:NUMBER, such as company:CH:CHE-123.456.789",
		}
	}
	n := IdentityNumber{Type: parts[0], Country: strings.Map(toCapital, parts[1]), Number: parts[2]}
	return n, n.Check()
}

func toCapital(c rune) rune {
	if c >= 'a' && c <= 'z' {
		return c - 'a' + 'A'
	}
	return c
}

// Key returns a text that is the same for all spellings of a number, and "" for the zero value.
func (n IdentityNumber) Key() string {
	if n.IsZero() {
		return ""
	}
	return n.Country + ":" + n.Type + ":" + n.significant()
}

// significant returns the number in capitals and without separators.
func (n IdentityNumber) significant() string {
	return strings.Map(func(c rune) rune {
		if strings.ContainsRune(identitySeparators, c) {
			return -1
		}
		return toCapital(c)
	}, n.Number)
}

// Check refuses a number that is neither zero nor complete. The error never holds the number.
func (n IdentityNumber) Check() error {
	bad := func(reason string) error {
		return &Error{Code: CodeParameterSyntax, Field: "identity", Reason: reason}
	}
	switch characters := n.significant(); {
	case n.IsZero():
		return nil
	case !slices.Contains(IdentityTypes(), n.Type):
		return bad("the type of an identity number is one of " + strings.Join(IdentityTypes(), ", "))
	case !IsContactCountry(n.Country):
		return bad("the country of an identity number is a code of ISO 3166-1 in capitals, such as CH")
	case characters == "" || len(n.Number) > MaxIdentityNumberLength || strings.Trim(characters, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789") != "":
		return bad("an identity number has 1 to 64 ASCII letters and digits, which spaces, dots, hyphens, slashes and plus signs may separate")
	}
	return nil
}
