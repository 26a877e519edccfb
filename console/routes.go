package console

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"cadastre/registry"
)

// route is an address of the console, with one of Page, Post, List and Change.
type route struct {
	// Path is a pattern of http.ServeMux without a method. The wildcards {registrar} and {tld}
	// match only what the viewer may see; all other identifiers are for the page to check.
	Path   string
	Access access
	// Page answers GET, and changes nothing.
	Page func(*request) error
	// Post answers a form that needs no preview. It may stand beside Page or List.
	Post func(*request) error
	// List also answers at Path.csv and Path.json. It returns nil if it has answered by itself.
	List   func(*request) (*list, error)
	Change func(*request) (*change, error)
}

// access lists the roles that may open a route; the zero value admits nobody. Commands are judged
// again where they are applied.
type access struct {
	// Staff is the role that staff need. All staff have registry.ViewerRole.
	Staff registry.PersonRole
	// Scoped also admits those whose roles are for some TLDs only: the page keeps to
	// viewer.seesTLD.
	Scoped bool
	// House admits staff only while there is a house registrar, for which they then act.
	House bool
	// Registrar has the roles of which a registrar's people need one, where a manager has all: the
	// page keeps to viewer.seesRegistrar.
	Registrar []registry.PersonRole
	// Public needs no login.
	Public bool
}

// everybody admits all who are logged in.
func everybody() access {
	return access{Staff: registry.ViewerRole, Scoped: true, Registrar: registry.RegistrarRoles()}
}

func routes() []route {
	return slices.Concat(
		registrarRoutes(),
		clusterRoutes(), tldRoutes(), launchRoutes(), tokenRoutes(), maintenanceRoutes(), reportRoutes(),
		frameRoutes(), overviewRoutes(), helpRoutes(),
		recordRoutes(), delegationRoutes(),
		verificationRoutes(), dataRequestRoutes(), abuseRoutes(), portalRequestRoutes(),
		erasureRoutes(),
		mailRoutes(),
		rehearsalRoutes(),
		webhookRoutes(), periodRoutes(),
		billingRoutes(), bankRoutes(),
		peopleRoutes(), apiTokenRoutes(),
	)
}

func (a *access) admits(w *viewer) bool {
	switch {
	case a.Public:
		return true
	case w == nil:
		return false
	case w.isStaff():
		return a.Staff != 0 && w.has(a.Staff) && (a.Scoped || len(w.TLDs) == 0) && (!a.House || w.house != "")
	default:
		return slices.ContainsFunc(a.Registrar, w.has)
	}
}

// refusal names the role that a viewer lacks.
func (a *access) refusal(w *viewer) error {
	switch {
	case w.isStaff() && a.Staff == 0:
		return forbidden("This page is for the people of registrars")
	case w.isStaff() && a.House && w.house == "":
		return forbidden("This page is for the people of registrars, and for staff once the registry has a house registrar")
	case w.isStaff() && !w.has(a.Staff):
		return forbidden("This needs the " + a.Staff.String() + " role")
	case w.isStaff():
		return forbidden("Your roles are for some TLDs only, and this page is about all of them")
	case len(a.Registrar) > 0:
		return forbidden("This needs the " + a.Registrar[0].String() + " role")
	default:
		return forbidden("This page is for the registry's staff")
	}
}

// admit refuses a visit that the route is not for.
func (req *request) admit(r *route) error {
	if !r.Access.admits(req.viewer) {
		return r.Access.refusal(req.viewer)
	}
	if id := req.path("registrar"); id != "" && !req.seesRegistrar(registry.RegistrarID(id)) {
		return notFound("There is no such registrar")
	}
	if tld := req.path("tld"); tld != "" && !req.seesTLD(registry.DomainName(tld)) {
		return notFound("There is no such TLD")
	}
	return nil
}

// routeOf returns the route of a link within the console, nil for none.
func (s *Server) routeOf(address string) *route {
	target, err := url.Parse(address)
	if err != nil || address == "" {
		return nil
	}
	_, pattern := s.mux.Handler(&http.Request{Method: http.MethodGet, URL: target})
	return s.routes[pattern]
}

// may reports whether the viewer's roles allow the page at the address.
func (req *request) may(address string) bool {
	r := req.server.routeOf(address)
	return r != nil && r.Access.admits(req.viewer)
}

// pathTo joins segments, which may hold any text, to an address: pathTo("contacts", id).
func pathTo(segments ...string) string {
	var b strings.Builder
	for _, segment := range segments {
		b.WriteString("/" + url.PathEscape(segment))
	}
	return b.String()
}

// withQuery adds pairs of name and value to a path, without those whose value is empty.
func withQuery(path string, pairs ...string) string {
	query := url.Values{}
	for pair := range slices.Chunk(pairs, 2) {
		if pair[1] != "" {
			query.Add(pair[0], pair[1])
		}
	}
	return addressWith(path, query)
}

func addressWith(path string, query url.Values) string {
	if len(query) == 0 {
		return path
	}
	return path + "?" + query.Encode()
}
