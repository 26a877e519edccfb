package console

import (
	"encoding/base64"
	"net/http"
	"strings"
	"time"
)

const (
	// flashCookie carries a message from a change to the next page. If the message were in the URL,
	// anybody could make the console show a text of their choice.
	flashCookie = "__Host-said"
	// maxFlashBytes keeps the cookie within the size that browsers store.
	maxFlashBytes = 2000
)

// setCookie keeps a value in the browser for so long, or removes it if it is empty.
func (req *request) setCookie(name, value string, lifetime time.Duration) {
	if value == "" {
		lifetime = -time.Second
	}
	http.SetCookie(req.w, &http.Cookie{
		Name: name, Value: base64.RawURLEncoding.EncodeToString([]byte(value)), MaxAge: int(lifetime.Seconds()),
		Path: "/", Secure: true, HttpOnly: true, SameSite: http.SameSiteLaxMode,
	})
}

func (req *request) cookie(name string) string {
	cookie, err := req.r.Cookie(name)
	if err != nil {
		return ""
	}
	value, err := base64.RawURLEncoding.DecodeString(cookie.Value)
	if err != nil {
		return ""
	}
	return string(value)
}

// setFlash sets a message that the next page shows at its top.
func (req *request) setFlash(message string) {
	req.setCookie(flashCookie, message[:min(len(message), maxFlashBytes)], time.Minute)
}

func (req *request) takeFlash() string {
	flash := req.cookie(flashCookie)
	if flash == "" || req.isRefresh() {
		return ""
	}
	req.setFlash("")
	return strings.ToValidUTF8(flash, "")
}

// isRefresh reports whether the request is a refresh by the page's script, and not from a person.
func (req *request) isRefresh() bool { return req.r.Header.Get("Console-Refresh") != "" }
