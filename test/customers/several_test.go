package customers

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// What concerns several customers at once: an import, an agency, and rivals for a name.

// agencyClients is how many of the first people leave their payments to one agency.
const agencyClients = 3

// importHolders takes over names from a registry that had a contact for each.
func (s *story) importHolders() {
	domains := "name,sponsor,registrant,expires_at\n"
	contacts := "id,sponsor,name_int,email,street_int,city_int,country_code_int\n"
	holders := s.people[:agencyClients+3]
	for round := range 7 {
		if round == 2 { // the last one has several requests open at most times
			holders = holders[len(holders)-1:]
		}
		expires := s.now.AddDate(1, 0, 0).Add(s.days(0, 120))
		for _, p := range holders {
			text := s.newName()
			id := "old-" + strings.TrimSuffix(text, ".example")
			domains += fmt.Sprintf("%s,house,%s,%s\n", text, id, expires.Format(time.RFC3339))
			contacts += fmt.Sprintf("%s,house,%s,%s,%s,Arnhem,NL\n", id, p.name, p.email, p.street)
			s.names[text] = &name{holder: p, firstYear: expires.Year(), expires: expires.Truncate(day)}
			s.contacts[id] = p
			p.contacts = append(p.contacts, id)
			s.note("imported", p, text)
		}
	}
	s.MustCLI("import", "csv", "--domains", s.file(domains), "--contacts", s.file(contacts))
}

// payAsAgency pays what its clients are asked for in one transfer, with all references or with none.
func (s *story) payAsAgency() {
	before := len(s.bank.entries)
	for _, p := range s.people[:agencyClients] {
		for _, reference := range slices.Clone(p.unpaid) {
			s.pay(p, reference, "agency")
		}
	}
	isOutdated := func(e *entry) bool { // such an amount would make the whole sum short, so it is sent on its own
		w, _ := s.wishFor(e.request)
		return w == nil || len(w.items) == 0
	}
	parts := slices.DeleteFunc(slices.Clone(s.bank.entries[before:]), isOutdated)
	if len(parts) < 2 {
		return
	}
	s.shareCredit(parts)
	var references []string
	for _, e := range parts {
		e.id = parts[0].id
		e.together = parts
		references = append(references, e.request)
	}
	parts[0].text = strings.Join(references, " ")
	if s.chance(30) {
		parts[0].text = "domains of our clients"
	}
	s.note("transfers of the agency", parts[0].id, parts[0].text)
}

// shareCredit notes that all names of one client in a transfer depend on their credit if one does, since the
// client's part of the transfer is one sum.
func (s *story) shareCredit(parts []*entry) {
	for _, p := range s.people[:agencyClients] {
		wishes := slices.DeleteFunc(slices.Clone(p.wishes), func(w *wish) bool { return !slices.Contains(parts, w.payment) })
		if slices.ContainsFunc(wishes, func(w *wish) bool { return w.usesCredit }) {
			for _, w := range wishes {
				w.usesCredit = true
			}
		}
	}
}

// compete has two people apply for one name, and pay on two days of one statement. The first must get it.
func (s *story) compete() {
	var idle []*person // no other money of theirs could buy the name sooner
	withMoney := list[*request](s.node, "/payment-requests", "show=credit&")
	for _, p := range s.people {
		hasMoney := slices.ContainsFunc(withMoney, func(r *request) bool { return s.ownerOf(r.Reference) == p })
		isPaying := slices.ContainsFunc(s.bank.entries, func(e *entry) bool {
			return e.person == p && (!e.isDone() || e.state == "misassigned" || s.today().Sub(e.day) <= 40*day)
		})
		if len(p.contacts) > 0 && len(p.unpaid) == 0 && !hasMoney && !isPaying {
			idle = append(idle, p)
		}
	}
	if len(idle) < 2 {
		return
	}
	text := s.newName()
	turns := s.random.Perm(2)
	for n, at := range s.random.Perm(len(idle))[:2] {
		p := idle[at]
		w, r := s.wishFor(s.applyFor(p, text))
		s.requests[r.Reference] = r
		p.competesFor = text
		s.later(time.Duration(1+turns[n])*day, func() {
			w.payment = s.addEntry(&entry{kind: "payment", person: p, amount: r.Due, text: r.Reference, request: r.Reference})
			if turns[n] == 0 {
				s.addWish(p, w)
			}
		})
	}
	s.note("rivals", text)
}

// isRival reports whether a person competes for a name that nobody has got yet.
func (s *story) isRival(p *person) bool { return p.competesFor != "" && s.names[p.competesFor] == nil }
