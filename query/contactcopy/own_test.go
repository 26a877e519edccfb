package contactcopy_test

import (
	"encoding/json"
	"strings"
	"testing"

	"cadastre/query/contactcopy"
	"cadastre/store"
	"cadastre/test/logtest"
)

func TestOwnCopyHasNothingThatWasWrittenForStaff(t *testing.T) {
	r := logtest.New(t)
	r.Must(`reg-a contact_create {"id": "jane", "email": "jane@mail.invalid", "kind": "person",
		"postal": [{"type": "int", "name": "Jane Quorvath", "city": "Bern", "country_code": "CH"}]}`)
	r.Must(`staff contact_verify {"id": "jane", "check": {"fields": ["name"], "method": "document", "failed": true, "reference": "fraud file 77"}}`)
	r.View(func(tx *store.ReadTx) {
		c, _ := tx.Contact("jane")
		content, err := json.Marshal(contactcopy.MakeOwn(tx, c))
		if err != nil {
			t.Fatal(err)
		}
		for text, isWanted := range map[string]bool{"Jane Quorvath": true, `"person"`: true, "failed at": true, "staff": false, "fraud": false} {
			if strings.Contains(string(content), text) != isWanted {
				t.Errorf("%s is to be in the copy: %v\n%s", text, isWanted, content)
			}
		}
	})
}

func TestOwnCopyHasNothingOfAFormerHolder(t *testing.T) {
	postal := func(name, city string) string {
		return `"postal": [{"type": "int", "name": "` + name + `", "address": {"city": "` + city + `", "country_code": "CH"}}]`
	}
	const mail, phone = `"email": "bob@mail.invalid"`, `"voice": {"number": "+41.222222"}`
	for name, test := range map[string]struct {
		address string
		updates []string
	}{
		"address first":    {"jane", []string{mail, postal("Bob Miller", "Chur") + "," + phone}},
		"name first":       {"jane", []string{postal("Bob Miller", "Bern"), mail, postal("Bob Miller", "Chur"), phone}},
		"the same mailbox": {"bob", []string{postal("Bob Miller", "Chur") + "," + phone}},
	} {
		t.Run(name, func(t *testing.T) {
			r := logtest.New(t)
			r.Must(`reg-a contact_create {"id": "cust", "email": "` + test.address + `@mail.invalid", "voice": {"number": "+41.111111"},
				"postal": [{"type": "int", "name": "Jane Quorvath", "city": "Bern", "country_code": "CH"}]}`)
			for _, update := range append(test.updates, postal("Bob Miller", "Genf")) {
				r.Must(`reg-a contact_update {"id": "cust", ` + update + `}`)
			}
			r.View(func(tx *store.ReadTx) {
				c, _ := tx.Contact("cust")
				content, err := json.Marshal(contactcopy.MakeOwn(tx, c))
				for text, isWanted := range map[string]bool{"Chur": true, "Genf": true, "Jane": false, "Bern": false, "+41.111111": false} {
					if err != nil || strings.Contains(string(content), text) != isWanted {
						t.Errorf("%s is to be in the copy: %v\n%s %v", text, isWanted, content, err)
					}
				}
			})
		})
	}
}

func TestOwnCopyHasNothingOfAFormerCompany(t *testing.T) {
	r := logtest.New(t)
	r.Must(`reg-a contact_create {"id": "cust", "email": "it@agency.invalid",
		"postal": [{"type": "int", "name": "Domain Admin", "organization": "Seller Ltd", "city": "Bern", "country_code": "CH"}]}`)
	r.Must(`reg-a contact_update {"id": "cust", "postal": [{"type": "int", "organization": "Buyer Ltd"}]}`)
	r.View(func(tx *store.ReadTx) {
		c, _ := tx.Contact("cust")
		if content, err := json.Marshal(contactcopy.MakeOwn(tx, c)); err != nil || strings.Contains(string(content), "Seller") || !strings.Contains(string(content), "Buyer") {
			t.Errorf("the copy is %s (%v)", content, err)
		}
	})
}
