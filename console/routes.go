package console

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"cadastre/cluster/calls"
	"cadastre/registry"
)

// route is a URL pattern of the console with its access rule and its handler. The handler is one of
// Page, Post, List and Change.
type route struct {
	// Path is a pattern of http.ServeMux without a method. The wildcards {registrar} and {tld}
	// match only what the viewer may see. The handler must check all other identifiers itself.
	Path   string
	Access access
	// Page answers GET, and changes nothing.
	Page func(*request) error
	// Post handles a form that needs no preview. A route may have Post in addition to Page or List.
	Post func(*request) error
	// List returns a list, which is also served at Path.csv and Path.json. It returns nil if it has
	// written the response itself.
	List func(*request) (*list, error)
	// Change returns a form whose effect is previewed before it is carried out.
	Change func(*request) (*change, error)
}

// access says who may open a route. A page that admits staff who are limited to some TLDs must
// filter what it shows with viewer.seesTLD. A page that admits a registrar's people must do so with
// viewer.seesRegistrar. Admin calls and commands are authorised again where they are carried out.
type access = calls.Access

// everybody admits all who are logged in.
func everybody() access {
	return access{Staff: registry.ViewerRole, Scoped: true, Registrar: registry.RegistrarRoles()}
}

func routes() []route {
	return slices.Concat(
		registrarRoutes(),
		clusterRoutes(), tldRoutes(), launchRoutes(), tokenRoutes(), maintenanceRoutes(), reportRoutes(),
		frameRoutes(), overviewRoutes(), helpRoutes(),
		recordRoutes(), delegationRoutes(), planRoutes(),
		verificationRoutes(), dataRequestRoutes(), abuseRoutes(), portalRequestRoutes(),
		erasureRoutes(),
		mailRoutes(),
		rehearsalRoutes(),
		webhookRoutes(), periodRoutes(),
		billingRoutes(), bankRoutes(), paymentRequestRoutes(),
		peopleRoutes(), apiTokenRoutes(), secretRoutes(),
	)
}

// Route describes a route to the tests and benchmarks that visit every page.
type Route struct {
	Path                      string
	IsPublic, HasGet, HasPost bool
	IsList, IsChange          bool
}

// Routes lists all routes.
func Routes() (all []Route) {
	for _, r := range routes() {
		all = append(all, Route{
			Path: r.Path, IsPublic: r.Access.Public, IsList: r.List != nil, IsChange: r.Change != nil,
			HasGet: r.Page != nil || r.List != nil || r.Change != nil, HasPost: r.Post != nil || r.Change != nil,
		})
	}
	return all
}

// admits reports whether the viewer may open a route with the access rule a. w is nil if nobody is
// logged in. Outsiders (see Person.IsOutsider) get only public routes, even if they may make the
// call behind another page.
func admits(a access, w *viewer) bool {
	switch {
	case a.Public:
		return true
	case w == nil || w.IsOutsider():
		return false
	default:
		return a.Judge(&w.Person) == calls.Admitted && !lacksHouse(a, w)
	}
}

func lacksHouse(a access, w *viewer) bool { return a.House && w.isStaff() && w.house == "" }

// accessRefusal returns the error for a viewer who is not admitted. It says which role or other
// right they lack.
func accessRefusal(a access, w *viewer) error {
	switch verdict := a.Judge(&w.Person); {
	case verdict == calls.OnlyForStaff:
		return forbidden("This page is for the registry's staff")
	case verdict == calls.LacksRegistrarRole:
		return forbidden("This needs the " + a.Registrar[0].String() + " role")
	case verdict == calls.OnlyForRegistrars:
		return forbidden("This page is for the people of registrars")
	case lacksHouse(a, w):
		return forbidden("This page is for the people of registrars, and for staff once the registry has a house registrar")
	case verdict == calls.NeedsAllTLDs:
		return forbidden("Your roles are for some TLDs only, and this page is about all of them")
	default:
		return forbidden("This needs the " + a.Staff.String() + " role")
	}
}

// admit returns an error if the viewer may not open the route, or may not see the registrar or the
// TLD in its path.
func (req *request) admit(r *route) error {
	if !admits(r.Access, req.viewer) {
		return accessRefusal(r.Access, req.viewer)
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
	return r != nil && admits(r.Access, req.viewer)
}

// pathTo builds a URL path from segments, as in pathTo("contacts", id). It escapes the segments, so
// they may contain any text.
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
