package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// contactDisclose notes that a member of staff is about to see the personal data of a contact. It
// is on record with the answers to requesters, under no grant.
func (r *applier) contactDisclose(c *fsmpb.ContactDisclose) (*fsmpb.Result, error) {
	id := registry.ContactID(c.GetId())
	if len(r.tx.ROIDsOf(registry.KindContact, id.Key())) == 0 { // history has the data of those that are gone
		return nil, refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "no contact ever had this id")
	}
	r.tx.AddDisclosure(&registry.Disclosure{At: r.now, Requester: r.actor.GetId(), Purpose: r.reason, Kind: registry.KindContact, Key: c.GetId()})
	return ok(), nil
}

func (k *checker) contactDisclose(c *fsmpb.ContactDisclose) {
	checkContactID(k, c)
	k.require(k.reason != "", "reason", "", "give the purpose for which the data is needed")
}
