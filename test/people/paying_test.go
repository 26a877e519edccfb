package people

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"cadastre/test/await"
)

// createPrice is that of testdata/policy.toml, in cents.
const createPrice = 2420

type application struct {
	id     string
	at     time.Time
	isPaid bool
}

type paymentRequest struct {
	Reference, Due string
	Items          []struct{ Name string }
}

func (r paymentRequest) isFor(n *name) bool {
	return slices.ContainsFunc(r.Items, func(item struct{ Name string }) bool { return item.Name == n.text })
}

// apply has somebody ask for a name on the site, and pay by card, through her bank or not at all.
func (s *story) apply() bool {
	p, n := s.somebody(), &name{text: s.fresh("name%d.example"), sponsor: house}
	if len(p.invoiced) > 0 {
		s.advance(6 * day) // or else her payment may wait as a possible duplicate
	}
	v := version{p.details, p}
	v.number = ""
	s.give(p, v.details)
	link, _ := s.newBrowser().postAndConfirm("/apply", v.application(n.text), "/confirm")
	s.tell("apply", n.text, link.Get("id"), p, v.details)
	a := application{id: link.Get("id"), at: s.now, isPaid: s.chance(75)}
	if p.applications = append(p.applications, a); !a.isPaid {
		return true
	}
	r := where(list[paymentRequest](s.node, "/payment-requests?limit=1000"), func(r paymentRequest) bool { return r.isFor(n) })[0]
	if s.chance(50) {
		s.payByCard(r)
	} else {
		s.importStatement(p, r.Reference, createPrice)
	}
	await.True(s.t, time.Minute, n.text+" is registered", func() bool { return s.call(staff, "GET /domains/"+n.text, nil).status == http.StatusOK })
	_, ids := s.readName(n)
	c := s.liveContact(ids["registrant"])
	if c == nil {
		c = s.adopt(ids["registrant"], house, v)
	}
	s.hold(c.person == p, "own", "%v has applied for %s, and %v holds it", p, n.text, c)
	n.roles, p.invoiced, s.names = map[string]*contact{"registrant": c}, append(p.invoiced, v.details), append(s.names, n)
	return true
}

func (s *story) payByCard(r paymentRequest) {
	s.must(staff, "POST /payment-requests/"+r.Reference+"/payments", object{"amount": r.Due, "currency": "EUR", "reference": s.fresh("card-%d")})
}

// payWithoutReference leaves a payment that waits for staff with the payer's name.
func (s *story) payWithoutReference() bool {
	p := s.somebody()
	s.importStatement(p, "from "+p.street, 10000+s.counts["stray payment"])
	return true
}

func (s *story) importStatement(payer *person, purpose string, cents int) {
	money := func(cents int) string { return fmt.Sprintf("%d.%02d", cents/100, cents%100) }
	statement := fmt.Sprintf("Booked;Name;Purpose;Amount\n%s;%s;%s;%s\n", s.now.Format(time.DateOnly), payer.fullName(), purpose, money(cents))
	s.advance(day)
	s.MustCLI("billing", "import", s.file(statement), "--currency", "EUR", "--column", "date=Booked", "--column", "payer=Name", "--column", "text=Purpose",
		"--opening", money(s.balance), "--closing", money(s.balance+cents))
	s.balance += cents
	s.tell("bank", payer, purpose)
}

// passTime lets weeks go by, in which the customers of the house registrar pay for their renewals.
func (s *story) passTime() bool {
	for range 1 + s.IntN(3) {
		s.advance(time.Duration(15+s.IntN(14)) * day)
		for _, r := range list[paymentRequest](s.node, "/payment-requests?limit=1000") {
			if names := where(s.liveNames(), r.isFor); len(names) > 0 && r.Due != "" && r.Due != "0.00" {
				s.payByCard(r)
				for _, n := range names {
					n.holder().person.invoiced = append(n.holder().person.invoiced, n.holder().details)
				}
			}
		}
	}
	s.follow()
	for _, c := range s.contacts {
		for i, v := range c.versions {
			v.person.isCut = v.person.isCut || (s.hasRetention && (c.isDeleted || i < len(c.versions)-1))
		}
	}
	s.tell("time has passed")
	return true
}
