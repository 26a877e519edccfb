package registry

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// RedactWithoutFragments is like Redact, but where it removes a part of an e-mail address or of a
// value in p.staying, it removes the whole. No later erasure would recognise a fragment such as
// "[erased].berg@example.net".
func (p *PersonalValues) RedactWithoutFragments(text string) string {
	lower := p.rules.fold(text)
	covered := p.cover(lower)
	if covered == nil {
		return text
	}
	complete := func(from, to int) {
		if slices.Contains(covered[from:to], true) {
			for i := from; i < to; i++ {
				covered[i] = true
			}
		}
	}
	for _, term := range p.staying {
		for from := p.rules.find(lower, term.folded, 0, term.isLong); from >= 0; from = p.rules.find(lower, term.folded, from+len(term.folded), term.isLong) {
			complete(from, from+len(term.folded))
		}
	}
	for at, r := range lower {
		if r != '@' {
			continue
		}
		from := len(strings.TrimRightFunc(lower[:at], isAddressRune))
		to := len(lower) - len(strings.TrimLeftFunc(lower[at+1:], isAddressRune))
		if to = len(strings.TrimRight(lower[:to], ".")); from < at && to > at+1 {
			complete(from, to)
		}
	}
	return replaceCovered(text, lower, covered)
}

// isAddressRune reports whether a character in lower case is usual on either side of an "@". Beyond
// ASCII these are the alphabets from Latin to Arabic. Scripts later in Unicode are left out,
// because they may have no space to show where an address ends.
func isAddressRune(r rune) bool {
	return (r >= 'a' && r <= 'z') || (r >= '0' && r <= '9') || strings.ContainsRune("._+-", r) || (r >= 'À' && utf8.RuneLen(r) == 2)
}
