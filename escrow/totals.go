package escrow

import (
	"maps"

	"cadastre/registry"
)

// totals are all that a deposit says about its objects together. Each is a sum over the objects, so
// that those of a part of the register can be taken off and added again.
type totals struct {
	written [kinds]uint64
	// omitted are the domains of registrars that take no part.
	omitted uint64
	// withoutRegistrant are the written domains that have none.
	withoutRegistrant uint64
	// named counts how often written objects name each registrar, and tables each IDN table.
	named  map[registry.RegistrarID]uint64
	tables tally
	// notHeld counts what the objects have and the deposit has not.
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

// without returns the totals less those of some of their objects. It reports false if those have more
// of anything, which shows that they are no part of them.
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

// subtractAll leaves no key whose count is zero.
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
