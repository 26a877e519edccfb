package people

import (
	"regexp"
	"strings"
)

// These persons are not among story.people, so that no other act erases them.

// newStranger returns a person who shares nothing with anybody.
func (s *story) newStranger(kind string) *person {
	p := &person{label: s.fresh(kind + "%d")}
	p.first = s.mark(p)
	p.last = s.mark(p)
	p.voice = s.markNumber(p)
	s.move(p)
	s.newAddress(p)
	return p
}

// leavePrivacyService has names with one privacy contact move to a registrar that writes its customers into the
// copies. One of them is erased as the program suggests, and her namesake and the others must lose nothing.
func (s *story) leavePrivacyService() bool {
	service, p, namesake, stranger := s.newStranger("service"), s.newStranger("leaver"), s.newStranger("namesake"), s.newStranger("stranger")
	p.first = s.mark(nil)
	p.last = s.mark(nil)
	namesake.first = p.first
	namesake.last = p.last
	if s.chance(50) { // the registrar leaves the service's postal address in the copies
		street, postalCode, city := s.mark(nil), s.mark(nil), s.mark(nil)
		for _, each := range []*person{service, p, namesake} {
			each.street = street
			each.postalCode = postalCode
			each.city = city
		}
	}
	shared := s.contactFor(service, registrarA)
	bring := func(customer *person) *name {
		n := &name{text: s.fresh("private%d.example"), sponsor: registrarA, roles: map[string]*contact{"registrant": shared}}
		s.must(registrarA, "POST /domains", object{"name": n.text, "registrant": shared.id})
		s.names = append(s.names, n)
		s.tell("register", n.text, n.roles)
		s.hold(s.transferTo(n, registrarB), "own", "%s cannot be transferred", n.text)
		s.advance(moment)
		s.update(n.holder(), customer)
		return n
	}
	bring(stranger)
	other := bring(namesake)
	hers := []*name{bring(p)}
	if p.street == service.street || s.chance(50) { // her second copy shares only one address with the first
		s.move(p)
	} else {
		s.newAddress(p)
	}
	hers = append(hers, bring(p))
	var doubtful *contact
	if s.chance(50) { // this one has only her name, so staff have to add it
		s.move(p)
		s.newAddress(p)
		hers = append(hers, bring(p))
		doubtful = hers[2].holder()
	}
	for _, n := range []*name{other, hers[0]} { // a copy of her own version needs only her name
		customer := n.holder().person
		customer.details = n.holder().details
		if s.chance(50) && s.transferTo(n, registrarA) {
			s.move(customer)
		}
		s.newAddress(customer)
		s.update(n.holder(), customer)
	}
	asked := pick(s, hers[:2]).holder()
	s.noteAboutHolderIn(hers[1], hers[1])
	s.advance(moment)
	for _, n := range hers {
		s.must(n.sponsor, "PATCH /domains/"+n.text, s.chooseRoles(n, s.contactFor(stranger, n.sponsor)))
	}
	s.finishPaperwork()
	args := []string{asked.roid}
	if doubtful != nil {
		plan := s.CLI("contact", "erase", asked.roid, "--reason", "a request", "--dry-run").Stderr
		advice := regexp.MustCompile("--take " + regexp.QuoteMeta(doubtful.roid) + `:[\d-]+`).FindString(plan)
		args = append(args, strings.Fields(advice)...)
	}
	s.erase(args...)
	p.isErased = true
	s.follow()
	for _, c := range where(s.contacts, func(c *contact) bool { return c.origin == shared }) {
		versions := s.judgeCopy(c).Versions
		s.hold(!c.wasOf(p) || !s.markersIn(versions)[strings.ToLower(p.last)], "gone", "%v still has the name of %v", c, p)
	}
	return true
}
