package people

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"cadastre/test/await"
)

// text is a note or a reason that quotes somebody. It begins with its number and ends with a semicolon.
type text struct {
	number int
	words  string
	// quoted begins with the version that source had.
	source *contact
	quoted []version
	// around has the contact that the text is about, or the contacts that its name had then.
	around []*contact
	// noteOf is the name or ROID whose history shows it, if it is a note.
	noteOf string
	// mayStay is set if it is about an unrelated object, and had values that were no longer stored when its person was erased.
	mayStay bool
}

// newText returns a text about a name, or with nil about nothing in particular.
func (s *story) newText(about *name, c *contact) *text {
	s.advance(moment)
	t := &text{number: len(s.texts), source: c, quoted: []version{c.version}}
	t.words = fmt.Sprintf("File %d: %s (%s) wrote from %s;", t.number, c.fullName(), pick(s, []string{c.email, c.voice}), c.city)
	if about != nil {
		t.around = about.contacts()
	}
	s.texts = append(s.texts, t)
	return t
}

// note quotes a holder in a note about her name, her contact or any name.
func (s *story) note() bool {
	n := pick(s, s.liveNames())
	if n != nil {
		s.noteAboutHolder(n)
	}
	return n != nil
}

func (s *story) noteAboutHolder(n *name) {
	s.noteAboutHolderIn(n, pick(s, []*name{n, n, nil, pick(s, s.liveNames())}))
}

// noteAboutHolderIn quotes the holder of n in a note about a name, or with nil about her contact.
func (s *story) noteAboutHolderIn(n, about *name) {
	c := n.holder()
	t, subject := s.newText(about, c), c.id
	if about == nil {
		t.around, t.noteOf = []*contact{c}, c.roid
	} else {
		subject, t.noteOf = about.text, about.text
	}
	s.MustCLI("note", "add", subject, t.words)
	s.tell("note about", subject, t.words)
}

// paperwork quotes a holder in one of the other records that have free text.
func (s *story) paperwork() bool {
	n := s.freeName()
	if n == nil {
		return false
	}
	t, kind := s.newText(n, n.holder()), pick(s, []string{"status", "case", "request", "abuse", "fee"})
	switch id := s.fresh(kind + "-%d"); kind {
	case "status":
		for _, verb := range []string{"add", "remove"} {
			s.must(staff, "POST /domains/"+n.text+"/server-statuses", object{verb: []string{"serverRenewProhibited"}, "reason": t.words})
		}
	case "case":
		s.must(staff, "POST /cases", object{"id": id, "type": "dispute", "names": []string{n.text}, "reason": t.words})
		n.isInCase = true
	case "request":
		s.MustCLI("disclosure", "request", "add", id, "--from", "Police", "--about", n.text, "--purpose", t.words)
		s.MustCLI("disclosure", "request", "answer", id, "--granted", "--reason", t.words)
	case "abuse":
		t.around = nil
		s.must(staff, "POST /abuse-reports", object{"name": "agency.example", "category": "spam", "details": t.words, "reporter": "somebody@mail.test"})
	case "fee":
		t.around = nil
		s.MustCLI("billing", "fee", n.sponsor, "--amount", "1.00", "--reason", t.words)
	}
	s.tell(kind, "about", n.text, t.words)
	return true
}

// finishPaperwork closes the cases and dismisses the bank payments that wait, since both keep what an erasure would take.
func (s *story) finishPaperwork() {
	for _, c := range list[struct{ ID string }](s.node, "/cases") {
		s.must(staff, "POST /cases/"+c.ID+"/close", object{"reason": "settled"})
	}
	for _, n := range s.names {
		n.isInCase = false
	}
	for _, p := range list[struct{ Number int }](s.node, "/bank-payments") {
		s.must(staff, fmt.Sprint("POST /bank-payments/", p.Number, "/dismiss"), object{"reason": "sent back"})
	}
}

func (s *story) erase(args ...string) {
	s.tell("contact erase", args)
	s.MustCLI(append([]string{"contact", "erase", "--reason", "a request", "--yes"}, args...)...)
}

func (s *story) eraseFormer() bool {
	c := pick(s, where(s.liveContacts(), func(c *contact) bool {
		return len(c.versions) > 1 && len(s.markersIn(s.export(c.roid).Versions)) > len(s.markersIn(c.details))
	}))
	if c == nil {
		return false
	}
	s.finishPaperwork()
	s.erase(c.roid, "--former")
	for _, related := range where(s.contacts, func(other *contact) bool { return other.origin == c.origin }) {
		for _, v := range related.versions {
			v.person.isCut = true
		}
	}
	return true
}

// leave has a person give up all that she has, and staff erase her.
func (s *story) leave() bool {
	var candidates []*person // those with a long past are more likely
	for _, p := range where(s.people, func(p *person) bool { return !p.isErased }) {
		candidates = append(candidates, slices.Repeat([]*person{p}, len(p.given))...)
	}
	p := pick(s, candidates)
	if p == nil {
		return false
	}
	s.tell("leave", p)
	s.finishPaperwork()
	for _, n := range s.liveNames() {
		if n.holder().person == p {
			s.noteAboutHolder(n)
			s.MustCLI("domain", "delete", n.text, "--now", "--reason", s.newText(n, n.holder()).words, "--yes")
			s.advance(moment)
			await.True(s.t, time.Minute, n.text+" is purged", func() bool { return s.call(staff, "GET /domains/"+n.text, nil).status == http.StatusNotFound })
			n.isDeleted = true
			continue
		}
		before := len(n.roles)
		if maps.DeleteFunc(n.roles, func(_ string, c *contact) bool { return c.person == p }); len(n.roles) < before {
			s.must(n.sponsor, "PATCH /domains/"+n.text, n.request())
		}
	}
	for _, a := range p.applications {
		// A paid one goes with its contact, or else after 30 days. Those are the machine's days, so here it can outlive the history.
		if !a.isPaid || (s.hasRetention && s.now.Sub(a.at) >= historyDays*day) {
			r := s.CLI("portal", "erase", a.id, "--reason", "a request", "--yes")
			s.hold(r.Code == 0 || strings.Contains(r.Stderr, "no such request"), "gone", "%s is not erased: %s", a.id, r.Stderr) // --former may have taken it
		}
	}
	found, choices := s.search(p)
	stored := s.judgeSearch(p, found)
	for _, t := range s.texts {
		if t.quoted[0].person == p && !slices.Contains(t.around, t.source) {
			t.mayStay = len(s.lacking(s.ownedBy(p, t.words), stored)) > 0
		}
	}
	if len(found) > 0 {
		s.erase(append(choices, found[0])...)
	}
	p.isErased, p.mayReturn = true, s.isSaved && s.hasRetention && p.isCut
	s.readAPI(staff) // before a retention period can hide what was left
	s.judgeNotes()
	return true
}

// search looks for a person's first name as staff do. It returns the ROIDs of her contacts, and the flags that choose her
// versions: those that the search lists for a past contact, and those that staff recognise in the history of a present one.
func (s *story) search(p *person) (roids, choices []string) {
	result := decode[struct {
		Contacts []struct{ ID string }
		Past     []struct {
			ROID     string
			Versions []int
		} `json:"past_contacts"`
	}](s.node, s.MustCLI("search", p.first, "--json"))
	take := func(roid string, version int) {
		roids, choices = append(roids, roid), append(choices, fmt.Sprintf("--take=%s:%d", roid, version))
	}
	for _, c := range result.Contacts {
		document := s.export(c.ID)
		for i, v := range document.Versions {
			if len(s.ownedBy(p, v)) > 0 {
				take(document.ROID, i+1)
			}
		}
	}
	for _, c := range result.Past {
		for _, version := range c.Versions {
			take(c.ROID, version)
		}
	}
	return roids, choices
}

// personalCopy is what "contact export" prints. parts has all of it, by key.
type personalCopy struct {
	ROID     string
	Versions []object
	Mentions []struct {
		Kind, Subject string
		Texts         []string
	}
	parts object
}

func (s *story) export(idOrROID string) personalCopy {
	printed := s.MustCLI("contact", "export", idOrROID, "--json")
	document := decode[personalCopy](s.node, printed)
	document.parts = decode[object](s.node, printed)
	return document
}
