package registry

import (
	"strings"
	"unicode/utf8"

	"cadastre/registry/idn/unicode15"
)

const (
	// minEmbeddedTermChars is the length from which a value is also found inside a longer word.
	minEmbeddedTermChars = 8
	// lostInCapitals lists pairs of Turkish and Greek letters that look the same in a text in
	// capitals. fold replaces the first letter of each pair with the second.
	lostInCapitals = "ıiάαέεήηίιόούυώωΐϊΰϋ"
	// attachedPrefixes are the words of one letter that Hebrew and Arabic join to the next word.
	attachedPrefixes = "\u05d1\u05d4\u05d5\u05db\u05dc\u05de\u05e9\u0628\u0641\u0643\u0644\u0648"
	// firstUnspaced is the first code point of Thai, the first of the scripts in isUnspaced.
	firstUnspaced = 0x0E00
)

// wordRules say how a personal value is found in a text.
type wordRules struct {
	// isASCIIOnly is set below LevelAllScripts, where every other script counts as one without spaces.
	isASCIIOnly bool
}

// fold returns the form in which texts are compared. It has as many code points as the text.
func (w wordRules) fold(text string) string {
	lower := unicode15.Lower(text)
	if w.isASCIIOnly {
		return lower
	}
	return strings.Map(func(r rune) rune {
		if r < utf8.RuneSelf {
			return r
		}
		if at := strings.IndexRune(lostInCapitals, r); at >= 0 && utf8.RuneCountInString(lostInCapitals[:at])%2 == 0 {
			r, _ = utf8.DecodeRuneInString(lostInCapitals[at+utf8.RuneLen(r):])
		}
		return foldVariant(r)
	}, lower)
}

func (w wordRules) isLong(term string) bool {
	if w.mayLackSpaces(term) {
		return len(term) >= minEmbeddedTermChars
	}
	return utf8.RuneCountInString(term) >= minEmbeddedTermChars
}

// mayLackSpaces reports whether a value without a space may still be several words.
func (w wordRules) mayLackSpaces(value string) bool {
	if w.isASCIIOnly {
		return utf8.RuneCountInString(value) < len(value)
	}
	return strings.ContainsFunc(value, isUnspaced)
}

// isUnspaced reports whether the character is of a script in which no space need follow a name.
func isUnspaced(r rune) bool {
	return r >= firstUnspaced && unicode15.Of(r).IsIn("Han", "Hiragana", "Katakana", "Hangul", "Thai", "Lao", "Khmer", "Myanmar", "Tibetan", "Yi")
}

// find returns the first position of the term in the text from the given one on, or -1. Both are folded.
func (w wordRules) find(text, term string, from int, mayBeEmbedded bool) int {
	for ; ; from++ {
		found := strings.Index(text[from:], term)
		if found < 0 {
			return -1
		}
		if from += found; mayBeEmbedded || (w.mayBeginWord(text, from) && !w.isInsideWord(text, from+len(term))) {
			return from
		}
	}
}

func (w wordRules) mayBeginWord(text string, at int) bool {
	before, size := utf8.DecodeLastRuneInString(text[:at])
	return !w.isInsideWord(text, at) || (strings.ContainsRune(attachedPrefixes, before) && !w.isInsideWord(text, at-size))
}

func (w wordRules) isInsideWord(text string, at int) bool {
	before, _ := utf8.DecodeLastRuneInString(text[:at])
	after, _ := utf8.DecodeRuneInString(text[at:])
	return w.isPartOfWord(before) && w.isPartOfWord(after)
}

// isPartOfWord reports whether a folded character is a letter, mark or digit of a script with spaces.
func (w wordRules) isPartOfWord(r rune) bool {
	if r < utf8.RuneSelf || w.isASCIIOnly {
		return (r >= 'a' && r <= 'z') || (r >= '0' && r <= '9')
	}
	return unicode15.Of(r).Derived == unicode15.Valid && !isUnspaced(r)
}
