package openidtest

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

// The only client that people log in for.
const (
	ClientID     = "rdap-client"
	ClientSecret = "a secret/with+signs"
)

// login is one that somebody has begun.
type login struct {
	redirect, nonce, challenge string
	// isFresh says that the user had to authenticate anew.
	isFresh bool
}

// authorize logs the user in at once and sends the browser back with a code (RFC 6749 section 4.1).
func (p *Provider) authorize(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	back, err := url.Parse(q.Get("redirect_uri"))
	if err != nil || q.Get("client_id") != ClientID || q.Get("response_type") != "code" || !strings.Contains(q.Get("scope"), "openid") || q.Get("code_challenge_method") != "S256" {
		http.Error(w, "a malformed request", http.StatusBadRequest)
		return
	}
	answer := url.Values{"state": {q.Get("state")}}
	if p.SaysIssuer.Load() {
		answer.Set("iss", p.Issuer)
	}
	if p.User == nil {
		answer.Set("error", "access_denied")
	} else {
		code := rand.Text()
		p.mu.Lock()
		p.codes[code] = &login{redirect: q.Get("redirect_uri"), nonce: q.Get("nonce"), challenge: q.Get("code_challenge"), isFresh: q.Has("max_age")}
		p.mu.Unlock()
		answer.Set("code", code)
	}
	back.RawQuery = answer.Encode()
	http.Redirect(w, r, back.String(), http.StatusFound)
}

// exchange gives tokens for a code or for a refresh token, each once.
func (p *Provider) exchange(w http.ResponseWriter, r *http.Request) {
	refuse := func(status int, reason string) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		_ = json.NewEncoder(w).Encode(map[string]string{"error": reason}) // the client may be gone
	}
	if !p.isClient(r) {
		refuse(http.StatusUnauthorized, "invalid_client")
		return
	}
	p.mu.Lock()
	known, given := p.codes, r.FormValue("code")
	if r.FormValue("grant_type") == "refresh_token" {
		known, given = p.refreshes, r.FormValue("refresh_token")
	}
	begun := known[given]
	delete(known, given)
	refresh := rand.Text()
	if begun != nil {
		p.refreshes[refresh] = begun
	}
	p.mu.Unlock()
	sum := sha256.Sum256([]byte(r.FormValue("code_verifier")))
	if begun == nil || r.FormValue("code") != "" && (begun.challenge != encode(sum[:]) || begun.redirect != r.FormValue("redirect_uri")) {
		refuse(http.StatusBadRequest, "invalid_grant")
		return
	}
	claims := Claims{"iss": p.Issuer, "aud": ClientID, "exp": time.Now().Add(time.Hour).Unix(), "nonce": begun.nonce}
	maps.Copy(claims, p.User)
	if begun.isFresh {
		claims["auth_time"] = time.Now().Unix()
	}
	tokens := map[string]any{"access_token": rand.Text(), "token_type": "Bearer", "expires_in": 3600, "refresh_token": refresh}
	if r.FormValue("code") != "" || !p.RefreshesQuietly.Load() {
		tokens["id_token"] = p.Token(claims)
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(tokens)
}

func (p *Provider) revoke(w http.ResponseWriter, r *http.Request) {
	if !p.isClient(r) {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.refreshes, r.FormValue("token"))
}

// isClient says whether the request is of the client, which says so as RFC 6749 section 2.3.1 has it and the provider asks.
func (p *Provider) isClient(r *http.Request) bool {
	id, secret, ok := r.BasicAuth()
	if p.AuthMethods != nil && !slices.Contains(p.AuthMethods, "client_secret_basic") {
		return !ok && r.FormValue("client_id") == ClientID && r.FormValue("client_secret") == ClientSecret
	}
	return ok && id == url.QueryEscape(ClientID) && secret == url.QueryEscape(ClientSecret)
}

// Sessions counts the logins that can be refreshed.
func (p *Provider) Sessions() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.refreshes)
}
