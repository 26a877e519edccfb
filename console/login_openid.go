package console

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/openid"
	"cadastre/registry"
	"cadastre/store"
)

const (
	openIDCookie = "__Host-openid"
	// providerTimeout bounds the wait for a provider.
	providerTimeout = 15 * time.Second
	// providerMaxAge is how old the authentication at the provider may be for a fresh login. It is
	// short, so that most of freshLoginTime is left.
	providerMaxAge = time.Minute
	// maxNextBytes keeps the cookie within what browsers store.
	maxNextBytes = 1500
)

// openIDLogin is the state that the browser keeps during a login at the provider, so that it can
// return to any node.
type openIDLogin struct {
	openid.Flow
	Next string `json:"next"`
}

func (s *Server) callbackURL() string { return s.cfg.BaseURL + "login/callback" }

// providerLinks returns a link for each OpenID provider. They are links and not forms, because
// form-action in the content security policy would forbid a form's redirect to the provider.
func (s *Server) providerLinks(next string) (links []link) {
	if s.cfg.OpenID == nil {
		return nil
	}
	for i, provider := range s.cfg.OpenID.Listed() {
		links = append(links, link{Text: provider.Name, URL: withQuery("/login/openid", "issuer", provider.Issuer, "next", next), Main: i == 0})
	}
	return links
}

func goToProvider(req *request) error {
	if req.server.cfg.OpenID == nil {
		return req.showLogin(notFound("The console has no OpenID provider"))
	}
	if err := req.admitLogin(); err != nil {
		return req.showLogin(err)
	}
	ctx, cancel := context.WithTimeout(req.ctx, providerTimeout)
	defer cancel()
	address, flow, err := req.beginOpenID(ctx)
	if err != nil {
		return req.showLogin(req.providerError(err))
	}
	login := openIDLogin{Flow: *flow}
	if len(req.value("next")) <= maxNextBytes {
		login.Next = req.value("next")
	}
	stored, err := json.Marshal(login)
	if err != nil {
		return err
	}
	req.setCookie(openIDCookie, string(stored), loginTime)
	http.Redirect(req.w, req.r, address, http.StatusFound)
	return nil
}

// beginOpenID starts a login at the provider. An existing session there is enough, unless the link
// asks for a fresh login.
func (req *request) beginOpenID(ctx context.Context) (address string, flow *openid.Flow, err error) {
	if req.value("fresh") != "" {
		return req.server.cfg.OpenID.BeginFreshLogin(ctx, req.value("issuer"), req.server.callbackURL(), providerMaxAge)
	}
	return req.server.cfg.OpenID.BeginLogin(ctx, req.value("issuer"), "", req.server.callbackURL())
}

func (req *request) providerError(err error) error {
	req.server.cfg.Logger.Warn("login at an OpenID provider failed", "error", err)
	if errors.Is(err, openid.ErrUnreachable) {
		return &registry.Error{Code: registry.CodeUnavailable, Reason: "The provider does not answer. Use a passkey or a certificate"}
	}
	return unproven("The provider has not confirmed the login. Begin again")
}

// proveOpenID finishes a login at an OpenID provider. The provider only says who the person is. The
// roles come from the registry.
func proveOpenID(req *request) (*fsmpb.SessionOpen, error) {
	var login openIDLogin
	if req.server.cfg.OpenID == nil || json.Unmarshal([]byte(req.cookie(openIDCookie)), &login) != nil {
		return nil, notFound("This browser has begun no login in the last ten minutes. Begin again")
	}
	req.setCookie(openIDCookie, "", 0)
	req.r.Form.Set("next", login.Next)
	ctx, cancel := context.WithTimeout(req.ctx, providerTimeout)
	defer cancel()
	_, who, err := req.server.cfg.OpenID.FinishLogin(ctx, &login.Flow, req.r.URL.Query(), req.server.callbackURL())
	if err != nil {
		return nil, req.providerError(err)
	}
	identity := registry.OpenIDRequester{Issuer: who.Issuer, Subject: who.Subject}
	open := &fsmpb.SessionOpen{Name: who.Subject + " at " + who.Issuer, Proof: identity.Key()}
	req.authenticatedAt = who.AuthenticatedAt
	return open, req.view(func(tx *store.ReadTx) error {
		for _, person := range tx.People() {
			if person.OpenID == identity && person.Name != registry.Others {
				open.Name = person.Name
				open.Registrar = string(person.Registrar)
				return nil
			}
		}
		return forbidden("The registry does not know you. Ask an administrator, or your registrar's manager, to add the subject " + open.GetName())
	})
}
