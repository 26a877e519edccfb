package portal

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strings"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/query/texts"
	"cadastre/query/typed"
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
	// reach sets those of the following fields that the route's Access refers to.
	contact *registry.Contact
	payment *registry.PaymentRequest
	domain  *registry.Domain
	tld     *registry.TLD
	rights  house.PortalRights

	// labels and hasSeveralCustomers keep what labelOf has read. The key is that of a contact's id.
	labels              map[string]string
	hasSeveralCustomers bool

	// browser is the value of the browser's cookie, and isKnownBrowser is set if the request had it.
	browser        string
	isKnownBrowser bool
	// receipt has the values of the receipt in the URL, if that is this visitor's.
	receipt url.Values

	// attempt identifies a posted form, however often it is sent.
	attempt        []byte
	hasLastCommand bool
	// isPending is set if the form's last order waits for manual review.
	isPending bool
	// savedParts describe the steps of a change that have taken effect, so that the visitor can be
	// told if a later step fails.
	savedParts []string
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

// setCookie sets a cookie for this host alone, until the browser is closed; an empty value deletes it.
func (v *visit) setCookie(name, value string) { v.setCookieFor(name, value, 0) }

func (v *visit) setCookieFor(name, value string, life time.Duration) {
	cookie := &http.Cookie{Name: name, Value: value, Path: "/", MaxAge: int(life.Seconds()), Secure: true, HttpOnly: true, SameSite: http.SameSiteLaxMode}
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
// single space, and without direction marks.
func (v *visit) value(name string) string {
	return strings.Join(strings.Fields(typed.Text(strings.ToValidUTF8(v.r.Form.Get(name), "\uFFFD"))), " ")
}

// parseName parses the value of a form field as a domain name.
func (v *visit) parseName(field string) (registry.DomainName, error) {
	return v.nameIn(field, v.value(field))
}

func (v *visit) nameIn(field, text string) (registry.DomainName, error) {
	name, err := typed.Name(text)
	if err != nil && idn.HasLongLabel(text) {
		return "", v.invalid(field, "error.name_long", "name", text)
	}
	if err != nil {
		return "", v.invalid(field, "error.name", "name", text)
	}
	return name, nil
}

func (v *visit) parseAddress(field string) (string, error) {
	address, err := typed.MailAddress(v.value(field))
	if err != nil {
		return "", v.invalid(field, "error.email")
	}
	return address, nil
}

func (v *visit) view(fn func(*store.ReadTx) error) error { return v.server.cfg.State.View(fn) }

// propose has the cluster apply the only command of a form, and returns a refusal as an error.
func (v *visit) propose(command *fsmpb.Command) error {
	command.RequestId = v.lastRequestID()
	return v.server.propose(v.ctx, command)
}

// proposeAll has the cluster apply all commands of a form, in order, and stops at a refusal. The request ids of
// all but the last stem from their content, as those of orders do.
func (v *visit) proposeAll(commands []*fsmpb.Command) error {
	last := len(commands) - 1
	for _, command := range commands[:last] {
		command.RequestId = v.requestID(fsm.Lookup(command).Verb() + " " + fsm.Lookup(command).Target())
		if err := v.server.propose(v.ctx, command); err != nil {
			return err
		}
	}
	return v.propose(commands[last])
}

func (s *Server) propose(ctx context.Context, command *fsmpb.Command) error {
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "portal"}
	if err := fsm.Lookup(command).Validate(); err != nil {
		return err
	}
	result, err := s.cfg.Cluster.Propose(ctx, command)
	if err != nil {
		return err
	}
	return fsm.ResultError(result)
}

// request proposes an application, a handover or a request for erasure, under a new reference.
func (v *visit) request(kind registry.RequestKind, r *fsmpb.PortalRequest) error {
	return v.propose(v.requestCommand(kind, r))
}

func (v *visit) requestCommand(kind registry.RequestKind, r *fsmpb.PortalRequest) *fsmpb.Command {
	r.Id = v.reference("request" + r.GetContact())
	r.Kind = string(kind)
	r.Language = v.language
	if kind != registry.RequestApplication {
		r.Session = v.session[:]
	}
	return &fsmpb.Command{Body: &fsmpb.Command_PortalRequest{PortalRequest: r}}
}

// withdraw ends the requests with the ids, of which there is at least one.
func (v *visit) withdraw(ids ...string) error {
	var commands []*fsmpb.Command
	for _, id := range ids {
		commands = append(commands, &fsmpb.Command{Body: &fsmpb.Command_PortalWithdraw{PortalWithdraw: &fsmpb.PortalWithdraw{Id: id, Session: v.session[:]}}})
	}
	return v.proposeAll(commands)
}

func pathTo(parts ...string) (path string) {
	for _, part := range parts {
		path += "/" + url.PathEscape(part)
	}
	return path
}

// namePath returns the URL path of the page of the route's domain, or of one of its subpages.
func (v *visit) namePath(below ...string) string {
	return pathTo(append([]string{"names", strings.ToLower(v.r.PathValue("name"))}, below...)...)
}

// successOf returns the stored result of a request, or nil unless the request has succeeded.
func (v *visit) successOf(id *fsmpb.RequestID) (success *fsmpb.Result, err error) {
	err = v.view(func(tx *store.ReadTx) error {
		result, err := fsm.FindResult(tx, id)
		if result != nil && registry.Code(result.GetCode()).IsSuccess() {
			success = result
		}
		return err
	})
	return success, err
}
