package idn

import (
	"fmt"
	"slices"
	"strings"
)

// derivation records how the beginning of a variant label was derived from the original label.
type derivation struct {
	bytes int // the length of the part of the variant that is derived so far
	types Types
	// hasUnmapped is set if a code point was kept that has no reflexive variant.
	hasUnmapped bool
}

func notOffered(reason string, args ...any) error {
	return &Error{Policy: true, Reason: fmt.Sprintf(reason, args...)}
}

// check reports why a label cannot be registered (RFC 7940 sections 8.1 and 8.3).
func (r *indexedRuleset) check(label string) error {
	m := matcher{rules: r}
	if !m.read(label) {
		return wrong("the label has more than %d characters", maxLabelOctets)
	}
	own, err := m.split()
	if err == nil {
		switch action := m.decide(own); {
		case action.Allows:
		case action.When.Rule != 0:
			err = notOffered("the label breaks the rule %s of the IDN table %s", r.Nodes[action.When.Rule-1].Name, r.Tag)
		default:
			err = notOffered("the IDN table %s does not allow a label of these characters", r.Tag)
		}
	}
	if m.isExhausted() {
		return notOffered("the rules of the IDN table %s take more than %d steps for this label", r.Tag, maxLabelSteps)
	}
	return err
}

// split divides the label into entries and collects the types of their reflexive variants.
func (m *matcher) split() (own derivation, err error) {
	for from := 0; from < m.length; {
		e, to, err := m.longestEntry(from)
		if err != nil {
			return own, err
		}
		isMapped := false
		for _, v := range e.Variants {
			if m.rules.unkeyed[rewrite{e.Text, v.Text}] && m.matches(v.When, from, to) {
				return own, notOffered("in this label %s is a variant of %s, which would make different ASCII labels variants of each other",
					codePoints(e.Text), codePoints(v.Text))
			}
			if v.Text == e.Text && m.matches(v.When, from, to) {
				own.types = own.types | v.Type
				isMapped = true
			}
		}
		own.hasUnmapped = own.hasUnmapped || !isMapped
		from = to
	}
	return own, nil
}

// longestEntry returns the longest entry that may stand at a position, and where it ends.
func (m *matcher) longestEntry(from int) (*Entry, int, error) {
	var misplaced *Entry
	for to := min(from+m.rules.longest, m.length); to > from; to-- {
		if e := m.rules.entries[m.text(from, to)]; e != nil {
			if m.matches(e.When, from, to) {
				return e, to, nil
			}
			misplaced = e
		}
	}
	if misplaced == nil {
		return nil, 0, notOffered("%U is not in the IDN table %s", m.runes[from], m.rules.Tag)
	}
	return nil, 0, notOffered("%s is not allowed in this place by the rule %s of the IDN table %s",
		codePoints(misplaced.Text), m.rules.Nodes[misplaced.When.Rule-1].Name, m.rules.Tag)
}

// decide returns the first action that the label triggers, or an action that allows the label if
// there is none.
func (m *matcher) decide(d derivation) Action {
	for _, a := range m.rules.Actions {
		hasAny := d.types&a.Types != 0
		hasAll := hasAny && d.types&^a.Types == 0
		triggers := [...]bool{Always: true, AnyVariant: hasAny, AllVariants: hasAll, OnlyVariants: hasAll && !d.hasUnmapped}
		if triggers[a.Trigger] && m.matches(a.When, 0, m.length) {
			return a
		}
	}
	return Action{Allows: true}
}

// allocates reports whether the holder of the original label may have the variant. It follows only
// the replacements that lead to that variant. If there are several ways to derive it, one way that
// allows it is enough.
func (r *indexedRuleset) allocates(original, variant string) bool {
	source := matcher{rules: r}
	target := matcher{rules: r}
	if !source.read(original) || !target.read(variant) {
		return false
	}
	if _, err := target.split(); err != nil {
		return false
	}
	reached := make([][]derivation, source.length+1) // by the position in the original
	reached[0] = []derivation{{}}
	for from := range source.length {
		for to := from + 1; to <= min(from+r.longest, source.length); to++ {
			if e := r.entries[source.text(from, to)]; e != nil && source.matches(e.When, from, to) {
				source.replace(e, from, to, variant, reached)
			}
		}
	}
	isAllowed := slices.ContainsFunc(reached[source.length], func(d derivation) bool { return d.bytes == len(variant) && target.decide(d).Allows })
	return isAllowed && !source.isExhausted() && !target.isExhausted()
}

// replace extends each derivation in reached[from] with every variant of the entry e that continues
// the wanted label, and adds the results to reached[to].
func (m *matcher) replace(e *Entry, from, to int, wanted string, reached [][]derivation) {
	extend := func(v Variant, isUnmapped bool) {
		for _, d := range reached[from] {
			m.steps += 1 + len(reached[to])
			if m.isExhausted() {
				return
			}
			next := derivation{bytes: d.bytes + len(v.Text), types: d.types | v.Type, hasUnmapped: d.hasUnmapped || isUnmapped}
			if strings.HasPrefix(wanted[d.bytes:], v.Text) && !slices.Contains(reached[to], next) {
				reached[to] = append(reached[to], next)
			}
		}
	}
	isReflexive := false
	for _, v := range e.Variants {
		if m.matches(v.When, from, to) {
			extend(v, false)
			isReflexive = isReflexive || v.Text == e.Text
		}
	}
	if !isReflexive {
		extend(Variant{Text: e.Text}, true)
	}
}
