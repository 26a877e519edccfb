package console

import (
	"encoding/base64"
	"net/http"
	"strings"
	"time"
)

const (
	// saidCookie carries a sentence from a change to the next page. In the address, anybody could
	// put words into the console's mouth.
	saidCookie = "__Host-said"
	// maxSaidOctets keeps it within what browsers store.
	maxSaidOctets = 2000
)

// setCookie keeps a value in the browser for so long, or removes it if it is empty.
func (v *visit) setCookie(name, value string, lifetime time.Duration) {
	if value == "" {
		lifetime = -time.Second
	}
	http.SetCookie(v.w, &http.Cookie{
		Name: name, Value: base64.RawURLEncoding.EncodeToString([]byte(value)), MaxAge: int(lifetime.Seconds()),
		Path: "/", Secure: true, HttpOnly: true, SameSite: http.SameSiteLaxMode,
	})
}

func (v *visit) cookie(name string) string {
	cookie, err := v.r.Cookie(name)
	if err != nil {
		return ""
	}
	value, err := base64.RawURLEncoding.DecodeString(cookie.Value)
	if err != nil {
		return ""
	}
	return string(value)
}

// say sets a message that the next page shows at its top.
func (v *visit) say(sentence string) {
	v.setCookie(saidCookie, sentence[:min(len(sentence), maxSaidOctets)], time.Minute)
}

func (v *visit) takeSaid() string {
	said := v.cookie(saidCookie)
	if said == "" || v.isRefresh() {
		return ""
	}
	v.say("")
	return strings.ToValidUTF8(said, "")
}

// isRefresh reports whether the script asks, not a person.
func (v *visit) isRefresh() bool { return v.r.Header.Get("Console-Refresh") != "" }
