package mailbox_test

import (
	"fmt"
	"reflect"
	"testing"

	"cadastre/query/mailbox"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

func TestCorrectionReplacesAnyValueOfAChangedField(t *testing.T) {
	contact := func(name, street, city, email, voice string) *registry.Contact {
		postal := registry.PostalInfo{Type: "int", Name: name, Street: []string{street}, City: city}
		return &registry.Contact{Postal: []registry.PostalInfo{postal}, Email: email, Voice: registry.Phone{Number: voice}}
	}
	old := contact("Ann Lund", "Old 1", "Bern", "ann@home.test", "+41.1")
	other := contact("A. Lund", "Old 1a", "Berne", "ann@work.test", "+41.2")
	for field, test := range map[string]struct{ wanted, want *registry.Contact }{
		"none": {old, other},
		"name": {contact("Ann Berg", "Old 1", "Bern", "ann@home.test", "+41.1"), contact("Ann Berg", "Old 1a", "Berne", "ann@work.test", "+41.2")},
		"street, which takes its town along": {
			contact("Ann Lund", "New 7", "Bern", "ann@home.test", "+41.1"), contact("A. Lund", "New 7", "Bern", "ann@work.test", "+41.2"),
		},
		"e-mail":    {contact("Ann Lund", "Old 1", "Bern", "ann@new.test", "+41.1"), contact("A. Lund", "Old 1a", "Berne", "ann@new.test", "+41.2")},
		"telephone": {contact("Ann Lund", "Old 1", "Bern", "ann@home.test", "+41.3"), contact("A. Lund", "Old 1a", "Berne", "ann@work.test", "+41.3")},
	} {
		if got := (mailbox.Correction{Old: old, Wanted: test.wanted}).Apply(other); !reflect.DeepEqual(got, test.want) {
			t.Errorf("after a change of %s, the other contact is %+v", field, got)
		}
	}
}

func TestCorrectionSparesANamesakeWithAnotherNumber(t *testing.T) {
	r := logtest.New(t)
	r.Must(`staff registrar_create {"id": "nic", "name": "Front desk", "roid": "RN", "currency": "EUR", "tlds": ["example"], "house": true}`)
	passport := func(number string) string {
		return fmt.Sprintf(`"identity": {"type": "passport", "country": "NL", "number": %q},`, number)
	}
	for _, c := range [][2]string{{"jan-a1", passport("AA111")}, {"jan-a2", passport("AA111")}, {"jan-b", passport("BB222")}, {"jan-none", ""}} {
		r.Must(fmt.Sprintf(`nic contact_create {"id": %q, %s "email": "jan@mail.test",
			"postal": [{"type": "int", "name": "Jan Jansen", "city": "Assen", "country_code": "NL"}]}`, c[0], c[1]))
	}
	for _, test := range []struct{ id, newNumber, want string }{
		{"jan-a1", "AA111", "[jan-a2 jan-none]"},
		{"jan-a1", "AA112", "[jan-a2 jan-none]"},
		{"jan-none", "BB222", "[jan-b]"},
		{"jan-none", "", "[]"},
	} {
		r.View(func(tx *store.ReadTx) {
			old, _ := tx.Contact(registry.ContactID(test.id))
			wanted := *old
			if test.newNumber != "" {
				wanted.Identity = registry.IdentityNumber{Type: "passport", Country: "NL", Number: test.newNumber}
			}
			var reached []registry.ContactID
			for _, c := range (mailbox.Correction{Old: old, Wanted: &wanted}).OtherContacts(tx) {
				reached = append(reached, c.ID)
			}
			if fmt.Sprint(reached) != test.want {
				t.Errorf("giving %s the number %s reaches %v, want %s", test.id, test.newNumber, reached, test.want)
			}
		})
	}
}
