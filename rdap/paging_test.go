package rdap_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// putDomains adds domains with a registrant.
func putDomains(tx *store.Tx, registrant registry.ContactID, format string, n int) (names []string) {
	for i := range n {
		name := registry.DomainName(fmt.Sprintf(format, i))
		tx.PutDomain(nil, &registry.Domain{Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprintf("P%d-%s", i, name.Parent())), Sponsor: "reg-a"}, Name: name, TLD: name.Parent(), Registrant: registrant})
		names = append(names, string(name))
	}
	return names
}

// walk returns what all pages have, and how many there are.
func (w *world) walk(t *testing.T, path, registrar string, fingerprint []byte) (all []string, pages int) {
	t.Helper()
	for next := path; next != ""; pages++ {
		var got []string
		got, next = w.find(t, next, registrar, fingerprint)
		all = append(all, got...)
		if pages > 100 {
			t.Fatalf("%s has no end", path)
		}
	}
	return all, pages
}

// TestPagesGoPastWhatOneSearchLooksAt: whatever matches is on some page, however much before it does not.
func TestPagesGoPastWhatOneSearchLooksAt(t *testing.T) {
	var ends, owned []string
	w := newSearchWorld(t, func(tx *store.Tx) {
		putDomains(tx, "", "scan%04d.example", 2005)
		ends = append(putDomains(tx, "", "scan%04d.thin", 1), putDomains(tx, "", "scan999%d.thin", 2)...)
		owned = putDomains(tx, "c-open", "z%04d.example", 2008)
		tx.PutDomain(nil, &registry.Domain{Provenance: registry.Provenance{ROID: "LAST", Sponsor: "reg-a"}, Name: "zz.example", TLD: "example", Contacts: []registry.DomainContact{{Role: registry.RoleTech, ID: "c-open"}}})
		for i := range 2005 {
			tx.PutContact(nil, &registry.Contact{Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprint("O", i)), Sponsor: "reg-b"}, ID: registry.ContactID(fmt.Sprintf("many-%05d", i))})
		}
		tx.PutContact(nil, &registry.Contact{Provenance: registry.Provenance{ROID: "MINE", Sponsor: "reg-a"}, ID: "many-x"})
	})
	if got, _ := w.walk(t, "/domains?name=scan*.thin&fieldSet=id", "", nil); !slices.Equal(got, ends) {
		t.Errorf("the search by name finds %q, want %q", got, ends)
	}
	got, _ := w.walk(t, "/domains/reverse_search/entity?handle=c-open&limit=200&fieldSet=id&role=registrant", "reg-a", registrarFingerprint)
	if want := append([]string{"open.example"}, owned...); !slices.Equal(got, want) {
		t.Errorf("the reverse search finds %d domains, want %d", len(got), len(want))
	}
	if got, _ := w.walk(t, "/domains/reverse_search/entity?handle=c-open&role=technical&fieldSet=id", "reg-a", registrarFingerprint); !slices.Equal(got, []string{"zz.example"}) {
		t.Errorf("the reverse search for a role finds %q", got)
	}
	// A page that is empty or goes on would tell of the contacts of others.
	if got, pages := w.walk(t, "/entities?handle=man*", "reg-a", registrarFingerprint); !slices.Equal(got, []string{"MINE"}) || pages != 1 {
		t.Errorf("the search by handle finds %q on %d pages", got, pages)
	}
}

// TestPagesSayWhichTheyAre (RFC 8977 section 2.2).
func TestPagesSayWhichTheyAre(t *testing.T) {
	w := newSearchWorld(t, func(tx *store.Tx) {
		putDomains(tx, "", "five%d.example", 5)
		putDomains(tx, "", "more%04d.example", 2001)
	})
	next := "/domains?name=five*&limit=2&count=true"
	for number, left := range []int{5, 3, 1} {
		d := decode(t, w.ask(next, "", nil), http.StatusOK)
		m := at(d, "paging_metadata")
		if at(m, "totalCount") != 5.0 || at(m, "pageSize") != 2.0 || at(m, "pageNumber") != float64(number+1) || len(list(at(d, "domainSearchResults"))) != min(left, 2) {
			t.Errorf("page %d is %v", number+1, m)
		}
		_, next = w.find(t, next, "", nil)
	}
	if next != "" {
		t.Errorf("after the last page comes %q", next)
	}
	for path, want := range map[string]string{
		"/domains?name=five*&count=true":                             `"paging_metadata":{"totalCount":5}`,
		"/domains?name=five*":                                        `"paging_metadata":{}`,
		"/domains?name=more*&count=true":                             "The results are not counted",
		"/domains?nsLdhName=ns1.one.example&count=true&limit=1":      `"totalCount":7`,
		"/nameservers?ip=192.0.2.1&count=true":                       `"totalCount":1`,
		"/entities?fn=registrar*&count=true&limit=1":                 `"totalCount":2`,
		"/entities?handle=c-o*&count=true&limit=1":                   `"totalCount":2`,
		"/domains/reverse_search/entity?handle=c-one&sort=name":      `"currentSort":"name"`,
		"/domains/reverse_search/entity?handle=c-one&role=technical": `"reverse_search_properties_mapping":[{"property":"handle","propertyPath":"$.entities[*].handle"},{"property":"role","propertyPath":"$.entities[*].roles"}]`,
		"/help":                             `"reverse_search_properties":[{"searchableResourceType":"domains","relatedResourceType":"entity","property":"handle"}`,
		"/domains?name=five*&cursor=Zml2ZQ": "not issued by this server",
	} {
		if body := w.ask(path, "reg-a", registrarFingerprint).Body.String(); !strings.Contains(body, want) {
			t.Errorf("%s has no %s: %s", path, want, body)
		}
	}
	if body := w.ask("/domains?name=one*", "", nil).Body.String(); !strings.Contains(body, `"prePath":"$.domainSearchResults[0].entities[?(@.roles[0]=='registrant')].handle"`) {
		t.Errorf("what is withheld has another place: %s", body)
	}
}
