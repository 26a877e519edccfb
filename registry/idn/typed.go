package idn

import (
	"strings"
	"unicode/utf8"

	"cadastre/registry/idn/unicode15"
)

// MapTyped maps what people type to what they mean, by the steps of RFC 5895 section 2: letters
// become lower case, full-width and half-width characters their usual forms, the text is brought
// into Normalization Form C, and the ideographic full stop becomes a dot.
func MapTyped(text string) string {
	return strings.ReplaceAll(unicode15.NFC(strings.Map(usualWidth, unicode15.Lower(text))), "\u3002", ".")
}

// HasLongLabel reports whether a label of a typed name has more than 63 octets in its ASCII form.
func HasLongLabel(name string) bool {
	for label := range strings.SplitSeq(MapTyped(name), ".") {
		if utf8.RuneCountInString(label) > maxLabelOctets || (!unicode15.IsASCII(label) && len(Prefix+encodePunycode(label)) > maxLabelOctets) {
			return true
		}
	}
	return false
}

// halfWidthForms has the decompositions of U+FF5F to U+FF9F: brackets, punctuation and katakana.
const halfWidthForms = "⦅⦆。「」、・ヲァィゥェォャュョッーアイウエオカキクケコサシスセソタチツテトナニヌネノハヒフヘホマミムメモヤユヨラリルレロワン\u3099\u309a"

// usualWidth returns the <wide> or <narrow> decomposition of a character. Those of Hangul letters
// and of symbols are left out: what they decompose to is not allowed in labels either.
func usualWidth(r rune) rune {
	switch {
	case r >= '\uFF01' && r <= '\uFF5E':
		return r - '\uFF01' + '!'
	case r >= '\uFF5F' && r <= '\uFF9F':
		return []rune(halfWidthForms)[r-'\uFF5F']
	default:
		return r
	}
}
