package openid

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// ErrNoLogin is returned when nobody can log in through the provider.
var ErrNoLogin = errors.New("nobody can log in through this provider here")

// errNotRevoked is returned when a provider does not take a token back.
var errNotRevoked = errors.New("the provider does not take the token back")

// maxLogins bounds the exchanges with all providers that are under way.
const maxLogins = 16

// Flow is what a browser keeps between its way to the provider and back, so that any node can go on.
type Flow struct {
	Issuer string `json:"i"`
	// State and Nonce prove that what comes back belongs to this login, Verifier that the code was given for it.
	State    string `json:"s"`
	Nonce    string `json:"n"`
	Verifier string `json:"v"`
}

// Session is what somebody who has logged in shows with each query.
type Session struct {
	// Token is what the provider says of him, for IdentifySession.
	Token string
	// Refresh gets a new token, "" if the provider gives none.
	Refresh string
}

// OffersLogin says whether people can log in through any of the providers.
func (p *Providers) OffersLogin() bool {
	for i := range p.listed {
		if p.listed[i].ClientID != "" {
			return true
		}
	}
	return false
}

// DefaultIssuer returns the first provider through which people can log in, or else the first of all.
func (p *Providers) DefaultIssuer() string {
	i := max(0, slices.IndexFunc(p.listed, func(provider Provider) bool { return provider.ClientID != "" }))
	return p.listed[i].Issuer
}

// BeginLogin returns where to send a browser so that its user logs in, and what it has to keep. An issuer of "" stands
// for the first provider through which that is possible; hint is whom the user says to be, or "".
func (p *Providers) BeginLogin(ctx context.Context, issuer, hint, returnURL string) (address string, flow *Flow, err error) {
	var options []oauth2.AuthCodeOption
	if hint != "" {
		options = append(options, oauth2.SetAuthURLParam("login_hint", hint))
	}
	return p.beginLogin(ctx, issuer, returnURL, options...)
}

// BeginFreshLogin is BeginLogin for a user who has to authenticate at the provider unless that was done
// within maxAge (OpenID Connect Core 1.0 section 3.1.2.1). The user can take the parameter out of the
// address, so only Identity.AuthenticatedAt proves it.
func (p *Providers) BeginFreshLogin(ctx context.Context, issuer, returnURL string, maxAge time.Duration) (address string, flow *Flow, err error) {
	return p.beginLogin(ctx, issuer, returnURL, oauth2.SetAuthURLParam("max_age", fmt.Sprint(int64(maxAge/time.Second))))
}

func (p *Providers) beginLogin(ctx context.Context, issuer, returnURL string, options ...oauth2.AuthCodeOption) (address string, flow *Flow, err error) {
	if issuer == "" {
		issuer = p.DefaultIssuer()
	}
	source, config, err := p.client(ctx, issuer, returnURL)
	if err != nil {
		return "", nil, err
	}
	flow = &Flow{Issuer: source.provider.Issuer, State: rand.Text(), Nonce: rand.Text(), Verifier: oauth2.GenerateVerifier()}
	options = append(options, oidc.Nonce(flow.Nonce), oauth2.S256ChallengeOption(flow.Verifier))
	return config.AuthCodeURL(flow.State, options...), flow, nil
}

// FinishLogin gets a session for the code with which the provider sent the browser back; answer are the parameters that
// it brought.
func (p *Providers) FinishLogin(ctx context.Context, flow *Flow, answer url.Values, returnURL string) (*Session, *Identity, error) {
	if flow.State == "" || subtle.ConstantTimeCompare([]byte(flow.State), []byte(answer.Get("state"))) != 1 {
		return nil, nil, fmt.Errorf("%w: it belongs to another login", ErrToken)
	}
	if err := p.checkIssuer(ctx, flow.Issuer, answer); err != nil {
		return nil, nil, err
	}
	session, verified, err := p.exchange(ctx, flow.Issuer, returnURL, func(ctx context.Context, config *oauth2.Config) (*oauth2.Token, error) {
		return config.Exchange(ctx, answer.Get("code"), oauth2.VerifierOption(flow.Verifier))
	})
	if err != nil {
		return nil, nil, err
	}
	if subtle.ConstantTimeCompare([]byte(flow.Nonce), []byte(verified.Nonce)) != 1 {
		return nil, nil, fmt.Errorf("%w: it was made for another login", ErrToken)
	}
	who, err := identityOf(verified)
	return session, who, err
}

// checkIssuer says whether the answer is of the provider that was asked, so that none gets the code of another (RFC 9207
// section 2.4).
func (p *Providers) checkIssuer(ctx context.Context, issuer string, answer url.Values) error {
	source := p.byIssuer[issuer]
	if source == nil {
		return ErrNoLogin
	}
	known, err := source.metadata(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	if said := answer.Get("iss"); said != issuer && (answer.Has("iss") || known.saysIssuer) {
		return fmt.Errorf("%w: another provider than the one that was asked answers", ErrToken)
	}
	return nil
}

// RefreshSession gets a session that lasts longer. If it returns a session with an error, that one takes the place of the
// old one and lasts no longer.
func (p *Providers) RefreshSession(ctx context.Context, session *Session) (*Session, *Identity, error) {
	old, err := claimsOf(session.Token)
	if err != nil {
		return nil, nil, err
	}
	next, verified, err := p.exchange(ctx, old.Issuer, "", func(ctx context.Context, config *oauth2.Config) (*oauth2.Token, error) {
		return config.TokenSource(ctx, &oauth2.Token{RefreshToken: session.Refresh}).Token()
	})
	switch {
	case next == nil:
		return nil, nil, err
	case err != nil: // also if there is no new token, which the provider may leave out (OpenID Connect Core 1.0 section 12.2)
		next.Token = session.Token
		return next, nil, err
	case verified.Subject != old.Subject:
		return nil, nil, fmt.Errorf("%w: it is of somebody else", ErrToken)
	}
	who, err := identityOf(verified)
	return next, who, err
}

// IdentifySession returns whom a session is of, ErrToken or ErrUnreachable.
func (p *Providers) IdentifySession(ctx context.Context, session *Session) (*Identity, error) {
	source, err := p.sourceOf(session.Token)
	if err != nil {
		return nil, err
	}
	verified, err := source.verifyOwn(ctx, session.Token)
	if err != nil {
		return nil, err
	}
	return identityOf(verified)
}

// RevokeSession gives back what could get new tokens (RFC 7009).
func (p *Providers) RevokeSession(ctx context.Context, session *Session) error {
	claims, err := claimsOf(session.Token)
	if err != nil {
		return err
	}
	source, config, err := p.client(ctx, claims.Issuer, "")
	if err != nil {
		return err
	}
	known, err := source.metadata(ctx)
	if err != nil {
		return err
	}
	if known.revocationURL == "" || session.Refresh == "" {
		return errNotRevoked
	}
	form := url.Values{"token": {session.Refresh}, "token_type_hint": {"refresh_token"}, "client_id": {config.ClientID}}
	isInHeader := config.Endpoint.AuthStyle == oauth2.AuthStyleInHeader
	if !isInHeader && config.ClientSecret != "" {
		form.Set("client_secret", config.ClientSecret)
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, known.revocationURL, strings.NewReader(form.Encode()))
	if err != nil {
		return err
	}
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if isInHeader {
		r.SetBasicAuth(url.QueryEscape(config.ClientID), url.QueryEscape(config.ClientSecret))
	}
	response, err := source.poster.Do(r)
	if err != nil {
		return err
	}
	if err := response.Body.Close(); err != nil || response.StatusCode != http.StatusOK {
		return errNotRevoked
	}
	return nil
}

// client returns the provider and how this service speaks to it on behalf of those who log in.
func (p *Providers) client(ctx context.Context, issuer, returnURL string) (*source, *oauth2.Config, error) {
	source := p.byIssuer[issuer]
	if source == nil || source.provider.ClientID == "" {
		return nil, nil, ErrNoLogin
	}
	known, err := source.metadata(ctx)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	if known.endpoint.AuthURL == "" || known.endpoint.TokenURL == "" {
		return nil, nil, ErrNoLogin
	}
	endpoint := known.endpoint
	endpoint.AuthStyle = known.authStyle(source.provider.ClientSecret)
	return source, &oauth2.Config{
		ClientID: source.provider.ClientID, ClientSecret: source.provider.ClientSecret, Endpoint: endpoint, RedirectURL: returnURL,
		Scopes: known.wantedScopes(),
	}, nil
}

// authStyle is how the provider takes the secret of this service: in the header, unless it takes it in the form only. Were that left
// open, codes and refresh tokens, which are good once, would be sent again in the other way after an error.
func (m *metadata) authStyle(secret string) oauth2.AuthStyle {
	if secret == "" || slices.Contains(m.authMethods, "client_secret_post") && !slices.Contains(m.authMethods, "client_secret_basic") {
		return oauth2.AuthStyleInParams
	}
	return oauth2.AuthStyleInHeader
}

// wantedScopes are what to ask for: an address, and the claims of RDAP (RFC 9560 section 3.1.5), where the provider knows them.
// Some refuse a login for a scope that they do not know.
func (m *metadata) wantedScopes() []string {
	scopes := []string{oidc.ScopeOpenID}
	for _, scope := range []string{"email", "rdap"} {
		if m.scopes == nil || slices.Contains(m.scopes, scope) {
			scopes = append(scopes, scope)
		}
	}
	return scopes
}

// exchange gets tokens and proves what they say. It returns the session with an error if that cannot be proved.
func (p *Providers) exchange(ctx context.Context, issuer, returnURL string, get func(context.Context, *oauth2.Config) (*oauth2.Token, error)) (*Session, *oidc.IDToken, error) {
	select {
	case p.logins <- struct{}{}:
		defer func() { <-p.logins }()
	default:
		return nil, nil, fmt.Errorf("%w: too many are logging in", ErrUnreachable)
	}
	source, config, err := p.client(ctx, issuer, returnURL)
	if err != nil {
		return nil, nil, err
	}
	tokens, err := get(oidc.ClientContext(ctx, source.poster), config)
	if refused := (*oauth2.RetrieveError)(nil); errors.As(err, &refused) && refused.Response.StatusCode < http.StatusInternalServerError {
		return nil, nil, fmt.Errorf("%w: the provider answers %s", ErrToken, refused.ErrorCode)
	} else if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	session := &Session{Refresh: tokens.RefreshToken}
	session.Token, _ = tokens.Extra("id_token").(string)
	verified, err := source.verifyOwn(ctx, session.Token)
	return session, verified, err
}
