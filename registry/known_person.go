package registry

import (
	"slices"

	"cadastre/registry/idn/unicode15"
)

// KnownPerson recognises one person in the versions of contacts that were copied from each other. A
// registrar may write somebody else into a contact, so a common origin alone proves nothing. The zero
// value recognises nobody.
type KnownPerson struct{ signs map[personSign]bool }

// personSign is enough to take two related contacts for the same person: a name, an identity number,
// or an e-mail address together with a word of the name, which survives a marriage or a correction.
// An address or a telephone number alone is not, since resellers enter their own.
type personSign struct{ name, identity, email string }

func signsOf(c *Contact) (signs []personSign) {
	if c.Identity.Number != "" {
		signs = append(signs, personSign{identity: c.Identity.Type + " " + c.Identity.Country + " " + c.Identity.significant()})
	}
	for i := range c.Postal {
		if c.Postal[i].Name == ErasedText {
			continue
		}
		name := FoldName(c.Postal[i].Name)
		signs = append(signs, personSign{name: name})
		for _, word := range wordsOfName(name) {
			if len(word) >= minTermBytes && c.HasValuesIn(fieldEmail) {
				signs = append(signs, personSign{name: word, email: unicode15.Lower(c.Email)})
			}
		}
	}
	return signs
}

// Add takes the contact to describe the person.
func (p *KnownPerson) Add(c *Contact) {
	if p.signs == nil {
		p.signs = map[personSign]bool{}
	}
	for _, sign := range signsOf(c) {
		p.signs[sign] = true
	}
}

// Matches reports whether the contact describes the person.
func (p *KnownPerson) Matches(c *Contact) bool {
	return slices.ContainsFunc(signsOf(c), func(sign personSign) bool { return p.signs[sign] })
}

// IsNameless reports whether the contact's name is erased.
func (c *Contact) IsNameless() bool { return !c.HasValuesIn(fieldName) }
