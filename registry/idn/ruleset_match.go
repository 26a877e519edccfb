package idn

import (
	"math/bits"
	"sort"
)

// maxLabelSteps bounds the work for one label in one table to about a millisecond. A label that needs
// more is refused.
const maxLabelSteps = 200_000

// positions is a set of the up to 64 places before, between and after the code points of a label.
// Rules are matched from all of them at once, so nothing backtracks.
type positions uint64

// matcher matches the rules of a ruleset against one label.
type matcher struct {
	rules *indexedRuleset
	label string
	// length is the number of code points, and offsets has the byte offset of each position.
	length  int
	runes   [maxLabelOctets]rune
	offsets [maxLabelOctets + 1]uint8
	// anchorFrom and anchorTo enclose the entry whose context is tested.
	anchorFrom, anchorTo int
	steps                int
}

// read sets the label to match, and reports whether it is short enough to be a label.
func (m *matcher) read(label string) bool {
	for at, r := range label {
		if m.length == len(m.runes) {
			return false
		}
		m.runes[m.length] = r
		m.offsets[m.length] = uint8(at)
		m.length++
	}
	m.label, m.offsets[m.length] = label, uint8(len(label))
	return true
}

func (m *matcher) isExhausted() bool { return m.steps > maxLabelSteps }

func (m *matcher) text(from, to int) string { return m.label[m.offsets[from]:m.offsets[to]] }

// all returns every position of the label.
func (m *matcher) all() positions { return 1<<(m.length+1) - 1 }

// matches reports whether the condition is met for the code points between two positions.
func (m *matcher) matches(c Condition, from, to int) bool {
	m.steps++
	if c.Rule == 0 {
		return true
	}
	m.anchorFrom = from
	m.anchorTo = to
	return m.match(c.Rule-1, m.all()) != 0 != c.IsNegated
}

// match returns the positions at which a node can end if it begins at any of the positions in from.
func (m *matcher) match(node uint32, from positions) (ends positions) {
	n := &m.rules.Nodes[node]
	m.steps++
	for count := uint8(0); from != 0 && !m.isExhausted(); count++ {
		if count >= n.Min {
			from &^= ends // what was reached with fewer repetitions leads to nothing new
			ends |= from
		}
		if count == n.Max {
			break
		}
		from = m.matchOnce(n, from)
	}
	return ends
}

func (m *matcher) matchOnce(n *Node, from positions) (ends positions) {
	m.steps++
	switch n.Kind {
	case NodeSequence:
		for _, child := range n.Children {
			from = m.match(child, from)
		}
		return from
	case NodeChoice:
		for _, child := range n.Children {
			ends |= m.match(child, from)
		}
	case NodeClass:
		for from &= m.all() >> 1; from != 0; from &= from - 1 {
			m.steps++
			if at := bits.TrailingZeros64(uint64(from)); n.has(m.runes[at]) {
				ends |= 2 << at
			}
		}
	case NodeAny:
		return from << 1 & m.all()
	case NodeStart:
		return from & 1
	case NodeEnd:
		return from & (1 << m.length)
	case NodeAnchor:
		return (from >> m.anchorFrom & 1) << m.anchorTo
	}
	return ends
}

func (n *Node) has(r rune) bool {
	at := sort.Search(len(n.Ranges), func(i int) bool { return n.Ranges[i].Last >= r })
	return at < len(n.Ranges) && n.Ranges[at].First <= r
}
