package registry

import (
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/registry/idn/unicode15"
)

const (
	// minTermBytes keeps initials and house numbers from being taken for personal data wherever
	// they stand.
	minTermBytes = 3
	// minEmbeddedTermBytes is the length from which a value is also found inside a longer word.
	minEmbeddedTermBytes = 8
)

// PersonalValues finds the personal data of a contact in free text, whatever the case of its
// letters. The zero value finds nothing.
type PersonalValues struct{ terms []personalTerm }

type personalTerm struct {
	text string // in lower case
	// identifies is set if the term alone says whom a text is about, unlike a city or a first name.
	identifies bool
}

// termsOf returns the values of the fields, and the parts of them that people quote: each word of a
// name, and a telephone number without its country code.
func termsOf(c *Contact, fields []PersonalField) (terms []personalTerm) {
	add := func(text string, identifies bool) {
		if len(text) >= minTermBytes && text != ErasedText {
			terms = append(terms, personalTerm{text: unicode15.Lower(text), identifies: identifies && len(text) >= minEmbeddedTermBytes})
		}
	}
	for _, f := range personalFields {
		if !f.isAmong(fields) {
			continue
		}
		isPhone := f.name == fieldVoice || f.name == fieldFax
		for _, value := range f.realValues(c) {
			add(value, isPhone || f.name == fieldName || f.name == fieldEmail || f.name == fieldAdditionalEmail || f.name == fieldIdentity)
			if _, national, found := strings.Cut(value, "."); found && isPhone {
				add(national, true)
			}
		}
		for j := 0; f.name == fieldName && j < len(c.Postal); j++ {
			for word := range strings.FieldsFuncSeq(c.Postal[j].Name, func(r rune) bool { return r == ' ' || r == ',' }) {
				add(word, false)
			}
		}
	}
	return terms
}

// Add has the values found that the contact has in the fields.
func (p *PersonalValues) Add(c *Contact, fields ...PersonalField) {
	for _, term := range termsOf(c, fields) {
		if !slices.Contains(p.terms, term) {
			p.terms = append(p.terms, term)
		}
	}
}

// Remove has the values of the contact no longer found.
func (p *PersonalValues) Remove(c *Contact) {
	for _, kept := range termsOf(c, []PersonalField{AllFields}) {
		p.terms = slices.DeleteFunc(p.terms, func(t personalTerm) bool { return t.text == kept.text })
	}
}

// Len returns how many terms are looked for.
func (p *PersonalValues) Len() int { return len(p.terms) }

// Identify reports whether the text has a value that says by itself whom it is about: a whole name,
// an e-mail address, a telephone number or an identity number.
func (p *PersonalValues) Identify(text string) bool {
	lower := unicode15.Lower(text)
	return slices.ContainsFunc(p.terms, func(t personalTerm) bool { return t.identifies && strings.Contains(lower, t.text) })
}

// Redact returns the text with ErasedText in the place of each value.
func (p *PersonalValues) Redact(text string) string {
	if text == "" {
		return ""
	}
	lower := unicode15.Lower(text)
	covered := p.cover(lower)
	if covered == nil {
		return text
	}
	var out strings.Builder
	at, wasCovered := 0, false
	for _, r := range text { // the two texts have the same number of code points, but not of bytes
		if !covered[at] {
			out.WriteRune(r)
		} else if !wasCovered {
			out.WriteString(ErasedText)
		}
		wasCovered = covered[at]
		_, size := utf8.DecodeRuneInString(lower[at:])
		at += size
	}
	return out.String()
}

// cover returns which bytes of a text in lower case belong to a term, nil if none does.
func (p *PersonalValues) cover(lower string) (covered []bool) {
	for _, term := range p.terms {
		for from := 0; ; from++ {
			found := strings.Index(lower[from:], term.text)
			if found < 0 {
				break
			}
			from += found
			to := from + len(term.text)
			if len(term.text) < minEmbeddedTermBytes && (isInsideWord(lower, from) || isInsideWord(lower, to)) {
				continue
			}
			if covered == nil {
				covered = make([]bool, len(lower))
			}
			for i := from; i < to; i++ {
				covered[i] = true
			}
		}
	}
	return covered
}

// isInsideWord reports whether there are letters or digits of ASCII on both sides of the position.
// Other scripts may have no spaces between words.
func isInsideWord(lower string, at int) bool {
	isPart := func(b byte) bool { return b >= 'a' && b <= 'z' || b >= '0' && b <= '9' }
	return at > 0 && at < len(lower) && isPart(lower[at-1]) && isPart(lower[at])
}
