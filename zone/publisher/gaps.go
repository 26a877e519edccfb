package publisher

import (
	"bytes"
	"slices"
)

// gap is a stretch of the denial chain that has no rows except at its ends. at and row are the key
// and the row to which a search within the gap leads.
type gap struct {
	low, high []byte // high nil: the end of the chain
	at, row   []byte // nil: there is none
}

// gaps is a list of gaps that do not overlap, sorted by key.
type gaps struct{ sorted []gap }

// find returns the gap that key lies in, ends included, nil if it is in none.
func (g *gaps) find(key []byte) *gap {
	i := g.search(key)
	if i == len(g.sorted) || bytes.Compare(g.sorted[i].low, key) > 0 {
		return nil
	}
	return &g.sorted[i]
}

// search returns the index of the first gap that ends at or after key.
func (g *gaps) search(key []byte) int {
	i, _ := slices.BinarySearchFunc(g.sorted, key, func(have gap, key []byte) int {
		if have.high == nil {
			return 1
		}
		return bytes.Compare(have.high, key)
	})
	return i
}

// add inserts a gap. It replaces any known gaps that lie within the new one.
func (g *gaps) add(next gap) {
	next.low, next.high = bytes.Clone(next.low), bytes.Clone(next.high)
	i := g.search(next.low)
	if i < len(g.sorted) && bytes.Equal(g.sorted[i].high, next.low) && bytes.Compare(g.sorted[i].low, next.low) < 0 {
		i++ // they touch
	}
	end := i
	for end < len(g.sorted) && isWithin(&g.sorted[end], &next) {
		end++
	}
	g.sorted = slices.Replace(g.sorted, i, end, next)
}

func isWithin(inner, outer *gap) bool {
	return bytes.Compare(inner.low, outer.low) >= 0 && (outer.high == nil || (inner.high != nil && bytes.Compare(inner.high, outer.high) <= 0))
}
