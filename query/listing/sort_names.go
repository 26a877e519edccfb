package listing

import (
	"bytes"
	"cmp"

	"cadastre/registry/idn"
)

// plainCharacters are those of stored names, in the order of their bytes.
const plainCharacters = "-.0123456789abcdefghijklmnopqrstuvwxyz"

// sortName is a stored name, with what Alphabet.compare has found out about it.
type sortName struct {
	stored []byte
	// isExamined is set once the other fields are.
	isExamined bool
	// isPlain is set if the name is written as it is stored, in plainCharacters.
	isPlain bool
	// decoded is the written form of an internationalised name, and nil for other names.
	decoded []byte
}

// copyFrom makes n a copy of other, in the buffer that n has.
func (n *sortName) copyFrom(other *sortName) {
	buffer := n.stored[:0]
	*n = *other
	n.stored = append(buffer, other.stored...)
}

func (n *sortName) examine() {
	n.isExamined, n.isPlain = true, true
	hasHyphen := false
	for _, c := range n.stored {
		switch {
		case c >= 'a' && c <= 'z', c >= '0' && c <= '9', c == '.':
		case c == '-':
			hasHyphen = true
		default:
			n.isPlain = false
		}
	}
	if hasHyphen && bytes.Contains(n.stored, []byte(idn.Prefix)) {
		n.isPlain, n.decoded = false, []byte(writtenForm(string(n.stored)))
	}
}

// written returns the written form of a name that has been examined.
func (n *sortName) written() []byte {
	if n.decoded != nil {
		return n.decoded
	}
	return n.stored
}

// compare compares two names as their keys would, without making the keys.
func (a *Alphabet) compare(x, y *sortName) int {
	if !x.isExamined {
		x.examine()
	}
	if !y.isExamined {
		y.examine()
	}
	byBytes := bytes.Compare(x.stored, y.stored)
	if x.isPlain && y.isPlain && a.followsBytes() {
		return byBytes
	}
	return cmp.Or(a.collator.Compare(x.written(), y.written()), byBytes)
}

// followsBytes reports whether the alphabet sorts plain names as their bytes are sorted. Most do,
// but Danish has "aa" after "z", and Czech "ch" after "h". Every such rule shows in the order of
// texts of one or two characters.
func (a *Alphabet) followsBytes() bool {
	if a.isByteOrder == nil {
		isAscending := true
		var before []byte
		follow := func(text ...byte) {
			isAscending = isAscending && a.collator.Compare(before, text) < 0
			before = text
		}
		for _, first := range []byte(plainCharacters) {
			follow(first)
			for _, second := range []byte(plainCharacters) {
				follow(first, second)
			}
		}
		a.isByteOrder = new(isAscending)
	}
	return *a.isByteOrder
}
