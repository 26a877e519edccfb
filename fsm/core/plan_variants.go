package core

import (
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A new registrar or registrant also applies to the variants of a listed name. The name's item has
// a part for each variant, with the version that the preview saw, so that the set of variants
// changes as the preview showed it or not at all.

// variantPrefix followed by a variant's name is the name of the item's part for that variant. It is
// stored.
const variantPrefix = "variant "

// IsVariantPart reports whether a part stands for a variant that changes together with the item's name.
func IsVariantPart(part *fsmpb.UndoPart) bool {
	return strings.HasPrefix(part.GetPart(), variantPrefix)
}

func variantsReached(tx *store.ReadTx, action *fsmpb.PlanAction, d *registry.Domain) []*registry.Domain {
	set := action.GetDomainServerSet()
	if action.GetDomainServerTransfer() != nil || (set != nil && set.Registrant != nil && registry.ContactID(set.GetRegistrant()).Key() != d.Registrant.Key()) {
		return policy.VariantsOfSameHolder(tx, d)
	}
	return nil
}

func variantParts(tx *store.ReadTx, action *fsmpb.PlanAction, d *registry.Domain) (parts []*fsmpb.UndoPart) {
	for _, variant := range variantsReached(tx, action, d) {
		if v := tx.LastVersionOf(variant.ROID); v != nil && len(parts) < maxItemParts {
			parts = append(parts, &fsmpb.UndoPart{Part: variantPrefix + string(variant.Name), Last: placeOfVersion(v)})
		}
	}
	return parts
}

// requireAsShown refuses a name if it, or a variant that would go along, has changed since the preview.
func (c *itemChange) requireAsShown(d *registry.Domain) error {
	isAt := func(roid registry.ROID, seen *fsmpb.LogPlace) bool {
		v := c.versionBeforePlan(roid)
		return v != nil && v.Place() == placeFromProto(seen)
	}
	if !isAt(d.ROID, c.item.GetSeen()) {
		return staysError(registry.LeftConflict)
	}
	for _, variant := range variantsReached(&c.tx.ReadTx, c.action, d) {
		part := findPart(c.item.GetParts(), variantPrefix+string(variant.Name))
		if !isAt(variant.ROID, part.GetLast()) {
			return staysError(registry.LeftConflict)
		}
		c.undone = append(c.undone, part)
	}
	return nil
}
