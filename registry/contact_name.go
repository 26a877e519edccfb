package registry

import (
	"strings"
	"unicode/utf8"

	"cadastre/registry/idn/unicode15"
)

// Consent is what a contact says about showing a part of it to everybody (RFC 5733 section 2.9).
// Stored.
type Consent byte

// The consents.
const (
	ConsentOpen    Consent = 1 // it says nothing: the policies of the TLDs decide
	ConsentGiven   Consent = 2
	ConsentRefused Consent = 3
)

// SearchName is a name by which searches find a contact, as they compare it, and who finds it so.
type SearchName struct {
	Name    string
	Consent Consent
}

// SearchNames returns the names by which searches find the contact from LevelContactNames on, each once: first the one that is shown, if it
// has one, then those of its other forms, which only those find who see all of it.
func (c *Contact) SearchNames() []SearchName {
	shown, consent := c.ShownName()
	names := make([]SearchName, 0, len(c.Postal))
	add := func(name string, consent Consent) {
		name = FoldName(name)
		for _, known := range names {
			if known.Name == name {
				return
			}
		}
		if name != "" {
			names = append(names, SearchName{name, consent})
		}
	}
	add(shown, consent)
	for i := range c.Postal {
		add(c.Postal[i].Name, ConsentRefused)
	}
	return names
}

// ShownName returns the name by which RDAP and WHOIS know the contact, that of the international form
// or the only one, and what the contact says about showing it. Consent is to one form and does not open
// the other; an objection to one counts for both.
func (c *Contact) ShownName() (name string, consent Consent) {
	form := ""
	for i := range c.Postal {
		if name, form = c.Postal[i].Name, c.Postal[i].Type; form == "int" {
			break
		}
	}
	if c.Disclose != nil {
		for _, field := range c.Disclose.Fields {
			switch named, isName := strings.CutPrefix(field, "name."); {
			case isName && !c.Disclose.Flag:
				return name, ConsentRefused
			case isName && named == form:
				return name, ConsentGiven
			}
		}
	}
	return name, ConsentOpen
}

// FoldName returns a name as searches compare it, so that it does not matter on which keyboard it was typed: composed (NFC),
// without the difference of cases, with one kind of blank, apostrophe and hyphen, and without control characters.
func FoldName(name string) string { return strings.TrimSuffix(FoldNamePrefix(name), " ") }

// FoldNamePrefix is FoldName for the beginning of a name, in which a blank at the end says that a word ends there.
func FoldNamePrefix(name string) string {
	var folded strings.Builder
	folded.Grow(len(name))
	blank := true // none at the beginning
	for _, r := range composed(strings.Map(foldRune, composed(name))) {
		if r != ' ' || !blank {
			folded.WriteRune(r)
		}
		blank = r == ' '
	}
	return folded.String()
}

// composed returns the text in Normalization Form C. Most names are in it, which costs a hundred times less to see.
func composed(text string) string {
	for _, r := range text {
		if !isComposed(r) {
			return unicode15.NFC(text)
		}
	}
	return text
}

// isComposed says that a text of such characters alone is in Normalization Form C: Latin letters as keyboards give them, Greek and
// Cyrillic ones, Chinese, Japanese and Korean.
func isComposed(r rune) bool {
	return r < 0x300 || r >= 0x388 && r <= 0x482 || r >= 0x1EA0 && r <= 0x1EF9 || r >= 0x3041 && r <= 0x3096 || r >= 0x30A1 && r <= 0x30FA ||
		r >= 0x4E00 && r <= 0x9FFF || r >= 0xAC00 && r <= 0xD7A3
}

// foldRune returns what a character is compared as, -1 for nothing: its simple case folding (Unicode, CaseFolding.txt), and one
// character for those that keyboards give in each other's place.
func foldRune(r rune) rune {
	switch {
	case unicode15.IsSpace(r):
		return ' '
	case r < ' ':
		return -1
	case r >= 0xFF01 && r <= 0xFF5E: // the wide forms of ASCII that East Asian keyboards give
		r -= 0xFF01 - '!'
	}
	switch r {
	case '\u2018', '\u2019', '\u02BC', '\u00B4', '`':
		return '\''
	case '\u2010', '\u2011', '\u2013':
		return '-'
	}
	return foldVariant(unicode15.ToLower(r))
}

// letterVariants has lower-case letters that have the same capital as another one, each before that other one.
const letterVariants = "ςσſsẛṡ\u00B5μϐβϑθϕφϖπϰκϱρϵε\u0345ι\u1FBEιᲀвᲁдᲂоᲃсᲄтᲅтᲆъᲇѣᲈꙋ"

// foldVariant returns the usual form of a lower-case letter that has several.
func foldVariant(r rune) rune {
	if r < utf8.RuneSelf {
		return r
	}
	isThis, isVariant := false, true
	for _, other := range letterVariants {
		if isThis {
			return other
		}
		isThis, isVariant = isVariant && other == r, !isVariant
	}
	return r
}
