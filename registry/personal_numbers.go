package registry

import (
	"strings"
	"unicode/utf8"
)

// People group the digits of a number as they like: +31 6 555 444 33, 026-3334455, or 6865QQ for 6865 QQ.

const (
	// numberSeparators may stand between any two characters of a number. They include the hyphens and the
	// spaces that do not break a line.
	numberSeparators = shortSeparators + "."
	// shortSeparators lack the dot, so that the postal code 12100 is not found in the amount 121.00.
	shortSeparators = " -/()\u00a0\u202f\u2010\u2011\u2013"
	// maxSeparatorRun allows " - " and ") ".
	maxSeparatorRun = 3
	// minGroupedChars is the least length of a value that people split. A postal code of four digits
	// would be found in an amount such as 12.10.
	minGroupedChars = 5
)

// compactNumber returns a folded value without its separators, or "" if it is not searched as a number.
func compactNumber(folded string) string {
	if !strings.ContainsAny(folded, "0123456789") || strings.Contains(folded, "@") {
		return ""
	}
	compact := strings.Map(func(r rune) rune {
		if strings.ContainsRune(numberSeparators, r) {
			return -1
		}
		return r
	}, folded)
	if utf8.RuneCountInString(compact) < minGroupedChars {
		return ""
	}
	return compact
}

// findNumber returns where a compact number begins and ends in a folded text, from the given position on, however
// it is grouped there. start is -1 if it is not found. A long number is also found after other digits, such as a leading 0.
func (w wordRules) findNumber(text, compact string, from int) (start, end int) {
	if compact == "" {
		return -1, 0
	}
	separators := shortSeparators
	if w.isLong(compact) {
		separators = numberSeparators
	}
	first, _ := utf8.DecodeRuneInString(compact)
	for start = from; ; start++ {
		found := strings.IndexRune(text[start:], first)
		if found < 0 {
			return -1, 0
		}
		start += found
		rest, isMatch := cutGrouped(text[start:], compact, separators)
		end = len(text) - len(rest)
		if isMatch && (w.isLong(compact) || (w.mayBeginWord(text, start) && !w.isInsideWord(text, end))) {
			return start, end
		}
	}
}

// cutGrouped returns what follows the compact number at the beginning of a text, and whether the text begins with it.
func cutGrouped(text, compact, separators string) (rest string, isMatch bool) {
	for _, wanted := range compact {
		r, size := utf8.DecodeRuneInString(text)
		for skipped := 0; skipped < maxSeparatorRun && strings.ContainsRune(separators, r); skipped++ {
			text = text[size:]
			r, size = utf8.DecodeRuneInString(text)
		}
		if size == 0 || r != wanted {
			return text, false
		}
		text = text[size:]
	}
	return text, true
}
