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
