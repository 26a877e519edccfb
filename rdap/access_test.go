package rdap_test

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"cadastre/internal/openid/openidtest"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// TestConsentOpensNoReverseSearch: who lets everybody see the name does not let everybody list the domains.
func TestConsentOpensNoReverseSearch(t *testing.T) {
	w := newSearchWorld(t, func(tx *store.Tx) {
		tx.PutContact(nil, &registry.Contact{Provenance: registry.Provenance{ROID: "ALL", Sponsor: "reg-b"}, ID: "all-open", Email: "all@example.net",
			Disclose: &registry.Disclose{Flag: true, Fields: preferences()}, Postal: []registry.PostalInfo{{Type: "int", Name: "All Open"}}})
		tx.PutDomain(nil, &registry.Domain{Provenance: registry.Provenance{ROID: "OPEN", Sponsor: "reg-b"}, Name: "of-all-open0.example", TLD: "example", Registrant: "all-open"})
	})
	if d := w.get(t, "/domain/of-all-open0.example", http.StatusOK); len(list(at(d, "redacted"))) != 1 || redactionOf(d, "Registry Registrant ID") == nil {
		t.Errorf("the contact is not open but for its handle: %v", d)
	}
	const path = "/domains/reverse_search/entity?handle=all-open"
	for _, test := range []struct {
		registrar   string
		fingerprint []byte
		want        int
	}{{"", nil, 403}, {"reg-a", registrarFingerprint, 404}, {"reg-b", otherFingerprint, 200}, {"", wideFingerprint, 200}} {
		if got := w.ask(path, test.registrar, test.fingerprint).Code; got != test.want {
			t.Errorf("the search of %q with %.1q is answered %d, want %d", test.registrar, test.fingerprint, got, test.want)
		}
	}
}

// TestWhatIsNotFoundIsOnRecordToo: under a grant it tells that there is nobody.
func TestWhatIsNotFoundIsOnRecordToo(t *testing.T) {
	w := newSearchWorld(t, nil)
	paths := []string{"/entities?fn=nobody*", "/entities?handle=nobody*", "/domains/reverse_search/entity?handle=nobody", "/domains/reverse_search/entity?handle=c-one&role=administrative"}
	for i, path := range paths {
		if got := w.ask(path, "", wideFingerprint).Code; got != http.StatusNotFound || len(w.record.entries) != i+1 {
			t.Errorf("%s is answered %d, and on record are %+v", path, got, w.record.entries)
		}
	}
	w.record.broken = true
	for i, path := range paths {
		if got, want := w.ask(path, "", wideFingerprint).Code, []int{404, 404, 503, 503}[i]; got != want {
			t.Errorf("%s is answered %d without a record, want %d", path, got, want)
		}
	}
}

// TestListsShowWhatThePublicSees to requesters, with what is withheld.
func TestListsShowWhatThePublicSees(t *testing.T) {
	w := newSearchWorld(t, nil)
	const path = "/domains?name=one*"
	if got, want := w.ask(path, "", wideFingerprint).Body.String(), w.ask(path, "", nil).Body.String(); got != want || !strings.Contains(want, `"redacted":[`) {
		t.Errorf("a requester sees\n%s\nand the public\n%s", got, want)
	}
}

// TestGrantsForContactsWithManyDomains: a grant for a TLD opens a contact that is used under it alone.
func TestGrantsForContactsWithManyDomains(t *testing.T) {
	var names []string
	w := newSearchWorld(t, func(tx *store.Tx) {
		tx.PutContact(nil, &registry.Contact{Provenance: registry.Provenance{ROID: "BIG", Sponsor: "reg-b"}, ID: "big", Postal: []registry.PostalInfo{{Type: "int", Name: "Big Holder"}}})
		names = putDomains(tx, "big", "big%03d.example", 150)
	})
	if body := w.ask("/entity/big", "", grantFingerprint).Body.String(); !strings.Contains(body, "Big Holder") {
		t.Errorf("the contact is shown as %s", body)
	}
	if got, _ := w.find(t, "/domains/reverse_search/entity?handle=big&limit=200&fieldSet=id", "", grantFingerprint); !slices.Equal(got, names) {
		t.Errorf("its domains are %q", got)
	}
}

// TestCertificatesThatExpire open nothing, also over a connection that has been open since before.
func TestCertificatesThatExpire(t *testing.T) {
	w := newWorld(t, nil)
	if !strings.Contains(w.ask("/domain/one.example", "reg-a", registrarFingerprint).Body.String(), "Secret Person") {
		t.Error("the certificate opens nothing")
	}
	w.now = dataTime.AddDate(1, 0, 1)
	if strings.Contains(w.ask("/domain/one.example", "reg-a", registrarFingerprint).Body.String(), "Secret Person") {
		t.Error("the expired certificate opens something")
	}
}

// TestCertificatesBesideSessions: a session that opens nothing takes nothing away from a registrar.
func TestCertificatesBesideSessions(t *testing.T) {
	o := newOpenIDWorld(t)
	o.grant(t, &registry.DisclosureGrant{ID: "GH", OpenID: registry.OpenIDRequester{Issuer: o.provider.Issuer, Subject: "heidi"}, TLDs: []registry.DomainName{"thin"}})
	ask := func(cookie string) string {
		r := httptest.NewRequest(http.MethodGet, "https://rdap.example/domain/one.example", nil)
		cert := &x509.Certificate{Raw: registrarFingerprint, NotAfter: dataTime.AddDate(1, 0, 0)}
		cert.Subject.CommonName = "reg-a"
		r.TLS = &tls.ConnectionState{PeerCertificates: []*x509.Certificate{cert}}
		r.AddCookie(&http.Cookie{Name: "__Host-farv1-session", Value: cookie})
		out := httptest.NewRecorder()
		o.ServeHTTP(out, r)
		return out.Body.String()
	}
	for title, cookie := range map[string]string{
		"no session": "x", "one without a grant": o.token(openidtest.Claims{"sub": "dave", "aud": openidtest.ClientID}), "one with a grant for another TLD": o.token(openidtest.Claims{"sub": "heidi", "aud": openidtest.ClientID}), "one that has ended": o.token(openidtest.Claims{"aud": openidtest.ClientID, "exp": made.Unix()}),
	} {
		if body := ask(cookie); !strings.Contains(body, "Secret Person") || strings.Contains(body, "Only public data") {
			t.Errorf("with %s a registrar sees %s", title, body)
		}
	}
}

// TestTheWidestGrantCounts where somebody has several, by his subject and by his address.
func TestTheWidestGrantCounts(t *testing.T) {
	o := newOpenIDWorld(t)
	grant := func(id, subject, email string, tlds ...registry.DomainName) {
		o.grant(t, &registry.DisclosureGrant{ID: id, OpenID: registry.OpenIDRequester{Issuer: o.provider.Issuer, Subject: subject, Email: email}, TLDs: tlds})
	}
	grant("G3", "erin", "", "thin")
	grant("G4", "", "erin@example.net")
	grant("G5", "frank", "", "example", "thin")
	grant("G6", "", "frank@example.net", "thin")
	grant("G7", "grace", "", "thin")
	grant("G8", "", "grace@example.net", "example") // neither is wider, but this one covers what is asked for
	for _, who := range []string{"erin", "frank", "grace"} {
		token := o.token(openidtest.Claims{"sub": who, "email": who + "@example.net", "email_verified": true})
		if body := o.with("Bearer "+token, "/domain/one.example").Body.String(); !strings.Contains(body, "Secret Person") {
			t.Errorf("%s sees %s", who, body)
		}
	}
}

// TestLinksToNextPagesAreTaken, also with the longest names and patterns.
func TestLinksToNextPagesAreTaken(t *testing.T) {
	long := strings.Repeat("𝔸", 255)
	w := newSearchWorld(t, func(tx *store.Tx) {
		for _, name := range []registry.DomainName{"example", "thin"} {
			tld, _ := tx.TLD(name)
			next := *tld
			next.Policy.RDDS.Disclosed = policy.ContactFields()
			tx.PutTLD(&next)
		}
		for i := range 3 {
			id := registry.ContactID(fmt.Sprint("long-", i))
			tx.PutContact(nil, &registry.Contact{Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprint("L", i)), Sponsor: "reg-b"}, ID: id, Postal: []registry.PostalInfo{{Type: "int", Name: long}}})
			putDomains(tx, id, "of-"+string(id)+"-%d.example", 1)
		}
	})
	if got, _ := w.walk(t, "/entities?fn="+strings.Repeat("%F0%9D%94%B8", 63)+"*&limit=1&count=true&fieldSet=brief&sort=fn", "", nil); !slices.Equal(got, []string{"L0", "L1", "L2"}) {
		t.Errorf("the pages have %q", got)
	}
}

// TestClosedSearches: the policy of a TLD keeps searches for those who are known.
func TestClosedSearches(t *testing.T) {
	w := newSearchWorld(t, func(tx *store.Tx) {
		tld, _ := tx.TLD("thin")
		next := *tld
		next.Policy.RDDS.ClosedSearches = true
		tx.PutTLD(&next)
	})
	if got, _ := w.find(t, "/entities?fn=open*", "", nil); got != nil {
		t.Errorf("the public finds the contacts %q", got)
	}
	for path, closed := range map[string]bool{
		"/domains?name=one*": true, "/domains?name=one*.example": true, "/domains?nsLdhName=ns1.one.example": true, "/domains?nsIp=192.0.2.1": true, "/nameservers?name=ns1*": true, "/nameservers?ip=192.0.2.1": true,
		"/domains?name=one.example": false, "/nameservers?name=ns1.one.example": false, "/entities?fn=registrar*": false,
	} {
		want := map[bool]int{true: http.StatusForbidden, false: http.StatusOK}[closed]
		if got := w.ask(path, "", nil).Code; got != want {
			t.Errorf("%s by the public is answered %d, want %d", path, got, want)
		}
		if got := w.ask(path, "reg-b", otherFingerprint).Code; got != http.StatusOK {
			t.Errorf("%s is answered %d to a registrar", path, got)
		}
		if got := w.ask(path, "", grantFingerprint).Code; got != want || len(w.record.entries) > 0 {
			t.Errorf("%s is answered %d to a requester with a grant for another TLD, want %d; on record are %+v", path, got, want, w.record.entries)
		}
		got, entries := w.ask(path, "", wideFingerprint).Code, w.record.entries
		if isContacts := strings.HasPrefix(path, "/entities"); got != http.StatusOK || closed && len(entries) != 1 || !closed && !isContacts && len(entries) > 0 {
			t.Errorf("%s is answered %d to a requester; on record are %+v", path, got, entries)
		}
		w.record.entries, w.record.broken = nil, true
		if got := w.ask(path, "", wideFingerprint).Code; closed && got != http.StatusServiceUnavailable || !closed && got != http.StatusOK {
			t.Errorf("%s is answered %d to a requester where nothing can be put on record", path, got)
		}
		w.record.broken = false
	}
}
