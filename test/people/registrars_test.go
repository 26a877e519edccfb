package people

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
)

// contactFor returns a contact of the person at a registrar. A new one may get the id of a deleted one.
func (s *story) contactFor(p *person, sponsor string) *contact {
	if c := pick(s, where(s.liveContacts(), func(c *contact) bool { return c.person == p && c.sponsor == sponsor })); c != nil && s.chance(80) {
		return c
	}
	id := s.fresh("holder%d")
	if old := pick(s, where(s.contacts, func(c *contact) bool { return strings.HasPrefix(c.id, "holder") && s.liveContact(c.id) == nil })); old != nil && s.chance(40) {
		id = old.id
	}
	s.must(sponsor, "POST /contacts", p.contact(id))
	return s.adopt(id, sponsor, version{p.details, p})
}

// chooseRoles gives a name a holder, and maybe other contacts. It returns them as the API takes them.
func (s *story) chooseRoles(n *name, holder *contact) object {
	n.roles = map[string]*contact{"registrant": holder}
	if s.chance(60) {
		if n.roles["admin"], n.roles["tech"] = holder, holder; s.chance(40) {
			n.roles["tech"] = s.contactFor(s.somebody(), n.sponsor)
		}
	}
	return n.request()
}

func (n *name) request() object {
	others := []object{}
	for _, role := range []string{"admin", "tech"} {
		if c := n.roles[role]; c != nil {
			others = append(others, object{"role": role, "id": c.id})
		}
	}
	return object{"registrant": n.holder().id, "contacts": others}
}

func (s *story) someRegistrar() string { return pick(s, []string{registrarA, registrarB, house}) }

func (s *story) register() bool {
	n := &name{text: s.fresh("name%d.example"), sponsor: s.someRegistrar()}
	body := s.chooseRoles(n, s.contactFor(s.somebody(), n.sponsor))
	body["name"] = n.text
	s.must(n.sponsor, "POST /domains", body)
	s.names = append(s.names, n)
	s.tell("register", n.text, n.roles)
	return true
}

// importSheet takes over two names with their holders.
func (s *story) importSheet() bool {
	sheet := "name,expires_at,registrant,registrant_name,registrant_email,registrant_voice,registrant_street,registrant_postal_code,registrant_city,registrant_country_code\n"
	sponsor := s.someRegistrar()
	holders, labels := []*person{s.somebody(), s.somebody()}, []string{s.fresh("moved%d"), s.fresh("moved%d")}
	for i, p := range holders {
		sheet += fmt.Sprintf("%s.example,%d-03-01,%[1]s,%[3]s,%s,%s,%s 9,%s,%s,NO\n", labels[i], s.now.Year()+2, p.fullName(), p.email, p.voice, p.street, p.postalCode, p.city)
	}
	s.MustCLI("import", "csv", "--domains", s.file(sheet), "--registrar", sponsor)
	s.tell("import", labels)
	for i, p := range holders {
		v := version{p.details, p}
		v.number = ""
		s.names = append(s.names, &name{text: labels[i] + ".example", sponsor: sponsor, roles: map[string]*contact{"registrant": s.adopt(labels[i], sponsor, v)}})
	}
	return true
}

// change has a person move, marry or get another address, and tell some of her registrars.
func (s *story) change() bool {
	first := pick(s, s.liveContacts())
	if first == nil {
		return false
	}
	p := first.person
	s.tell("change", p)
	pick(s, []func(*person){s.move, s.newAddress, func(p *person) { p.last = s.mark(p) }})(p)
	for _, c := range s.liveContacts() {
		if c == first || (c.person == p && s.chance(60)) {
			s.update(c, p)
		}
	}
	return true
}

func (s *story) update(c *contact, p *person) {
	s.must(c.sponsor, "PATCH /contacts/"+c.id, p.contact(""))
	s.write(c, version{p.details, p})
	// At the house registrar, a contact whose name and e-mail address have both changed may count as a new
	// holder, who takes over all roles.
	hasNewName := slices.ContainsFunc(c.versions, func(v version) bool { return v.fullName() != p.fullName() })
	hasNewAddress := slices.ContainsFunc(c.versions, func(v version) bool { return v.email != p.email })
	if c.sponsor != house || !hasNewName || !hasNewAddress {
		return
	}
	for _, n := range where(s.liveNames(), func(n *name) bool { return n.holder() == c }) {
		_, ids := s.readName(n)
		for role, id := range ids {
			if strings.EqualFold(id, c.id) {
				n.roles[role] = c
			}
		}
	}
}

// writeOver sells a name as some registrars do: by writing the buyer into the seller's contact.
func (s *story) writeOver() bool {
	n, buyer := s.freeName(), s.somebody()
	if n == nil || len(s.usersOf(n.holder())) > 1 || n.holder().person == buyer {
		return false
	}
	s.tell("write over", n.text)
	s.update(n.holder(), buyer)
	return true
}

// sell gives a name another holder, through its registrar or by a decision of staff.
func (s *story) sell() bool {
	n, p := s.freeName(), s.somebody()
	if n == nil || n.holder().person == p {
		return false
	}
	seller, buyer := n.holder(), s.contactFor(p, n.sponsor)
	if s.chance(50) {
		before := maps.Clone(n.roles)
		s.must(n.sponsor, "PATCH /domains/"+n.text, s.chooseRoles(n, buyer))
		for role, c := range n.roles {
			if n.sponsor == house && before[role] == c { // only a contact that comes with the sale stays
				n.roles[role] = buyer
			}
		}
	} else {
		t := s.newText(n, seller)
		t.quoted, t.around = append(t.quoted, buyer.version), append(t.around, buyer)
		t.words = fmt.Sprintf("File %d: from %s to %s;", t.number, seller.fullName(), buyer.fullName())
		s.MustCLI("domain", "set", n.text, "--registrant", buyer.id, "--reason", t.words)
		for role := range n.roles {
			if n.sponsor == house || role == "registrant" {
				n.roles[role] = buyer
			}
		}
	}
	s.tell("sell", n.text, "from", seller, "to", n.roles)
	s.judgeName(n)
	return true
}

// transfer moves a name to another registrar, which gets copies of its contacts unless it has equal ones.
func (s *story) transfer() bool {
	n, gaining := s.freeName(), s.someRegistrar()
	return n != nil && n.sponsor != gaining && s.transferTo(n, gaining)
}

func (s *story) transferTo(n *name, gaining string) bool {
	code := decode[object](s.node, s.must(n.sponsor, "POST /domains/"+n.text+"/transfer-code", nil))["code"]
	if a := s.call(gaining, "POST /domains/"+n.text+"/transfer", object{"code": code}); a.status >= http.StatusMultipleChoices {
		s.tell("no transfer of", n.text, a.body)
		return false
	}
	s.must(n.sponsor, "POST /domains/"+n.text+"/transfer/approve", nil)
	s.tell("transfer", n.text, "to", gaining)
	n.sponsor = gaining
	_, ids := s.readName(n)
	for _, role := range []string{"registrant", "admin", "tech"} {
		old, c := n.roles[role], s.liveContact(ids[role])
		if old == nil {
			continue
		} else if c == nil {
			c = s.adopt(ids[role], gaining, old.version)
			c.origin = old.origin
		}
		s.hold(c.origin == old.origin, "own", "the transfer of %s has merged %v with %v", n.text, old, c)
		s.hold(c.version == old.version, "own", "the transfer of %s has put %v in the place of %v", n.text, c, old)
		n.roles[role] = c
	}
	s.judgeName(n)
	return true
}

// readName returns the registrar of a name, and the ids of its contacts by role.
func (s *story) readName(n *name) (sponsor string, ids map[string]string) {
	d := get[struct {
		Sponsor, Registrant string
		Contacts            []struct{ Role, ID string }
	}](s.node, "/domains/"+n.text)
	ids = map[string]string{"registrant": d.Registrant}
	for _, c := range d.Contacts {
		ids[c.Role] = c.ID
	}
	return d.Sponsor, ids
}

func (s *story) deleteUnused() bool {
	c := pick(s, where(s.liveContacts(), func(c *contact) bool { return len(s.usersOf(c)) == 0 }))
	if c != nil {
		s.must(c.sponsor, "DELETE /contacts/"+c.id, nil)
		s.tell("delete", c)
	}
	return c != nil
}
