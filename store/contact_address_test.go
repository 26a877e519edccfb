package store_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// Contacts change on both sides of the cursor while those from before the level are indexed.
func TestContactsOfAnOlderLevelAreFoundByAddress(t *testing.T) {
	const contacts = 1200
	st, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	contact := func(n int, address string) *registry.Contact {
		return &registry.Contact{Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprint("C", n, "-X")), Sponsor: "reg-a"}, ID: registry.ContactID(fmt.Sprintf("c%04d", n)), Email: address}
	}
	count := func(tx *store.Tx, address string) (found int) {
		tx.EachContactWithAddress(registry.AddressKeyOf(address), func(*registry.Contact) bool { found++; return true })
		return found
	}
	err = st.Update(func(tx *store.Tx) error {
		tx.SetFeatureLevel(registry.LevelPortal - 1)
		for n := range contacts {
			tx.PutContact(nil, contact(n, "old@mail.test"))
			tx.Keep()
		}
		if count(tx, "old@mail.test") > 0 || tx.KnowsAddresses() {
			t.Error("an older level has the index")
		}
		tx.SetFeatureLevel(registry.LevelPortal)
		tx.BeginContactAddresses()
		for step := 0; !tx.KnowsAddresses(); step++ {
			tx.BackfillContactAddresses()
			tx.PutContact(contact(step, "old@mail.test"), contact(step, "New@Mail.test"))
			tx.PutContact(contact(contacts-1-step, "old@mail.test"), contact(contacts-1-step, "new@mail.test"))
			tx.Keep()
		}
		if old, moved := count(tx, "old@mail.test"), count(tx, "new@mail.test"); old != contacts-6 || moved != 6 {
			t.Errorf("after three steps %d have the old address and %d the new one", old, moved)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
