package fsm_test

import (
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/registry"
	"cadastre/store"
)

func TestErasureOfANameLeavesNoFragmentOfAnAddress(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	w.must(`reg-a contact_update {"id": "jane", "email": "mrkfirst.mrkrest@host.test"}`)
	w.must(`operator note_add {"name": "other.example", "text": "Mrkfirst Mrklast wrote from mrkfirst.mrkrest@host.test"}`)
	w.must(`reg-a contact_update {"id": "jane", "postal": [{"type": "int", "name": "Mrkother Mrklast"}]}`)
	w.must(`operator! contact_erase {"id": "jane", "former": true}`)
	w.tickAll()
	w.must(`operator! contact_erase {"id": "jane"}`)
	w.tickAll()
	w.requireNoRowWith("mrk")
}

// The version that the first repeated erasure writes has the person's address, and must not pass for another person's.
func TestSecondRepeatedErasureDeletesRequests(t *testing.T) {
	w := newJaneWorld(t, registry.MaxFeatureLevel, `@tld.json`)
	var last *store.Version
	err := w.store.Update(func(tx *store.Tx) error {
		jane, _ := tx.Contact("jane")
		last = tx.LastVersionOf(jane.ROID)
		tx.PutPortalRequest(nil, &registry.PortalRequest{ID: "K7M2QX9ABC", Kind: registry.RequestErasure, Contact: jane.ID, Address: jane.Email})
		tx.Keep()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, field := range []registry.PersonalField{"name", registry.AllFields} {
		e := &registry.Erasure{ROID: last.Contact().ROID, At: last.At, From: last.Place(),
			Fields: []registry.ErasedField{{Field: field, Before: registry.LogPlace{Index: last.Index + 1}}}}
		body := &fsmpb.Command_ErasureRepeat{ErasureRepeat: &fsmpb.ErasureRepeat{Erasure: privacy.ErasureToProto(e)}}
		if err := fsm.ResultError(w.apply(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE}, Body: body})); err != nil {
			t.Fatal(err)
		}
		w.view(func(tx *store.ReadTx) {
			if _, stays := tx.PortalRequest("K7M2QX9ABC"); stays != (field == "name") {
				t.Errorf("after the erasure of %q the request stays: %t", field, stays)
			}
		})
	}
}
