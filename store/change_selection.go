package store

import (
	"bytes"
	"cmp"
	"slices"

	"cadastre/registry"
)

// ChangeTest reports whether a caller may want changes with the traits, and on what condition.
type ChangeTest func(*ChangeTraits) (may bool, text TextTest)

// TextTest lets a change pass if its name or its reason has the given parts. The zero value lets all
// changes pass.
type TextTest struct {
	// InName are in lower case. A name is searched in its ASCII and its Unicode form.
	InName   []string
	InReason string
}

// Selection includes all changes of a view that pass a ChangeTest, and few others. It is for one
// goroutine.
type Selection struct {
	// From is the first entry of which it leaves anything out.
	From   uint64
	tx     *ReadTx
	marked markedChanges
	test   ChangeTest
	// verdicts are the results of test, by the number of the traits.
	verdicts []*verdict
	// objects are the selected changes of the entry that ChangesBack has reached.
	objects map[uint16]bool
}

type verdict struct {
	may    bool
	inName [][]byte
	reason uint64
}

// SelectChanges returns the changes that may pass the test. It returns nil if the index of changes
// (change_index.go) is not ready: each call then brings it about a second's work further.
func (tx *ReadTx) SelectChanges(test ChangeTest) *Selection {
	if !tx.canIndexChanges() {
		return nil
	}
	marked, isComplete := tx.changeIndex.update(tx)
	if !isComplete {
		return nil
	}
	applied, _ := tx.Applied()
	marked.marks = marked.marks[:marked.placeOf(applied+1)] // a later view may have added more
	s := &Selection{From: marked.from, tx: tx, marked: marked, test: test, verdicts: make([]*verdict, len(marked.traits)), objects: map[uint16]bool{}}
	s.verdicts[unknownTraits] = &verdict{may: true}
	return s
}

func (tx *ReadTx) canIndexChanges() bool {
	return tx.changeIndex != nil && tx.FeatureLevel() >= registry.LevelAuditIndex && tx.IsAuditComplete()
}

// placeOf returns the place of the first mark from an entry on.
func (m *markedChanges) placeOf(index uint64) int {
	at, _ := slices.BinarySearchFunc(m.marks, index, func(mark changeMark, index uint64) int { return cmp.Compare(mark.index, index) })
	return at
}

func (s *Selection) includes(mark *changeMark) bool {
	v := s.verdicts[mark.traits]
	if v == nil {
		may, text := s.test(&s.marked.traits[mark.traits])
		v = &verdict{may: may, reason: reasonBits(text.InReason)}
		for _, part := range text.InName {
			v.inName = append(v.inName, []byte(part))
		}
		s.verdicts[mark.traits] = v
	}
	if !v.may || len(v.inName) == 0 || (mark.reason != 0 && mark.reason&v.reason == v.reason) {
		return v.may
	}
	name := s.marked.names[mark.name:]
	name = name[:bytes.IndexByte(name, separator)]
	return !slices.ContainsFunc(v.inName, func(part []byte) bool { return !bytes.Contains(name, part) })
}

// EntryFrom returns the first entry from an index on that may have selected changes, or the largest
// number if there is none.
func (s *Selection) EntryFrom(index uint64) uint64 {
	if index < s.From {
		return index
	}
	for at := s.marked.placeOf(index); at < len(s.marked.marks); at++ {
		if mark := &s.marked.marks[at]; s.includes(mark) {
			return mark.index
		}
	}
	return noEntry
}

// ChangesBack is ReadTx.ChangesBack without the entries that have no selected change.
func (s *Selection) ChangesBack(before uint64, fn func(*Change) bool) {
	marks := s.marked.marks[:s.marked.placeOf(before)]
	for len(marks) > 0 {
		index := marks[len(marks)-1].index
		clear(s.objects)
		for ; len(marks) > 0 && marks[len(marks)-1].index == index; marks = marks[:len(marks)-1] {
			if mark := &marks[len(marks)-1]; s.includes(mark) {
				s.objects[mark.object] = true
			}
		}
		if len(s.objects) > 0 && !eachChangeBack(index, s.tx.rowsOfEntry(tableVersions, index), s.tx.rowsOfEntry(tableChanges, index), fn) {
			return
		}
	}
	s.tx.ChangesBack(min(before, s.From), fn)
}

// Has reports whether the change that ChangesBack has just given is selected.
func (s *Selection) Has(c *Change) bool { return c.Index < s.From || s.objects[objectMark(c.ROID)] }

// rowsOfEntry returns an entry's rows in a table, in the order in which entriesBack has them.
func (tx *ReadTx) rowsOfEntry(t table, index uint64) (rows []entryRow) {
	tx.scan(t.key().uint(index), nil, func(rest, value []byte) bool {
		rows = append(rows, entryRow{index: index, rest: rest, value: value})
		return true
	})
	slices.Reverse(rows)
	return rows
}
