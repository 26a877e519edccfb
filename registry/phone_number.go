package registry

import (
	"slices"
	"strings"

	"cadastre/registry/idn"
)

// These are the lengths of E.164 in digits. A number that is typed without any separators must have
// minPhoneDigits, the length of the shortest numbers, which are those of small islands. A shorter
// one may be an amount.
const maxCountryDigits, minPhoneDigits, maxPhoneDigits = 3, 7, 15

// IsPhoneNumber reports whether the text matches the pattern of EPP (RFC 5733 section 2.5): a plus,
// one to three digits, a dot, and one to fourteen digits.
func IsPhoneNumber(text string) bool {
	digits, hasPlus := strings.CutPrefix(text, "+")
	country, rest, _ := strings.Cut(digits, ".")
	return hasPlus && country != "" && len(country) <= maxCountryDigits && rest != "" && len(rest) < maxPhoneDigits &&
		strings.Trim(country+rest, "0123456789") == ""
}

// ParsePhoneNumber returns the canonical form, such as +49.301234567, of an international number as
// people type and paste it. The number must begin with a plus, because the prefix for calls abroad
// differs between countries. The error is a *Error of code CodeParameterSyntax.
func ParsePhoneNumber(text string) (string, error) {
	refusal := func(reason string) (string, error) {
		return "", &Error{Code: CodeParameterSyntax, Field: "phone", Value: text, Reason: reason}
	}
	plain := strings.Trim(strings.Map(plainPhoneRune, idn.MapTyped(text)), " ")
	plain = strings.TrimLeft(strings.TrimPrefix(plain, "tel:"), "'( ") // an apostrophe keeps a spreadsheet from reading a formula
	rest, hasPlus := strings.CutPrefix(plain, "+")
	rest = strings.Join(strings.FieldsFunc(rest, isBlank), " ")
	rest = strings.ReplaceAll(strings.ReplaceAll(rest, "( ", "("), " )", ")")
	before, after, hasTrunkZero := strings.Cut(rest, "(0)")
	if hasTrunkZero && (phoneDigits(before) == "" || phoneDigits(before) == "39" || len(phoneDigits(before)) > maxCountryDigits) {
		// "(0)" is left out only directly after a country code, and not for Italy, whose zero is
		// dialled from abroad too
		after = "0" + after
	}
	digits := phoneDigits(before + after)
	switch {
	case !hasPlus || digits == "" || strings.Trim(digits, "0123456789") != "":
		return refusal("write a telephone number as it is dialled from abroad, with a plus and the code of its country first: +49 30 1234567")
	case hasAreaCodeWithZero(rest):
		return refusal("leave out the 0 in the parentheses, or the parentheses if that 0 is dialled from abroad too")
	case digits[0] == '0':
		return refusal("no country code begins with 0 (E.164)")
	case len(digits) <= maxPhoneDigits && IsPhoneNumber(plain):
		return plain, nil
	case len(digits) <= maxCountryDigits || len(digits) > maxPhoneDigits || (len(digits) < minPhoneDigits && digits == rest):
		return refusal("the telephone number is too short, or has more than 15 digits with the code of its country (E.164)")
	}
	country := countryDigits(digits)
	return "+" + digits[:country] + "." + digits[country:], nil
}

// maxAreaDigits is the length of the longest area codes with their trunk prefix.
const maxAreaDigits = 6

// PhoneNumberDoubt says why ParsePhoneNumber may misread a text that it accepts, or returns "".
// A number in the form of EPP is taken as it is.
func PhoneNumberDoubt(text string) string {
	number, _ := ParsePhoneNumber(text) // the number is empty if the text is refused
	if number == "" || number == text {
		return ""
	}
	country, national, _ := strings.Cut(number[1:], ".")
	plain := strings.Map(plainPhoneRune, idn.MapTyped(text))
	if slash := strings.LastIndexByte(plain, '/'); slash >= 0 && len(national)-len(phoneDigits(plain[slash:])) > maxAreaDigits {
		return "the slash may begin a second number"
	}
	// Italy, Côte d'Ivoire, Benin, Gabon, the Congo and San Marino keep the zero.
	if national[0] == '0' && !slices.Contains([]string{"39", "225", "229", "241", "242", "378"}, country) {
		return "the 0 after the calling code is probably not dialled from abroad"
	}
	return ""
}

// hasAreaCodeWithZero reports whether the country's code is followed by an area code as it is dialled
// at home, such as (020). Most countries drop that zero for calls from abroad, and some keep it.
func hasAreaCodeWithZero(number string) bool {
	before, after, found := strings.Cut(number, "(0")
	country := phoneDigits(before)
	return found && !strings.HasPrefix(after, ")") && country != "" && country != "39" && len(country) <= maxCountryDigits
}

// plainPhoneRune maps blanks, dashes and Arabic-Indic digits to ASCII.
func plainPhoneRune(r rune) rune {
	switch {
	case isBlank(r), r >= '\u2010' && r <= '\u2015', r == '\u2212':
		return ' '
	case r >= '\u0660' && r <= '\u0669':
		return r - '\u0660' + '0'
	case r >= '\u06f0' && r <= '\u06f9':
		return r - '\u06f0' + '0'
	default:
		return r
	}
}

// phoneDigits returns the text without the marks that people put between digits.
func phoneDigits(text string) string {
	return strings.Join(strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" .-/()", r) }), "")
}

// countryDigits returns the length of the country code with which a number begins. In the plan of
// ITU-T E.164, no code is a prefix of another.
func countryDigits(digits string) int {
	const twoDigits = "20 27 30 31 32 33 34 36 39 40 41 43 44 45 46 47 48 49 51 52 53 54 55 56 57 58 60 61 62 63 64 65 66 81 82 84 86 90 91 92 93 94 95 98"
	switch {
	case digits[0] == '1' || digits[0] == '7':
		return 1
	case strings.Contains(twoDigits, digits[:2]):
		return 2
	default:
		return maxCountryDigits
	}
}
