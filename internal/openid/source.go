package openid

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// How long what a provider says is used.
const (
	// refreshAge is when a provider is asked again, so that keys which it has withdrawn count no longer.
	refreshAge = 15 * time.Minute
	// maxAge is how long its last answer is good while it cannot be reached.
	maxAge = time.Hour
	// askInterval is the least time between two questions for the same thing.
	askInterval = 30 * time.Second
	// askTimeout bounds each of them.
	askTimeout = 5 * time.Second
)

// algorithms are those that a provider may sign with: keys of both sides are different ones.
var algorithms = []string{oidc.RS256, oidc.RS384, oidc.RS512, oidc.ES256, oidc.ES384, oidc.ES512, oidc.PS256, oidc.PS384, oidc.PS512, oidc.EdDSA}

// source is what is known of a provider.
type source struct {
	provider Provider
	// client asks for what the provider publishes, seldom; poster exchanges tokens with it.
	client, poster *http.Client
	now            func() time.Time

	mu     sync.Mutex // guards the rest, also while the provider is asked
	known  *metadata  // nil until the provider has answered
	readAt time.Time
}

// metadata is what a provider says of itself.
type metadata struct {
	keys       *watchedKeys
	algorithms []string
	endpoint   oauth2.Endpoint
	// scopes are those that it says to know, nil if it says nothing.
	scopes []string
	// saysIssuer says that the provider names itself when it sends a browser back (RFC 9207 section 3).
	saysIssuer bool
	// authMethods are how it takes the secrets of clients, nil if it says nothing.
	authMethods []string
	// revocationURL is where tokens are given back, "" if that is not possible.
	revocationURL string
}

func newSource(provider Provider, now func() time.Time) *source {
	transport := &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: provider.RootCAs, MinVersion: tls.VersionTLS12}, Proxy: http.ProxyFromEnvironment,
		ForceAttemptHTTP2: true, DisableKeepAlives: true, // it is asked a few times an hour
	}
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &source{
		provider: provider, now: now, poster: &http.Client{Timeout: askTimeout, Transport: transport, CheckRedirect: stay},
		client: &http.Client{Timeout: askTimeout, Transport: &patientTransport{next: transport, now: now, answers: map[string]*answer{}}, CheckRedirect: stay},
	}
}

// verify returns what the token says, if the provider has signed it, it is for the audience and it is in force.
func (s *source) verify(ctx context.Context, token, audience string) (*oidc.IDToken, error) {
	known, err := s.metadata(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, err)
	}
	keys := &attempt{keys: known.keys, now: s.now()}
	verified, err := oidc.NewVerifier(s.provider.Issuer, keys, &oidc.Config{ClientID: audience, SupportedSigningAlgs: known.algorithms, Now: s.now}).Verify(ctx, token)
	switch {
	case keys.unreachable != nil:
		return nil, fmt.Errorf("%w: %w", ErrUnreachable, keys.unreachable)
	case err != nil:
		return nil, fmt.Errorf("%w: %w", ErrToken, err)
	}
	return verified, nil
}

// verifyOwn is verify for a token that was made for this service as a client, not for another one that shares it (OpenID
// Connect Core 1.0 section 3.1.3.7).
func (s *source) verifyOwn(ctx context.Context, token string) (*oidc.IDToken, error) {
	verified, err := s.verify(ctx, token, s.provider.ClientID)
	if err != nil {
		return nil, err
	}
	var claims struct {
		Party string `json:"azp"`
	}
	if err := verified.Claims(&claims); err != nil || claims.Party != s.provider.ClientID && (claims.Party != "" || len(verified.Audience) > 1) {
		return nil, fmt.Errorf("%w: it was made for another client", ErrToken)
	}
	return verified, nil
}

// metadata returns what the provider says of itself, and asks it if that is not known or old.
func (s *source) metadata(ctx context.Context) (*metadata, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	age := s.now().Sub(s.readAt)
	if s.known != nil && age >= 0 && age < refreshAge {
		return s.known, nil
	}
	// Whoever asked first may go away: the answer is for the others too.
	ctx = oidc.ClientContext(context.WithoutCancel(ctx), s.client)
	found, err := discover(ctx, s.provider.Issuer)
	if err == nil {
		found.keys.readAt = s.now()
		if s.known != nil {
			found.keys.before = s.known.keys.lastRead()
		}
		s.known, s.readAt = found, s.now()
		return found, nil
	}
	if s.known != nil && age >= 0 && age < maxAge {
		return s.known, nil
	}
	return nil, err
}

func discover(ctx context.Context, issuer string) (*metadata, error) {
	provider, err := oidc.NewProvider(ctx, issuer)
	if err != nil {
		return nil, err
	}
	var claims struct {
		KeysURL    string   `json:"jwks_uri"`
		Algorithms []string `json:"id_token_signing_alg_values_supported"`
		Revocation string   `json:"revocation_endpoint"`
		Scopes     []string `json:"scopes_supported"`
		SaysIssuer bool     `json:"authorization_response_iss_parameter_supported"`
		Methods    []string `json:"token_endpoint_auth_methods_supported"`
	}
	if err := provider.Claims(&claims); err != nil {
		return nil, err
	}
	endpoint := provider.Endpoint()
	for _, address := range []string{claims.KeysURL, endpoint.AuthURL, endpoint.TokenURL, claims.Revocation} {
		if at, err := url.Parse(address); address != "" && (err != nil || at.Scheme != "https") {
			return nil, errors.New("one of its addresses does not begin with https://")
		}
	}
	used := slices.DeleteFunc(claims.Algorithms, func(name string) bool { return !slices.Contains(algorithms, name) })
	return &metadata{keys: &watchedKeys{set: oidc.NewRemoteKeySet(ctx, claims.KeysURL)}, algorithms: used, endpoint: endpoint, scopes: claims.Scopes, revocationURL: claims.Revocation, saysIssuer: claims.SaysIssuer, authMethods: claims.Methods}, nil
}

// watchedKeys are the keys of a provider, which are read when the first token comes.
type watchedKeys struct {
	set    oidc.KeySet
	readAt time.Time
	// wereRead says that they could be read; before are those that could be before, nil for none.
	wereRead atomic.Bool
	before   *watchedKeys
}

// lastRead returns these keys if they could be read, and else those before.
func (w *watchedKeys) lastRead() *watchedKeys {
	if w.wereRead.Load() {
		return &watchedKeys{set: w.set, readAt: w.readAt}
	}
	return w.before
}

// attempt verifies one token, and tells a signature that is wrong from one that could not be looked at.
type attempt struct {
	keys        *watchedKeys
	now         time.Time
	unreachable error
}

// VerifySignature returns what was signed.
func (a *attempt) VerifySignature(ctx context.Context, token string) ([]byte, error) {
	payload, err := a.keys.set.VerifySignature(ctx, token)
	if errors.Unwrap(err) == nil { // a wrong signature has no further cause
		a.keys.wereRead.Store(true)
		return payload, err
	}
	if before := a.keys.before; before != nil && a.now.Sub(before.readAt) < maxAge {
		if payload, err := before.set.VerifySignature(ctx, token); err == nil {
			return payload, nil
		}
	}
	a.unreachable = err
	return payload, err
}
