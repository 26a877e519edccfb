package store

import "slices"

// sortedKeys are the keys that a command or a transaction has written to one table. Adding a key
// only appends it. Sorting is left to the scans, which most tables never see while they are written,
// and takes logarithmic time for each key however writes and scans alternate.
type sortedKeys struct {
	// keys is a series of sorted runs, followed by the newest keys in the order in which they came.
	keys []string
	// ends has the end of each run. A run is more than twice as long as the next, so there are few.
	ends []int
}

func (s *sortedKeys) add(k string) { s.keys = append(s.keys, k) }

// remove takes out a key that was added. It is quick for the newest keys.
func (s *sortedKeys) remove(k string) {
	at := len(s.keys) - 1
	for s.keys[at] != k {
		at--
	}
	s.keys = slices.Delete(s.keys, at, at+1)
	for i := range s.ends {
		if s.ends[i] > at {
			s.ends[i]--
		}
	}
}

// clear forgets the keys and keeps their room.
func (s *sortedKeys) clear() {
	clear(s.keys)
	s.keys, s.ends = s.keys[:0], s.ends[:0]
}

// each calls fn for the keys from lower on and before upper, in no order, until it returns false.
func (s *sortedKeys) each(lower, upper []byte, fn func(string) bool) {
	if len(s.keys)-s.endOf(len(s.ends)) > searchedRows {
		s.sortNewest()
	}
	for i, end := range s.ends {
		run := s.keys[s.endOf(i):end]
		from, _ := slices.BinarySearch(run, string(lower))
		for ; from < len(run) && run[from] < string(upper); from++ {
			if !fn(run[from]) {
				return
			}
		}
	}
	for _, k := range s.keys[s.endOf(len(s.ends)):] {
		if k >= string(lower) && k < string(upper) && !fn(k) {
			return
		}
	}
}

// endOf returns how many keys the first runs have together.
func (s *sortedKeys) endOf(runs int) int {
	if runs == 0 {
		return 0
	}
	return s.ends[runs-1]
}

// sortNewest makes one run of the newest keys and of the runs that are not much longer.
func (s *sortedKeys) sortNewest() {
	kept := len(s.ends)
	for kept > 0 && s.endOf(kept)-s.endOf(kept-1) <= 2*(len(s.keys)-s.endOf(kept)) {
		kept--
	}
	slices.Sort(s.keys[s.endOf(kept):])
	s.ends = append(s.ends[:kept], len(s.keys))
}
