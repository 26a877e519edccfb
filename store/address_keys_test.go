package store_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

const unicodeAddress, asciiAddress = "jo@bücher.test", "Jo@xn--bcher-kva.test"

func contactWithAddress(n int, address string) *registry.Contact {
	return &registry.Contact{
		Provenance: registry.Provenance{ROID: registry.ROID(fmt.Sprint("C", n, "-X")), Sponsor: "reg-a"},
		ID:         registry.ContactID(fmt.Sprintf("c%04d", n)), Email: address,
	}
}

func contactsAt(tx *store.Tx, address string) (found int) {
	tx.EachContactWithAddress(tx.AddressKeyOf(address), func(*registry.Contact) bool { found++; return true })
	return found
}

func wantSoundAddressIndexes(t *testing.T, tx *store.Tx) {
	t.Helper()
	tx.VerifyIndexes(func() bool { return true }, func(m store.IndexMismatch) {
		if m.Index == "contacts by e-mail address" || m.Index == "requests from the site" {
			t.Errorf("%+v", m)
		}
	})
}

// Contacts change on both sides of the cursor while their rows move. The index may also have been
// incomplete when the level was raised.
func TestBothSpellingsOfAMailboxAreFoundAfterTheRaise(t *testing.T) {
	const contacts = 1200
	for _, isComplete := range []bool{true, false} {
		st, err := store.Open(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		err = st.Update(func(tx *store.Tx) error {
			fillWithBothSpellings(t, tx, contacts, isComplete)
			older := tx.AddressKeyOf(unicodeAddress)
			tx.PutPortalSession(store.PortalSession{Key: registry.NewSessionKey(older, "cookie"), EndsAt: time.Unix(1e9, 0)})
			tx.SetFeatureLevel(registry.LevelMailboxKeys)
			tx.BeginAddressKeys()
			steps := 0
			for ; !tx.KnowsAddresses(); steps++ {
				tx.BackfillAddressKeys()
				tx.BackfillContactAddresses()
				for _, n := range []int{1 + steps, contacts - 1 - steps} {
					tx.PutContact(contactWithAddress(n, unicodeAddress), contactWithAddress(n, "new@müller.test"))
				}
				tx.Keep()
				wantSoundAddressIndexes(t, tx)
			}
			if stayed, moved := contactsAt(tx, asciiAddress), contactsAt(tx, "new@xn--mller-kva.test"); steps != 3 || stayed != contacts-6 || moved != 6 {
				t.Errorf("after %d steps, %d contacts have the first address and %d the new one", steps, stayed, moved)
			}
			if requests, sessions := tx.PortalRequestsOf(tx.AddressKeyOf(asciiAddress)), tx.PortalSessionsOf(older); len(requests) != 1 || len(sessions) != 0 {
				t.Errorf("%d requests are found, and %d sessions have the older key", len(requests), len(sessions))
			}
			return nil
		})
		if closeErr := st.Close(); err != nil || closeErr != nil {
			t.Fatal(err, closeErr)
		}
	}
}

func fillWithBothSpellings(t *testing.T, tx *store.Tx, contacts int, isComplete bool) {
	t.Helper()
	tx.SetFeatureLevel(registry.LevelPortal)
	if !isComplete {
		tx.BeginContactAddresses()
	}
	tx.PutContact(nil, contactWithAddress(0, asciiAddress))
	for n := 1; n < contacts; n++ {
		tx.PutContact(nil, contactWithAddress(n, unicodeAddress))
		tx.Keep()
	}
	tx.BackfillContactAddresses()
	tx.PutPortalRequest(nil, &registry.PortalRequest{ID: "23456789AB", Kind: registry.RequestErasure, State: registry.RequestWaiting, Address: unicodeAddress})
	if found := contactsAt(tx, asciiAddress); found != 1 {
		t.Errorf("the older level finds %d contacts by the address with A-labels", found)
	}
}
