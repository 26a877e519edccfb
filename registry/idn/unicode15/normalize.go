package unicode15

import (
	_ "embed" // for the tables
	"slices"
	"sort"
)

const (
	// pairRecordBytes is the size of a record of both tables below: three code points.
	pairRecordBytes = 9
	// maxNonStarters is how many code points that do not begin a character may follow each other
	// (UAX #15, stream-safe text format). IsNFC reports false for a text with more.
	maxNonStarters = 30
)

// decompositionTable has a code point and the one or two that it decomposes into, 0 for none.
//
//go:embed decompositions.bin
var decompositionTable string

// compositionTable has two code points and the one that they compose.
//
//go:embed compositions.bin
var compositionTable string

// The Hangul syllables, which are computed (Unicode, section 3.12).
const (
	syllableBase, leadBase, vowelBase, tailBase = 0xAC00, 0x1100, 0x1161, 0x11A7
	leads, vowels, tails                        = 19, 21, 28
	syllables                                   = leads * vowels * tails
)

// firstComposing is the lowest code point that can change when a text is normalised: the combining
// marks begin there.
const firstComposing = 0x300

// IsNFC reports whether the text is in Normalization Form C.
func IsNFC(s string) bool {
	runes := []rune(s)
	if !slices.ContainsFunc(runes, func(r rune) bool { return r >= firstComposing }) {
		return true
	}
	decomposed := decompose(runes)
	run := 0
	for _, r := range decomposed {
		run++
		if Of(r).CombiningClass == 0 {
			run = 0
		}
		if run > maxNonStarters {
			return false
		}
	}
	return slices.Equal(compose(decomposed), runes)
}

// NFC returns the text in Normalization Form C.
func NFC(s string) string { return string(compose(decompose([]rune(s)))) }

// decompose returns the canonical decomposition, with marks in their canonical order.
func decompose(runes []rune) []rune {
	var out []rune
	for _, r := range runes {
		out = appendDecomposed(out, r)
	}
	for start := 0; start < len(out); {
		end := start + 1
		for end < len(out) && Of(out[end]).CombiningClass != 0 {
			end++
		}
		if Of(out[start]).CombiningClass != 0 { // only the beginning of a text has marks without a starter
			slices.SortStableFunc(out[start:end], compareClasses)
		} else {
			slices.SortStableFunc(out[start+1:end], compareClasses)
		}
		start = end
	}
	return out
}

func compareClasses(a, b rune) int {
	return int(Of(a).CombiningClass) - int(Of(b).CombiningClass)
}

func appendDecomposed(out []rune, r rune) []rune {
	if s := r - syllableBase; s >= 0 && s < syllables {
		out = append(out, leadBase+s/(vowels*tails), vowelBase+s%(vowels*tails)/tails)
		if tail := s % tails; tail > 0 {
			out = append(out, tailBase+tail)
		}
		return out
	}
	first, second, found := lookUp(decompositionTable, r)
	if !found {
		return append(out, r)
	}
	out = appendDecomposed(out, first)
	if second != 0 {
		out = appendDecomposed(out, second)
	}
	return out
}

func lookUp(table string, r rune) (first, second rune, found bool) {
	count := len(table) / pairRecordBytes
	i := sort.Search(count, func(i int) bool { return codePointAt(table, i*pairRecordBytes) >= r })
	if i == count || codePointAt(table, i*pairRecordBytes) != r {
		return 0, 0, false
	}
	return codePointAt(table, i*pairRecordBytes+3), codePointAt(table, i*pairRecordBytes+6), true
}

// compose applies the canonical composition algorithm (Unicode, section 3.11, definition D117).
func compose(runes []rune) []rune {
	out := runes[:0:0]
	starter, last := -1, uint8(0) // the place of the last starter in out, and the class of what came last
	for _, r := range runes {
		class := Of(r).CombiningClass
		if starter >= 0 && (last < class || (last == 0 && starter == len(out)-1)) {
			if whole, found := pair(out[starter], r); found {
				out[starter] = whole
				continue
			}
		}
		if class == 0 {
			starter = len(out)
		}
		last = class
		out = append(out, r)
	}
	return out
}

// pair returns what the two code points compose.
func pair(a, b rune) (whole rune, found bool) {
	if l, v := a-leadBase, b-vowelBase; l >= 0 && l < leads && v >= 0 && v < vowels {
		return syllableBase + (l*vowels+v)*tails, true
	}
	if s, t := a-syllableBase, b-tailBase; s >= 0 && s < syllables && s%tails == 0 && t > 0 && t < tails {
		return a + t, true
	}
	count := len(compositionTable) / pairRecordBytes
	i := sort.Search(count, func(i int) bool {
		first := codePointAt(compositionTable, i*pairRecordBytes)
		second := codePointAt(compositionTable, i*pairRecordBytes+3)
		return first > a || (first == a && second >= b)
	})
	if i == count || codePointAt(compositionTable, i*pairRecordBytes) != a || codePointAt(compositionTable, i*pairRecordBytes+3) != b {
		return 0, false
	}
	return codePointAt(compositionTable, i*pairRecordBytes+6), true
}
