package listing

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// plainLetters maps the Latin letters that Unicode does not decompose to what people type for them
// in other countries.
var plainLetters = map[rune]string{'ß': "ss", 'æ': "ae", 'œ': "oe", 'ø': "o", 'ł': "l", 'đ': "d", 'ð': "d", 'þ': "th", 'ı': "i", 'ħ': "h"}

// WithoutAccents returns a text, which is in lower case, as people type it on a keyboard
// that lacks its accents.
func WithoutAccents(text string) string {
	const firstAccent, lastAccent = 0x300, 0x36f
	var plain strings.Builder
	plain.Grow(len(text))
	for _, r := range norm.NFD.String(text) {
		switch {
		case r < utf8.RuneSelf:
			plain.WriteByte(byte(r))
		case r >= firstAccent && r <= lastAccent:
		case plainLetters[r] != "":
			plain.WriteString(plainLetters[r])
		default:
			plain.WriteRune(r)
		}
	}
	return plain.String()
}

func isASCII(text string) bool {
	return !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf })
}
