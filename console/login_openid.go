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
	// providerMaxAge is how old an authentication may be for a fresh login. It leaves most of
	// freshLoginTime.
	providerMaxAge = time.Minute
	// maxNextOctets keeps the cookie within what browsers store.
	maxNextOctets = 1500
)

// openIDLogin is the state that the browser keeps during a login at the provider, so that it can
// return to any node.
type openIDLogin struct {
	openid.Flow
	Next string `json:"next"`
}

func (s *Server) callbackURL() string { return s.cfg.BaseURL + "login/callback" }

// providerLinks are links, because the policy's form-action would forbid a form's redirect to the
// provider.
func (s *Server) providerLinks(next string) (links []link) {
	if s.cfg.OpenID == nil {
		return nil
	}
	for i, provider := range s.cfg.OpenID.Listed() {
		links = append(links, link{Text: provider.Name, URL: withQuery("/login/openid", "issuer", provider.Issuer, "next", next), Main: i == 0})
	}
	return links
}

func goToProvider(v *visit) error {
	if v.server.cfg.OpenID == nil {
		return v.showLogin(notFound("The console has no OpenID provider"))
	}
	if err := v.admitLogin(); err != nil {
		return v.showLogin(err)
	}
	ctx, cancel := context.WithTimeout(v.ctx, providerTimeout)
	defer cancel()
	address, flow, err := v.beginOpenID(ctx)
	if err != nil {
		return v.showLogin(v.providerError(err))
	}
	login := openIDLogin{Flow: *flow}
	if len(v.value("next")) <= maxNextOctets {
		login.Next = v.value("next")
	}
	kept, err := json.Marshal(login)
	if err != nil {
		return err
	}
	v.setCookie(openIDCookie, string(kept), loginTime)
	http.Redirect(v.w, v.r, address, http.StatusFound)
	return nil
}

// beginOpenID lets a session at the provider do, unless the link asks for a fresh login.
func (v *visit) beginOpenID(ctx context.Context) (address string, flow *openid.Flow, err error) {
	if v.value("fresh") != "" {
		return v.server.cfg.OpenID.BeginFreshLogin(ctx, v.value("issuer"), v.server.callbackURL(), providerMaxAge)
	}
	return v.server.cfg.OpenID.BeginLogin(ctx, v.value("issuer"), "", v.server.callbackURL())
}

func (v *visit) providerError(err error) error {
	v.server.cfg.Logger.Warn("login at an OpenID provider failed", "error", err)
	if errors.Is(err, openid.ErrUnreachable) {
		return &registry.Error{Code: registry.CodeUnavailable, Reason: "The provider does not answer. Use a passkey or a certificate"}
	}
	return unproven("The provider has not confirmed the login. Begin again")
}

// proveOpenID takes from the provider only who it is; the roles are the registry's.
func proveOpenID(v *visit) (*fsmpb.SessionOpen, error) {
	var login openIDLogin
	if v.server.cfg.OpenID == nil || json.Unmarshal([]byte(v.cookie(openIDCookie)), &login) != nil {
		return nil, notFound("This browser has begun no login in the last ten minutes. Begin again")
	}
	v.setCookie(openIDCookie, "", 0)
	v.r.Form.Set("next", login.Next)
	ctx, cancel := context.WithTimeout(v.ctx, providerTimeout)
	defer cancel()
	_, who, err := v.server.cfg.OpenID.FinishLogin(ctx, &login.Flow, v.r.URL.Query(), v.server.callbackURL())
	if err != nil {
		return nil, v.providerError(err)
	}
	identity := registry.OpenIDRequester{Issuer: who.Issuer, Subject: who.Subject}
	open := &fsmpb.SessionOpen{Name: who.Subject + " at " + who.Issuer, Proof: identity.Key()}
	v.authenticatedAt = who.AuthenticatedAt
	return open, v.view(func(tx *store.ReadTx) error {
		for _, person := range tx.People() {
			if person.OpenID == identity && person.Name != registry.Others {
				open.Name, open.Registrar = person.Name, string(person.Registrar)
				return nil
			}
		}
		return forbidden("The registry does not know you. Ask an administrator, or your registrar's manager, to add the subject " + open.GetName())
	})
}
