package portal

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/await"
)

// everyEntry would make any form of the site do something.
func everyEntry(name string) []string {
	return person("email", "new@mail.test", "servers", "ns1.hoster.test", "records", "1 13 2 "+strings.Repeat("AB", 32), "role", "tech", "again", name)
}

// TestSweep asks for every route as everybody, about what is somebody else's and what is their own.
func TestSweep(t *testing.T) {
	w := newWorld(t)
	requests := w.billCustomers("shop.example", "bert.example")
	// What each may open of shop.example, by the manual.
	rights := map[string][]string{
		"bert":    nil,
		"billing": {""},
		"tech":    {"", "/servers", "/dnssec"},
		"admin":   {"", "/servers", "/dnssec", "/contacts"},
		"holder":  {"", "/servers", "/dnssec", "/contacts", "/code", "/transfer", "/handover", "/delete", "/renew"},
	}
	open := []string{"/{$}", "/apply", "/confirm", "/accept", "/login", "/enter", "/confirm-email"}
	for id, allowed := range rights {
		c := w.as(id)
		missing := c.get("/names/none.example").is(http.StatusNotFound).text()
		for _, rt := range routes() {
			isOfRequest := strings.Contains(rt.Path, "{reference}")
			isAboutOne := isOfRequest || strings.Contains(rt.Path, "{name}") || strings.Contains(rt.Path, "{id}")
			if isAboutOne != (rt.Access > loggedIn) || (slices.Contains(open, rt.Path) && rt.Access != public) {
				t.Errorf("%s has the access %d", rt.Path, rt.Access)
			}
			for _, about := range [][2]string{{"shop.example", "holder"}, {"bert.example", "bert"}, {"far.example", "holder-far"}, {"far.other", "none"}} {
				path := strings.NewReplacer("{name}", about[0], "{id}", about[1], "{reference}", cmp.Or(requests[about[0]], registry.RequestReference("none")), "{$}", "").Replace(rt.Path)
				below, isOfName := strings.CutPrefix(rt.Path, "/names/{name}")
				mayOpen := !isAboutOne || (!isOfName && strings.TrimSuffix(about[1], "-far") == id)
				if isOfRequest {
					mayOpen = about[1] == id
				}
				if isOfName {
					mayOpen = map[string]bool{"shop.example": slices.Contains(allowed, below), "bert.example": id == "bert", "far.example": id == "holder" && below == ""}[about[0]]
				}
				c.address = w.client().address
				w.sweepRoute(c, &rt, path, mayOpen, missing)
				if rt.Show != nil && id != "bert" {
					c.get(path).lacks("bert")
				}
			}
		}
		for _, path := range []string{"/cluster", "/domains", "/contacts/bert", "/portal-requests", "/v1/domains", "/names/shop.example/../../audit"} {
			if a := c.get(path); a.Code != http.StatusNotFound && a.Code != http.StatusTemporaryRedirect {
				t.Errorf("%s answers %d", path, a.Code)
			}
		}
	}
}

func (w *world) sweepRoute(c *client, rt *route, path string, mayOpen bool, missing string) {
	w.t.Helper()
	before := w.writes.Load()
	for method, exists := range map[string]bool{http.MethodGet: rt.Show != nil, http.MethodPost: rt.Submit != nil} {
		entries := everyEntry(strings.Split(path+"/", "/")[2])
		if exists && rt.Access != public && method == http.MethodGet {
			w.client().get(path).leadsTo("/login")
		} else if exists && rt.Access != public {
			w.client().post(path, entries...).is(http.StatusForbidden, "Your session has ended")
		}
		switch {
		case !exists:
		case !mayOpen:
			if a := c.do(method, path, entries...); a.Code != http.StatusNotFound || a.text() != missing {
				w.t.Errorf("%s differs from a page that does not exist: %d %s", a.request, a.Code, a.text())
			}
		case method == http.MethodGet && rt.Access != public && path != "/data/holder-far/change":
			c.get(path).is(http.StatusOK)
		}
	}
	if w.writes.Load() != before {
		w.t.Errorf("%s has sent a command for a GET or a refusal", path)
	}
}

func TestTheStateMachineJudgesAgain(t *testing.T) {
	w := newWorld(t)
	w.as("tech")
	var session []byte
	w.View(func(tx *store.ReadTx) {
		session = tx.PortalSessionsOf(registry.AddressKeyOf("tech@mail.test"))[0].Key[:]
	})
	for _, line := range []string{
		`system portal_verify {"contact": "holder", "session": %q}`,
		`system portal_request {"id": "K7M2QX9ABC", "kind": "erasure", "language": "en", "contact": "holder", "session": %q}`,
		`system portal_request {"id": "K7M2QX9ABC", "kind": "handover", "language": "en", "name": "shop.example", "address": "a@mail.test", "session": %q}`,
	} {
		if err := w.Try(fmt.Sprintf(line, base64.StdEncoding.EncodeToString(session))); !errors.Is(err, registry.CodeAuthorization) {
			t.Errorf("%s: %v", line, err)
		}
	}
}

// A name can keep the contacts of its former registrar, which can give them any address.
func TestContactOfAnotherRegistrarOnlyLooks(t *testing.T) {
	w := newWorld(t)
	w.Must(`staff domain_server_transfer {"name": "far.example", "to": "nic"}`)
	if d := w.domain("far.example"); d.Sponsor != "nic" || d.Registrant != "holder-far" {
		t.Fatalf("the name is %s's, with %s", d.Sponsor, d.Registrant)
	}
	c := w.as("holder")
	c.get("/names/far.example").is(http.StatusOK, "contact its registrar")
	c.post("/names/far.example/code").is(http.StatusNotFound)
	if err := w.Try(`nic/contact:holder-far domain_delete {"name": "far.example"}`); !errors.Is(err, registry.CodeAuthorization) {
		t.Errorf("the state machine answers %v", err)
	}
}

func TestSessionsEnd(t *testing.T) {
	w := newWorld(t)
	tech, admin, bert := w.as("tech"), w.as("admin"), w.as("bert")
	w.Must(`nic contact_update {"id": "tech", "email": "other@mail.test"}`)
	tech.get("/names").leadsTo("/login")
	w.Must(`nic contact_update {"id": "tech", "email": "tech@mail.test"}`, `nic contact_update {"id": "admin", "voice": {"number": "+41.1"}}`)
	tech.get("/names").leadsTo("/login")
	admin.get("/names").is(http.StatusOK, "shop.example")

	cookie := admin.cookies[sessionCookie]
	admin.post("/logout").leadsTo("/login?done=logged_out")
	admin.cookies[sessionCookie] = cookie
	admin.get("/names").leadsTo("/login")

	address, _, _ := strings.Cut(cookie, ".")
	_, secret, _ := strings.Cut(bert.cookies[sessionCookie], ".")
	admin.cookies[sessionCookie] = address + "." + secret
	admin.get("/names").leadsTo("/login")

	w.pass(registry.PortalSessionLife - time.Minute)
	bert.get("/names").is(http.StatusOK)
	w.pass(time.Minute)
	bert.get("/names").leadsTo("/login")
	w.View(func(tx *store.ReadTx) {
		if left := tx.PortalSessionsOf(registry.AddressKeyOf("bert@mail.test")); len(left) > 0 {
			t.Error("the state keeps a session that is over")
		}
	})
}

// The lost part of the log may have had a logout, a login and a withdrawal.
func TestRestoreEndsSessionsLinksAndOffers(t *testing.T) {
	w := newWorld(t)
	holder := w.as("holder")
	holder.post(shop+"/handover", "email", "next@mail.test")
	w.client().post("/apply", person("name", "new.example", "years", "1", "email", "new@mail.test")...)
	offer, application, login := w.link("next@mail.test", "/accept"), w.link("new@mail.test", "/confirm"), w.loginLink("bert@mail.test")
	w.Must(`offline numbers_raise {"floor": 1000}`)
	holder.get("/names").leadsTo("/login")
	w.client().post(login).is(http.StatusNotFound)
	w.client().post(offer, person()...).is(http.StatusNotFound)
	w.client().post(application).is(http.StatusOK, "We have your application")
	w.requireConsistent()
}

func TestLinksWorkOnceAndExpire(t *testing.T) {
	w := newWorld(t)
	holder := w.as("holder")
	n := 0
	for name, kind := range map[string]struct {
		life time.Duration
		make func() string
	}{
		"login": {registry.LoginLinkLife, func() string { return w.loginLink("bert@mail.test") }},
		"application": {registry.ConfirmationTime, func() string {
			w.client().post("/apply", person("name", "new.example", "years", "1", "email", "new@mail.test")...)
			return w.link("new@mail.test", "/confirm")
		}},
		"handover": {registry.HandoverTime, func() string {
			n++
			holder = w.as([]string{"holder", "next1"}[n-1])
			holder.post("/names/shop.example/handover", "email", fmt.Sprintf("next%d@mail.test", n))
			return w.link(fmt.Sprintf("next%d@mail.test", n), "/accept")
		}},
	} {
		link, c := kind.make(), w.client()
		before := w.writes.Load()
		c.get(link).is(http.StatusOK)
		c.get(link).is(http.StatusOK)
		c.post(link+"X", person()...).is(http.StatusNotFound)
		if w.writes.Load() != before || c.cookies[sessionCookie] != "" {
			t.Errorf("%s: a GET or a wrong secret has done something", name)
		}
		if a := c.post(link, person()...); a.Code >= http.StatusBadRequest {
			t.Errorf("%s: %s", name, a.text())
		}
		w.client().post(link, person()...).is(http.StatusNotFound, "has been used")

		link = kind.make()
		w.pass(kind.life - time.Minute)
		w.client().get(link).is(http.StatusOK)
		w.pass(time.Minute)
		w.client().post(link, person()...).is(http.StatusNotFound, "has expired")
	}
	link := w.loginLink("bert@mail.test")
	w.Must(`staff contact_verification_request {"id": "bert", "fields": ["email"]}`)
	w.client().post(strings.Replace(link, "/enter", "/confirm-email", 1)).is(http.StatusNotFound)
	w.Must(`nic contact_update {"id": "bert", "email": "other@mail.test"}`)
	w.client().post(link).is(http.StatusNotFound)
}

func TestLoginTellsNothingAndIsLimited(t *testing.T) {
	w := newWorld(t)
	w.contact("reg-a", "elsewhere", "elsewhere@mail.test")
	w.Must(`reg-a domain_create {"name": "only.other", "registrant": "elsewhere"}`)
	c := w.client()
	known := c.post("/login", "email", "BERT@mail.test").is(http.StatusOK)
	for _, address := range []string{"nobody@mail.test", "elsewhere@mail.test", "bert@mail.test", "bert@mail.test", "bert@mail.test", "bert@mail.test", "tech@mail.test"} {
		if a := c.post("/login", "email", address); a.Code != known.Code || a.Body.String() != known.Body.String() || !reflect.DeepEqual(a.Header(), known.Header()) {
			t.Errorf("the answer for %s differs: %s", address, a.text())
		}
	}
	for _, address := range []string{"bert@mail.test", "bert@mail.test", "bert@mail.test", "tech@mail.test"} {
		w.link(address, "/enter")
	}
	await.True(t, time.Minute, "all addresses are looked up", func() bool { return len(w.server.linkRequests) == 0 })
	if got := w.writes.Load(); got != 3+1 {
		t.Errorf("%d links were made, want three for bert and one for tech", got)
	}
	c.post("/login", "email", "no address").is(http.StatusUnprocessableEntity, "Enter one e-mail address")
	c.post("/login", "email", "nobody@mail.test").is(http.StatusOK)
	if a := c.post("/login", "email", "nobody@mail.test").is(http.StatusTooManyRequests); a.Header().Get("Retry-After") == "" {
		t.Error("the eleventh login has no Retry-After")
	}
	w.client().post("/login", "email", "nobody@mail.test").is(http.StatusOK)
	w.pass(4 * time.Minute)
	c.post("/login", "email", "nobody@mail.test").is(http.StatusOK)
}

func TestApplicationsAndSearchesAreLimited(t *testing.T) {
	w := newWorld(t)
	c := w.client()
	for i := range 11 {
		status, address := http.StatusOK, fmt.Sprintf("a%d@mail.test", i)
		if i == 10 {
			status = http.StatusTooManyRequests
		}
		c.post("/apply", person("name", "new.example", "years", "1", "email", address)...).is(status)
	}
	for i := range 4 {
		w.client().post("/apply", person("name", fmt.Sprintf("new%d.example", i), "years", "1", "email", "a0@mail.test")...).is(http.StatusOK)
	}
	w.client().post("/apply", person("name", "last.example", "years", "1", "email", "A0@mail.test")...).is(http.StatusTooManyRequests, "Too many requests are open")
	w.stopClock()
	for range 30 {
		c.get("/?q=a").is(http.StatusOK)
	}
	c.get("/?q=a").is(http.StatusTooManyRequests)
}

func TestOtherSitesCannotSendForms(t *testing.T) {
	w := newWorld(t)
	c := w.as("holder")
	c.header.Set("Sec-Fetch-Site", "same-site")
	c.post("/names/shop.example/delete", "again", "shop.example").is(http.StatusForbidden)
}

func TestPolicySwitchesTheSite(t *testing.T) {
	w := newWorld(t)
	c := w.as("holder")
	w.setPolicy(func(p *registry.TLDPolicy) { p.PortalApplications = false })
	w.client().get("/").leadsTo("/login")
	w.client().post("/apply", person("name", "new.example", "years", "1", "email", "a@mail.test")...).is(http.StatusUnprocessableEntity, "not available")
	w.setPolicy(func(p *registry.TLDPolicy) { p.PortalEnabled = false })
	for _, path := range []string{"/", "/login", "/names", "/names/shop.example", "/data"} {
		c.get(path).is(http.StatusNotFound, "has no site for registrants")
	}
}
