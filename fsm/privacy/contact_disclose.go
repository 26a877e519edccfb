package privacy

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// contactDisclose records that a member of staff is about to see the personal data of a contact.
// The entry goes into the same disclosure log as the answers to requesters, without a grant. A
// contact whose id has passed to another contact is named by its ROID.
func contactDisclose(ctx *core.Context, c *fsmpb.ContactDisclose) (*fsmpb.Result, error) {
	id := registry.ContactID(c.GetId())
	first := ctx.Tx().FirstVersionOf(registry.ROID(c.GetId()))
	isROID := first != nil && first.Kind == registry.KindContact && ctx.Has(registry.LevelOwnContactID)
	// The history still has the data of deleted contacts.
	if !isROID && len(ctx.Tx().ROIDsOf(registry.KindContact, id.Key())) == 0 {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "no contact ever had this id")
	}
	ctx.Tx().AddDisclosure(&registry.Disclosure{At: ctx.Now(), Requester: ctx.Actor().GetId(), Purpose: ctx.Reason(), Kind: registry.KindContact, Key: c.GetId()})
	return core.OK(), nil
}

func checkContactDisclose(k *core.Checker, c *fsmpb.ContactDisclose) {
	if k.Level < registry.LevelOwnContactID || !core.IsImportableROID(c.GetId()) {
		core.CheckContactID(k, c)
	}
	k.Require(k.Reason != "", "reason", "", "give the purpose for which the data is needed")
}
