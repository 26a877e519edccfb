package portal

import (
	"cmp"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// A form that is sent again does nothing twice, on any node. Each form has a random token, and each
// browser a random cookie. These, the session and the entries make up the attempt. The request ids of
// the form's commands are derived from the attempt, and so is whatever would otherwise be random.
// The state keeps the results by request id for 15 minutes, and no secret is stored.
//
// The last command of a form decides: once it has succeeded, the form is done, and route.Answer makes
// the answer from that result.

const (
	onceField     = "_once"
	browserCookie = "__Host-browser"
	// browserLife is how long the cookie outlasts the last page with a form. A phone may close the
	// browser while its owner is in the banking app.
	browserLife = 24 * time.Hour
	// tokenBytes is the size of a form's token and of the browser's cookie.
	tokenBytes = 16
	// lastCommand is the label of the request id of the command that decides.
	lastCommand = "last command"
)

func newToken() string {
	token := make([]byte, tokenBytes)
	_, _ = rand.Read(token) // it never fails
	return hex.EncodeToString(token)
}

// derive returns 32 bytes that only somebody who has the key can compute.
func derive(key []byte, parts ...string) []byte {
	mac := hmac.New(sha256.New, key)
	_, _ = fmt.Fprintf(mac, "%q", parts) // writing to a hash cannot fail
	return mac.Sum(nil)
}

// recogniseBrowser reads the browser's cookie. A browser without one gets a new value, which
// keepBrowser sends to it.
func (v *visit) recogniseBrowser() {
	v.browser = newToken()
	if cookie, err := v.r.Cookie(browserCookie); err == nil && len(cookie.Value) == len(v.browser) {
		v.browser, v.isKnownBrowser = cookie.Value, true
	}
}

func (v *visit) keepBrowser() { v.setCookieFor(browserCookie, v.browser, browserLife) }

// isFromPage reports whether the form has its token and the cookie. Any other form counts as new
// each time that it is sent.
func (v *visit) isFromPage() bool { return v.isKnownBrowser && v.r.PostForm.Get(onceField) != "" }

// sessionOfRoute returns the key of the session on which the route's access rests, or "".
func (v *visit) sessionOfRoute(rt *route) string {
	if rt.Access == public {
		return ""
	}
	return hex.EncodeToString(v.session[:])
}

func (v *visit) beginAttempt(rt *route) {
	entries := maps.Clone(v.r.Form)
	entries.Del("lang")
	if !v.isFromPage() {
		entries.Set(onceField, newToken())
	}
	v.attempt = derive([]byte(v.browser), "attempt", v.r.URL.Path, v.sessionOfRoute(rt), entries.Encode())
}

// secret returns a secret that is the same each time that the form is sent.
func (v *visit) secret(label string) string {
	return hex.EncodeToString(derive(v.attempt, "secret", label))
}

// reference returns an id for something new. It is the same each time that the form is sent.
func (v *visit) reference(label string) string {
	id := derive(v.attempt, "reference", label)[:registry.RequestIDLength]
	for i, b := range id {
		id[i] = registry.RequestIDLetters[int(b)%len(registry.RequestIDLetters)]
	}
	return string(id)
}

func (v *visit) requestID(label string) *fsmpb.RequestID {
	sum := derive(v.attempt, "request id", label)
	return fsm.DeriveRequestID(fsm.OriginSite, sum, binary.BigEndian.Uint64(sum[8:]), v.server.cfg.NodeID)
}

// lastRequestID returns the request id of the form's last command. A second command under that id
// would silently get the result of the first, so asking twice is a defect.
func (v *visit) lastRequestID() *fsmpb.RequestID {
	if v.hasLastCommand {
		panic("a form has sent a command after its last one")
	}
	v.hasLastCommand = true
	return v.requestID(lastCommand)
}

// submitOnce carries the form out unless that was done, and returns the result of its last command.
// The result is nil if the form needed no command.
func (v *visit) submitOnce(rt *route) (*fsmpb.Result, error) {
	v.beginAttempt(rt)
	// This comes before any check, because the first request may have spent a link or deleted a name.
	if first, err := v.successOf(v.requestID(lastCommand)); first != nil || err != nil {
		return first, err
	}
	err := v.reach(rt.Access)
	if err == nil {
		err = v.withinLimit(rt.Limit, func() error { return rt.Submit(v) })
	}
	// A refusal may stem from the same form, which another request has carried out meanwhile.
	if behind := v.server.cfg.Cluster.CatchUp(v.ctx); behind != nil && err == nil {
		return nil, errors.Join(registry.CodeOutcomeUnknown, behind)
	}
	first, unread := v.successOf(v.requestID(lastCommand))
	if first != nil {
		return first, nil
	}
	return nil, cmp.Or(err, unread)
}

// submit answers a form. If it fails, the visitor gets it back with all entries.
func (v *visit) submit(rt *route) (p *page, err error) {
	result, err := v.submitOnce(rt)
	if err == nil {
		v.domain, v.tld, v.contact, v.payment = nil, nil, nil, nil // a repeated form has none of them either
		if p, err = rt.Answer(v, result); err == nil {
			return v.deliver(rt, p)
		}
	}
	f := v.failureOf(err)
	if rt.Show == nil {
		return nil, f
	}
	if err := v.reach(rt.Access); err != nil {
		return nil, err
	}
	again, err := rt.Show(v)
	if err != nil {
		return nil, err
	}
	again.showFailure(v, f)
	return again, nil
}

// isTemporary reports whether the same form may succeed later, or may even have succeeded.
func (f *failure) isTemporary() bool {
	return f != nil && (f.Status == http.StatusServiceUnavailable || f.isRateLimit)
}

// tokenFor returns the token for a form on the page. After a temporary failure the form keeps its
// token, so that it is safe to send again although nobody knows what became of it.
func (v *visit) tokenFor(p *page) string {
	if p.Failure.isTemporary() && v.isFromPage() {
		return v.r.PostForm.Get(onceField)
	}
	return newToken()
}
