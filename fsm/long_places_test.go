package fsm_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// TestContactsAreCopiedAfterARestore: the index then has 10 characters in base 36. A tick that is the
// 37th command of its entry has no room in a contact's id for the number of its 36th copy, so level 5
// leaves those names with the contacts of their former registrar.
func TestContactsAreCopiedAfterARestore(t *testing.T) {
	const names, fitting, commandsBefore = 40, 35, 36
	for level, want := range map[uint32]int{5: names - fitting, registry.LevelLongPlaces: 0} {
		w := newWorldAt(t, level)
		w.must("operator tld_put @tld_copy.json")
		for i, id := range []string{"reg-a", "reg-b"} {
			w.must(fmt.Sprintf(`operator registrar_create {"id": %q, "roid": "R%d", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000000}`, id, i))
		}
		for n := range names {
			w.must(fmt.Sprintf(`reg-a contact_create {"id": "holder-%d", "postal": [{"type": "int", "name": "Holder %[1]d", "city": "B", "country_code": "CH"}], "email": "a@b"}`, n))
			w.must(fmt.Sprintf(`reg-a domain_create {"name": "n%d.example", "registrant": "holder-%[1]d", "auth_info": $AUTH}`, n))
			w.must(fmt.Sprintf(`reg-b domain_transfer_request {"name": "n%d.example", "auth_proof": $AUTH}`, n))
		}
		w.index = uint64(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro())
		w.now = w.now.AddDate(0, 0, 30)
		var entry []*fsmpb.Command
		for range commandsBefore {
			entry = append(entry, w.command("operator", "note_add", `{"name": "other.example", "text": "seen"}`))
		}
		w.apply(append(entry, w.command("system", "tick", "{}"))...)
		domains, _, sponsors := w.objects()
		for _, name := range domains {
			if sponsors[name] != "reg-b" {
				t.Fatalf("level %d: %s was not transferred", level, name)
			}
		}
		if wrong := w.misplacedContacts(); len(wrong) != want {
			t.Errorf("level %d: %d contacts are misplaced, want %d: %q", level, len(wrong), want, wrong)
		}
	}
}
