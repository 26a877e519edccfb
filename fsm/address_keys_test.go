package fsm_test

import (
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// newOlderScenario has reg-a with the contact c-one, at the level before the given one.
func newOlderScenario(t *testing.T, level uint32) scenario {
	s := scenario{newWorldAt(t, level-1)}
	s.do(`operator tld_put @tld.json {}`)
	s.do(`operator registrar_create {"id": "reg-a", "roid": "RA", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 100000}`)
	s.do("reg-a contact_create @contact.json")
	return s
}

func TestOlderContactIsFoundByItsMailboxAfterTheRaise(t *testing.T) {
	s := newOlderScenario(t, registry.LevelMailboxKeys)
	s.do(`reg-a contact_update {"id": "c-one", "additional_email": {"address": "jo@bücher.test", "primary": true}}`)
	found := func() (id registry.ContactID) {
		s.tickAll()
		s.view(func(tx *store.ReadTx) {
			want(s, "the index is complete", tx.KnowsAddresses(), true)
			tx.EachContactWithAddress(tx.AddressKeyOf("jo@xn--bcher-kva.test"), func(c *registry.Contact) bool { id = c.ID; return false })
		})
		return id
	}
	want(s, "the contact at the older level", found(), "")
	s.do(`operator feature_level_raise {"level": %d}`, registry.LevelMailboxKeys)
	want(s, "the contact after the raise", found(), "c-one")
}
