package simulation_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// personsFeature is on in every second world. Its contacts are persons, whom free text quotes.
const personsFeature = "persons"

// person is a marker that each of a person's values begins with, and that nothing else has.
type person string

// marker matches a value of a person, in lower case.
var marker = regexp.MustCompile(`(quorv[0-9]+)[a-z]`)

// firstName is all letters, and stands in the name and in the address. An erasure follows a change of the last name by it.
func (p person) firstName() string {
	return strings.Map(func(digit rune) rune { return digit - '0' + 'a' }, strings.TrimPrefix(string(p), "quorv")) + "kim"
}

func (p person) name(last string) string { return fmt.Sprintf("%s %s%s", p.firstName(), p, last) }

func (p person) email(box string) string {
	return fmt.Sprintf("%s.%s%s@example.net", p.firstName(), p, box)
}

func (p person) street() []string { return []string{string(p) + "s 1"} }

func personIn(text string) person {
	if found := marker.FindStringSubmatch(text); found != nil {
		return person(found[1])
	}
	return ""
}

// personOf returns whose data the contact has, "" if it is nil or has no marker.
func personOf(c *registry.Contact) person {
	if c == nil || len(c.Postal) == 0 {
		return ""
	}
	return personIn(c.Postal[0].Name + " " + c.Email)
}

func (g *dice) newPerson() person {
	g.persons++
	return person(fmt.Sprint("quorv", g.persons))
}

// quoting adds the name and address of the contact to a text, if it is a person.
func quoting(text string, c *registry.Contact) string {
	if personOf(c) == "" {
		return text
	}
	return fmt.Sprintf("%s, about %s (%s)", text, c.Postal[0].Name, c.Email)
}

// aboutAnybody has a text quote some person, in the worlds that have persons.
func (g *dice) aboutAnybody(text string) string {
	if !g.features[personsFeature] {
		return text
	}
	return quoting(text, pick(g, g.contacts.rows...))
}

// reasonFor has the reason for a command about a contact or a domain quote its person, now and then.
func (g *dice) reasonFor(c *fsmpb.Command) string {
	if !g.features[personsFeature] || g.reason != usualReason || c.GetContactErase() != nil || g.oneIn(2) {
		return g.reason
	}
	subject := subjectOf(c, core.Verb(c))
	if d := g.domains.get(subject.key); d != nil && subject.kind == registry.KindDomain {
		return quoting(g.reason, g.contact(d.Registrant))
	}
	return quoting(g.reason, g.contact(registry.ContactID(subject.key)))
}

// personGenerators make what holders do, and what staff do about them.
func personGenerators() []generator {
	r, support := byRegistrar(), byStaff(registry.SupportRole)
	return []generator{
		{"contact_update", personsFeature, 24, r, (*dice).personUpdate},
		{"domain_transfer_request", personsFeature, 12, r, (*dice).planMove},
		{"domain_update", personsFeature, 14, r, (*dice).planNewRegistrant},
		{"domain_delete", personsFeature, 4, r, func(g *dice) proto.Message {
			return about(g.own(isLiving), func(name string) proto.Message { return &fsmpb.DomainDelete{Name: name} })
		}},
		{"domain_update", personsFeature, 5, r, (*dice).planLargeHolder},
		{"contact_erase", personsFeature, 16, support, (*dice).personErase},
		{"disclosure_grant", personsFeature, 3, byStaff(registry.KeeperRole), func(g *dice) proto.Message {
			id := g.unique("P")
			return &fsmpb.DisclosureGrant{
				Id: id, Requester: "police", Purpose: g.aboutAnybody("inquiries"), CertificateSha256: fingerprint("", id), ExpiresAtMs: g.inDays(3),
			}
		}},
		{"contact_verify", personsFeature, 6, support, func(g *dice) proto.Message {
			report := &fsmpb.CheckReport{Fields: []string{pick(g, "name", "email", "email")}, Failed: !g.oneIn(4), Method: "document"}
			return &fsmpb.ContactVerify{Id: string(g.ownContact(false).ID), Check: report}
		}},
		{"contact_verification_request", personsFeature, 10, support, func(g *dice) proto.Message {
			d := find(g, g.domains.rows, func(d *registry.Domain) bool { return d.Verification != nil })
			return about(d, func(string) proto.Message {
				return &fsmpb.ContactVerificationRequest{Id: string(d.Registrant), Withdraw: true}
			})
		}},
		{"note_add", personsFeature, 8, support, func(g *dice) proto.Message {
			c, name := g.ownContact(false), pick(g, g.names...)
			if file := pick(g, g.cases.rows...); file != nil && len(file.names) > 0 && g.oneIn(2) {
				name = pick(g, file.names...)
			}
			return &fsmpb.NoteAdd{Name: pick(g, string(name), string(name), string(c.ID)), Text: quoting("a note", c)}
		}},
	}
}

// personErase prefers a contact that no domain uses, and of those one whose person has further contacts.
func (g *dice) personErase() proto.Message {
	known := find(g, g.w.books.contacts, func(c *knownContact) bool {
		return !c.isErased && (!g.isUsed(c.roid) || g.oneIn(8)) && (g.w.books.isShared(c) || g.oneIn(4))
	})
	if known == nil {
		return nil
	}
	isLosingName := false // the suggestion, which staff confirm unread here, would then part the versions that still have it
	g.w.view(func(tx *store.ReadTx) { isLosingName = tx.IsBeingErased(known.roid) })
	if isLosingName && slices.ContainsFunc(known.persons, func(p person) bool { return g.w.books.persons[p].wasNameless }) {
		return nil
	}
	return g.confirmed(&fsmpb.ContactErase{Id: string(known.roid), Former: g.isUsed(known.roid) && !g.oneIn(4)})
}

// isShared reports whether the last person of the contact has been in another one.
func (b *books) isShared(c *knownContact) bool {
	return len(c.persons) > 0 && len(b.persons[c.persons[len(c.persons)-1]].contacts) > 1
}

// planLargeHolder gives one contact most names of its registrar.
func (g *dice) planLargeHolder() proto.Message {
	c := g.ownContact(false)
	for _, d := range g.domains.rows {
		if d.Sponsor == c.Sponsor && isLiving(d) && d.Registrant != c.ID && !g.oneIn(4) {
			g.plan(actorOf(c.Sponsor), &fsmpb.DomainUpdate{Name: string(d.Name), Registrant: new(string(c.ID))}, "domain_update")
		}
	}
	return nil
}

// isUsed reports whether a domain names the contact.
func (s *state) isUsed(roid registry.ROID) bool {
	return slices.ContainsFunc(s.contacts.rows, func(c *registry.Contact) bool {
		return c.ROID == roid && slices.ContainsFunc(s.domains.rows, func(d *registry.Domain) bool { return namesContact(d, c.ID) })
	})
}

func fullReport() []*fsmpb.CheckReport {
	return []*fsmpb.CheckReport{{Fields: []string{"name", "address", "email"}, Method: "document"}}
}

func writeInto(id registry.ContactID, p person) *fsmpb.ContactUpdate {
	address := &fsmpb.Address{Street: p.street(), City: "B", CountryCode: "CH"}
	postal := []*fsmpb.PostalInfoChange{{Type: "int", Name: new(p.name("a")), Address: address}}
	return &fsmpb.ContactUpdate{Id: string(id), Email: new(p.email("e")), Postal: postal}
}

// personUpdate changes a value of a person to its other one, or writes somebody else into the contact.
// It prefers a contact with a wrong value, or one that was copied.
func (g *dice) personUpdate() proto.Message {
	old, isWrong := g.ownContact(false), g.oneIn(2)
	if c := find(g, g.contacts.rows, func(c *registry.Contact) bool {
		known := g.w.books.contact(c.ROID)
		return (isWrong && slices.ContainsFunc(known.findings, func(f finding) bool { return !f.isOver })) || (!isWrong && g.w.books.isShared(known))
	}); c != nil && !g.oneIn(4) {
		old, g.by = c, c.Sponsor
	}
	p, c := personOf(old), &fsmpb.ContactUpdate{Id: string(old.ID)}
	other := func(have, one, two string) *string {
		if have == one {
			return &two
		}
		return &one
	}
	switch {
	case p == "" || (!isWrong && g.oneIn(2)):
		if c = writeInto(old.ID, g.newPerson()); !old.Identity.IsZero() {
			c.Identity = &fsmpb.IdentityNumber{Type: "tax", Country: "CH", Number: g.unique("N")}
		}
	case g.oneIn(4):
		c.Postal = []*fsmpb.PostalInfoChange{{Type: "int", Name: other(old.Postal[0].Name, p.name("a"), p.name("b"))}}
	default:
		c.Email = other(old.Email, p.email("e"), p.email("f"))
	}
	if g.oneIn(2) {
		c.Checks = fullReport()
	}
	return c
}

func actorOf(id registry.RegistrarID) *fsmpb.Actor {
	return &fsmpb.Actor{Kind: byRegistrar().kind, Id: string(id)}
}

func (g *dice) plan(actor *fsmpb.Actor, body proto.Message, verb string) {
	g.planned = append(g.planned, command(actor, body, verb))
}

func (g *dice) heldName(fits func(*registry.Domain) bool) *registry.Domain {
	return find(g, g.domains.rows, func(d *registry.Domain) bool {
		return isLiving(d) && d.Registrant != "" && d.Pending == nil && !isAskedFor(d) && fits(d)
	})
}

// sameContact returns the command that makes another contact with the same data.
func sameContact(id string, c *registry.Contact) *fsmpb.ContactCreate {
	form := c.Postal[0]
	create := &fsmpb.ContactCreate{Id: id, Roid: "X", Email: c.Email, Kind: string(c.Kind), Voice: &fsmpb.Phone{Number: c.Voice.Number}}
	create.Postal = []*fsmpb.PostalInfo{{Type: "int", Name: form.Name, Street: form.Street, City: form.City, CountryCode: form.CountryCode}}
	if !c.Identity.IsZero() {
		create.Identity = &fsmpb.IdentityNumber{Type: "tax", Country: "CH", Number: c.Identity.Number}
	}
	return create
}

// planMove takes a name to another registrar, at which its holder may have been a customer before.
func (g *dice) planMove() proto.Message {
	d := g.heldName(func(d *registry.Domain) bool { return d.Sponsor != g.by })
	if d == nil {
		return nil
	}
	if id := g.unique("old-"); g.oneIn(3) {
		g.plan(actorOf(g.by), sameContact(id, g.contact(d.Registrant)), "contact_create")
		if g.oneIn(2) {
			g.plan(operator(root), &fsmpb.ContactVerificationRequest{Id: id}, "contact_verification_request")
		}
	}
	name, secret := string(d.Name), g.secret()
	request := &fsmpb.DomainTransferRequest{Name: name, AuthProof: &fsmpb.AuthProof{Salt: secret.GetSalt(), Hash: secret.GetHash()}}
	request.Fee = g.fee(g.w.books.owed(g.state, d).ofTransfer(0))
	g.plan(actorOf(d.Sponsor), &fsmpb.DomainUpdate{Name: name, AuthInfo: secret}, "domain_update")
	g.plan(actorOf(g.by), request, "domain_transfer_request")
	g.plan(actorOf(d.Sponsor), &fsmpb.DomainTransferApprove{Name: name}, "domain_transfer_approve")
	return nil
}

// planNewRegistrant gives a name a new contact, mostly a verified one. It prefers names with a deadline.
func (g *dice) planNewRegistrant() proto.Message {
	d := g.heldName(func(d *registry.Domain) bool { return d.Verification != nil || g.oneIn(3) })
	if d == nil {
		return nil
	}
	c := g.describe(g.newContact())
	if c.Id, c.Roid = g.unique("new-"), "X"; !g.oneIn(4) {
		c.Checks = fullReport()
	}
	g.plan(actorOf(d.Sponsor), c, "contact_create")
	g.plan(actorOf(d.Sponsor), &fsmpb.DomainUpdate{Name: string(d.Name), Registrant: &c.Id}, "domain_update")
	return nil
}
