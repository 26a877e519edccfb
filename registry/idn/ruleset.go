package idn

import (
	"fmt"
	"unicode/utf8"

	"cadastre/registry/idn/unicode15"
)

// Bounds of a ruleset. ICANN's Chinese table has 19,803 entries and 31,864 variants, and its Arabic
// one about 200 elements of rules.
const (
	// MaxRulesetBytes bounds the compiled form, of which the Chinese table needs a fifth.
	MaxRulesetBytes = 2 << 20
	// MaxEntries is above the number of all ideographs.
	MaxEntries = 100_000
	// MaxVariants bounds the variants of one entry.
	MaxVariants = 64
	// MaxNodes bounds the elements of all rules together.
	MaxNodes = 4096
	// MaxDepth bounds how deep rules are nested, also through references.
	MaxDepth = 16
	// MaxVariantTypes is the number of bits of Types.
	MaxVariantTypes = 64
	// MaxSequenceLength bounds the code points of an entry or a variant.
	MaxSequenceLength = 8
	// Unbounded is the largest count of a Node. No label has that many code points.
	Unbounded = 64

	maxActions    = 256
	maxRuleSteps  = 20_000 // the steps of one rule, with its references and counts written out
	maxTitleBytes = 200    // of the name and version of a table, and of the name of a rule
)

// Ruleset is a compiled label generation ruleset (RFC 7940). Its classes are lists of code points,
// so its meaning depends on no version of Unicode.
type Ruleset struct {
	Tag, Name, Version string
	Entries            []Entry
	// Nodes are the elements of all rules. Each node refers only to earlier nodes.
	Nodes []Node
	// Actions are tried in order. A label that triggers no action is allowed.
	Actions []Action
}

// Entry is a code point or sequence of the repertoire.
type Entry struct {
	Text     string
	When     Condition
	Variants []Variant
}

// Variant is what an entry can be replaced by. It may be empty, or the entry itself.
type Variant struct {
	Text string
	When Condition
	Type Types
}

// Types is a set of the variant types of one ruleset, with a bit for each.
type Types uint64

// Condition asks that a rule matches, or that it does not. The zero value always holds.
type Condition struct {
	// Rule is the index of a node plus one.
	Rule      uint32
	IsNegated bool
}

// NodeKind is the match operator of a Node. The values are stored.
type NodeKind uint8

// The match operators (RFC 7940 section 6.3).
const (
	NodeSequence NodeKind = iota
	NodeChoice
	NodeClass
	NodeAny
	NodeStart
	NodeEnd
	NodeAnchor
)

// Node is an element of a rule, which has to match Min to Max times in a row.
type Node struct {
	Kind     NodeKind
	Name     string
	Min, Max uint8
	Children []uint32
	// Ranges are those of a NodeClass, in ascending order.
	Ranges []Range
}

// Range is the code points from First to Last.
type Range struct{ First, Last rune }

// Trigger says which variant types set off an action. The values are stored.
type Trigger uint8

// The triggers (RFC 7940 section 7.2).
const (
	Always Trigger = iota
	AnyVariant
	AllVariants
	OnlyVariants
)

// Action decides about the labels that meet its condition and its trigger.
type Action struct {
	Allows  bool
	When    Condition
	Trigger Trigger
	Types   Types
}

// CheckTag reports what is wrong with the tag of a table.
func CheckTag(tag string) error {
	if !isTag(tag) {
		return wrong("a tag is 1 to %d letters, digits and hyphens (RFC 5646)", maxTagChars)
	}
	return nil
}

// ParseRuleset reads what Ruleset.Encode wrote and checks all of it. The error is an *Error.
func ParseRuleset(data string) (*Table, error) {
	t, err := LoadRuleset(data)
	if err != nil {
		return nil, err
	}
	for _, check := range []func() error{t.rules.checkHead, t.rules.checkNodes, t.rules.checkEntries} {
		if err := check(); err != nil {
			return nil, err
		}
	}
	_, err = NewSet([]*Table{t})
	return t, err
}

// LoadRuleset reads a ruleset that ParseRuleset has accepted before.
func LoadRuleset(data string) (*Table, error) {
	r, err := decodeRuleset(data)
	if err != nil {
		return nil, err
	}
	indexed := &indexedRuleset{Ruleset: r, entries: make(map[string]*Entry, len(r.Entries))}
	for i := range r.Entries {
		e := &r.Entries[i]
		if indexed.entries[e.Text] != nil {
			return nil, wrong("the table lists %s twice", codePoints(e.Text))
		}
		indexed.entries[e.Text], indexed.longest = e, max(indexed.longest, utf8.RuneCountInString(e.Text))
	}
	indexed.unkeyed = unkeyedVariants(r)
	return &Table{Tag: r.Tag, Name: r.Name, Version: r.Version, rules: indexed}, nil
}

// indexedRuleset is a ruleset in which entries can be looked up.
type indexedRuleset struct {
	*Ruleset
	entries map[string]*Entry
	longest int // the number of code points in the longest entry
	// unkeyed are the variants that are ignored when a label's variant key is computed (see
	// unkeyedVariants). A label in which one of them applies is not offered.
	unkeyed map[rewrite]bool
}

func (r *Ruleset) checkHead() error {
	switch {
	case !isTitle(r.Name) || !isTitle(r.Version):
		return wrong("the name and the version of a table are printable texts of at most %d bytes", maxTitleBytes)
	case len(r.Entries) == 0:
		return wrong("the table has no code points")
	}
	return CheckTag(r.Tag)
}

func isTitle(s string) bool {
	for _, r := range s {
		if !unicode15.Of(r).IsPrintable {
			return false
		}
	}
	return len(s) <= maxTitleBytes
}

func (r *Ruleset) checkNodes() error {
	depths := make([]int, len(r.Nodes))
	steps := make([]int, len(r.Nodes))
	for i, n := range r.Nodes {
		for _, child := range n.Children {
			if int(child) >= i {
				return wrong("a rule refers to itself or to a later one")
			}
			depths[i], steps[i] = max(depths[i], depths[child]), min(steps[i]+steps[child], maxRuleSteps)
		}
		depths[i], steps[i] = depths[i]+1, (steps[i]+1)*int(n.Max)
		switch {
		case !isTitle(n.Name):
			return wrong("the name of a rule is a printable text of at most %d bytes", maxTitleBytes)
		case depths[i] > MaxDepth:
			return wrong("rules are nested more than %d deep", MaxDepth)
		case steps[i] > maxRuleSteps:
			return wrong("a rule can take more than %d steps: use fewer counts within counts", maxRuleSteps)
		}
	}
	return nil
}

func (r *Ruleset) checkEntries() error {
	for _, e := range r.Entries {
		if err := CheckEntry(e.Text); err != nil {
			return err
		}
		for _, v := range e.Variants {
			if err := CheckEntry(v.Text); err != nil {
				return err
			}
		}
	}
	return nil
}

// CheckEntry reports why a code point or sequence cannot be in a ruleset.
func CheckEntry(text string) error {
	if utf8.RuneCountInString(text) > MaxSequenceLength {
		return wrong("a sequence has at most %d code points", MaxSequenceLength)
	}
	for _, r := range text {
		if unicode15.Of(r).Derived == unicode15.Disallowed {
			return wrong("%U is not allowed in labels (RFC 5892, Unicode 15.0): take it out of the table", r)
		}
	}
	return nil
}

// codePoints writes a text as in "U+0061 U+0301".
func codePoints(text string) string {
	if text == "" {
		return "the empty sequence"
	}
	list := fmt.Sprintf("%U", []rune(text))
	return list[1 : len(list)-1]
}
