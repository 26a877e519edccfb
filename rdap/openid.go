package rdap

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"cadastre/internal/openid"
	"cadastre/registry"
	"cadastre/store"
)

// openIDConformance is that of the answers about logging in (RFC 9560 section 4.1).
const openIDConformance = `,"farv1"`

// identifyTimeout bounds how long it takes to find out who a token is of, the questions to the provider among it.
const identifyTimeout = 12 * time.Second

// requester is somebody whom an OpenID provider identifies, with what he says of his query.
type requester struct {
	who *openid.Identity
	// purpose is what the query is for, "" if nothing is said.
	purpose string
	// wantsNoTrace says that the query is not to be recorded.
	wantsNoTrace bool
}

// authenticate finds out who sends a token or has logged in, and whether he may ask for what he says (RFC 9560
// sections 4.2 and 6). Where no provider is trusted, there is nobody to know.
func (s *Server) authenticate(rw http.ResponseWriter, r *http.Request, rq *request) error {
	if s.cfg.OpenID == nil {
		return nil
	}
	head := r.Header.Get("Authorization")
	if head == "" {
		return s.resumeSession(r, rq)
	}
	scheme, token, _ := strings.Cut(head, " ")
	if !strings.EqualFold(scheme, "Bearer") {
		rw.Header().Set("WWW-Authenticate", "Bearer")
		return fail(http.StatusUnauthorized, "requesters are known by a bearer token (RFC 9560 section 6)")
	}
	ctx, cancel := context.WithTimeout(r.Context(), identifyTimeout)
	defer cancel()
	who, err := s.cfg.OpenID.Identify(ctx, strings.TrimSpace(token))
	switch {
	case errors.Is(err, openid.ErrToken):
		s.cfg.Logger.Debug("token refused", "error", err)
		rw.Header().Set("WWW-Authenticate", `Bearer error="invalid_token"`)
		return fail(http.StatusUnauthorized, "the token is not accepted: it must be a JSON web token of a provider that /help lists, for this service, and in force")
	case err != nil:
		s.cfg.Logger.Warn("OpenID provider not reached", "error", err)
		rw.Header().Set("Retry-After", "30")
		return fail(http.StatusServiceUnavailable, "your OpenID provider cannot be asked now; public data are shown without a token")
	}
	rq.requester, err = readRequester(who, r.URL)
	return err
}

// readRequester reads the parameters of a query that only those known by a token have.
func readRequester(who *openid.Identity, asked *url.URL) (*requester, error) {
	values, err := url.ParseQuery(asked.RawQuery)
	if err != nil {
		return nil, fail(http.StatusBadRequest, "the query is not well encoded (RFC 3986 section 3.4)")
	}
	out := &requester{who: who, purpose: values.Get("farv1_qp")}
	if out.purpose != "" && !slices.Contains(who.AllowedPurposes, out.purpose) {
		return nil, fail(http.StatusForbidden, "your provider does not let you ask for the purpose in farv1_qp (RFC 9560 section 4.2.1)")
	}
	switch values.Get("farv1_dnt") {
	case "", "false":
	case "true":
		if !who.MayNotBeTracked {
			return nil, fail(http.StatusForbidden, "your provider does not let you ask for not being tracked (RFC 9560 section 4.2.2)")
		}
		out.wantsNoTrace = true
	default:
		return nil, fail(http.StatusBadRequest, "farv1_dnt is true or false (RFC 9560 section 4.2.2)")
	}
	return out, nil
}

// noTraceNote is for those who may ask for it and do.
const noTraceNote = "Only public data are shown, because you asked not to be tracked and each disclosure of others is put on record."

// grant returns what opens most to the requester: a grant that opens what he asks about, and else the widest; nil for none.
func (q *requester) grant(tx *store.ReadTx, opens func(*registry.DisclosureGrant) bool) (best *registry.DisclosureGrant) {
	known := []registry.OpenIDRequester{{Issuer: q.who.Issuer, Subject: q.who.Subject}}
	if q.who.Email != "" {
		known = append(known, registry.OpenIDRequester{Issuer: q.who.Issuer, Email: q.who.Email})
	}
	for _, o := range known {
		grant, found := tx.DisclosureGrantOf(o.Key())
		if !found || !grant.InForce(tx.Now()) || grant.IsSuspended {
			continue
		}
		if best == nil || opens(grant) && !opens(best) || opens(grant) == opens(best) && isWider(grant, best) {
			best = grant
		}
	}
	return best
}

// isWider says whether a grant is for more TLDs than another one.
func isWider(a, b *registry.DisclosureGrant) bool {
	return len(b.TLDs) > 0 && (len(a.TLDs) == 0 || len(a.TLDs) > len(b.TLDs))
}

// openIDConfiguration writes what clients need to know to log in (RFC 9560 section 4.1).
func (w *writer) openIDConfiguration(known *openid.Providers) {
	w.object("farv1_openidcConfiguration")
	w.boolean("sessionClientSupported", known.OffersLogin())
	w.boolean("tokenClientSupported", true)
	w.boolean("dntSupported", true)
	w.boolean("providerDiscoverySupported", false)
	w.boolean("issuerIdentifierSupported", known.OffersLogin())
	w.boolean("implicitTokenRefreshSupported", false)
	w.array("openidcProviders")
	for _, p := range known.Listed() {
		w.open('{')
		w.member("iss", p.Issuer)
		w.member("name", p.Name)
		if p.Issuer == known.DefaultIssuer() {
			w.boolean("default", true)
		}
		w.close('}')
	}
	w.close(']')
	w.close('}')
}
