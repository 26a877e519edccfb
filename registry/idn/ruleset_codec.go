package idn

import (
	"encoding/binary"
	"math"
	"unicode/utf8"
)

// rulesetFormat is the first byte of a compiled ruleset. The format that follows it is part of the
// Raft log, and must never change.
const rulesetFormat = 1

// Encode returns the form in which a ruleset is stored.
func (r *Ruleset) Encode() string {
	c := &codec{isWriting: true, data: []byte{rulesetFormat}}
	c.ruleset(r)
	return string(c.data)
}

func decodeRuleset(data string) (*Ruleset, error) {
	if len(data) > MaxRulesetBytes {
		return nil, wrong("a compiled table has at most %d bytes, and this one has %d", MaxRulesetBytes, len(data))
	}
	if data == "" || data[0] != rulesetFormat {
		return nil, errDamaged()
	}
	c := &codec{data: []byte(data[1:])}
	r := &Ruleset{}
	c.ruleset(r)
	c.require(len(c.data) == 0)
	return r, c.err
}

func errDamaged() error { return wrong("the compiled table is damaged") }

// codec writes or reads a ruleset, so that its layout is described once.
type codec struct {
	isWriting bool
	data      []byte // written so far, or still to be read
	err       error
}

func (c *codec) ruleset(r *Ruleset) {
	condition := func(when *Condition) {
		number(c, &when.Rule, uint32(len(r.Nodes)))
		if when.Rule != 0 {
			c.flag(&when.IsNegated)
		}
	}
	c.text(&r.Tag)
	c.text(&r.Name)
	c.text(&r.Version)
	list(c, &r.Nodes, MaxNodes, "elements of rules", func(n *Node) {
		number(c, &n.Kind, NodeAnchor)
		c.text(&n.Name)
		number(c, &n.Max, Unbounded)
		number(c, &n.Min, n.Max)
		list(c, &n.Children, MaxNodes, "elements of rules", func(child *uint32) { number(c, child, MaxNodes) })
		previous := rune(-1)
		list(c, &n.Ranges, MaxEntries, "ranges in a class", func(codes *Range) {
			number(c, &codes.Last, utf8.MaxRune)
			number(c, &codes.First, codes.Last)
			c.require(codes.First > previous)
			previous = codes.Last
		})
	})
	list(c, &r.Actions, maxActions, "actions", func(a *Action) {
		c.flag(&a.Allows)
		condition(&a.When)
		number(c, &a.Trigger, OnlyVariants)
		number(c, &a.Types, math.MaxUint64)
	})
	list(c, &r.Entries, MaxEntries, "code points and sequences", func(e *Entry) {
		c.text(&e.Text)
		condition(&e.When)
		list(c, &e.Variants, MaxVariants, "variants of one code point", func(v *Variant) {
			c.text(&v.Text)
			condition(&v.When)
			number(c, &v.Type, math.MaxUint64)
		})
	})
}

// require records that the data is damaged unless the condition holds, and reports whether reading
// can go on.
func (c *codec) require(condition bool) bool {
	if !condition && c.err == nil {
		c.err = errDamaged()
	}
	return c.err == nil
}

// number writes or reads *n as a varint. When reading, a value above most counts as damage.
func number[N ~uint8 | ~uint32 | ~uint64 | ~int32 | ~int](c *codec, n *N, most N) {
	if c.isWriting {
		c.data = binary.AppendUvarint(c.data, uint64(*n))
	} else if value, size := binary.Uvarint(c.data); c.require(size > 0 && value <= uint64(most)) {
		*n, c.data = N(value), c.data[size:]
	}
}

func (c *codec) flag(b *bool) {
	n := 0
	if *b {
		n = 1
	}
	number(c, &n, 1)
	*b = n == 1
}

func (c *codec) text(s *string) {
	size := len(*s)
	number(c, &size, MaxRulesetBytes)
	if c.isWriting {
		c.data = append(c.data, *s...)
	} else if c.require(size <= len(c.data) && utf8.Valid(c.data[:size])) {
		*s, c.data = string(c.data[:size]), c.data[size:]
	}
}

// list writes or reads the length of *items, and then calls each for every item. When reading, it
// refuses more than most items; what names them in the error.
func list[T any](c *codec, items *[]T, most int, what string, each func(*T)) {
	count := len(*items)
	number(c, &count, len(c.data))
	if !c.isWriting {
		if count > most {
			c.err = wrong("a table has at most %d %s", most, what)
			return
		}
		*items = make([]T, count)
	}
	for i := range *items {
		each(&(*items)[i])
	}
}
