// Package person decides whether two contacts may be one person, and suggests what an erasure takes.
// Both are guesses, so they are made outside the state machine, and staff confirm the result.
//
// Start with person.go.
package person

import (
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// minFirstNameBytes is the least length of a first name in a mailbox trait. It keeps a mere initial
// from linking two people.
const minFirstNameBytes = 3

// Person is what is known of one person from versions of contacts. The zero value is nobody.
type Person struct{ known map[trait]bool }

// trait is a value of a contact by which a person may be recognised.
type trait struct{ kind, value string }

// The kinds of traits. The first three are shown to staff, as Likeness.Sign.
const (
	number = "identity number"
	name   = "name"
	// mailbox is an e-mail address that spells the first word of the name. It survives a marriage.
	mailbox = "first name and e-mail address"
	// These traits do not identify a person by themselves. Resellers, for one, enter their own
	// e-mail address.
	address, street, telephone, issuer, organisation = "address", "street", "telephone", "issuer", "organisation"
)

func traitsOf(c *registry.Contact) (traits []trait) {
	if c.Identity.Number != "" {
		traits = append(traits, trait{number, c.Identity.Key()}, trait{issuer, c.Identity.Type + " " + c.Identity.Country})
	}
	if c.Voice.Number != "" {
		traits = append(traits, trait{telephone, c.Voice.Number})
	}
	email := unicode15.Lower(c.Email)
	local, _, _ := strings.Cut(registry.FoldName(email), "@")
	words := strings.FieldsFunc(local, func(r rune) bool { return strings.ContainsRune(" .-_+0123456789", r) })
	for _, postal := range c.Postal {
		if postal.Organization != "" && postal.Organization != registry.ErasedText {
			traits = append(traits, trait{organisation, registry.FoldName(postal.Organization)})
		}
		if where := streetOf(&postal); where != "" {
			traits = append(traits, trait{street, where})
		}
		if postal.Name == registry.ErasedText {
			continue
		}
		folded := registry.FoldName(postal.Name)
		traits = append(traits, trait{name, folded})
		first, _, _ := strings.Cut(strings.ReplaceAll(folded, ",", " "), " ")
		if len(first) >= minFirstNameBytes && slices.Contains(words, first) {
			traits = append(traits, trait{mailbox, first + " " + email})
		}
	}
	if email != registry.ErasedEmail {
		traits = append(traits, trait{address, email})
	}
	return traits
}

// streetOf returns a postal address in the form in which it is compared, or "" if it has no street.
func streetOf(postal *registry.PostalInfo) string {
	lines := strings.Join(postal.Street, " ")
	if lines == "" || strings.Contains(lines, registry.ErasedText) {
		return ""
	}
	words := strings.FieldsFunc(registry.FoldName(lines+" "+postal.City), func(r rune) bool { return strings.ContainsRune(" ,.-", r) })
	return strings.Join(words, " ")
}

// Add adds the traits of a contact that describes the person.
func (p *Person) Add(c *registry.Contact) {
	if p.known == nil {
		p.known = map[trait]bool{}
	}
	for _, t := range traitsOf(c) {
		p.known[t] = true
	}
}

// Likeness is the result of comparing a contact with a person.
type Likeness struct {
	// Sign is the strongest identifying trait that the contact and the person share, such as
	// "name", or "" if there is none.
	Sign string
	// HasOtherNumber is set if they have different identity numbers of one type and country.
	HasOtherNumber bool
	// HasOtherOrganisation is set if the contact names an organisation, and none that is known of
	// the person.
	HasOtherOrganisation bool
	// MayBeNamesake is set if they have only the name in common.
	MayBeNamesake bool
}

// MayBeSame reports whether they may be one person. Different identity numbers outweigh every sign.
func (l Likeness) MayBeSame() bool { return l.Sign != "" && !l.HasOtherNumber }

// Compare is the one place that decides whether a contact may be the person.
func (p *Person) Compare(c *registry.Contact) Likeness {
	shared := map[string]bool{}
	for _, t := range traitsOf(c) {
		shared[t.kind] = shared[t.kind] || p.known[t]
	}
	l := Likeness{HasOtherNumber: shared[issuer] && !shared[number], MayBeNamesake: !shared[number] && !shared[address] && !shared[telephone]}
	isShared, hasOrganisation := shared[organisation]
	l.HasOtherOrganisation = hasOrganisation && !isShared
	for _, sign := range []string{mailbox, name, number} {
		if shared[sign] {
			l.Sign = sign
		}
	}
	return l
}

// isSurely reports whether a contact has the person's identity number, or their name together with
// their postal or e-mail address. An address that others have had before does not count: a registrar
// may leave that of a privacy service in the contacts of all its customers.
func (p *Person) isSurely(c *registry.Contact, others *Person) bool {
	isOwnAddress := func(t trait) bool { return (t.kind == address || t.kind == street) && p.known[t] && !others.known[t] }
	l := p.Compare(c)
	return l.MayBeSame() && (l.Sign == number || slices.ContainsFunc(traitsOf(c), isOwnAddress))
}
