package people

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

var markerPattern = regexp.MustCompile(`zq[a-p]{7}|7755\d{6}`)

type markers = map[string]bool

func setOf(items ...string) map[string]bool {
	set := map[string]bool{}
	for _, item := range items {
		set[item] = true
	}
	return set
}

// markersIn returns the markers in what the values print as.
func (s *story) markersIn(values ...any) markers {
	found := setOf(markerPattern.FindAllString(strings.ToLower(fmt.Sprintln(values...)), -1)...)
	maps.DeleteFunc(found, func(m string, _ bool) bool { _, isMarker := s.owners[m]; return !isMarker })
	return found
}

func (s *story) mark(owner *person) string {
	letters := []byte("zq")
	for range 7 {
		letters = append(letters, byte('a'+s.IntN(16)))
	}
	s.owners[string(letters)] = owner
	return "Z" + string(letters[1:])
}

func (s *story) markNumber(owner *person) string {
	number := fmt.Sprintf("7755%06d", len(s.owners))
	s.owners[number] = owner
	return "+47." + number
}

// allow lets a registrar, or whoever reads an address, know the values from now on.
func (s *story) allow(who string, values ...any) {
	who = strings.ToLower(who)
	s.known[who] = s.markersIn(append(values, s.known[who])...)
}

// details are what a person gives as hers at some time.
type details struct{ first, last, street, postalCode, city, email, voice, number string }

func (d details) fullName() string { return d.first + " " + d.last }

// contact returns a request to the API: one that creates a contact, or without an id one that changes it.
func (d details) contact(id string) object {
	body := object{"email": d.email, "voice": d.voice, "identity": object{},
		"postal": []object{{"name": d.fullName(), "street": []string{d.street + " 9"}, "city": d.city, "postal_code": d.postalCode, "country": "NO"}}}
	if d.number != "" {
		body["identity"] = object{"type": "national", "country": "NO", "number": d.number}
	}
	if id != "" {
		if body["id"] = id; d.number == "" {
			delete(body, "identity")
		}
	}
	return body
}

func (d details) application(name string) url.Values {
	return url.Values{"name": {name}, "years": {"1"}, "kind": {"person"}, "person": {d.fullName()}, "street": {d.street + " 9"}, "postal_code": {d.postalCode},
		"city": {d.city}, "country": {"NO"}, "email": {d.email}, "voice": {strings.Replace(d.voice, ".", " ", 1)}}
}

type person struct {
	details
	label string
	// given has all details that she has ever given, and invoiced those that an invoice may print.
	given, invoiced []details
	applications    []application
	// isCut is set once --former or a retention period may have removed values of hers.
	isCut, isErased bool
	// mayReturn is set if a retention period has done a part of her erasure after the backup. No restore repeats that.
	mayReturn bool
}

func (p *person) String() string { return p.label }

// somebody returns a person who is not erased, or a new one.
func (s *story) somebody() *person {
	if p := pick(s, where(s.people, func(p *person) bool { return !p.isErased })); p != nil && s.chance(50) {
		return p
	}
	p := &person{label: s.fresh("person%d")}
	p.first, p.last, p.voice = s.mark(p), s.mark(p), s.markNumber(p)
	s.move(p)
	s.newAddress(p)
	if s.chance(30) {
		p.email, p.voice = s.agency.email, s.agency.voice
	}
	if s.chance(40) {
		p.number = s.mark(p)
	}
	s.people = append(s.people, p)
	return p
}

func (s *story) move(p *person) {
	if p.street, p.postalCode, p.city = s.mark(p), s.mark(p), s.mark(p); s.chance(40) {
		p.city = s.agency.city
	}
}

func (s *story) newAddress(p *person) {
	p.email = strings.ToLower(p.first + "." + s.mark(p) + "@mail.test")
}

// give notes that a person has given details, which their address may know with all her earlier ones.
func (s *story) give(p *person, d details) {
	p.given = append(p.given, d)
	s.allow(d.email, p.given)
}

// version is a contact between two changes.
type version struct {
	details
	person *person
}

// contact is what the acts have made of a contact. Its own version is the latest.
type contact struct {
	version
	id, roid, sponsor string
	versions          []version
	// origin is the contact itself, or the first of those from which transfers have copied it.
	origin    *contact
	isDeleted bool
}

func (c *contact) String() string { return c.id + "=" + c.roid }

func (c *contact) wasOf(p *person) bool {
	return slices.ContainsFunc(c.versions, func(v version) bool { return v.person == p })
}

func (s *story) write(c *contact, v version) {
	c.version, c.versions = v, append(c.versions, v)
	s.give(v.person, v.details)
	s.allow(c.sponsor, v.details)
	s.tell("  contact", c, "at", c.sponsor, "version", len(c.versions), "is", v.person, v.details)
}

// adopt notes a contact that has just been made.
func (s *story) adopt(id, sponsor string, v version) *contact {
	c := &contact{id: id, sponsor: sponsor, roid: get[struct{ ROID string }](s.node, "/contacts/"+id).ROID}
	c.origin, s.contacts = c, append(s.contacts, c)
	s.write(c, v)
	return c
}

func (s *story) liveContacts() []*contact {
	return where(s.contacts, func(c *contact) bool { return !c.isDeleted })
}

// liveContact returns nil if no known contact has the id now.
func (s *story) liveContact(id string) *contact {
	for _, c := range s.liveContacts() {
		if strings.EqualFold(c.id, id) {
			return c
		}
	}
	return nil
}

// name is what the acts have made of a domain name.
type name struct {
	text, sponsor string
	// roles has the contacts under "registrant", "admin" and "tech".
	roles               map[string]*contact
	isInCase, isDeleted bool
}

func (n *name) holder() *contact { return n.roles["registrant"] }

func (n *name) contacts() []*contact { return slices.Collect(maps.Values(n.roles)) }

func (s *story) liveNames() []*name {
	return where(s.names, func(n *name) bool { return !n.isDeleted })
}

// freeName returns a name that no case holds, or nil.
func (s *story) freeName() *name {
	return pick(s, where(s.liveNames(), func(n *name) bool { return !n.isInCase }))
}

func (s *story) usersOf(c *contact) []*name {
	return where(s.liveNames(), func(n *name) bool { return slices.Contains(n.contacts(), c) })
}

// follow notes what the registry has deleted by itself, and what the site shows a name's holder and administrative contact.
func (s *story) follow() {
	present := map[string]bool{}
	for _, c := range list[struct{ ID string }](s.node, "/contacts?limit=1000") {
		present[strings.ToLower(c.ID)] = true
	}
	for _, c := range s.contacts {
		c.isDeleted = c.isDeleted || !present[strings.ToLower(c.id)]
	}
	for _, n := range where(s.liveNames(), func(n *name) bool { return n.sponsor == house }) {
		for role, reader := range n.roles {
			for _, other := range n.roles {
				if role != "tech" {
					s.allow(reader.email, other.fullName(), other.email)
				}
			}
		}
	}
}
