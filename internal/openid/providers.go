package openid

import (
	"context"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
)

// maxTokenOctets is far above what providers issue.
const maxTokenOctets = 12 << 10

// ErrToken is returned for a token that proves nothing: malformed, expired, for somebody else, of a provider that is
// not trusted, or not signed by its provider.
var ErrToken = errors.New("the token is not accepted")

// ErrUnreachable is returned when the provider cannot be asked for its keys, so that nothing is known of the token.
var ErrUnreachable = errors.New("the OpenID provider cannot be reached")

// Provider is an OpenID provider that is trusted.
type Provider struct {
	// Issuer is its address, exactly as its tokens say it.
	Issuer string
	// Name is what people know it by.
	Name string
	// Audience is whom its tokens must be for.
	Audience string
	// RootCAs are the authorities of its certificate; nil: those of the system.
	RootCAs *x509.CertPool
	// ClientID and ClientSecret are what this service is registered with at the provider, so that people can log
	// in through it; "" if they cannot.
	ClientID, ClientSecret string
}

// Identity is what a provider says of somebody.
type Identity struct {
	Issuer, Subject string
	// Email is an address that the provider has verified, "" for none.
	Email string
	// AllowedPurposes are those for which the person may ask (RFC 9560 section 3.1.5.1).
	AllowedPurposes []string
	// MayNotBeTracked says that the person may ask for not being recorded (RFC 9560 section 3.1.5.2).
	MayNotBeTracked bool
	// ExpiresAt is until when the provider says so.
	ExpiresAt time.Time
	// AuthenticatedAt is when the person last proved who they are to the provider, zero if it does not say.
	AuthenticatedAt time.Time
}

// Providers are those that are trusted.
type Providers struct {
	listed   []Provider
	byIssuer map[string]*source
	// logins has an element for each exchange that is under way.
	logins chan struct{}
}

// New returns the providers, none of which is asked yet. now is this machine's clock.
func New(listed []Provider, now func() time.Time) (*Providers, error) {
	p := &Providers{listed: listed, byIssuer: map[string]*source{}, logins: make(chan struct{}, maxLogins)}
	for _, provider := range listed {
		switch {
		case !strings.HasPrefix(provider.Issuer, "https://"):
			return nil, fmt.Errorf("the OpenID provider %q: its issuer must begin with https://", provider.Issuer)
		case provider.Audience == "":
			return nil, fmt.Errorf("the OpenID provider %s: the audience of its tokens is not set", provider.Issuer)
		case p.byIssuer[provider.Issuer] != nil:
			return nil, fmt.Errorf("the OpenID provider %s is there twice", provider.Issuer)
		}
		p.byIssuer[provider.Issuer] = newSource(provider, now)
	}
	return p, nil
}

// Listed returns the providers in the order in which they were given.
func (p *Providers) Listed() []Provider { return p.listed }

// Identify returns whom a token for this service is of, ErrToken or ErrUnreachable.
func (p *Providers) Identify(ctx context.Context, token string) (*Identity, error) {
	source, err := p.sourceOf(token)
	if err != nil {
		return nil, err
	}
	verified, err := source.verify(ctx, token, source.provider.Audience)
	if err != nil {
		return nil, err
	}
	return identityOf(verified)
}

// sourceOf returns the provider that the token says to be of.
func (p *Providers) sourceOf(token string) (*source, error) {
	claims, err := claimsOf(token)
	if err != nil {
		return nil, err
	}
	source := p.byIssuer[claims.Issuer]
	if source == nil {
		return nil, fmt.Errorf("%w: its issuer is none of the providers that are trusted here", ErrToken)
	}
	return source, nil
}

func identityOf(verified *oidc.IDToken) (*Identity, error) {
	var claims struct {
		Email         string   `json:"email"`
		EmailVerified any      `json:"email_verified"` // some providers have it as text
		Purposes      []string `json:"rdap_allowed_purposes"`
		NoTracking    bool     `json:"rdap_dnt_allowed"`
		AuthTime      any      `json:"auth_time"`
		Events        any      `json:"events"` // it tells of a logout or the like, and is proof of nothing else
	}
	if err := verified.Claims(&claims); err != nil || verified.Subject == "" || claims.Events != nil {
		return nil, fmt.Errorf("%w: its claims are malformed", ErrToken)
	}
	who := &Identity{Issuer: verified.Issuer, Subject: verified.Subject, AllowedPurposes: claims.Purposes, MayNotBeTracked: claims.NoTracking, ExpiresAt: verified.Expiry}
	if seconds, isNumber := claims.AuthTime.(float64); isNumber {
		who.AuthenticatedAt = time.Unix(int64(seconds), 0)
	}
	if claims.EmailVerified == true || claims.EmailVerified == "true" {
		who.Email = claims.Email
	}
	return who, nil
}

// claims are what a token says of itself.
type claims struct {
	Issuer  string `json:"iss"`
	Subject string `json:"sub"`
}

// claimsOf reads what a token says, which is not proved yet: it tells which provider's keys to use.
func claimsOf(token string) (*claims, error) {
	parts := strings.Split(token, ".")
	if len(token) > maxTokenOctets || len(parts) != 3 {
		return nil, fmt.Errorf("%w: it is not a signed JSON web token", ErrToken)
	}
	payload, err := base64.RawURLEncoding.DecodeString(parts[1])
	if err != nil {
		return nil, fmt.Errorf("%w: it is not well encoded", ErrToken)
	}
	out := &claims{}
	if err := json.Unmarshal(payload, out); err != nil {
		return nil, fmt.Errorf("%w: its claims are malformed", ErrToken)
	}
	return out, nil
}
