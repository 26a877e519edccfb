package customers

import (
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"
)

// person is a direct customer.
type person struct {
	name, email, street string
	from                net.IP
	// ways are how she pays, each with the same chance.
	ways []string
	// givesUpPercent is how often she lets the names of a request go, and givenUp has those names.
	givesUpPercent int
	givenUp        map[string]bool
	customer       uint64
	contacts       []string
	// unpaid has the requests that she means to pay, and wishes those that she has paid in full and in time.
	unpaid    []string
	wishes    []*wish
	purchases []purchase
	// mistakes are those that gave her somebody else's money.
	mistakes []*mistake
	// competesFor is the last name for which another person has applied too.
	competesFor string
	// orders has when she or staff made a request, and lastPaid the request that she last paid for a name.
	orders   map[string]time.Time
	lastPaid map[string]string
	// lostMoneyOn is the last day on which she was in debt, or money left her account for the bank.
	lostMoneyOn time.Time
	// newAmountOn is when a payment, its return or a repayment last changed what she is asked for, which gives her new time.
	newAmountOn time.Time
	// spare is her money that is kept for no name, at the last two audits.
	spare [2]amount
}

func (p *person) String() string {
	if p == nil {
		return "Somebody"
	}
	return p.name
}

// name is what is known of a domain name that was registered for a customer.
type name struct {
	// holder is nil once the name is purged or has gone to a registrar.
	holder *person
	// holderInBackup is set if that happened after the backup.
	holderInBackup *person
	// firstYear is that of its expiry if nothing were sold for it.
	firstYear int
	expires   time.Time
	isDeleted bool
	// deletedOn is when its last deletion was seen.
	deletedOn time.Time
	lock      *lock
	// movedOn is when its holder last changed, or a transfer was requested.
	movedOn time.Time
	// moneyWaitedOn is the last day on which a payment that may be for it waited for staff.
	moneyWaitedOn time.Time
	// choiceAwaitedOn is the last day on which it waited for its holder's choice. Staff last ordered it
	// on chosenOn, and last released it on releasedOn.
	choiceAwaitedOn, chosenOn, releasedOn time.Time
	// isLost is set if it was registered after the backup.
	isLost bool
}

// newPerson gives the first two the same address, as an agency would.
func (s *story) newPerson(n int) *person {
	return &person{
		name: fmt.Sprint("Customer ", string(rune('A'+n))), email: fmt.Sprintf("c%d@mail.test", max(n, 1)), street: fmt.Sprint(n, " Main Street"), from: net.IPv4(127, 0, 7, byte(n+1)),
		orders: map[string]time.Time{}, lastPaid: map[string]string{}, givenUp: map[string]bool{}, givesUpPercent: 3,
		ways: pick(s,
			[]string{"exact", "exact", "spaces", "card", "card", "late"},
			[]string{"together", "together", "one reference"},
			[]string{"mistyped", "old account"},
			[]string{"old reference", "old reference", "old reference", "twice", "late"},
			[]string{"exact", "late", "twice", "too little", "too much", "too much", "no reference", "only the name", "old reference"}),
	}
}

func (s *story) details(p *person, form url.Values) url.Values {
	street := p.street
	if s.chance(20) { // which gives her a second contact
		street += " 1a"
	}
	for key, value := range map[string]string{"kind": "person", "person": p.name, "street": street, "city": "Arnhem", "country": "NL"} {
		form.Set(key, value)
	}
	return form
}

func (s *story) login(p *person) browser {
	b := s.newBrowser(p.from)
	b.post("/login", url.Values{"email": {p.email}})
	a := b.post("/enter", s.mailedLink(p.email, "/enter"))
	s.hold(a.status == http.StatusSeeOther, "%v cannot log in: %s", p, a.body)
	return b
}

func (s *story) newName() string {
	s.counts["names"]++
	return fmt.Sprintf("name%d.example", s.counts["names"])
}

func (s *story) liveName() (string, *name) {
	text := pick(s, slices.DeleteFunc(sortedKeys(s.names), func(text string) bool { return s.names[text].holder == nil || s.names[text].isDeleted })...)
	return text, s.names[text]
}

// adopt notes the registrant of a name as a contact of the person.
func (s *story) adopt(text string, p *person) domain {
	d := get[domain](s.node, "/domains/"+text)
	if s.contacts[d.Registrant] == nil {
		s.contacts[d.Registrant], p.contacts = p, append(p.contacts, d.Registrant)
	}
	s.hold(s.contacts[d.Registrant] == p, "%s is for %v, and has the contact of %v", text, p, s.contacts[d.Registrant])
	return d
}

func (s *story) noteOrder(p *person, reference, how string) {
	s.hold(reference != "", "%v got no reference: %s", p, how)
	s.owners[reference], p.orders[reference] = p, s.today()
	s.note(how, p, reference)
}

func (s *story) apply() { s.applyFor(pick(s, s.people...), s.newName()) }

func (s *story) applyFor(p *person, text string) (reference string) {
	b := s.newBrowser(p.from)
	a := b.post("/apply", s.details(p, url.Values{"name": {text}, "years": {pick(s, "1", "1", "2")}, "email": {p.email}}))
	s.hold(a.status == http.StatusOK, "%v cannot apply: %s", p, a.body)
	reference = referenceIn(string(b.post("/confirm", s.mailedLink(p.email, "/confirm")).body))
	s.noteOrder(p, reference, "applies")
	return reference
}

func (s *story) renewOnSite() {
	text, n := s.liveName()
	if s.login(n.holder).post("/names/"+text+"/renew", url.Values{"years": {pick(s, "1", "1", "2")}}).status != http.StatusSeeOther {
		return
	}
	for _, r := range list[*request](s.node, "/payment-requests", "") {
		if s.requests[r.Reference] == nil && r.Items[0].Name == text {
			s.noteOrder(n.holder, r.Reference, "renews on the site")
		}
	}
}

// giveUp ends the holder's wishes for a name that she passes on.
func (s *story) giveUp(text string, n *name) {
	n.movedOn = s.today()
	s.lostTerms = slices.DeleteFunc(s.lostTerms, func(term lostTerm) bool { return term.name == text })
	for _, w := range n.holder.wishes {
		w.items = slices.DeleteFunc(w.items, func(i item) bool { return i.Name == text })
	}
}

func (s *story) handOver() {
	text, n := s.liveName()
	to := pick(s, s.people...)
	if to.email == n.holder.email || s.login(n.holder).post("/names/"+text+"/handover", url.Values{"email": {to.email}}).status != http.StatusSeeOther {
		return
	}
	before := get[domain](s.node, "/domains/"+text).Registrant
	s.newBrowser(to.from).post("/accept", s.details(to, s.mailedLink(to.email, "/accept")))
	if get[domain](s.node, "/domains/"+text).Registrant != before {
		s.note("handovers", text, n.holder, to)
		s.adopt(text, to)
		s.giveUp(text, n)
		n.holder = to
	}
}

// move changes a person's street on the site, or her address at the desk.
func (s *story) move() {
	_, n := s.liveName()
	p := n.holder
	if p == s.people[0] || p == s.people[1] || s.chance(50) || slices.ContainsFunc(sortedKeys(p.orders), func(r string) bool { return s.sold[r] == nil }) {
		b := s.login(p)
		p.street = fmt.Sprint(s.random.IntN(1000), " Other Street")
		for _, contact := range p.contacts {
			b.post("/data/"+contact+"/change", url.Values{"street": {p.street}, "city": {"Arnhem"}, "country": {"NL"}})
		}
		s.note("new street", p)
		return
	}
	s.unlockNamesOf(p)
	p.email = "x" + p.email
	for _, contact := range p.contacts {
		s.call("PATCH /contacts/"+contact, object{"email": p.email}) // one without names may be gone
	}
	s.note("new address", p)
}

func (s *story) goToRegistrar() {
	text, n := s.liveName()
	if a := s.call("POST /domains/"+text+"/transfer-code", nil); a.isOK() {
		if s.callAs(registrar, "POST /domains/"+text+"/transfer", object{"code": decode[object](s.node, a.body)["code"]}).isOK() {
			s.note("transfers", text, n.holder)
			s.giveUp(text, n)
		}
	}
}
