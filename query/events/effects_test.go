package events_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

const jane = `reg-a contact_create {"id": "jane", "auth_info": ` + code + `, "email": "jane@example.net",
	"postal": [{"type": "int", "name": "Jane", "city": "Bern", "country_code": "CH"}]}`

func TestRegistrarHearsOfTheErasureOfItsCopy(t *testing.T) {
	w := newWorld(t)
	w.Must(putTLD(`"contacts_at_transfer": 2`))
	w.Must(`staff registrar_update {"id": "reg-a", "add_tlds": ["new"]}`, `staff registrar_update {"id": "reg-b", "add_tlds": ["new"]}`)
	w.Must(jane, `reg-a domain_create {"name": "shop.new", "period_years": 1, "registrant": "jane"}`)
	w.Must(`staff domain_server_transfer {"name": "shop.new", "to": "reg-b"}`)
	var copied registry.ContactID
	w.View(func(tx *store.ReadTx) {
		d, _ := tx.Domain("shop.new")
		copied = d.Registrant
	})
	if copied == "jane" {
		t.Fatal("the transfer has made no copy")
	}
	w.Must(`reg-b domain_update {"name": "shop.new", "registrant": ""}`)
	w.Must(`staff contact_erase {"id": "jane"}`)
	w.expect("the first sponsor", w.seenBy(personOf("reg-a", registry.TechnicalRole), "contact.erased"), "contact.erased jane")
	w.expect("the sponsor of the copy", w.seenBy(personOf("reg-b", registry.TechnicalRole), "contact.erased"), "contact.erased "+string(copied))
}

func TestFormerSponsorsHearOfAnErasure(t *testing.T) {
	w := newWorld(t)
	w.Must(jane, `reg-b contact_transfer_request {"id": "jane", "auth_proof": `+code+`}`, `reg-a contact_transfer_approve {"id": "jane"}`)
	w.Must(`staff contact_erase {"id": "jane"}`)
	for _, id := range []registry.RegistrarID{"reg-a", "reg-b"} {
		w.expect(string(id), w.seenBy(personOf(id, registry.TechnicalRole), "contact.erased"), "contact.erased jane")
	}
	w.expect("another registrar", w.seenBy(personOf("reg-c", registry.TechnicalRole)))
}

func TestProposalThatLapsesHasAnEvent(t *testing.T) {
	w := newWorld(t)
	w.Must(create("reg-a", "a.example"), `staff person_set {"name": "ann", "roles": [2, 5]}`)
	w.Must(fmt.Sprintf(`staff approval_rules {"groups": [%d]}`, registry.ApproveHold))
	w.Must(`staff domain_server_update {"name": "a.example", "add_statuses": ["serverHold"]}`)
	w.Pass(8 * day)
	w.expect("staff", w.seenBy(staff(), "approval.*"), "approval.requested 1", "approval.lapsed 1")
}
