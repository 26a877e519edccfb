package api

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"cadastre/cluster/calls"
	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// EPPService is the node's EPP server. The API sends the commands of registrars' users through it,
// so that its checks, its rate limits and its count of wrong transfer codes apply to them too.
type EPPService interface {
	// Exchange answers an EPP frame. It also returns the result from the Raft log if the command
	// got that far, and the reason if the command failed.
	Exchange(ctx context.Context, from *Sender, frame []byte) (response []byte, result *fsmpb.Result, refusal error)
	// ResultCode returns the code of RFC 5730 for a refusal.
	ResultCode(registry.Code) int
	// Message returns the sentence and the frame of a message in a queue.
	Message(tx *store.ReadTx, m *registry.PollMessage) (text string, frame []byte, err error)
}

// Sender describes who sends an EPP command, and why. If Request is set, the command is carried out
// only once for that id. If Seen is set, it is carried out only on that version of the object.
type Sender struct {
	Registrar registry.RegistrarID
	// Name is the name of the registrar's user. For the house registrar, Staff names the member of
	// staff instead.
	Name, Staff string
	Reason      string
	Request     *fsmpb.RequestID
	Seen        *fsmpb.Seen
}

// ordered is the part of an order's input that gives the reason. An order is an EPP command that
// the API sends for a registrar.
type ordered struct {
	Reason string `json:"reason,omitempty" max:"256" doc:"The history keeps it."`
}

// orderedByQuery is ordered for a DELETE, which has no body.
type orderedByQuery struct {
	Reason string `query:"reason" max:"256" doc:"The history keeps it."`
}

// forOrders admits a registrar's technicians, and staff who act for the house registrar.
func forOrders() access {
	return access{Staff: registry.SupportRole, Scoped: true, House: true, Registrar: calls.Technicians()}
}

// findRegistrar sets the registrar for which the caller gives orders.
func (c *call) findRegistrar() error {
	c.ordersFor = c.person.Registrar
	if !c.isStaff() || !c.route.access.House {
		return nil
	}
	return c.view(func(tx *store.ReadTx) error {
		house, found := tx.HouseRegistrar()
		if !found {
			return forbidden("this is for the people of registrars, and for staff once there is a house registrar; see: cadastre registrar create --house")
		}
		c.ordersFor = house.ID
		return nil
	})
}

// isOutsideRoles reports whether the caller's roles are for some TLDs only, and the object is in none of them.
func (c *call) isOutsideRoles(tx *store.ReadTx, kind registry.ObjectKind, key string) bool {
	if len(c.person.TLDs) == 0 {
		return false
	}
	tld, found := tx.TLDOf(registry.DomainName(key))
	return kind == registry.KindContact || !found || !slices.Contains(c.person.TLDs, tld.Name)
}

// order sends an EPP command for the caller's registrar. The command is carried out only once for
// the request's Idempotency-Key.
func (c *call) order(why ordered, body eppxml.Body, extensions ...[]byte) (*Outcome, error) {
	_, result, err := c.exchange(&Sender{Reason: why.Reason, Request: c.requestID, Seen: c.seen}, body, extensions...)
	if err != nil {
		return nil, err
	}
	return c.outcomeOf(result)
}

// exchange sends an EPP command in the caller's name. A refusal is an error.
func (c *call) exchange(from *Sender, body eppxml.Body, extensions ...[]byte) (*eppxml.ParsedResponse, *fsmpb.Result, error) {
	frame, err := orders.Frame(c.clTRID(), body, extensions...)
	if err != nil {
		return nil, nil, err
	}
	from.Registrar = c.ordersFor
	from.Name = c.person.Name
	if c.isStaff() {
		from.Name, from.Staff = "", c.person.Name
	}
	response, result, refusal := c.server.cfg.EPP.Exchange(c.ctx, from, frame)
	answer, err := eppxml.ParseResponse(response)
	if err != nil || answer.OK() {
		return answer, result, err
	}
	return nil, nil, orderProblem(&answer.Results[0], refusal)
}

// orderProblem converts a failed EPP result to a Problem. It uses the text of the EPP answer, which
// says no more than a registrar may learn.
func orderProblem(result *eppxml.ParsedResult, refusal error) *Problem {
	// Result codes of RFC 5730 section 3.
	const lastSyntaxError, commandFailed, failedClosing, limitExceeded = 2005, 2400, 2500, 2502
	refused, isRefusal := errors.AsType[*registry.Error](refusal)
	switch {
	case isRefusal:
	case result.Code <= lastSyntaxError:
		refused = &registry.Error{Code: registry.CodeParameterSyntax}
	case result.Code == commandFailed:
		refused = &registry.Error{Code: registry.CodeInternal, Err: refusal}
	case result.Code == failedClosing:
		refused = &registry.Error{Code: registry.CodeOutcomeUnknown}
	case result.Code == limitExceeded:
		refused = &registry.Error{Code: registry.CodeOverloaded}
	default:
		refused = &registry.Error{Code: registry.CodeParameterPolicy}
	}
	shown := &registry.Error{Code: refused.Code, Field: refused.Field, Reason: cmp.Or(strings.Join(result.Reasons, "; "), result.Msg), Err: refused.Err}
	if len(result.Values) > 0 {
		shown.Value = result.Values[0].Text
	}
	p := problemOf(shown)
	p.EPPCode = result.Code
	return p
}

// own refuses an object that is missing or belongs to another registrar. Otherwise it makes the
// order depend on the version of the object that is read now, unless If-Match has set a version.
func (c *call) own(tx *store.ReadTx, kind registry.ObjectKind, key string, p *registry.Provenance) error {
	if p.Sponsor != c.ordersFor || c.isOutsideRoles(tx, kind, key) {
		return notFound(kind.String(), key)
	}
	c.seen = cmp.Or(c.seen, versionOf(tx, p.ROID))
	return nil
}

// orderForOwn is order for an object that only its sponsor can act on. A registrar's users are told
// that another registrar's object does not exist.
func (c *call) orderForOwn(kind registry.ObjectKind, key string, why ordered, body eppxml.Body, extensions ...[]byte) (*Outcome, error) {
	var sponsor registry.RegistrarID
	err := c.view(func(tx *store.ReadTx) error {
		sponsor = sponsorOf(tx, kind, key)
		return nil
	})
	if err != nil {
		return nil, err
	}
	if sponsor != c.ordersFor && !c.isStaff() {
		p := problemOf(notFound(kind.String(), key))
		p.EPPCode = c.server.cfg.EPP.ResultCode(registry.CodeObjectDoesNotExist)
		return nil, p
	}
	return c.order(why, body, extensions...)
}

// sponsorOf returns the registrar of an object, or "" if the object does not exist.
func sponsorOf(tx *store.ReadTx, kind registry.ObjectKind, key string) registry.RegistrarID {
	switch kind {
	case registry.KindDomain:
		if d, found := tx.Domain(registry.DomainName(key)); found {
			return d.Sponsor
		}
	case registry.KindHost:
		if h, found := tx.Host(registry.DomainName(key)); found {
			return h.Sponsor
		}
	default:
		if contact, found := tx.Contact(registry.ContactID(key)); found {
			return contact.Sponsor
		}
	}
	return ""
}

// changedStatuses returns the client statuses to add to and remove from a host or a contact, so
// that it has the wanted ones. A nil want means no change.
func changedStatuses(kind registry.ObjectKind, all registry.Statuses, want []string) (add, remove []eppxml.Status) {
	if want == nil {
		return nil, nil
	}
	have := orders.ClientStatuses(kind, all)
	return eppxml.StatusesOf(orders.Missing(have, want)), eppxml.StatusesOf(orders.Missing(want, have))
}

// unchanged returns the answer to an update that would change nothing.
func unchanged() *Outcome { return &Outcome{Status: statusDone} }
