package fsm_test

import (
	"fmt"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const copyingTLD = `@tld.json {"contacts_at_transfer": 2, "create_price_minor": 0, "transfer_price_minor": 0}`

// transferOfJane returns the commands by which jane gets a name, which then goes to reg-b.
func (w *world) transferOfJane(name string) []*fsmpb.Command {
	return []*fsmpb.Command{
		w.command("reg-a", "domain_create", fmt.Sprintf(`{"name": %q, "registrant": "jane", "auth_info": %s,
			"contacts": [{"role": "admin", "id": "JANE"}, {"role": "tech", "id": "c-one"}]}`, name, proofJSON())),
		w.command("reg-b", "domain_transfer_request", fmt.Sprintf(`{"name": %q, "auth_proof": %s}`, name, proofJSON())),
		w.command("reg-a", "domain_transfer_approve", fmt.Sprintf(`{"name": %q}`, name)),
	}
}

func contactIn(d *registry.Domain, role string) registry.ContactID {
	for _, link := range d.Contacts {
		if string(link.Role) == role {
			return link.ID
		}
	}
	return ""
}

func TestTransferMakesCopiesForOneName(t *testing.T) {
	for level, isShared := range map[uint32]bool{9: true, 10: false} {
		s := scenario{newJaneWorld(t, level, copyingTLD)}
		s.apply(s.transferOfJane("one.example")...)
		s.apply(s.transferOfJane("two.example")...)
		one := s.domain("one.example")
		two := s.domain("two.example")
		want(s, "the sponsor", two.Sponsor, "reg-b")
		want(s, "the copy for another role of the registrant", contactIn(two, "admin"), two.Registrant)
		want(s, "whether the names share the registrant", one.Registrant == two.Registrant, isShared)
		want(s, "whether they share the technical contact", contactIn(one, "tech") == contactIn(two, "tech"), isShared)
		s.requireSound()
	}
}

func TestStaffMovesShareCopiesOnlyWithEachOther(t *testing.T) {
	s := scenario{newJaneWorld(t, registry.MaxFeatureLevel, copyingTLD)}
	move := func(name string) registry.ContactID {
		s.do(`reg-a domain_create {"name": %q, "registrant": "jane"}`, name)
		s.do(`operator! domain_server_transfer {"name": %q, "to": "reg-b"}`, name)
		return s.domain(name).Registrant
	}
	moved := move("first.example")
	s.apply(s.transferOfJane("asked.example")...)
	want(s, "whether the transfer took the copy of the move", s.domain("asked.example").Registrant == moved, false)
	want(s, "the registrant after another move", move("second.example"), moved)
}

func TestVariantsShareTheCopiesOfTheirTransfer(t *testing.T) {
	s := newVariantScenario(t, `, "contacts_at_transfer": 2`)
	const update = `reg-a domain_update {"name": %q, "add_contacts": [{"role": "admin", "id": "c-one"}, {"role": "tech", "id": "c-next"}]}`
	s.do(update, sharpS)
	s.do(update, doubleS)
	s.do(askForName, sharpS)
	s.do(`reg-a domain_transfer_approve {"name": %q}`, sharpS)
	asked := s.domain(sharpS)
	variant := s.domain(doubleS)
	want(s, "whether the technical contact stayed", contactIn(asked, "tech") == "c-next", false)
	want(s, "the variant's registrant", variant.Registrant, asked.Registrant)
	want(s, "its administrative contact", contactIn(variant, "admin"), asked.Registrant)
	want(s, "its technical contact", contactIn(variant, "tech"), contactIn(asked, "tech"))
}

// leaveCopiesOfJane transfers names of jane, which then get another holder, and returns her copies.
func (w *world) leaveCopiesOfJane(count int) (copies []registry.ROID) {
	for i := range count {
		name := fmt.Sprintf("n%d.example", i)
		w.apply(w.transferOfJane(name)...)
		copied := scenario{w}.domain(name).Registrant
		copies = append(copies, w.roidOf(copied))
		w.must(fmt.Sprintf(`reg-b domain_update {"name": %q, "registrant": "c-two", "remove_contacts": [{"role": "admin", "id": %q}]}`, name, copied))
	}
	return copies
}

func TestErasureOfOneCopyTakesThoseOfOtherNames(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, copyingTLD)
	copies := w.leaveCopiesOfJane(3)
	w.erase(string(copies[1]))
	w.requireNoRowWith("mrk")
	w.requireSound()
}

func TestErasureTakesTheCopiesOfAPortfolio(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, copyingTLD)
	copies := w.leaveCopiesOfJane(201) // one more than an erasure covers at level 9
	w.must(`operator! contact_erase {"id": "jane"}`)
	w.view(func(tx *store.ReadTx) {
		for _, roid := range copies {
			if !tx.IsErased(roid) {
				t.Errorf("the copy %s is left out", roid)
			}
		}
	})
}
