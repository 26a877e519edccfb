package undo

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
)

const (
	domain, host, contact = "domain", "host", "contact"
	// The password of robbed is stolen.
	robbed, other = "registrar-a", "registrar-b"
	stolenCode    = "Stolen-code-0123456789-abcdefgh"
)

// values has the sorted words of each part of an object, by the name that plans give the part. A status is a
// part that is "set" or empty.
type values map[string]string

// step is the change of one part.
type step struct {
	isBad    bool
	from, to string
}

// object is what EPP has shown of a domain, host or contact.
type object struct {
	kind, registrar string
	// id is the first name, by which the values of domains refer to a host, and name is the present one.
	id, name string
	values   values
	steps    map[string][]step
	diary    []string
	// mustReturn is set where no honest change stands in an undo's way. Random changes leave such objects alone.
	mustReturn bool
	hasCode    bool
	// serversAtRenames has a domain's name servers at each time that the thief renamed one of them.
	serversAtRenames []string
}

func words(all []string) string { return strings.Join(slices.Sorted(slices.Values(all)), " ") }

// connect opens a session for each registrar, on different nodes.
func (s *story) connect() {
	info := s.Info()
	for i, r := range info.Registrars {
		config, err := eppclient.LoadTLS(info.CA, r.Cert, r.Key)
		s.require(err)
		client, err := eppclient.Dial(s.t.Context(), eppclient.Config{Address: info.Nodes[i].EPP, TLS: config, Timeout: time.Minute})
		s.require(err)
		s.t.Cleanup(func() { _ = client.Close() })
		s.require(client.Login(s.t.Context(), r.ID, r.Password))
		s.sessions[r.ID] = client
	}
}

// send returns the answer to a command, which may be a refusal.
func (s *story) send(registrar string, body eppxml.Body, extensions ...[]byte) *eppxml.ParsedResponse {
	command := &eppxml.Command{Body: body, ClTRID: "story"}
	for _, encoded := range extensions {
		element, err := eppxml.ParseElement(encoded)
		s.require(err)
		command.Extensions = append(command.Extensions, element)
	}
	frame, err := s.sessions[registrar].Exchange(s.t.Context(), eppxml.AppendCommand(nil, command))
	s.require(err)
	answer, err := eppxml.ParseResponse(frame)
	s.require(err)
	if code := answer.Code(); code == 2001 || code >= 2400 { // a syntax error or a failure, which is no refusal
		s.t.Fatalf("%+v gives %s", body, frame)
	}
	return answer
}

// read asks for an object under a name. It returns nil if there is none.
func (s *story) read(o *object, name string) values {
	answer := s.send(o.registrar, map[string]eppxml.Body{
		domain: &eppxml.DomainInfo{Name: name}, host: &eppxml.HostInfo{Name: name}, contact: &eppxml.ContactInfo{ID: name},
	}[o.kind])
	if !answer.OK() {
		return nil
	}
	found := map[string][]string{}
	parts := map[string]map[string]string{
		domain:  {"hostObj": "name_servers", "keyTag": "ds", "registrant": "registrant", "contact": "contacts", "clID": "registrar"},
		host:    {"name": "name", "addr": "addresses"},
		contact: {"name": "name_and_address", "email": "email", "voice": "phone"},
	}[o.kind]
	statuses := map[string]string{"pendingDelete": "deletion", "pendingTransfer": "pending_transfer"}
	for rest := slices.Concat(answer.ResData, answer.Extensions); len(rest) > 0; rest = slices.Concat(rest[1:], rest[0].Children) {
		switch status, _ := rest[0].Attr("s"); {
		case parts[rest[0].Name] != "":
			found[parts[rest[0].Name]] = append(found[parts[rest[0].Name]], rest[0].Text)
		case rest[0].Name != "status":
		case statuses[status] != "":
			found[statuses[status]] = []string{"set"}
		case strings.HasPrefix(status, "client") || strings.HasPrefix(status, "server"):
			found[status] = []string{"set"}
		}
	}
	if o.hasCode && s.send(other, &eppxml.DomainInfo{Name: name, AuthInfo: &eppxml.AuthInfo{Password: stolenCode}}).OK() {
		found["transfer_code"] = []string{"set"}
	}
	v := values{}
	for part, all := range found {
		v[part] = words(all)
	}
	return v
}

// mapHosts replaces each name in a list of name servers.
func (s *story) mapHosts(list string, to func(*object) string) string {
	names := strings.Fields(list)
	for i, name := range names {
		if h := s.hosts[name]; h != nil {
			names[i] = to(h)
		}
	}
	return words(names)
}

func idOf(o *object) string   { return o.id }
func nameOf(o *object) string { return o.name }

// note reads an object after a change, and books what differs to its author.
func (s *story) note(o *object, isBad bool, what string) {
	next := s.read(o, o.name)
	if next == nil {
		next = values{"deletion": "set"}
		for part, value := range o.values {
			next[part] = value
		}
	}
	next["name_servers"] = s.mapHosts(next["name_servers"], idOf)
	for _, part := range partsOf(o.values, next) {
		if o.values != nil && o.values[part] != next[part] {
			o.steps[part] = append(o.steps[part], step{isBad, o.values[part], next[part]})
		}
	}
	who := map[bool]string{true: "bad", false: "honest"}[isBad]
	o.values, o.diary = next, append(o.diary, fmt.Sprintf("%s %s: %v", who, what, next))
	s.counts[who]++
}

func partsOf(all ...values) (parts []string) {
	for _, v := range all {
		for part := range v {
			parts = append(parts, part)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(parts)))
}

// create makes an object. It returns nil if the thief is refused.
func (s *story) create(a actor, kind, name string, body eppxml.Body, extensions ...[]byte) *object {
	if answer := s.send(a.registrar, body, extensions...); !answer.OK() {
		if !a.isBad {
			s.t.Fatalf("%s is refused: %+v", name, answer.Results)
		}
		return nil
	}
	o := &object{kind: kind, registrar: a.registrar, id: name, name: name, steps: map[string][]step{}}
	if kind == host {
		s.hosts[name] = o
	}
	if !a.isBad { // what the thief has created stays
		s.objects = append(s.objects, o)
	}
	s.note(o, a.isBad, "create")
	return o
}

func (s *story) createHost(a actor, name string, addresses ...string) *object {
	return s.create(a, host, name, &eppxml.HostCreate{Name: name, Addrs: hostAddresses(addresses...)})
}

func hostAddresses(all ...string) (list []eppxml.HostAddr) {
	for _, address := range all {
		list = append(list, eppxml.HostAddr{IP: "v4", Addr: address})
	}
	return list
}

func (s *story) createContact(a actor, id string) *object {
	return s.create(a, contact, id, &eppxml.ContactCreate{
		ID: id, Email: id + "@mail.test", Voice: &eppxml.Phone{Number: "+47.20000000"}, AuthInfo: &eppxml.AuthInfo{},
		PostalInfos: []eppxml.PostalInfo{{Type: "int", Name: id, Addr: eppxml.PostalAddr{Street: []string{"Storgata 1"}, City: "Oslo", PC: "0155", CC: "NO"}}},
	})
}

func (s *story) createDomain(a actor, name, holder string, servers []string, extensions ...[]byte) *object {
	return s.create(a, domain, name, &eppxml.DomainCreate{
		Name: name, Registrant: holder, Contacts: []eppxml.DomainContact{{Type: "admin", ID: holder}}, NS: serverList(servers), AuthInfo: &eppxml.AuthInfo{},
	}, extensions...)
}

func serverList(names []string) *eppxml.NameServers {
	if len(names) == 0 {
		return nil
	}
	return &eppxml.NameServers{HostObjs: names}
}
