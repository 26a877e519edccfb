package rdap_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/rdap"
	"cadastre/registry"
	"cadastre/store"
)

// TestTheLinkOfARegistrarLeadsToIt, whatever numbers and ids others have.
func TestTheLinkOfARegistrarLeadsToIt(t *testing.T) {
	w := newSearchWorld(t, func(tx *store.Tx) {
		b, _ := tx.Registrar("reg-b")
		next := *b
		next.IANAID = 292 // that of reg-a too
		tx.PutRegistrar(&next)
		tx.PutRegistrar(&registry.Registrar{ID: "1001", Name: "Registrar whose id is 1001", ROID: "R7-REG"})
		tx.PutRegistrar(&registry.Registrar{ID: "reg-c", Name: "Registrar C", ROID: "R8-REG", IANAID: 1001})
		for name, sponsor := range map[registry.DomainName]registry.RegistrarID{"open.example": "reg-b", "held.example": "1001", "moving.example": "reg-c"} {
			d, _ := tx.Domain(name)
			n := *d
			n.Sponsor = sponsor
			tx.PutDomain(d, &n)
		}
	})
	for _, name := range []string{"one.example", "open.example", "held.example", "moving.example"} {
		e := with(at(w.get(t, "/domain/"+name, http.StatusOK), "entities"), "roles", "registrar")
		link := strings.TrimPrefix(str(at(e, "links", 0, "href")), "https://rdap.example")
		d := w.get(t, link, http.StatusOK)
		if got, want := property(d, "fn")[3], property(e, "fn")[3]; got != want || at(d, "handle") != at(e, "handle") {
			t.Errorf("%s: the registrar is %q, and its link %s is of %q", name, want, link, got)
		}
	}
	if out := w.ask("/entity/292", "", nil); out.Code != http.StatusNotFound || !strings.Contains(out.Body.String(), "look up one of reg-a, reg-b") {
		t.Errorf("a number that two share is answered %d %s", out.Code, out.Body)
	}
}

// TestRegistrarsWithoutCertificates of their own may show any of the authority in their name, as in
// EPP.
func TestRegistrarsWithoutCertificates(t *testing.T) {
	for _, pins := range []bool{false, true} {
		w := newSearchWorld(t, func(tx *store.Tx) {
			old, _ := tx.Registrar("reg-a")
			next := *old
			next.CertificateSHA256, next.PinsCertificates = nil, pins
			tx.PutRegistrar(&next)
		})
		if got := strings.Contains(w.ask("/domain/one.example", "reg-a", otherFingerprint).Body.String(), "Secret Person"); got == pins {
			t.Errorf("a registrar that once had a certificate taken away: %t, sees its own domain whole: %t", pins, got)
		}
	}
}

// TestAnEndedGrantIsSaid to who shows its certificate, as to who sends a token.
func TestAnEndedGrantIsSaid(t *testing.T) {
	ended := []byte(strings.Repeat("e", 32))
	w := newSearchWorld(t, func(tx *store.Tx) {
		tx.PutDisclosureGrant(&registry.DisclosureGrant{ID: "G9", Requester: "police", CertificateSHA256: ended, CreatedAt: made, ExpiresAt: dataTime.Add(-time.Minute)})
	})
	if d := decode(t, w.ask("/domain/one.example", "", ended), http.StatusOK); !strings.Contains(str(at(with(at(d, "notices"), "title", "Disclosure"), "description", 0)), "your grant has ended") {
		t.Errorf("nothing says that the grant has ended: %v", at(d, "notices"))
	}
}

// TestServiceBelowAPath answers at the addresses that it gives, whether or not a proxy takes the
// path away.
func TestServiceBelowAPath(t *testing.T) {
	w := newWorld(t, func(cfg *rdap.Config) { cfg.BaseURL = "https://nic.example/rdap/" })
	for _, path := range []string{"/rdap/domain/one.example", "/domain/one.example"} {
		if link := at(w.get(t, path, http.StatusOK), "links", 0, "href"); link != "https://nic.example/rdap/domain/one.example" {
			t.Errorf("%s links to %v", path, link)
		}
	}
	for _, path := range []string{"/rdap", "/rdap/", "/rdap/lookup?name=one.example", "/rdap/style.css"} {
		out := w.ask(path, "", nil)
		if out.Code != http.StatusOK || (!strings.HasSuffix(path, "css") && !strings.Contains(out.Body.String(), `href="/rdap/style.css"`)) {
			t.Errorf("%s is answered %d %s", path, out.Code, out.Body)
		}
	}
}

// TestRelatedLinks lead to the registrar's service, and not back to this one.
func TestRelatedLinks(t *testing.T) {
	for base, want := range map[string]bool{"https://rdap.a.example.net/": true, "https://rdap.example/": false, "https://RDAP.example:443/": false, "https://rdap.example/other/": true} {
		w := newSearchWorld(t, func(tx *store.Tx) {
			old, _ := tx.Registrar("reg-a")
			next := *old
			next.Public.RDAPBaseURL = base
			tx.PutRegistrar(&next)
		})
		if got := with(at(w.get(t, "/domain/one.example", http.StatusOK), "links"), "rel", "related") != nil; got != want {
			t.Errorf("a registrar whose service is %s has a related link: %t, want %t", base, got, want)
		}
	}
}

// TestPageTakesWhatPeopleType: names as written, pasted addresses, and the full stops of other
// keyboards.
func TestPageTakesWhatPeopleType(t *testing.T) {
	w := newWorld(t, nil)
	for typed, want := range map[string]struct {
		status int
		text   string
	}{
		"https://one.example/":                   {200, "<h2>one.example</h2>"},
		"https://www.one.example:8443/a/b?c=d#e": {200, "<p>www.one.example belongs to one.example.</p>"},
		"one.example/index.html":                 {200, "<h2>one.example</h2>"},
		"somebody@one.example":                   {200, "<h2>one.example</h2>"},
		"bücher。example":                         {200, "<h2>bücher.example</h2>"},
		"http://b%C3%BCcher.example":             {200, "<h2>bücher.example</h2>"},
		"Zürich.Example":                         {404, "zürich.example is not registered here.</p>\n<p>It is available."},
		"zürich.thin":                            {404, "zürich.thin is not registered here.</p>\n<p>A registrar can tell you whether it is available."},
		"жук.example":                            {404, "жук.example is not registered here.</p>\n<p>It has a character"},
		"www.free.example":                       {404, `<a href="/lookup?name=free.example">Look up free.example</a>`},
		"www.b\u00fccher.example":                {404, `<a href="/lookup?name=xn--bcher-kva.example">Look up bücher.example</a>`},
		"https://":                               {400, "is not a domain name"},
	} {
		out := w.ask("/lookup?name="+url.QueryEscape(typed), "", nil)
		if out.Code != want.status || !strings.Contains(out.Body.String(), want.text) {
			t.Errorf("%q is answered %d without %q:\n%s", typed, out.Code, want.text, out.Body)
		}
	}
}

// TestPageSaysWhenADeletedNameBecomesFree, and until when it can be brought back.
func TestPageSaysWhenADeletedNameBecomesFree(t *testing.T) {
	w := newSearchWorld(t, func(tx *store.Tx) {
		tld, _ := tx.TLD("example")
		next := *tld
		next.Policy.PendingDeleteDays = 5
		tx.PutTLD(&next)
		d, _ := tx.Domain("held.example")
		late := *d
		late.Phase, late.PhaseEndsAt = registry.PhasePendingDelete, dataTime.AddDate(0, 0, 3)
		tx.PutDomain(d, &late)
	})
	for name, want := range map[string]string{
		"leaving.example": `(?s)can still be restored \(until 1 February 2026, 04:04 UTC\).*Becomes free on\D*6 February 2026, 04:04 UTC`,
		"held.example":    `(?s)it will soon be free.*Becomes free on\D*5 January 2026, 04:04 UTC`,
	} {
		if body := w.ask("/lookup?name="+name, "", nil).Body.String(); !regexp.MustCompile(want).MatchString(body) {
			t.Errorf("%s lacks %q:\n%s", name, want, body)
		}
	}
}
