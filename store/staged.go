package store

// staged holds the writes of the command being applied, in the order in which they came; a
// later one of the same key replaces the earlier.
type staged struct {
	writes []stagedWrite
	// places is used while there are more than searchedRows, and empty otherwise.
	places map[string]int
	// replaced has, while isTrying is set, the writes that later ones have replaced.
	replaced []stagedWrite
	isTrying bool
	// touched has at least the tables with a write. An import stages a thousand rows at a time.
	touched tableSet
	// keys has the keys of the writes by table. It is nil before the first write, and so in a view.
	keys *[256]sortedKeys
}

// tableSet has a bit for each table.
type tableSet [4]uint64

func (s *tableSet) add(t table)      { s[t/64] |= 1 << (t % 64) }
func (s *tableSet) has(t table) bool { return s[t/64]&(1<<(t%64)) != 0 }

type stagedWrite struct {
	key     string
	value   []byte
	deleted bool
	fresh   bool // no row of this key has ever been there
}

// find returns the write of the key, nil if there is none.
func (s *staged) find(k []byte) *stagedWrite {
	if !s.touched.has(table(k[0])) {
		return nil
	}
	if len(s.writes) > searchedRows {
		if at, ok := s.places[string(k)]; ok {
			return &s.writes[at]
		}
		return nil
	}
	for i := range s.writes {
		if s.writes[i].key == string(k) {
			return &s.writes[i]
		}
	}
	return nil
}

// put adds a write of the kind; w has no key and no value yet.
func (s *staged) put(k key, value []byte, w stagedWrite) {
	if value == nil {
		value = []byte{}
	}
	w.value = value
	if known := s.find(k); known != nil {
		if s.isTrying {
			s.replaced = append(s.replaced, *known)
		}
		w.key, w.fresh = known.key, w.fresh && !known.deleted
		*known = w
		return
	}
	w.key = string(k)
	s.touched.add(table(k[0]))
	s.writes = append(s.writes, w)
	if s.keys == nil {
		s.keys = new([256]sortedKeys)
	}
	s.keys[k[0]].add(w.key)
	switch {
	case len(s.writes) > searchedRows+1:
		s.places[w.key] = len(s.writes) - 1
	case len(s.writes) == searchedRows+1:
		if s.places == nil {
			s.places = map[string]int{}
		}
		for i := range s.writes {
			s.places[s.writes[i].key] = i
		}
	}
}

// each calls fn for the keys of the writes from lower on and before upper, which are of one table,
// in no order, until it returns false.
func (s *staged) each(lower, upper []byte, fn func(string) bool) {
	if s.changes(table(lower[0])) {
		s.keys[lower[0]].each(lower, upper, fn)
	}
}

// changes says whether there are writes to the table.
func (s *staged) changes(t table) bool { return s.touched.has(t) && len(s.keys[t].keys) > 0 }

// hasPrefix reports whether there is a write to a key that begins with the prefix.
func (s *staged) hasPrefix(prefix key) (found bool) {
	if !s.changes(table(prefix[0])) {
		return false
	}
	s.each(prefix, prefixEnd(prefix), func(string) bool {
		found = true
		return false
	})
	return found
}

// clear forgets the writes and keeps their room, unless they were unusually many.
func (s *staged) clear() {
	if len(s.writes) > maxReusedRows {
		*s = staged{}
		return
	}
	if len(s.writes) > searchedRows {
		clear(s.places)
	}
	for i := range s.writes {
		s.keys[s.writes[i].key[0]].clear()
	}
	clear(s.writes)
	s.writes, s.touched = s.writes[:0], tableSet{}
}
