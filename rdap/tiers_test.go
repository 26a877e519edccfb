package rdap_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/query/disclose"
	"cadastre/store"
	"cadastre/whois"
)

// secrets are what the public must not see of c-one.
func secrets() []string {
	return []string{"Secret Person", "Persönlichkeit", "Hidden Ltd", "Side Street", "Thun", "3600", "440000000", "440000001", "secret@example.net", "C1-EX", "c-one"}
}

func TestWhoSeesWhat(t *testing.T) {
	w := newWorld(t, nil)
	shown := func(body string) (n int) {
		for _, s := range secrets() {
			if strings.Contains(body, s) {
				n++
			}
		}
		return n
	}
	for _, test := range []struct {
		title, path, registrar string
		fingerprint            []byte
		wantWhole              bool
	}{
		{"the public", "/domain/one.example", "", nil, false},
		{"its registrar", "/domain/one.example", "reg-a", registrarFingerprint, true},
		{"another registrar", "/domain/one.example", "reg-b", otherFingerprint, false},
		{"its registrar's name with another certificate", "/domain/one.example", "reg-a", otherFingerprint, false},
		{"an unknown certificate", "/domain/one.example", "", []byte(strings.Repeat("x", 32)), false},
		{"a requester with a grant", "/domain/one.example", "", grantFingerprint, true},
		{"a requester, of another TLD", "/domain/one.thin", "", grantFingerprint, false},
	} {
		t.Run(test.title, func(t *testing.T) {
			before := len(w.record.entries)
			out := w.ask(test.path, test.registrar, test.fingerprint)
			d := decode(t, out, http.StatusOK)
			n := shown(out.Body.String())
			if test.wantWhole != (n >= 8) || !test.wantWhole && n > 0 {
				t.Errorf("%d of the secrets are shown: %s", n, out.Body)
			}
			if test.wantWhole && (at(d, "redacted") != nil || with(at(d, "entities"), "roles", "billing") == nil) {
				t.Errorf("not all is shown: %s", out.Body)
			}
			if test.wantWhole && out.Header().Get("Cache-Control") != "no-store" {
				t.Errorf("the answer may be kept: %q", out.Header().Get("Cache-Control"))
			}
			recorded := w.record.entries[before:]
			if wants := test.title == "a requester with a grant"; wants != (len(recorded) == 1) || wants && (recorded[0].GrantID != "G1" || recorded[0].Key != "one.example" || recorded[0].Address == "") {
				t.Errorf("on record is %+v", recorded)
			}
		})
	}
	open := w.ask("/domain/open.example", "", nil).Body.String()
	if !strings.Contains(open, "Open Person") || !strings.Contains(open, "open@example.net") || strings.Contains(open, "Thun") {
		t.Errorf("consent of the contact is not heeded: %s", open)
	}
}

func TestNothingIsDisclosedThatIsNotOnRecord(t *testing.T) {
	w := newWorld(t, nil)
	w.record.broken = true
	out := w.ask("/domain/one.example", "", grantFingerprint)
	d := decode(t, out, http.StatusOK)
	if strings.Contains(out.Body.String(), "Secret Person") || at(d, "redacted") == nil || with(at(d, "notices"), "title", "Disclosure") == nil {
		t.Errorf("without a record the answer is %s", out.Body)
	}
	w = newWorld(t, nil)
	w.now = dataTime.AddDate(0, 0, 2)
	for _, path := range []string{"/domain/one.example", "/domain/absent.example", "/nameserver/absent.example", "/entity/nobody", "/domains?name=absent*"} {
		if !strings.Contains(w.ask(path, "", nil).Body.String(), "Outdated Data") {
			t.Errorf("%s: nothing says that the data are old", path)
		}
	}
}

func TestSearches(t *testing.T) {
	w := newWorld(t, nil)
	found := func(path, registrar string, fingerprint []byte, member, key string) []string {
		out := w.ask(path, registrar, fingerprint)
		if out.Code == http.StatusNotFound {
			return nil
		}
		var all []string
		for _, e := range list(at(decode(t, out, http.StatusOK), member)) {
			all = append(all, at(e, key).(string))
		}
		return all
	}
	for _, test := range []struct {
		path, member, key string
		want              []string
	}{
		{"/domains?name=one*", "domainSearchResults", "ldhName", []string{"one.example", "one.thin"}},
		{"/domains?name=One*.Example", "domainSearchResults", "ldhName", []string{"one.example"}},
		{"/domains?name=b%C3%BCcher.example", "domainSearchResults", "ldhName", []string{"xn--bcher-kva.example"}},
		{"/domains?name=absent*", "domainSearchResults", "ldhName", nil},
		{"/domains?nsLdhName=ns1.one.example&limit=3", "domainSearchResults", "ldhName", []string{"held.example", "leaving.example", "moving.example"}},
		{"/nameservers?name=ns1*", "nameserverSearchResults", "ldhName", []string{"ns1.one.example"}},
		{"/entities?fn=registrar*", "entitySearchResults", "handle", []string{"292", "reg-b"}},
		{"/entities?handle=292", "entitySearchResults", "handle", []string{"292"}},
		{"/entities?fn=secret*", "entitySearchResults", "handle", nil},
	} {
		if got := found(test.path, "", nil, test.member, test.key); !slices.Equal(got, test.want) {
			t.Errorf("%s finds %q, want %q", test.path, got, test.want)
		}
	}
	first := w.get(t, "/domains?nsLdhName=ns1.one.example&limit=3", http.StatusOK)
	next, _ := at(first, "paging_metadata", "links", 0, "href").(string)
	if got := found(strings.TrimPrefix(next, "https://rdap.example"), "", nil, "domainSearchResults", "ldhName"); !slices.Equal(got, []string{"one.example", "one.thin", "open.example"}) {
		t.Errorf("the next page, %s, has %q", next, got)
	}
	reverse := "/domains/reverse_search/entity?handle=C1-EX&role=technical&fieldSet=id"
	if got := found(reverse, "reg-a", registrarFingerprint, "domainSearchResults", "ldhName"); !slices.Equal(got, []string{"one.example", "signed.example"}) {
		t.Errorf("the reverse search finds %q", got)
	}
	if got := w.ask(reverse, "", nil).Code; got != http.StatusForbidden {
		t.Errorf("the public's reverse search is answered %d", got)
	}
	if got := w.ask(reverse, "reg-b", otherFingerprint).Code; got != http.StatusNotFound {
		t.Errorf("another registrar's reverse search is answered %d", got)
	}
	if body := w.ask("/domains?name=one*", "", grantFingerprint).Body.String(); strings.Contains(body, "Secret Person") {
		t.Errorf("a search discloses what is not on record: %s", body)
	}
}

func TestBadInput(t *testing.T) {
	w := newWorld(t, nil)
	for path, want := range map[string]int{
		"/domain/": 400,
		"/domain":  400,
		"/domain/" + strings.Repeat("a", 64) + ".example":     400,
		"/domain/a..example":                                  400,
		"/domain/one.example..":                               400,
		"/domain/..":                                          400,
		"/domain/%2e%2e":                                      400,
		"/domain/one.example%2f..":                            400,
		"/domain/one.example%00":                              400,
		"/domain/one.example/nameservers":                     400,
		"/domain/%ff.example":                                 400,
		"/domain/p%D0%B0ypal.example":                         404,
		"/domain/%CE%B1%CE%B2%CE%B3.%D0%B3%D0%B4%D0%B5":       404, // a Greek and a Cyrillic label
		"/domain/" + strings.Repeat("a.", 300):                400,
		"/entity/" + strings.Repeat("x", 90):                  400,
		"/entity/%20":                                         404,
		"/nameserver/-a.example":                              400,
		"/domains":                                            400,
		"/domains?name=a*":                                    422,
		"/domains?name=**":                                    422,
		"/domains?name=abc*def.example":                       422,
		"/domains?name=one*&name=two*":                        400,
		"/domains?name=one*&nsLdhName=ns1*":                   400,
		"/domains?name=one*&limit=1000":                       400,
		"/domains?name=one*&cursor=%21":                       400,
		"/domains?name=one*&sort=price":                       400,
		"/domains?name=one*&fieldSet=all":                     400,
		"/domains?nsLdhName=ns1*":                             200,
		"/entities/reverse_search/entity?handle=x":            501,
		"/ip/192.0.2.0/24":                                    501,
		"/autnum/1":                                           501,
		"/wp-login.php":                                       400,
		"/domain/one.example?" + strings.Repeat("x", 5000):    400,
		"/domain/one.example?unknown=ignored&cursor=whatever": 200,
		"/a/b/c/d/e/f/g/h/i/j":                                400,
	} {
		out := w.ask(path, "", nil)
		d := decode(t, out, want)
		if want != 200 && at(d, "errorCode") != float64(want) {
			t.Errorf("%s: %v", path, d)
		}
	}
}

func str(v any) string { s, _ := v.(string); return s }

func TestAvailability(t *testing.T) {
	st := newStore(t)
	if err := st.View(func(tx *store.ReadTx) error {
		for query, want := range map[string]string{"das one.example": "one.example: not available\r\n", "das free.example": "free.example: available\r\n",
			"das free.thin": "free.thin: not offered\r\n", "das a.b.example": "a.b.example: not available\r\n", "das  b\u00fccher.example": "xn--bcher-kva.example: not available\r\n"} {
			if got := string(whois.Answer(tx, query, dataTime)); got != want {
				t.Errorf("%q is answered %q, want %q", query, got, want)
			}
		}
		if got := string(whois.Answer(tx, "one.example", dataTime.Add(time.Hour))); !strings.Contains(got, "not heard from the registry for 1h0m0s") {
			t.Errorf("old data are not said to be: %q", got)
		}
		d, found := disclose.DomainOf(tx, "one.example", disclose.Audience{Registrar: "reg-a"})
		if !found || !d.IsOwn || d.IsGranted || len(d.Contacts) != 4 {
			t.Errorf("the sponsor sees %+v", d)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}
