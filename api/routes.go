package api

import (
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"cadastre/cluster/calls"
	"cadastre/registry"
)

// routes is the table of everything that the API offers.
func routes() []route {
	return slices.Concat(
		callerRoutes(),
		objectRoutes(), listRoutes(), statusRoutes(), personalDataRoutes(), tldRoutes(), allocationTokenRoutes(),
		registrarRoutes(), messageRoutes(), approvalRoutes(),
		domainOrderRoutes(), hostOrderRoutes(), contactOrderRoutes(), transferRoutes(),
		caseRoutes(), abuseRoutes(), planRoutes(),
		billingRoutes(), bankRoutes(), paymentRequestRoutes(), promotionRoutes(),
		mailRoutes(), portalRoutes(), periodRoutes(), workRoutes(),
		eventRoutes(), webhookRoutes(), secretRoutes(),
	)
}

// route is one operation of the API.
type route struct {
	method, path string
	// id names the operation in generated clients.
	id, summary, description string
	access                   access
	// status is the HTTP status of a success.
	status int
	// subject is the kind of the object in the path, if the route takes If-Match.
	subject registry.ObjectKind
	// hasSecret is set if the answer contains a secret that is not stored, so that the answer
	// cannot be repeated.
	hasSecret bool
	// contentType is the content type of an answer that is a *File.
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

// access says who may call a route. The rights for admin calls and commands are checked again where
// they are carried out.
type access = calls.Access

// checkAccess returns why the person may not call the route, or nil.
func checkAccess(a access, p *registry.Person) error {
	switch a.Judge(p) {
	case calls.Admitted:
		return nil
	case calls.OnlyForStaff:
		return forbidden("this is for the registry's staff")
	case calls.LacksRegistrarRole:
		return forbidden("this needs the role " + roleNames(a.Registrar))
	case calls.OnlyForRegistrars:
		return forbidden("this is for the people of registrars")
	case calls.NotForZoneRole:
		return forbidden("the role zone allows only GET /v1/events?zone=TLD")
	case calls.NotForAuctionRole:
		return forbidden("the role auction allows only GET /v1/events, GET /v1/auctions and POST /v1/allocation-tokens")
	case calls.NeedsAllTLDs:
		return forbidden("your roles are for some TLDs only, and this is about all of them")
	default:
		return forbidden("this needs the role " + a.Staff.String())
	}
}

// describeAccess says in the OpenAPI file who may call a route.
func describeAccess(a access) string {
	var who []string
	if a.Staff == registry.ViewerRole {
		who = append(who, "all staff")
	} else if a.Staff != 0 {
		who = append(who, "staff with the role "+a.Staff.String())
	}
	if a.House {
		who[0] += ", who act for the house registrar"
	}
	if a.Staff != 0 && !a.Scoped {
		who[0] += ", unless they are limited to some TLDs"
	}
	if len(a.Registrar) > 0 {
		who = append(who, "a registrar's people with the role "+roleNames(a.Registrar))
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
