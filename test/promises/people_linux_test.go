package promises

import (
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/internal/devcluster"
)

// person numbers the registrants from 1. Each of her values has a marker with that number, and her contact's id has none.
type person int

func (p person) id() string       { return fmt.Sprint("holder-", int(p)) }
func (p person) marker() string   { return fmt.Sprintf("zq%dx", p) }
func (p person) fullName() string { return "Holder " + p.marker() }
func (p person) email() string    { return p.marker() + "@mail.invalid" }
func (p person) street() string   { return p.marker() + " Street 1" }

func (p person) contact() object {
	return object{"id": p.id(), "email": p.email(), "postal": []object{{"name": p.fullName(), "street": []string{p.street()}, "city": "Arnhem", "country": "NL"}}}
}

func (s *story) newPerson(registrar string) person {
	p := person(len(s.people) + 1)
	s.people[p] = registrar
	return p
}

// erase has staff erase the former holder who has waited longest.
func (s *story) erase() {
	s.formerHolders = slices.DeleteFunc(s.formerHolders, func(p person) bool { return s.isErased[p] })
	if len(s.formerHolders) > 0 {
		p := s.formerHolders[0]
		s.note("erases", p.id())
		s.mustOperate("contact", "erase", p.id(), "--reason", "her request", "--yes")
		s.isErased[p] = true
	}
}

// judge requires that a text has only the markers of people who are not erased, and whom the reader may see. The public is "".
func (s *story) judge(reader, source, text string) {
	for _, found := range regexp.MustCompile(`(?i)zq(\d+)x`).FindAllStringSubmatch(text, -1) {
		number, err := strconv.Atoi(found[1])
		s.require(err)
		p := person(number)
		s.hold(dataIsPrivate, !s.isErased[p], p.id(), "she is erased, and %s shows her", source)
		s.hold(dataIsPrivate, reader == staff || reader == s.people[p] || reader == p.id(), p.id(), "%s shows her to %q", source, reader)
	}
}

// judgeMail requires that a mail has only the markers of its recipient.
func (s *story) judgeMail(content string) {
	to := regexp.MustCompile(`(?m)^To: .*`).FindString(content)
	for _, found := range regexp.MustCompile(`\bzq\d+x\b`).FindAllString(content, -1) { // not inside of Base64
		s.hold(dataIsPrivate, strings.Contains(to, found), found, "she is in the mail %s", to)
	}
}

// holdSeen requires that her registrar and staff see a person, and that EPP shows her to no other registrar.
func (s *story) holdSeen(p person) {
	for _, reader := range []string{s.people[p], staff} {
		a := s.call(reader, "GET /contacts/"+p.id(), nil)
		s.hold(dataIsPrivate, strings.Contains(a.body, p.marker()), p.id(), "%s gets %v", reader, a)
	}
	a, _ := s.overEPP(s.soundNodes(), otherThan(s.people[p]), &eppxml.ContactInfo{ID: p.id()})
	s.hold(dataIsPrivate, a.status == http.StatusForbidden, p.id(), "another registrar's contact:info gets %v", a)
}

// auditPrivacy has everybody read the lists, the erased contacts, and some other contacts and names.
func (s *story) auditPrivacy() {
	node := pick(s, s.soundNodes()...)
	people := slices.Sorted(maps.Keys(s.isErased))
	paths := []string{"/contacts?limit=1000", "/events?limit=1000", "/erasures", "/registrars/" + registrarA + "/messages?limit=1000", "/registrars/" + registrarB + "/messages?limit=1000"}
	for range 3 {
		text := pick(s, slices.Sorted(maps.Keys(s.names))...)
		people = append(people, s.names[text].holder)
		paths = append(paths, "/domains/"+text, "/domains/"+text+"/history")
		s.lookUp(node, "/domain/"+text, text)
	}
	for _, p := range people {
		paths = append(paths, "/contacts/"+p.id(), "/contacts/"+p.id()+"/history")
		s.lookUp(node, "/entity/"+p.id(), "contact "+p.id())
		if p != 0 && !s.isErased[p] {
			s.holdSeen(p)
		}
	}
	for _, reader := range []string{registrarA, registrarB, staff} {
		for _, path := range paths {
			s.judge(reader, path, s.call(reader, "GET "+path, nil).body)
		}
	}
	log, err := os.ReadFile(node.Log)
	s.require(err)
	s.judge("", "the log of "+node.ID, string(log))
	mails, err := filepath.Glob(s.path("mail", "[^.]*.eml"))
	s.require(err)
	for _, file := range mails {
		content, err := os.ReadFile(file)
		s.require(err)
		s.judgeMail(string(content))
	}
}

// lookUp asks RDAP and WHOIS as the public does.
func (s *story) lookUp(node devcluster.Node, path, question string) {
	s.holdSoon(othersCarryOn, node.ID, func() error {
		a, err := exchange(s.clients[""], http.MethodGet, "https://"+s.cluster.Address(node.ID)+":8443"+path, http.Header{}, nil)
		if err != nil || (a.status != http.StatusOK && a.status != http.StatusNotFound) {
			return fmt.Errorf("RDAP %s: %v, %w", path, a, err)
		}
		s.judge("", "RDAP "+path, a.body)
		conn, err := net.DialTimeout("tcp", node.WHOIS, attemptTimeout)
		if err != nil {
			return err
		}
		defer conn.Close()
		s.require(conn.SetDeadline(time.Now().Add(attemptTimeout)))
		if _, err := fmt.Fprintf(conn, "%s\r\n", question); err != nil {
			return err
		}
		reply, err := io.ReadAll(conn)
		s.judge("", "WHOIS "+question, string(reply))
		return err
	})
}
