package idnfile

import (
	"math/big"
	"slices"
	"strings"

	"cadastre/registry/idn"
)

// maxSelections bounds the number of different tags and properties that classes are made from. Each
// of them takes a pass over the table's repertoire.
const maxSelections = 256

// class returns the members of a class as a bit set, in which bit i stands for c.codePoints[i].
// Callers must not change the result.
func (c *compiler) class(e *element) (*big.Int, error) {
	if e.name == "class" {
		return c.simpleClass(e)
	}
	var operands []*big.Int
	for _, child := range e.children {
		operand, err := c.class(child)
		if err != nil {
			return nil, err
		}
		operands = append(operands, operand)
	}
	switch set, count := new(big.Int), len(operands); {
	case e.name == "union" && count >= 2:
		for _, operand := range operands {
			set.Or(set, operand)
		}
		return set, nil
	case e.name == "complement" && count == 1:
		all := new(big.Int).Sub(new(big.Int).Lsh(big.NewInt(1), uint(len(c.codePoints))), big.NewInt(1))
		return set.AndNot(all, operands[0]), nil
	case e.name == "intersection" && count == 2:
		return set.And(operands[0], operands[1]), nil
	case e.name == "difference" && count == 2:
		return set.AndNot(operands[0], operands[1]), nil
	case e.name == "symmetric-difference" && count == 2:
		return set.Xor(operands[0], operands[1]), nil
	}
	return nil, e.errorf("a complement takes one class, a union two or more, and the other operators two (RFC 7940 section 6.2.5)")
}

func (c *compiler) simpleClass(e *element) (*big.Int, error) {
	source, err := e.oneOf("by-ref", "from-tag", "property")
	value := e.attribute(source)
	switch {
	case err != nil:
		return nil, err
	case source == "":
		return c.listedClass(e)
	case e.content() != "":
		return nil, e.errorf("a class with %s lists no code points", source)
	case source != "by-ref":
		return c.selection(e, source, value)
	case c.classes[value] == nil:
		return nil, e.errorf("no class %.80q is defined before this place", value)
	}
	return c.classes[value], nil
}

// selection returns the class of a tag or a Unicode property.
func (c *compiler) selection(e *element, source, value string) (*big.Int, error) {
	if known := c.selections[source+value]; known != nil {
		return known, nil
	}
	if len(c.selections) == maxSelections {
		return nil, e.errorf("classes are made from at most %d different tags and properties", maxSelections)
	}
	members := c.tagged[value]
	if source == "property" {
		has := propertyTest(value)
		if has == nil {
			return nil, e.errorf("the property %.40q is not supported: use gc, sc, ccc, bc, jt or Dep with a short value, as in gc:Mn, or list the code points", value)
		}
		members = slices.DeleteFunc(slices.Clone(c.codePoints), func(r rune) bool { return !has(r) })
	}
	set := new(big.Int)
	for _, r := range members {
		at, _ := slices.BinarySearch(c.codePoints, r)
		set.SetBit(set, at, 1)
	}
	c.selections[source+value] = set
	return set, nil
}

// listedClass reads code points and ranges, as in "0061 0063-0065".
func (c *compiler) listedClass(e *element) (*big.Int, error) {
	set := new(big.Int)
	one := big.NewInt(1)
	for word := range strings.FieldsSeq(e.content()) {
		first, last, isRange := strings.Cut(word, "-")
		if !isRange {
			last = first
		}
		codes, err := parseRange(first, last)
		if err != nil {
			return nil, e.errorf("%w", err)
		}
		if err := c.countRanges(e, 1); err != nil {
			return nil, err
		}
		from, _ := slices.BinarySearch(c.codePoints, codes.First)
		to, _ := slices.BinarySearch(c.codePoints, codes.Last+1)
		span := new(big.Int).Lsh(one, uint(to-from))
		set.Or(set, span.Lsh(span.Sub(span, one), uint(from)))
	}
	return set, nil
}

// classRanges compiles a class to ranges of code points. A range may span code points that no label
// of the table can have.
func (c *compiler) classRanges(e *element) (ranges []idn.Range, err error) {
	set, err := c.class(e)
	if err != nil {
		return nil, err
	}
	for at, r := range c.codePoints[:set.BitLen()] {
		switch {
		case set.Bit(at) == 0:
		case at > 0 && set.Bit(at-1) == 1:
			ranges[len(ranges)-1].Last = r
		default:
			ranges = append(ranges, idn.Range{First: r, Last: r})
		}
	}
	return ranges, c.countRanges(e, len(ranges))
}

func (c *compiler) countRanges(e *element, more int) error {
	if c.ranges += more; c.ranges > idn.MaxEntries {
		return e.errorf("all classes together have at most %d ranges", idn.MaxEntries)
	}
	return nil
}
