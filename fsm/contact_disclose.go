package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// contactDisclose notes that a member of staff is about to see the personal data of a contact. It
// is on record with the answers to requesters, under no grant. A contact whose id has gone to another
// is named by its ROID.
func (r *applier) contactDisclose(c *fsmpb.ContactDisclose) (*fsmpb.Result, error) {
	id := registry.ContactID(c.GetId())
	first := r.tx.FirstVersionOf(registry.ROID(c.GetId()))
	isROID := first != nil && first.Kind == registry.KindContact && r.has(registry.LevelOwnContactID)
	if !isROID && len(r.tx.ROIDsOf(registry.KindContact, id.Key())) == 0 { // history has the data of those that are gone
		return nil, refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "no contact ever had this id")
	}
	r.tx.AddDisclosure(&registry.Disclosure{At: r.now, Requester: r.actor.GetId(), Purpose: r.reason, Kind: registry.KindContact, Key: c.GetId()})
	return ok(), nil
}

func (k *checker) contactDisclose(c *fsmpb.ContactDisclose) {
	if k.level < registry.LevelOwnContactID || !isImportableROID(c.GetId()) {
		checkContactID(k, c)
	}
	k.require(k.reason != "", "reason", "", "give the purpose for which the data is needed")
}
