package zones

import (
	"encoding/xml"
	"fmt"
	"slices"
	"strings"

	"cadastre/epp/eppclient"
)

// domain is what EPP says of one. The zero value is one that does not exist.
type domain struct {
	Statuses []status `xml:"response>resData>infData>status"`
	Servers  []string `xml:"response>resData>infData>ns>hostObj"`
	KeyTags  []string `xml:"response>extension>infData>dsData>keyTag"`
}

type status struct {
	Name string `xml:"s,attr"`
}

func (d domain) has(name string) bool { return slices.Contains(d.Statuses, status{name}) }

func (d domain) isLive() bool {
	return len(d.Statuses) > 0 && !d.has("clientHold") && !d.has("serverHold") && !d.has("pendingDelete")
}

func (d domain) isDelegated() bool { return d.isLive() && len(d.Servers) > 0 }

func (s *story) login() {
	info := s.Info()
	registrar := info.Registrars[0]
	tls, err := eppclient.LoadTLS(info.CA, registrar.Cert, registrar.Key)
	s.require(err)
	session, err := eppclient.Dial(s.t.Context(), eppclient.Config{Address: s.nodes[0].EPP, TLS: tls, Timeout: timeout})
	s.require(err)
	s.t.Cleanup(func() { _ = session.Close() })
	s.require(session.Login(s.t.Context(), registrar.ID, registrar.Password))
	s.session = session
}

// epp sends a command about an object, and returns the answer and whether it is a success.
func (s *story) epp(verb, object, name, body, extension string) (answer []byte, isDone bool) {
	if extension != "" {
		extension = fmt.Sprintf(`<extension><%[1]s xmlns="urn:ietf:params:xml:ns:secDNS-1.1">%[2]s</%[1]s></extension>`, verb, extension)
	}
	answer, err := s.session.Exchange(s.t.Context(), fmt.Appendf(nil,
		`<epp xmlns="urn:ietf:params:xml:ns:epp-1.0"><command><%[1]s><%[1]s xmlns="urn:ietf:params:xml:ns:%[2]s-1.0"><name>%[3]s</name>%[4]s</%[1]s></%[1]s>%[5]s</command></epp>`,
		verb, object, name, body, extension))
	s.require(err)
	var response struct {
		Result struct {
			Code int `xml:"code,attr"`
		} `xml:"response>result"`
	}
	s.require(xml.Unmarshal(answer, &response))
	code := response.Result.Code
	if verb != "info" {
		s.note("%s %s %s %s %.90s: %d", verb, object, name, body, strings.TrimPrefix(extension, "<extension>"), code)
		s.counts[fmt.Sprint("EPP ", code)]++
	}
	if (code/100 == 20 && code != 2003) || code >= 2400 {
		s.t.Fatalf("%s %s: %s", verb, name, answer)
	}
	return answer, code < 2000
}

func (s *story) readDomain(name string) {
	var d domain
	answer, _ := s.epp("info", "domain", name, "", "")
	s.require(xml.Unmarshal(answer, &d))
	s.domains[name] = d
}

func (s *story) readAll() {
	for name := range s.domains {
		s.readDomain(name)
	}
	for name := range s.hosts {
		var host struct {
			Addresses []string `xml:"response>resData>infData>addr"`
		}
		answer, _ := s.epp("info", "host", name, "", "")
		s.require(xml.Unmarshal(answer, &host))
		s.hosts[name] = host.Addresses
	}
}

// zoneOf returns the zone in which a name lies, nil if it is in neither.
func (s *story) zoneOf(name string) *zone {
	for _, z := range slices.Backward(s.zones) {
		if strings.HasSuffix(name, "."+z.name) {
			return z
		}
	}
	return nil
}

func (s *story) changeDomain(verb, name, body, extension string) {
	if _, isDone := s.epp(verb, "domain", name, body, extension); isDone {
		s.follow(name)
	}
}

// follow tells the model of pauses that a domain has changed.
func (s *story) follow(name string) {
	s.readDomain(name)
	z := s.zoneOf(name)
	if z.pause.change(name, s.domains[name], s.now); z.pause.mayEnd(s.now) {
		s.look() // so that the next change comes after the end
	}
}

func serverList(servers ...string) string {
	if len(servers) == 0 {
		return ""
	}
	return "<ns><hostObj>" + strings.Join(servers, "</hostObj><hostObj>") + "</hostObj></ns>"
}

func (s *story) anyDS() string {
	tag := 1 + s.rand.IntN(65000)
	return fmt.Sprintf("<dsData><keyTag>%d</keyTag><alg>13</alg><digestType>2</digestType><digest>%064X</digest></dsData>", tag, tag)
}

func (s *story) anyAddress() string {
	return fmt.Sprintf(`<addr ip="v4">198.51.100.%d</addr>`, 1+s.rand.IntN(250))
}

func (s *story) createDomain() {
	name := fmt.Sprintf("d%d.%s", len(s.domains), pick(s, s.zones...).name)
	servers := serverList(some(s, pick(s, 0, 1, 2, 2, 2, 2), names(s.hosts))...)
	s.changeDomain("create", name, servers+"<authInfo><pw>Zq7!mK2p#Lw9xR4t$Vb8nC3e</pw></authInfo>", pick(s, "", s.anyDS()))
}

func (s *story) createHost(name, address string) bool {
	_, isDone := s.epp("create", "host", name, address, "")
	if isDone {
		s.hosts[name] = nil
	}
	return isDone
}

func (s *story) hold(verb, name string) {
	s.changeDomain("update", name, fmt.Sprintf(`<%[1]s><status s="clientHold"/></%[1]s>`, verb), "")
}

func (s *story) changeNames() {
	for range 2 + s.rand.IntN(7) {
		// A withheld name keeps what was published last, so that has to be known.
		if slices.ContainsFunc(s.zones, func(z *zone) bool { return z.pause.countMissing(s.now) >= maxMissing }) {
			s.look()
		}
		s.changeName(pick(s, names(s.domains)...), pick(s, names(s.hosts)...))
	}
}

func (s *story) changeName(name, host string) {
	switch s.rand.IntN(12) {
	case 0, 1:
		s.createDomain()
	case 2:
		s.hold(pick(s, "add", "rem"), name)
	case 3, 4:
		s.changeDomain("update", name, "", "<rem><all>true</all></rem>"+pick(s, "", "<add>"+s.anyDS()+"</add>"))
	case 5:
		s.changeDomain("update", name, "<add>"+serverList(host)+"</add>", "")
	case 6:
		if servers := some(s, pick(s, 1, 3), slices.Sorted(slices.Values(s.domains[name].Servers))); len(servers) > 0 {
			s.changeDomain("update", name, "<rem>"+serverList(servers...)+"</rem>", "")
		}
	case 7:
		s.changeDomain("delete", name, "", "")
	case 8, 9:
		if host = pick(s, "ns.", "www.", "a.b.", "") + name; s.createHost(host, s.anyAddress()) {
			s.changeDomain("update", pick(s, name, pick(s, names(s.domains)...)), "<add>"+serverList(host)+"</add>", "")
		}
	case 10:
		if s.zoneOf(host) != nil {
			s.epp("update", "host", host, "<add>"+s.anyAddress()+"</add>", "")
		}
	default:
		if s.zoneOf(host) != nil {
			s.hosts["ns9."+name] = nil
			s.epp("update", "host", host, "<chg><name>ns9."+name+"</name></chg>", "")
		}
	}
}

func (s *story) holdMany() {
	z := pick(s, s.zones...)
	delegated := slices.DeleteFunc(names(s.domains), func(name string) bool { return s.zoneOf(name) != z || !s.domains[name].isDelegated() })
	for _, name := range some(s, maxMissing+pick(s, -1, 0, 1, 3, 6), delegated) {
		s.hold("add", name)
	}
}

func (s *story) returnMany() {
	held := slices.DeleteFunc(names(s.domains), func(name string) bool { return !s.domains[name].has("clientHold") })
	for _, name := range some(s, pick(s, 2, len(held), len(held)), held) {
		s.hold("rem", name)
	}
}

// holdByStaff prefers names that a pause withholds, since a hold takes even those out.
func (s *story) holdByStaff() {
	name := pick(s, names(s.domains)...)
	if withheld := names(s.zoneOf(name).pause.withheld); len(withheld) > 0 && s.oneIn(2) {
		name = pick(s, withheld...)
	}
	switch id := fmt.Sprint("case-", s.looks); {
	case s.oneIn(2):
		s.try("domain", "status", name, "--add", "serverHold", "--reason", "abuse")
	case s.try("case", "open", id, "--type", "court", "--name", name, "--reason", "order"):
		s.try("case", "act", id, "hold", "--reason", "order", "--yes")
	}
	s.follow(name)
}

func (s *story) release() {
	for _, z := range s.zones {
		if len(z.pause.withheld) > 0 {
			s.must("zone", "release", z.name, "--reason", "intended", "--yes")
			z.pause.release(s.now)
			s.counts["releases"]++
		}
	}
}
