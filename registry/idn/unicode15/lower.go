package unicode15

import (
	_ "embed" // for the table
	"strings"
	"unicode/utf8"
)

// lowerTable maps upper-case code points to lower case, in records of pairRecordBytes like the
// tables in normalize.go.
//
//go:embed lower.bin
var lowerTable string

// ToLower returns the simple lower-case mapping of the code point.
func ToLower(r rune) rune {
	if r < utf8.RuneSelf {
		if r >= 'A' && r <= 'Z' {
			r += 'a' - 'A'
		}
		return r
	}
	if lower, _, found := lookUp(lowerTable, r); found {
		return lower
	}
	return r
}

// Lower returns the text with all code points in lower case.
func Lower(s string) string {
	if IsASCII(s) {
		return strings.ToLower(s)
	}
	return strings.Map(ToLower, s)
}

// Upper returns the text with the letters of ASCII in upper case.
func Upper(s string) string {
	if IsASCII(s) {
		return strings.ToUpper(s)
	}
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' {
			r -= 'a' - 'A'
		}
		return r
	}, s)
}

// EqualFold reports whether the texts differ in the case of letters only.
func EqualFold(a, b string) bool { return Lower(a) == Lower(b) }

// IsSpace reports whether the code point is white space.
func IsSpace(r rune) bool {
	switch r {
	case ' ', '\t', '\n', '\v', '\f', '\r', 0x85, 0xa0, 0x1680, 0x2028, 0x2029, 0x202f, 0x205f, 0x3000:
		return true
	default:
		return r >= 0x2000 && r <= 0x200a
	}
}

// IsASCII reports whether s has only 7-bit characters.
func IsASCII(s string) bool {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}
