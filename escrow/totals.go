package escrow

import (
	"maps"

	"cadastre/registry"
)

// totals holds all that a deposit says about its objects as a whole. Each field is a sum over the
// objects, so the share of some objects can be subtracted and added again.
type totals struct {
	written [kinds]uint64
	// omitted counts the domains that are left out because their registrars take no part.
	omitted uint64
	// withoutRegistrant counts the written domains that have no registrant.
	withoutRegistrant uint64
	// named counts how often written objects name each registrar, and tables each IDN table.
	named  map[registry.RegistrarID]uint64
	tables tally
	// notHeld counts, by description, the data that the objects have and the deposit lacks.
	notHeld tally
}

func newTotals() totals {
	return totals{named: map[registry.RegistrarID]uint64{}, tables: tally{}, notHeld: tally{}}
}

func (t *totals) clone() totals {
	cloned := *t
	cloned.named, cloned.tables, cloned.notHeld = maps.Clone(t.named), maps.Clone(t.tables), maps.Clone(t.notHeld)
	return cloned
}

// without returns the totals minus part, the totals of some of their objects. It reports false if
// any count in part is larger, which shows that part does not belong to these totals.
func (t *totals) without(part *totals) (rest totals, isPart bool) {
	rest = t.clone()
	for k, count := range part.written {
		if !subtract(&rest.written[k], count) {
			return rest, false
		}
	}
	return rest, subtract(&rest.omitted, part.omitted) && subtract(&rest.withoutRegistrant, part.withoutRegistrant) &&
		subtractAll(rest.named, part.named) && subtractAll(rest.tables, part.tables) && subtractAll(rest.notHeld, part.notHeld)
}

func subtract(sum *uint64, part uint64) bool {
	if part > *sum {
		return false
	}
	*sum -= part
	return true
}

// subtractAll subtracts parts from sums, and deletes the keys whose counts become zero. It reports
// false if a part exceeds its sum.
func subtractAll[K comparable](sums, parts map[K]uint64) bool {
	for key, part := range parts {
		switch sum := sums[key]; {
		case part > sum:
			return false
		case part == sum:
			delete(sums, key)
		default:
			sums[key] = sum - part
		}
	}
	return true
}
