package portal

import (
	"cmp"
	"context"
	"crypto/rand"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/internal/webserver"
	"cadastre/query/invoice"
	"cadastre/query/texts"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
	"cadastre/store"
)

// languageCookie keeps a visitor's choice until the browser is closed.
const languageCookie = "__Host-language"

// visit holds the state of one HTTP request to the site.
type visit struct {
	server   *Server
	ctx      context.Context
	w        http.ResponseWriter
	r        *http.Request
	now      time.Time
	language string
	zone     *time.Location
	// rdapRoot is the path of the RDAP service if the request came in there, and otherwise empty.
	rdapRoot string

	// isOn is set if the site is enabled for at least one TLD. tlds are the TLDs that take
	// applications.
	isOn bool
	tlds []*registry.TLD
	// hasPayments is set if the registry bills direct customers, or has done so.
	hasPayments bool
	// deskEmail is the address of the house registrar, for the texts that say "contact us".
	deskEmail string
	// session is nil for the public.
	session *registry.SessionKey
	// admit sets those of the following fields that the route's Access refers to.
	contact *registry.Contact
	payment *registry.PaymentRequest
	domain  *registry.Domain
	tld     *registry.TLD
	rights  house.PortalRights

	// isPending is set once an order waits for manual review.
	isPending bool
	// isPartlyDone is set once one step of a change has taken effect, so that the visitor can be
	// told if a later step fails.
	isPartlyDone bool
}

func (v *visit) chooseLanguage() {
	chosen := v.r.Form.Get("lang")
	kept := ""
	if cookie, err := v.r.Cookie(languageCookie); err == nil {
		kept = cookie.Value
	}
	v.language = cmp.Or(v.server.offered.Choose(v.r.Header.Get("Accept-Language"), chosen, kept), v.server.cfg.Language)
	if chosen == v.language {
		v.setCookie(languageCookie, chosen)
	}
}

// setCookie sets a cookie for this host alone; an empty value deletes it.
func (v *visit) setCookie(name, value string) {
	cookie := &http.Cookie{Name: name, Value: value, Path: "/", Secure: true, HttpOnly: true, SameSite: http.SameSiteLaxMode}
	if value == "" {
		cookie.MaxAge = -1
	}
	http.SetCookie(v.w, cookie)
}

func (v *visit) readTimeZone(tx *store.ReadTx) {
	v.zone = invoice.PublicTimeZone(tx, v.server.cfg.TimeZone)
}

func (v *visit) locale() texts.Locale {
	return texts.Locale{Catalogue: v.server.catalogue, Language: v.language, Zone: v.zone}
}

// text returns a text of the catalogue. The pairs are names of placeholders and their values.
func (v *visit) text(key string, pairs ...string) string {
	return v.locale().Text(key, pairs...)
}

// texts returns texts without placeholders.
func (v *visit) texts(keys ...string) (all []string) {
	for _, key := range keys {
		all = append(all, v.text(key))
	}
	return all
}

func (v *visit) price(amount money.Amount, currency string) string {
	return v.locale().Number(amount.Format(currency)) + " " + currency
}

func (v *visit) date(at time.Time) string { return v.locale().LongDate(at) }

// value returns the value of a form field as one line, with each run of white space reduced to a
// single space.
func (v *visit) value(name string) string {
	return strings.Join(strings.Fields(strings.ToValidUTF8(v.r.Form.Get(name), "\uFFFD")), " ")
}

// parseName parses the value of a form field as a domain name.
func (v *visit) parseName(field string) (registry.DomainName, error) {
	return v.nameIn(field, v.value(field))
}

func (v *visit) nameIn(field, text string) (registry.DomainName, error) {
	name, err := registry.ParseTypedName(text)
	if err != nil && idn.HasLongLabel(text) {
		return "", v.invalid(field, "error.name_long", "name", text)
	}
	if err != nil {
		return "", v.invalid(field, "error.name", "name", text)
	}
	return name, nil
}

func (v *visit) parseAddress(field string) (string, error) {
	address, err := registry.ParseTypedMailAddress(v.value(field))
	if err != nil {
		return "", v.invalid(field, "error.email")
	}
	return address, nil
}

func (v *visit) view(fn func(*store.ReadTx) error) error { return v.server.cfg.State.View(fn) }

// allow counts the request against a limit.
func (v *visit) allow(l limit) error {
	isAllowed, wait := v.server.limiters[l].Allow(webserver.ClientAddr(v.r.RemoteAddr), 1, v.now)
	if isAllowed {
		return nil
	}
	v.w.Header().Set("Retry-After", strconv.Itoa(int(math.Ceil(wait.Seconds()))))
	return v.fail(http.StatusTooManyRequests, "error.too_many")
}

// propose has the cluster apply a command of the site, and returns a refusal as an error.
func (v *visit) propose(command *fsmpb.Command) (*fsmpb.Result, error) {
	return v.server.propose(v.ctx, command)
}

func (s *Server) propose(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "portal"}
	if err := fsm.Lookup(command).Validate(); err != nil {
		return nil, err
	}
	result, err := s.cfg.Cluster.Propose(ctx, command)
	if err != nil {
		return nil, err
	}
	return result, fsm.ResultError(result)
}

// request proposes an application, a handover or a request for erasure, under a new random
// reference.
func (v *visit) request(kind registry.RequestKind, r *fsmpb.PortalRequest) error {
	r.Id = newReference()
	r.Kind = string(kind)
	r.Language = v.language
	if kind != registry.RequestApplication {
		r.Session = v.session[:]
	}
	_, err := v.propose(&fsmpb.Command{Body: &fsmpb.Command_PortalRequest{PortalRequest: r}})
	return err
}

func (v *visit) withdraw(id string) error {
	_, err := v.propose(&fsmpb.Command{Body: &fsmpb.Command_PortalWithdraw{PortalWithdraw: &fsmpb.PortalWithdraw{Id: id, Session: v.session[:]}}})
	return err
}

func newReference() string {
	id := make([]byte, registry.RequestIDLength)
	_, _ = rand.Read(id) // it never fails
	for i, b := range id {
		id[i] = registry.RequestIDLetters[int(b)%len(registry.RequestIDLetters)]
	}
	return string(id)
}

// The result codes of EPP that the site tells apart (RFC 5730 section 3).
const eppPending, eppFirstError, eppStatusProhibits, eppFailed = 1001, 2000, 2304, 2400

// order sends an EPP command for the house registrar, on behalf of the contact through which the
// visitor was admitted to the route. The state machine checks that contact's rights again.
func (v *visit) order(body eppxml.Body, extensions ...[]byte) error {
	order := &Order{Contact: v.rights.Contact}
	if v.domain != nil {
		order.Registrar = v.domain.Sponsor
	} else {
		order.Registrar = v.contact.Sponsor
		order.Contact = v.contact.ID
	}
	var err error
	if order.Frame, err = orders.Frame("portal-"+newReference(), body, extensions...); err != nil {
		return err
	}
	response, refusal := v.server.cfg.Exchange(v.ctx, order)
	answer, err := eppxml.ParseResponse(response)
	switch {
	case err != nil:
		return err
	case answer.Code() < eppFirstError:
		v.isPending = v.isPending || answer.Code() == eppPending
		return nil
	case refusal != nil:
		return refusal
	case answer.Code() >= eppFailed:
		return registry.CodeUnavailable
	case answer.Code() == eppStatusProhibits:
		return registry.CodeStatusProhibits
	default:
		return &registry.Error{Code: registry.CodeParameterSyntax}
	}
}

func pathTo(parts ...string) (path string) {
	for _, part := range parts {
		path += "/" + url.PathEscape(part)
	}
	return path
}

// namePath returns the URL path of the page of the route's domain, or of one of its subpages.
func (v *visit) namePath(below ...string) string {
	return pathTo(append([]string{"names", string(v.domain.Name)}, below...)...)
}

// saved redirects to the domain's page, with a message that the change is saved or waits for
// review.
func (v *visit) saved() *page {
	if v.isPending {
		return seeOther(v.namePath() + "?done=pending")
	}
	return seeOther(v.namePath() + "?done=saved")
}
