package idn

import "cadastre/registry/idn/unicode15"

const (
	zeroWidthNonJoiner = '\u200c'
	zeroWidthJoiner    = '\u200d'
	middleDot          = '\u00b7'
	greekKeraia        = '\u0375'
	hebrewGeresh       = '\u05f3'
	hebrewGershayim    = '\u05f4'
	katakanaMiddleDot  = '\u30fb'
	virama             = 9 // the combining class of the marks that take the vowel of a consonant
)

func isArabicIndicDigit(r rune) bool         { return r >= 0x0660 && r <= 0x0669 }
func isExtendedArabicIndicDigit(r rune) bool { return r >= 0x06f0 && r <= 0x06f9 }

// inContext applies the contextual rule of the code point at i (RFC 5892 appendix A.3 to A.9).
func inContext(runes []rune, i int) bool {
	neighbour := func(at int, of func(rune) bool) bool { return at >= 0 && at < len(runes) && of(runes[at]) }
	some := func(of func(rune) bool) bool {
		for _, r := range runes {
			if of(r) {
				return true
			}
		}
		return false
	}
	isL := func(r rune) bool { return r == 'l' }
	switch r := runes[i]; {
	case r == middleDot:
		return neighbour(i-1, isL) && neighbour(i+1, isL)
	case r == greekKeraia:
		return neighbour(i+1, func(r rune) bool { return unicode15.Of(r).IsIn("Greek") })
	case r == hebrewGeresh, r == hebrewGershayim:
		return neighbour(i-1, func(r rune) bool { return unicode15.Of(r).IsIn("Hebrew") })
	case r == katakanaMiddleDot:
		return some(func(r rune) bool {
			return r != katakanaMiddleDot && unicode15.Of(r).IsIn("Hiragana", "Katakana", "Han")
		})
	case isArabicIndicDigit(r):
		return !some(isExtendedArabicIndicDigit)
	case isExtendedArabicIndicDigit(r):
		return !some(isArabicIndicDigit)
	default:
		return false
	}
}

// joinersFit applies the rules for the zero width joiner, which follows a virama, and the non-joiner, which follows one
// or a letter that would join the next (RFC 5892 appendix A.1 and A.2). A letter that never joins may come after the
// non-joiner, which the RFC does not provide for: such names are registered. CheckNonJoiners refuses new ones.
func joinersFit(runes []rune) bool {
	for i, r := range runes {
		if (r != zeroWidthJoiner && r != zeroWidthNonJoiner) || (i > 0 && unicode15.Of(runes[i-1]).CombiningClass == virama) {
			continue
		}
		before, after := nextJoining(runes, i, -1), nextJoining(runes, i, 1)
		if r == zeroWidthJoiner || (before != unicode15.JoiningDual && before != unicode15.JoiningLeft) ||
			after == unicode15.JoiningLeft || after == unicode15.JoiningTransparent {
			return false
		}
	}
	return true
}

// nextJoining returns how the next letter in the direction joins, past transparent marks; JoiningTransparent if there is
// none but another joiner.
func nextJoining(runes []rune, place, direction int) unicode15.Joining {
	for i := place + direction; i >= 0 && i < len(runes) && runes[i] != zeroWidthJoiner && runes[i] != zeroWidthNonJoiner; i += direction {
		if joining := unicode15.Of(runes[i]).Joining; joining != unicode15.JoiningTransparent {
			return joining
		}
	}
	return unicode15.JoiningTransparent
}
