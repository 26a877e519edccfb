package registry

import (
	"maps"
	"slices"
	"strings"

	"cadastre/registry/idn/unicode15"
)

// KnownPerson is for erasures below LevelConfirmedErasure. It recognises one person in the versions
// of a contact, and of contacts that were copied from each other. A registrar may write somebody
// else into a contact, so a common origin alone proves nothing. The zero value recognises nobody.
type KnownPerson struct{ signs map[personSign]bool }

// personSign is a value that, if two related versions share it, is enough to take them for the same
// person. A postal address, a telephone number or an e-mail address alone is not enough, since
// resellers enter their own.
type personSign struct{ kind, value string }

// The kinds of signs, as staff read them.
const (
	signIdentity = "identity number"
	signName     = "name"
	// signMailbox is an e-mail address that spells the first word of the name. It survives a marriage.
	signMailbox = "first name and e-mail address"
	// signIssuer recognises nobody. It says that the person has a number of some type and country.
	signIssuer = "issuer"
)

func identitySign(c *Contact) personSign { return personSign{signIdentity, c.Identity.Key()} }

func issuerSign(c *Contact) personSign {
	return personSign{signIssuer, c.Identity.Type + " " + c.Identity.Country}
}

func signsOf(c *Contact) (signs []personSign) {
	if c.Identity.Number != "" {
		signs = append(signs, identitySign(c))
	}
	for i := range c.Postal {
		if c.Postal[i].Name == ErasedText {
			continue
		}
		name := FoldName(c.Postal[i].Name)
		signs = append(signs, personSign{signName, name})
		if words := wordsOfName(name); len(words) > 0 && len(words[0]) >= minTermBytes && slices.Contains(wordsOfMailbox(c), words[0]) {
			signs = append(signs, personSign{signMailbox, words[0] + " " + unicode15.Lower(c.Email)})
		}
	}
	return signs
}

// wordsOfMailbox returns the words before the @ of the contact's e-mail address.
func wordsOfMailbox(c *Contact) []string {
	if !c.HasValuesIn(fieldEmail) {
		return nil
	}
	mailbox, _, _ := strings.Cut(FoldName(c.Email), "@")
	return strings.FieldsFunc(mailbox, func(r rune) bool { return strings.ContainsRune(" .-_+0123456789", r) })
}

// Add adds the signs of a contact that describes the person.
func (p *KnownPerson) Add(c *Contact) {
	if p.signs == nil {
		p.signs = map[personSign]bool{}
	}
	for _, sign := range signsOf(c) {
		p.signs[sign] = true
	}
	if c.Identity.Number != "" {
		p.signs[issuerSign(c)] = true
	}
}

// Clone returns an independent copy of p.
func (p *KnownPerson) Clone() *KnownPerson { return &KnownPerson{signs: maps.Clone(p.signs)} }

// SignIn returns the kind of a sign that the contact shares with the person, such as "name", or ""
// if they share none.
func (p *KnownPerson) SignIn(c *Contact) string {
	for _, sign := range signsOf(c) {
		if p.signs[sign] {
			return sign.kind
		}
	}
	return ""
}

// HasOtherNumberThan reports whether the person and the contact have different identity numbers of the
// same type and country. That outweighs every sign.
func (p *KnownPerson) HasOtherNumberThan(c *Contact) bool {
	return p.signs[issuerSign(c)] && !p.signs[identitySign(c)]
}
