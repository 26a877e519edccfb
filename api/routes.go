package api

import (
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"cadastre/registry"
)

// routes is the table of everything that the API offers.
func routes() []route {
	return slices.Concat(
		callerRoutes(),
		objectRoutes(), listRoutes(), statusRoutes(), personalDataRoutes(), tldRoutes(), allocationTokenRoutes(),
		registrarRoutes(), messageRoutes(), approvalRoutes(),
		domainOrderRoutes(), hostOrderRoutes(), contactOrderRoutes(), transferRoutes(),
		caseRoutes(), abuseRoutes(),
		billingRoutes(), bankRoutes(), promotionRoutes(),
		mailRoutes(), portalRoutes(), periodRoutes(), workRoutes(),
		eventRoutes(), webhookRoutes(),
	)
}

// route is one operation of the API.
type route struct {
	method, path string
	// id names the operation in generated clients.
	id, summary, description string
	access                   access
	// status is that of a success.
	status int
	// subject is the kind of the object in the path, if the route takes If-Match.
	subject registry.ObjectKind
	// hasSecret is set if the answer has a secret that is not kept, and so cannot be repeated.
	hasSecret bool
	// contentType is that of a *File.
	contentType string

	input, output reflect.Type
	// run calls the route's function with a pointer to an input.
	run func(c *call, input any) (any, error)
}

// handle makes a route from a pattern of http.ServeMux and the function that answers it. The fields
// of In are described in members.go.
func handle[In, Out any](pattern, id, summary string, who access, answer func(*call, *In) (*Out, error)) route {
	method, path, _ := strings.Cut(pattern, " ")
	return route{
		method: method, path: path, id: id, summary: summary, access: who, status: http.StatusOK,
		input: reflect.TypeFor[In](), output: reflect.TypeFor[Out](),
		run: func(c *call, input any) (any, error) { return answer(c, input.(*In)) },
	}
}

func (r route) created() route {
	r.status = http.StatusCreated
	return r
}

func (r route) about(kind registry.ObjectKind) route {
	r.subject = kind
	return r
}

func (r route) showsSecret() route {
	r.hasSecret = true
	return r
}

func (r route) sends(contentType string) route {
	r.contentType = contentType
	return r
}

func (r route) explained(description string) route {
	r.description = description
	return r
}

func (r route) isWrite() bool { return r.method != http.MethodGet }

// access says who may call a route; the zero value admits nobody. Admin calls and commands are
// judged again where they are carried out.
type access struct {
	// staff is the role that staff need. All staff have registry.ViewerRole.
	staff registry.PersonRole
	// scoped also admits staff whose roles are for some TLDs only.
	scoped bool
	// zone also admits those who have only the role zone.
	zone bool
	// auction also admits those who have only the role auction.
	auction bool
	// house admits staff only for the house registrar.
	house bool
	// people has the roles of which a registrar's people need one.
	people []registry.PersonRole
}

func technicians() []registry.PersonRole {
	return []registry.PersonRole{registry.TechnicalRole, registry.ManagerRole}
}

func accountants() []registry.PersonRole {
	return []registry.PersonRole{registry.BillingRole, registry.ManagerRole}
}

// check returns why the person may not call the route, or nil.
func (a access) check(p *registry.Person) error {
	isStaff := p.Registrar == ""
	switch {
	case !isStaff && len(a.people) == 0:
		return forbidden("this is for the registry's staff")
	case !isStaff && !slices.ContainsFunc(a.people, p.Has):
		return forbidden("this needs the role " + roleNames(a.people))
	case !isStaff:
		return nil
	case a.staff == 0:
		return forbidden("this is for the people of registrars")
	case p.ReadsZoneOnly() && !a.zone:
		return forbidden("the role zone allows only GET /v1/events?zone=TLD")
	case p.Has(registry.AuctionRole) && !a.auction:
		return forbidden("the role auction allows only GET /v1/events, GET /v1/auctions and POST /v1/allocation-tokens")
	case a.staff != registry.ViewerRole && !p.Has(a.staff) && !p.Has(registry.AuctionRole):
		return forbidden("this needs the role " + a.staff.String())
	case len(p.TLDs) > 0 && !a.scoped:
		return forbidden("your roles are for some TLDs only, and this is about all of them")
	default:
		return nil
	}
}

// String describes the access for the OpenAPI file.
func (a access) String() string {
	var who []string
	if a.staff == registry.ViewerRole {
		who = append(who, "all staff")
	} else if a.staff != 0 {
		who = append(who, "staff with the role "+a.staff.String())
	}
	if a.house {
		who[0] += ", who act for the house registrar"
	}
	if a.staff != 0 && !a.scoped {
		who[0] += ", unless they are limited to some TLDs"
	}
	if len(a.people) > 0 {
		who = append(who, "a registrar's people with the role "+roleNames(a.people))
	}
	return "For " + strings.Join(who, ", and for ") + "."
}

func roleNames(roles []registry.PersonRole) string { return strings.Join(texts(roles), " or ") }

// texts returns each item as fmt prints it.
func texts[T any](items []T) []string {
	return converted(items, func(item T) string { return fmt.Sprint(item) })
}

func converted[T, U any](items []T, convert func(T) U) []U {
	out := make([]U, 0, len(items))
	for _, item := range items {
		out = append(out, convert(item))
	}
	return out
}
