package idn

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/registry/idn/unicode15"
)

// Bounds of the variants that involve sequences. ICANN's Devanagari table has 28 pairs.
const (
	maxRewrites     = 256
	maxRewriteBytes = 2 * MaxSequenceLength * utf8.UTFMax
	// maxPairsTried bounds the work of completing the rewrites, which for some variants never ends.
	maxPairsTried = 8192
	// maxKeyPasses lets a code point move through a whole label and back.
	maxKeyPasses = 128
	maxKeyBytes  = maxLabelOctets * maxRewriteBytes
)

// variantIndex gives a label and all its variants the same key without listing them (RFC 7940 section
// 8.5). It takes variants to be symmetric and transitive, and to hold in every context. An ASCII
// label is its own key.
type variantIndex struct {
	// lowest maps a code point to the lowest of the code points that are its variants. Computing a
	// key begins with this mapping.
	lowest   map[rune]rune
	isLowest map[rune]bool
	// rewrites are applied after the mapping by lowest, until none matches.
	rewrites []rewrite
}

type rewrite struct{ from, to string }

func newVariantIndex(tables []*Table) (*variantIndex, error) {
	x := &variantIndex{lowest: map[rune]rune{}, isLowest: map[rune]bool{}}
	var sequences []rewrite
	for _, t := range tables {
		for _, pair := range t.variantPairs() {
			a, isSingleA := single(pair.from)
			b, isSingleB := single(pair.to)
			if !isSingleA || !isSingleB {
				sequences = append(sequences, pair)
			} else if !x.join(a, b) {
				return nil, errASCIIVariants(string(x.root(a)), string(x.root(b)))
			}
		}
	}
	for _, r := range slices.Sorted(maps.Keys(x.lowest)) {
		x.lowest[r] = x.root(r)
		x.isLowest[x.lowest[r]] = true
	}
	return x, x.complete(sequences)
}

func (t *Table) variantPairs() (pairs []rewrite) {
	if t.rules == nil {
		for _, source := range slices.Sorted(maps.Keys(t.folds)) {
			pairs = append(pairs, rewrite{string(source), t.folds[source]})
		}
		return pairs
	}
	for _, e := range t.rules.Entries {
		for _, v := range e.Variants {
			if pair := (rewrite{e.Text, v.Text}); !t.rules.unkeyed[pair] {
				pairs = append(pairs, pair)
			}
		}
	}
	return pairs
}

// unkeyedVariants returns the variants that hold only in some context, and that would give two
// ASCII labels the same key if they held in all contexts. In ICANN's Myanmar table, the variants of
// the letter WA and the digit zero would join "o" and "0".
func unkeyedVariants(r *Ruleset) map[rewrite]bool {
	x := &variantIndex{lowest: map[rune]rune{}}
	unkeyed := map[rewrite]bool{}
	for _, hasContext := range []bool{false, true} {
		for _, e := range r.Entries {
			for _, v := range e.Variants {
				a, isSingleA := single(e.Text)
				b, isSingleB := single(v.Text)
				if isSingleA && isSingleB && (v.When.Rule != 0) == hasContext && !x.join(a, b) && hasContext && max(a, b) >= utf8.RuneSelf {
					unkeyed[rewrite{e.Text, v.Text}] = true
				}
			}
		}
	}
	return unkeyed
}

// HasUnkeyedVariants reports whether the table has variants that are ignored when variant keys are
// computed.
func (t *Table) HasUnkeyedVariants() bool { return t.rules != nil && len(t.rules.unkeyed) > 0 }

// join makes two code points variants of each other. It reports false, and joins nothing, if that
// would make two ASCII characters variants of each other.
func (x *variantIndex) join(a, b rune) bool {
	if a, b = x.root(a), x.root(b); a != b {
		if max(a, b) < utf8.RuneSelf {
			return false
		}
		x.lowest[max(a, b)] = min(a, b)
	}
	return true
}

func single(s string) (rune, bool) {
	r, size := utf8.DecodeRuneInString(s)
	return r, size > 0 && size == len(s)
}

func errASCIIVariants(a, b string) error {
	return wrong("%s and %s would be variants of each other, which ASCII labels cannot be", unicode15.Quote(a), unicode15.Quote(b))
}

// root follows x.lowest from r to the end of the chain, and shortens the chain for the next call,
// as in union-find.
func (x *variantIndex) root(r rune) rune {
	for next := x.lowest[r]; next != 0; next = x.lowest[r] {
		next = cmp.Or(x.lowest[next], next)
		x.lowest[r] = next
		r = next
	}
	return r
}

// complete turns pairs of variants into rewrites whose result does not depend on the order in which
// they are applied, also where sequences overlap (Knuth-Bendix completion).
func (x *variantIndex) complete(pairs []rewrite) error {
	for i := 0; i < len(pairs); i++ {
		next := oriented(x.key(pairs[i].from), x.key(pairs[i].to))
		switch {
		case len(pairs) > maxPairsTried || len(x.rewrites) > maxRewrites || (next.from != next.to && max(len(next.from), len(next.to)) > maxRewriteBytes):
			return wrong("the variants of sequences are more than %d, or overlap without end, at %s", maxRewrites, codePoints(pairs[i].from))
		case next.from == next.to:
			continue
		case unicode15.IsASCII(next.from):
			return errASCIIVariants(next.from, next.to)
		}
		kept := []rewrite{next}
		for _, old := range x.rewrites {
			if strings.Contains(old.from, next.from) || strings.Contains(old.to, next.from) {
				pairs = append(pairs, old)
			} else {
				kept = append(kept, old)
			}
		}
		x.rewrites = kept
		for _, other := range kept {
			pairs = appendOverlaps(appendOverlaps(pairs, next, other), other, next)
		}
	}
	return nil
}

// oriented decides which of two variants is rewritten to the other. A single code point beyond
// ASCII is rewritten to the sequence that spells it out. Otherwise the result is the variant that
// has fewer code points beyond ASCII, is shorter, or sorts first.
func oriented(a, b string) rewrite {
	weight := func(s, other string) (beyondASCII int) {
		if r, isSingle := single(s); isSingle && r >= utf8.RuneSelf && !strings.Contains(other, s) {
			return maxKeyBytes
		}
		for _, r := range s {
			if r >= utf8.RuneSelf {
				beyondASCII++
			}
		}
		return beyondASCII
	}
	if cmp.Or(cmp.Compare(weight(a, b), weight(b, a)), cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) < 0 {
		return rewrite{b, a}
	}
	return rewrite{a, b}
}

// appendOverlaps finds each text in which the end of a.from is the beginning of b.from, and appends
// the pair of results that applying a or b to that text gives.
func appendOverlaps(pairs []rewrite, a, b rewrite) []rewrite {
	for at := range a.from {
		if rest, overlaps := strings.CutPrefix(b.from, a.from[at:]); overlaps && at > 0 {
			pairs = append(pairs, rewrite{a.to + rest, a.from[:at] + b.to})
		}
	}
	return pairs
}

func (x *variantIndex) key(label string) string {
	key := strings.Map(func(r rune) rune { return cmp.Or(x.lowest[r], r) }, label)
	for range maxKeyPasses {
		before := key
		for _, w := range x.rewrites {
			if len(key) <= maxKeyBytes {
				key = strings.ReplaceAll(key, w.from, w.to)
			}
		}
		if key == before {
			break
		}
	}
	return key
}
