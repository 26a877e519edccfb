package listing

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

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
// first. Count reads the outlines of the domains, because counters would slow down every create,
// and a grace period ends without a write.
func (f *Filter) Count(ctx context.Context, tx *store.ReadTx) ([]Count, error) {
	if f.kind != registry.KindDomain {
		return nil, &registry.Error{
			Code: registry.CodeParameterPolicy, Field: "kind", Value: f.kind.String(),
			Reason: "only domains are counted",
		}
	}
	counted, err := f.countByStatus(ctx, tx)
	if err != nil {
		return nil, err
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

// countByStatus returns the numbers of domains, under keys whose Domains is zero.
func (f *Filter) countByStatus(ctx context.Context, tx *store.ReadTx) (map[Count]uint64, error) {
	// A group is a TLD, a registrar and all statuses of a domain, with zero bytes between them.
	groups := map[string]*uint64{}
	var group []byte
	w := wholeWalk(ctx, &Part{})
	err := f.each(tx, w, func(o *store.Outline) bool {
		head := o.Head()
		group = append(append(append(group[:0], head.TLD...), 0), head.Sponsor...)
		for _, status := range w.statusesOf(o.State()) {
			group = append(append(group, 0), status...)
		}
		if domains := groups[string(group)]; domains != nil {
			*domains++
		} else {
			groups[string(group)] = new(uint64(1))
		}
		return true
	})
	counted := map[Count]uint64{}
	for group, domains := range groups {
		words := strings.Split(group+"\x00"+AnyStatus, "\x00")
		for _, status := range words[2:] {
			counted[Count{TLD: registry.DomainName(words[0]), Sponsor: registry.RegistrarID(words[1]), Status: status}] += *domains
		}
	}
	return counted, err
}

// Total returns how many objects of a part pass the filter, whatever part.After says. isWhole is
// false if it has stopped at part.MaxRead.
func (f *Filter) Total(ctx context.Context, tx *store.ReadTx, part *Part) (total int, isWhole bool, err error) {
	w := wholeWalk(ctx, part)
	err = f.each(tx, w, func(*store.Outline) bool {
		total++
		return true
	})
	return total, !w.isStopped, err
}
