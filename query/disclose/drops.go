package disclose

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxDrops bounds a drop list, which is sorted in memory. It is a tenth of the names of the largest
// country-code TLD.
const maxDrops = 2_000_000

// Drops returns the names of a TLD that are going to become free, the earliest first.
func Drops(ctx context.Context, tx *store.ReadTx, tld *registry.TLD) ([]policy.Drop, error) {
	if !tx.HasDeletedDomainIndex() {
		return nil, &registry.Error{Code: registry.CodeUnavailable, Reason: "the names from before the upgrade are still being indexed; try again later"}
	}
	var drops []policy.Drop
	add := func(name registry.DomainName) bool {
		if drop, found := policy.DropOf(tx, tld, name); found {
			drops = append(drops, drop)
		}
		return len(drops) <= maxDrops && ctx.Err() == nil
	}
	tx.EachDeletedDomain(tld.Name, add)
	tx.EachReleasedName(tld.Name, "", func(n *registry.ReleasedName) bool { return tx.HasDomain(n.Name) || add(n.Name) })
	if len(drops) > maxDrops {
		return nil, &registry.Error{
			Code: registry.CodeUnavailable, Reason: fmt.Sprintf("more than %d names are being deleted, which is more than a list holds", maxDrops),
		}
	}
	slices.SortFunc(drops, func(a, b policy.Drop) int { return cmp.Or(a.FreeAt.Compare(b.FreeAt), cmp.Compare(a.Name, b.Name)) })
	return drops, ctx.Err()
}
