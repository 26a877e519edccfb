package registry

import (
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/registry/idn/unicode15"
)

const (
	// minTermBytes is the least length of a term. It keeps initials and house numbers from being
	// taken for personal data wherever they occur.
	minTermBytes = 3
	// minIdentifyingBytes is the length from which a value can say whom a text is about.
	minIdentifyingBytes = 8
)

// PersonalValues finds the personal data of a contact in free text, whatever the case of its
// letters. The zero value finds nothing, and has the rules of the latest feature level.
type PersonalValues struct {
	rules wordRules
	// isExact is set below LevelSpacedNumbers, where a number is found only as it is stored.
	isExact bool
	terms   []searchTerm
	// staying are the values of the contacts that were given to Remove.
	staying []searchTerm
	// isShared is the function that was given to Share, or nil.
	isShared func(value string, isName bool) bool
}

// NewPersonalValues returns empty values with the rules of a feature level.
func NewPersonalValues(level uint32) *PersonalValues {
	return &PersonalValues{rules: wordRules{isASCIIOnly: level < LevelAllScripts}, isExact: level < LevelSpacedNumbers}
}

// searchTerm is a term with the form in which it is compared.
type searchTerm struct {
	PersonalTerm
	folded string
	// isLong is set if it is also found inside a longer word.
	isLong bool
	// compact is the term without separators if it is searched as a number, and otherwise empty.
	compact string
}

func (p *PersonalValues) prepare(t PersonalTerm) searchTerm {
	term := searchTerm{PersonalTerm: t, folded: p.rules.fold(t.Text), isLong: p.rules.isLong(t.Text)}
	if !p.isExact {
		term.compact = compactNumber(term.folded)
	}
	return term
}

// hasNumber reports whether a folded text has the term as a number, in any grouping.
func (p *PersonalValues) hasNumber(lower string, t searchTerm) bool {
	start, _ := p.rules.findNumber(lower, t.compact, 0)
	return start >= 0
}

// PersonalTerm is one value, or a part of one, that is looked for.
type PersonalTerm struct {
	Text string // in lower case
	// Identifies is the field of a term that alone says whom a text is about. It is empty for the
	// others, such as a city or a first name.
	Identifies PersonalField
}

// termsOf returns the values of the fields, and the parts of them that people quote: each word of a
// name, and a telephone number without its country code.
func (p *PersonalValues) termsOf(c *Contact, fields []PersonalField) (terms []searchTerm) {
	add := func(text string, identifies PersonalField) {
		if len(text) < minIdentifyingBytes {
			identifies = ""
		}
		if len(text) >= minTermBytes && text != ErasedText {
			terms = append(terms, p.prepare(PersonalTerm{Text: unicode15.Lower(text), Identifies: identifies}))
		}
	}
	for _, f := range fieldsAmong(fields) {
		for _, value := range f.realValues(c) {
			if !p.identifiesPerson(c, f.name, value) {
				add(value, "")
				continue
			}
			add(value, f.name)
			if _, national, found := strings.Cut(value, "."); found && (f.name == fieldVoice || f.name == fieldFax) {
				add(national, f.name)
			}
		}
		for j := 0; f.name == fieldName && j < len(c.Postal); j++ {
			if !slices.Contains(f.values(c), c.Postal[j].Name) { // f is another part of the field
				continue
			}
			for _, word := range wordsOfName(c.Postal[j].Name) {
				add(word, "")
			}
		}
	}
	return terms
}

func wordsOfName(name string) []string {
	return strings.FieldsFunc(name, func(r rune) bool { return r == ' ' || r == ',' })
}

// identifiesPerson reports whether a value of the field stands for one person. An organisation does
// not, and neither does a name of one word, unless its script may have no spaces.
func (p *PersonalValues) identifiesPerson(c *Contact, field PersonalField, value string) bool {
	switch field {
	case fieldName:
		isName := slices.ContainsFunc(c.Postal, func(info PostalInfo) bool { return info.Name == value })
		return isName && (len(wordsOfName(value)) > 1 || p.rules.mayLackSpaces(value))
	case fieldVoice, fieldFax:
		return value == c.Voice.Number || value == c.Fax.Number
	default:
		return field == fieldEmail || field == fieldAdditionalEmail || field == fieldIdentity
	}
}

// Add adds the contact's values in the given fields to the values that are looked for.
func (p *PersonalValues) Add(c *Contact, fields ...PersonalField) {
	for _, term := range p.termsOf(c, fields) {
		if !slices.Contains(p.terms, term) {
			p.terms = append(p.terms, term)
		}
	}
}

// Remove takes all values of the contact out of the values that are looked for.
func (p *PersonalValues) Remove(c *Contact) {
	for _, kept := range p.termsOf(c, []PersonalField{AllFields}) {
		p.terms = slices.DeleteFunc(p.terms, func(t searchTerm) bool {
			return t.folded == kept.folded || (t.compact != "" && t.compact == kept.compact)
		})
		p.staying = append(p.staying, kept)
	}
}

// Share marks the names, addresses and numbers for which isShared reports true as shared with other
// people. They are still found, but no longer identify whom a text is about.
func (p *PersonalValues) Share(isShared func(value string, isName bool) bool) {
	p.isShared = isShared
	for i := range p.terms {
		if term := &p.terms[i]; term.Identifies != "" && isShared(term.Text, term.Identifies == fieldName) {
			term.Identifies = ""
		}
	}
}

// ShareNames is Share for names alone.
func (p *PersonalValues) ShareNames(isShared func(name string) bool) {
	p.Share(func(value string, isName bool) bool { return isName && isShared(value) })
}

// TermsIn returns the terms that Redact would remove from any of the texts.
func (p *PersonalValues) TermsIn(texts []string) (terms []PersonalTerm) {
	for _, t := range p.terms {
		hasTerm := func(text string) bool {
			lower := p.rules.fold(text)
			return p.rules.find(lower, t.folded, 0, t.isLong) >= 0 || p.hasNumber(lower, t)
		}
		if slices.ContainsFunc(texts, hasTerm) {
			terms = append(terms, t.PersonalTerm)
		}
	}
	return terms
}

// ValuesOfTerms returns PersonalValues that look for terms that TermsIn has returned.
func ValuesOfTerms(terms []PersonalTerm, level uint32) *PersonalValues {
	p := &PersonalValues{isExact: level < LevelSpacedNumbers}
	for _, t := range terms {
		p.terms = append(p.terms, p.prepare(t))
	}
	return p
}

// Covers reports whether p looks for all that other looks for. Share must not have been called on either.
func (p *PersonalValues) Covers(other *PersonalValues) bool {
	return !slices.ContainsFunc(other.terms, func(term searchTerm) bool { return !slices.Contains(p.terms, term) })
}

// Len returns how many terms are looked for.
func (p *PersonalValues) Len() int { return len(p.terms) }

// Identify reports whether the text has a value that says by itself whom it is about: a whole name,
// an e-mail address, a telephone number or an identity number.
func (p *PersonalValues) Identify(text string) bool {
	lower := p.rules.fold(text)
	return slices.ContainsFunc(p.terms, func(t searchTerm) bool {
		if t.Identifies == "" {
			return false
		}
		// A number may directly follow its country code, so it may be part of a longer word. A
		// longer name or address is another person's.
		isNumber := t.Identifies == fieldVoice || t.Identifies == fieldFax || t.Identifies == fieldIdentity
		if isNumber && p.hasNumber(lower, t) {
			return true
		}
		at := p.rules.find(lower, t.folded, 0, isNumber)
		if at < 0 || t.Identifies != fieldName || p.isShared == nil {
			return at >= 0
		}
		// Some spellings that match here are different names in the index of names, so the spelling
		// in the text may be that of a namesake.
		written := string([]rune(unicode15.Lower(text))[utf8.RuneCountInString(lower[:at]):][:utf8.RuneCountInString(t.folded)])
		return written == t.Text || !p.isShared(written, true)
	})
}

// Redact returns the text with ErasedText in the place of each value.
func (p *PersonalValues) Redact(text string) string {
	if text == "" {
		return ""
	}
	lower := p.rules.fold(text)
	return replaceCovered(text, lower, p.cover(lower))
}

func replaceCovered(text, lower string, covered []bool) string {
	if covered == nil {
		return text
	}
	var out strings.Builder
	at := 0
	wasCovered := false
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
	mark := func(from, to int) {
		if covered == nil {
			covered = make([]bool, len(lower))
		}
		for i := from; i < to; i++ {
			covered[i] = true
		}
	}
	for _, term := range p.terms {
		for from := p.rules.find(lower, term.folded, 0, term.isLong); from >= 0; from = p.rules.find(lower, term.folded, from+1, term.isLong) {
			mark(from, from+len(term.folded))
		}
		for from, to := p.rules.findNumber(lower, term.compact, 0); from >= 0; from, to = p.rules.findNumber(lower, term.compact, to) {
			mark(from, to)
		}
	}
	return covered
}
