package portal

import (
	"net/http"
	"regexp"

	"cadastre/registry"
)

// Mails link to pages that need a login. A cookie keeps the page while the visitor fetches a login link.

const wantedCookie = "__Host-wanted"

// isWantedPage reports whether a login may lead to the path: that of a page of this site for those who are logged in.
func isWantedPage(path string) bool {
	return regexp.MustCompile(`^/(data|payments(/\w+)?|names/[\w.-]+(/[a-z]+)?)$`).MatchString(path)
}

func (v *visit) keepWantedPage() {
	if v.r.Method == http.MethodGet && isWantedPage(v.r.URL.Path) {
		v.setCookieFor(wantedCookie, v.r.URL.Path, registry.LoginLinkLife)
	}
}

// wantedPage returns where a login leads, and forgets that.
func (v *visit) wantedPage() string {
	cookie, err := v.r.Cookie(wantedCookie)
	if err != nil || !isWantedPage(cookie.Value) {
		return "/names"
	}
	v.setCookie(wantedCookie, "")
	return cookie.Value
}
