package rdap

import (
	"errors"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"unicode"
	"unicode/utf8"

	"cadastre/internal/webserver"
	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/store"
)

// query is what a path asks for: an answer in JSON, a page, a report, or a refusal.
type query struct {
	answer  func(*call) error
	page    http.HandlerFunc
	report  http.HandlerFunc
	refusal error
	counter *atomic.Uint64
	cost    float64
}

// call is a question that is being answered from one view.
type call struct {
	tx    *store.ReadTx
	w     *writer
	rq    *request
	fresh disclose.Freshness
	path  []string
	query *url.URL
	// disclosed is set if the answer has what only a grant opens.
	disclosed *registry.Disclosure
	server    *Server
}

// route finds out what the path asks for.
func (s *Server) route(path []string) query {
	lookup := func(n int, counter *atomic.Uint64, answer func(*call) error) query {
		if len(path) != n {
			return query{refusal: fail(http.StatusBadRequest, "the path has not the form /%s/… of RFC 9082 section 3.1", path[0])}
		}
		return query{answer: answer, counter: counter, cost: lookupCost}
	}
	c := &s.counters
	switch path[0] {
	case "domain":
		return lookup(2, &c.domains, (*call).domain)
	case "nameserver":
		return lookup(2, &c.hosts, (*call).host)
	case "entity":
		return lookup(2, &c.entities, (*call).entity)
	case "help":
		return lookup(1, &c.helps, (*call).help)
	case "domains", "nameservers", "entities":
		return s.routeSearch(path)
	case "ip", "autnum", "ips", "autnums":
		return query{refusal: fail(http.StatusNotImplemented, "this registry has no data about addresses and autonomous systems")}
	case "reports":
		return s.routeReport(path)
	case "drops":
		return s.routeDrops(path)
	case "farv1_session":
		return s.routeSession(path)
	}
	return s.routePage(path)
}

// audience finds out who asks, by a token or else by a certificate, and what to say if neither opens anything.
func (s *Server) audience(tx *store.ReadTx, r *http.Request, rq *request, path []string) (to disclose.Audience, note string) {
	to, note = s.certificateAudience(tx, r)
	if rq.note != "" { // about a session
		note = rq.note
	}
	if q := rq.requester; q != nil && q.wantsNoTrace {
		to.Grant, note = nil, noTraceNote
	} else if q != nil && to.Grant == nil {
		if to.Grant = q.grant(tx, opensPath(tx, path)); to.Grant == nil {
			note = "Only public data are shown, because there is no grant in force for you."
		}
	}
	if !to.IsPublic() {
		note = ""
	}
	return to, note
}

// opensPath returns a function that reports whether a grant opens what the path asks for.
func opensPath(tx *store.ReadTx, path []string) func(*registry.DisclosureGrant) bool {
	if len(path) == 2 && path[0] == "entity" && len(path[1]) <= maxHandleOctets {
		return func(grant *registry.DisclosureGrant) bool {
			contact, found := disclose.ContactOf(tx, path[1], disclose.Audience{Grant: grant})
			return found && contact.IsWhole
		}
	}
	tld := askedTLD(tx, path)
	return func(grant *registry.DisclosureGrant) bool { return grant.Covers(tld) }
}

// askedTLD returns the TLD of the domain that the path asks for, "" for none in particular.
func askedTLD(tx *store.ReadTx, path []string) registry.DomainName {
	if len(path) != 2 || path[0] != "domain" {
		return ""
	}
	name, err := domainName(path[1])
	if err != nil {
		return ""
	}
	tld, found := tx.TLDOf(name)
	if !found {
		return ""
	}
	return tld.Name
}

// certificateAudience finds out who asks from the client certificate of the connection, which may have outlived it.
func (s *Server) certificateAudience(tx *store.ReadTx, r *http.Request) (to disclose.Audience, note string) {
	if r.TLS == nil || len(r.TLS.PeerCertificates) == 0 || s.cfg.Identify == nil || s.cfg.Now().After(r.TLS.PeerCertificates[0].NotAfter) {
		return disclose.Audience{}, ""
	}
	id, fingerprint := s.cfg.Identify(*r.TLS)
	if id != "" {
		registrar, found := tx.Registrar(registry.RegistrarID(id))
		if found && !registrar.IsShutOut() && registrar.State != registry.RegistrarTesting && registrar.HasCertificate(fingerprint) && registrar.Admits(webserver.ClientAddr(r.RemoteAddr)) {
			return disclose.Audience{Registrar: registrar.ID}, ""
		}
	}
	switch grant, found := tx.DisclosureGrantOf(fingerprint); {
	case !found:
		return disclose.Audience{}, ""
	case !grant.InForce(tx.Now()):
		return disclose.Audience{}, "Only public data are shown, because your grant has ended."
	case grant.IsSuspended:
		return disclose.Audience{}, "Only public data are shown, because the registry was restored from a backup and has not yet confirmed your grant."
	default:
		return disclose.Audience{Grant: grant}, ""
	}
}

// domainName reads a name in ASCII or Unicode.
func domainName(text string) (registry.DomainName, error) {
	name, err := registry.ParseTypedName(text)
	if err == nil {
		return name, nil
	}
	var reason *registry.Error
	if errors.As(err, &reason) {
		return "", fail(http.StatusBadRequest, "%s", reason.Reason)
	}
	return "", fail(http.StatusBadRequest, "%v", err)
}

func (c *call) domain() error {
	name, err := domainName(c.path[1])
	if err != nil {
		return err
	}
	d, found := disclose.DomainOf(c.tx, name, c.rq.to)
	if !found {
		return fail(http.StatusNotFound, "the domain %s is not registered here", name)
	}
	if d.IsGranted && len(d.Contacts) > 0 {
		c.disclosed = &registry.Disclosure{Kind: registry.KindDomain, Key: string(name)}
	}
	c.w.domain(c.rq, d, c.fresh)
	return nil
}

func (c *call) host() error {
	name, err := domainName(c.path[1])
	if err != nil {
		return err
	}
	h, found := disclose.HostOf(c.tx, name)
	if !found {
		return fail(http.StatusNotFound, "there is no name server object %s", name)
	}
	c.w.host(c.rq, h, c.fresh)
	return nil
}

func (c *call) entity() error {
	handle := c.path[1]
	if handle == "" || len(handle) > maxHandleOctets {
		return fail(http.StatusBadRequest, "a handle has 1 to %d bytes", maxHandleOctets)
	}
	if r, found := disclose.RegistrarKnownAs(c.tx, handle); found {
		c.w.registrar(c.rq, r, c.fresh)
		return nil
	}
	if sharing := c.tx.RegistrarDirectory().Sharing(handle); len(sharing) > 0 {
		return fail(http.StatusNotFound, "several registrars have the IANA number %s; look up one of %s", handle, strings.Join(sharing, ", "))
	}
	contact, found := disclose.ContactOf(c.tx, handle, c.rq.to)
	if !found {
		return fail(http.StatusNotFound, "there is no registrar or contact with this handle")
	}
	if c.rq.to.Grant != nil && contact.IsWhole {
		c.disclosed = &registry.Disclosure{Kind: registry.KindContact, Key: string(contact.ROID)}
	}
	c.w.contact(c.rq, contact, c.fresh)
	return nil
}

// maxHandleOctets is that of the longest object identifier (RFC 5730 section 2.8).
const maxHandleOctets = 89

func (c *call) help() error {
	w, openID := c.w, c.server.cfg.OpenID
	extensions := searchConformance
	if openID != nil {
		extensions += openIDConformance
	}
	w.begin(c.rq, extensions)
	w.notices(c.rq, c.fresh, "", false, func() {
		w.notice("Help", "", []string{
			"Look up /domain/NAME, /nameserver/NAME and /entity/HANDLE, where a handle is that of a contact, or the IANA number of a registrar.",
			"Search /domains?name=PATTERN, ?nsLdhName=PATTERN and ?nsIp=ADDRESS; /nameservers?name=PATTERN and ?ip=ADDRESS; /entities?fn=PATTERN and ?handle=PATTERN. " +
				"A pattern may end a label with an asterisk after at least three characters. Parameters: count, sort, cursor, fieldSet.",
			"Registrars see their own objects whole with their client certificate; authorised requesters with theirs, or with a token of an OpenID provider " +
				"that is listed here, see what their grant opens.",
			"People find a form at " + c.rq.base,
		}, nil)
	})
	w.array("reverse_search_properties")
	for _, p := range reverseProperties {
		w.open('{')
		w.own("searchableResourceType", "domains")
		w.own("relatedResourceType", "entity")
		w.own("property", p.name)
		w.close('}')
	}
	w.close(']')
	if openID != nil {
		w.openIDConfiguration(openID)
	}
	w.close('}')
	return nil
}

// isText says whether a part of a path is UTF-8 without control characters.
func isText(s string) bool {
	if !utf8.ValidString(s) {
		return false
	}
	for _, r := range s {
		if unicode.IsControl(r) {
			return false
		}
	}
	return true
}
