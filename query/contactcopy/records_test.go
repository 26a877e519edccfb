package contactcopy_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/query/contactcopy"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

func createContact(r *logtest.Registry, id, name string) (roid string) {
	r.Must(fmt.Sprintf(`reg-a contact_create {"id": %q, "email": "a@mail.invalid", "postal": [{"type": "int", "name": %q, "city": "Bern", "country_code": "CH"}]}`, id, name))
	r.View(func(tx *store.ReadTx) {
		c, _ := tx.Contact(registry.ContactID(id))
		roid = string(c.ROID)
	})
	return roid
}

// export makes the copy, and gives the purpose as the reason for that.
func export(t *testing.T, r *logtest.Registry, id, purpose string) (made *contactcopy.Copy) {
	t.Helper()
	r.View(func(tx *store.ReadTx) {
		var err error
		if made, err = contactcopy.Make(t.Context(), tx, id, &history.Reader{Cluster: r, Staff: "ann", Level: tx.FeatureLevel(), Purpose: purpose}); err != nil {
			t.Fatal(err)
		}
	})
	return made
}

// searchByPolice gives the police a grant, and records their searches.
func searchByPolice(r *logtest.Registry, keys ...string) {
	var expires time.Time
	r.View(func(tx *store.ReadTx) { expires = tx.Now().AddDate(0, 0, 30) })
	r.Must(fmt.Sprintf(`staff disclosure_grant {"id": "G1", "requester": "police", "purpose": "inquiry about Jane Quorvath", "certificate_sha256": "%s=", "expires_at_ms": %d}`,
		strings.Repeat("A", 43), expires.UnixMilli()))
	for _, key := range keys {
		r.Must(fmt.Sprintf(`system disclosure_record {"grant_id": "G1", "kind": %d, "key": %q}`, registry.KindContact, key))
	}
}

func TestLookAtAFormerContactIsInItsOwnCopy(t *testing.T) {
	r := logtest.New(t)
	jane := createContact(r, "cust", "Jane Quorvath")
	r.Must(`reg-a contact_delete {"id": "cust"}`)
	r.Pass(time.Hour)
	createContact(r, "cust", "Bob Miller")
	export(t, r, jane, "her letter")
	r.Must(fmt.Sprintf(`staff contact_disclose {"id": %q}`, jane))
	if his := export(t, r, "cust", "his letter").Looks; len(his) != 0 {
		t.Errorf("his copy has %+v", his)
	}
	if hers := export(t, r, jane, "").Looks; len(hers) != 2 || hers[0].Purpose != "her letter" {
		t.Errorf("her copy has %+v", hers)
	}
}

func TestCopyListsTheSearchesThatMatched(t *testing.T) {
	r := logtest.New(t)
	matching := []string{
		history.KeyOfReverseSearch(createContact(r, "jane-1", "Jane Quorvath")), history.KeyOfSearch("fn", "jane q*"), history.KeyOfSearch("fn", "Jane Quorvath"),
		history.KeyOfSearch("handle", "JAN*"), history.KeyOfSearch("handle", "jane-1"),
	}
	others := []string{history.KeyOfReverseSearch("bob-1"), history.KeyOfSearch("fn", "Jane"), history.KeyOfSearch("fn", "Bob*"), history.KeyOfSearch("handle", "jane")}
	searchByPolice(r, append(others, matching...)...)
	var listed []string
	for _, look := range export(t, r, "jane-1", "").Looks {
		listed = append(listed, look.Subject)
	}
	if fmt.Sprint(listed) != fmt.Sprint(matching) {
		t.Errorf("the copy lists %q, want %q", listed, matching)
	}
}

func TestCopyOfASuspectHasNoInquiries(t *testing.T) {
	r := logtest.New(t)
	jane := createContact(r, "jane", "Jane Quorvath")
	createContact(r, "namesake", "Jane Quorvath")
	r.Must(`reg-a domain_create {"name": "shop.example", "registrant": "jane"}`, `reg-a domain_create {"name": "home.example", "registrant": "jane"}`)
	r.Must(`staff case_open {"id": "S-1", "type": "court", "names": ["shop.example"], "secret": true}`)
	searchByPolice(r, history.KeyOfSearch("fn", "Jane Quorvath"), history.KeyOfReverseSearch(jane), "home.example")
	r.Must(`staff data_request_add {"id": "R-1", "requester": "police", "subject": "shop.example", "purpose": "inquiry"}`, `staff data_request_answer {"id": "R-1", "granted": true}`)
	content, err := json.Marshal(export(t, r, "jane", ""))
	if text := string(content); err != nil || strings.Contains(text, "police") || strings.Contains(text, "inquiry") {
		t.Errorf("the copy is %s, %v", text, err)
	}
	content, err = json.Marshal(export(t, r, "namesake", ""))
	if text := string(content); err != nil || strings.Contains(text, "fn=") {
		t.Errorf("the copy of her namesake is %s, %v", text, err)
	}
}

func TestSecretCaseHidesOnlyTheMentionsThatWouldRevealIt(t *testing.T) {
	r := logtest.New(t)
	jane := createContact(r, "jane", "Jane Quorvath")
	createContact(r, "namesake", "Jane Quorvath")
	r.Must(`reg-a domain_create {"name": "shop.example", "registrant": "jane"}`)
	r.Must(`staff case_open {"id": "S-1", "type": "court", "names": ["shop.example"], "secret": true}`)
	r.Must(`staff data_request_add {"id": "R-1", "requester": "bank", "subject": "free.example", "purpose": "HARMLESS to Jane Quorvath"}`)
	searchByPolice(r, history.KeyOfReverseSearch(jane))
	for _, id := range []string{"jane", "namesake"} {
		content, err := json.Marshal(export(t, r, id, ""))
		if text := string(content); err != nil || strings.Contains(text, "reverse search") || !strings.Contains(text, "HARMLESS") {
			t.Errorf("the copy of %s is %s, %v", id, text, err)
		}
	}
}

func TestDepositOfTheOnlyTLDHasUnusedContacts(t *testing.T) {
	r := logtest.New(t)
	createContact(r, "jane", "Jane Quorvath")
	r.Must(fmt.Sprintf(`system disclosure_record {"staff": "ann", "via": "deposit", "kind": %d, "key": "example"}`, registry.KindTLD))
	if taken := export(t, r, "jane", "").Transfers; len(taken) != 0 {
		t.Errorf("with two TLDs the copy has %+v", taken)
	}
	r.Must(`staff tld_remove {"tld": "other"}`)
	r.Must(fmt.Sprintf(`system disclosure_record {"staff": "eve", "via": "deposit", "kind": %d, "key": "example"}`, registry.KindTLD))
	if taken := export(t, r, "jane", "").Transfers; len(taken) == 0 || taken[0].Who != "eve" {
		t.Errorf("with one TLD the copy has %+v", taken)
	}
}

func TestLongListOfTextsIsNotCalledABackup(t *testing.T) {
	r := logtest.New(t)
	createContact(r, "jane", "Jane Quorvath")
	r.Must(`system disclosure_record {"staff": "ann", "via": "text"}`)
	var page strings.Builder
	if err := export(t, r, "jane", "").WriteHTML(&page); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(page.String(), "notes and reasons, which need not have been about you") {
		t.Errorf("the page does not say what was read:\n%s", page.String())
	}
}
