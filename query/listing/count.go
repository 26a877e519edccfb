package listing

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// AnyStatus is the status under which all domains of a registrar in a TLD are counted. The counts of the
// real statuses do not add up to that total, because a domain may have several statuses.
const AnyStatus = "any"

// Count is the number of a registrar's domains in a TLD that have a status.
type Count struct {
	TLD     registry.DomainName
	Sponsor registry.RegistrarID
	Status  string
	Domains uint64
}

// Count counts the domains that pass the filter, by TLD, registrar and status. The count for AnyStatus comes
// first. Count reads the domains, because counters would slow down every create, and a grace period
// ends without a write.
func (f *Filter) Count(ctx context.Context, tx *store.ReadTx) ([]Count, error) {
	if f.kind != registry.KindDomain {
		return nil, &registry.Error{
			Code: registry.CodeParameterPolicy, Field: "kind", Value: f.kind.String(),
			Reason: "only domains are counted",
		}
	}
	if err := f.checkNamed(tx); err != nil {
		return nil, err
	}
	w := &walk{ctx: ctx, Part: &Part{}}
	counted := map[Count]uint64{}
	f.eachDomain(tx, w, func(d *registry.Domain, statuses []string) bool {
		counted[Count{TLD: d.TLD, Sponsor: d.Sponsor, Status: AnyStatus}]++
		for _, s := range statuses {
			counted[Count{TLD: d.TLD, Sponsor: d.Sponsor, Status: s}]++
		}
		return true
	})
	if w.err != nil {
		return nil, w.err
	}
	rank := func(c Count) int {
		if c.Status == AnyStatus {
			return 0
		}
		return 1
	}
	keys := slices.SortedFunc(maps.Keys(counted), func(a, b Count) int {
		return cmp.Or(
			cmp.Compare(a.TLD, b.TLD),
			cmp.Compare(a.Sponsor, b.Sponsor),
			cmp.Compare(rank(a), rank(b)),
			cmp.Compare(a.Status, b.Status),
		)
	})
	for i := range keys {
		keys[i].Domains = counted[keys[i]]
	}
	return keys, nil
}
