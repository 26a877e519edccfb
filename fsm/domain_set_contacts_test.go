package fsm_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestStaffReplaceTheContactsOfOneRole(t *testing.T) {
	s := newScenario(t, `"required_contacts": ["admin"]`)
	s.do(`reg-a contact_create %s`, nextContact)
	s.do(`reg-b contact_create %s`, strings.Replace(nextContact, "c-next", "c-foreign", 1))
	s.do(`reg-a domain_create {"name": "shop.example", "registrant": "c-one", "contacts": [{"role": "admin", "id": "c-one"}, {"role": "tech", "id": "c-one"}]}`)
	const set = `operator! domain_server_set {"name": "shop.example", "contacts": [%s]}`
	contacts := func() string { return fmt.Sprint(s.domain("shop.example").Contacts) }

	s.do(set, `{"role": "tech", "ids": ["c-next"]}`)
	want(s, "the contacts", contacts(), "[{admin c-one} {tech c-next}]")
	s.do(set, `{"role": "admin", "ids": ["C-ONE"]}`)
	want(s, "the contacts after naming one again", contacts(), "[{admin c-one} {tech c-next}]")

	s.expect("authorization", set, `{"role": "tech", "ids": ["c-foreign"]}`)
	s.expect("object does not exist", set, `{"role": "tech", "ids": ["c-nobody"]}`)
	s.expect("parameter", set, `{"role": "owner"}`)
	s.expect("parameter", set, `{"role": "tech"}, {"role": "tech", "ids": ["c-one"]}`)
	s.expect("parameter", set, `{"role": "tech", "ids": ["c-next", "c-next"]}`)
	s.expect("required", set, `{"role": "admin"}`)

	s.do(set, `{"role": "tech"}`)
	want(s, "the contacts after a removal", contacts(), "[{admin c-one}]")
}
