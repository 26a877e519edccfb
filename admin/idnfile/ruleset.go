package idnfile

import (
	"cmp"
	"math/big"
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/registry/idn"
)

// maxTags bounds the tags of one code point. In ICANN's tables a code point has up to about five.
const maxTags = 32

// compiler turns the elements of an RFC 7940 file into a ruleset.
type compiler struct {
	out *idn.Ruleset
	// sources[i] is the element that defines out.Entries[i].
	sources []*element
	// codePoints are all the code points that labels can have, sorted. A class is a bit set of
	// indexes into this slice.
	codePoints []rune
	tagged     map[string][]rune
	// classes has the named classes. selections caches the classes that are made from a tag or a
	// Unicode property.
	classes, selections map[string]*big.Int
	rules               map[string]uint32
	// hasAnchor tells for each node whether it is or contains an <anchor>, which makes it a context
	// rule.
	hasAnchor []bool
	ranges    int // the number of ranges in all nodes
	types     map[string]idn.Types
}

func compileXML(text []byte) (*idn.Ruleset, error) {
	root, err := parseElements(text)
	if err != nil {
		return nil, err
	}
	meta := root.child("meta")
	c := &compiler{
		out:    &idn.Ruleset{Tag: meta.child("language").content(), Version: meta.child("version").content()},
		tagged: map[string][]rune{}, classes: map[string]*big.Int{}, selections: map[string]*big.Int{}, rules: map[string]uint32{}, types: map[string]idn.Types{},
	}
	if err := c.readRepertoire(root.child("data")); err != nil {
		return nil, err
	}
	if err := c.readRules(root.child("rules")); err != nil {
		return nil, err
	}
	for i, source := range c.sources {
		if err := c.completeEntry(&c.out.Entries[i], source); err != nil {
			return nil, err
		}
	}
	// The other default actions of RFC 7940 section 7.6 allow the label.
	c.out.Actions = append(c.out.Actions, idn.Action{Trigger: idn.AnyVariant, Types: c.types["invalid"] | c.types["blocked"]})
	return c.out, nil
}

func (c *compiler) readRepertoire(data *element) (err error) {
	for _, e := range data.children {
		if e.name == "range" {
			err = addRange(c.out, e.attribute("first-cp"), e.attribute("last-cp"))
		} else {
			err = addSequence(c.out, e.attribute("cp"))
		}
		if err != nil {
			return e.errorf("%w", err)
		}
		tags := strings.Fields(e.attribute("tag"))
		for _, entry := range c.out.Entries[len(c.sources):] {
			if len(tags) > maxTags || (len(tags) > 0 && utf8.RuneCountInString(entry.Text) != 1) {
				return e.errorf("a code point has at most %d tags, and a sequence has none", maxTags)
			}
			c.sources = append(c.sources, e)
			c.codePoints = append(c.codePoints, []rune(entry.Text)...)
			for _, tag := range tags {
				c.tagged[tag] = append(c.tagged[tag], []rune(entry.Text)...)
			}
		}
	}
	slices.Sort(c.codePoints)
	c.codePoints = slices.Compact(c.codePoints)
	return nil
}

// completeEntry adds an entry's context rule and its variants. Both refer to rules, so they can be
// read only after the rules.
func (c *compiler) completeEntry(entry *idn.Entry, source *element) (err error) {
	if entry.When, err = c.condition(source, "when"); err != nil {
		return err
	}
	if len(source.children) > idn.MaxVariants {
		return source.errorf("a code point has at most %d variants", idn.MaxVariants)
	}
	for _, e := range source.children {
		text, err := parseSequence(e.attribute("cp"))
		if err := cmp.Or(err, idn.CheckEntry(text)); err != nil {
			return e.errorf("%w", err)
		}
		when, errWhen := c.condition(e, "when")
		types, errType := c.variantTypes(e, "type")
		if err := cmp.Or(errWhen, errType); err != nil {
			return err
		}
		if slices.ContainsFunc(entry.Variants, func(v idn.Variant) bool { return v.Text == text && v.When == when }) {
			return e.errorf("the variant is there twice with the same context")
		}
		if !c.isSwitchedOff(when) {
			entry.Variants = append(entry.Variants, idn.Variant{Text: text, When: when, Type: types})
		}
	}
	return nil
}

// isSwitchedOff reports whether a condition matches only the empty label. ICANN's tables use such a
// condition to mark what is optional and not in use.
func (c *compiler) isSwitchedOff(when idn.Condition) bool {
	return when.Rule != 0 && !when.IsNegated && slices.EqualFunc(c.out.Nodes[when.Rule-1].Children, []idn.NodeKind{idn.NodeStart, idn.NodeEnd},
		func(child uint32, kind idn.NodeKind) bool { return c.out.Nodes[child].Kind == kind })
}

// condition reads an attribute that names a rule, or the negated form of that attribute, such as
// "not-when" for "when".
func (c *compiler) condition(e *element, attribute string) (idn.Condition, error) {
	given, err := e.oneOf(attribute, "not-"+attribute)
	if given == "" {
		return idn.Condition{}, err
	}
	node, err := c.namedRule(e, given)
	return idn.Condition{Rule: node + 1, IsNegated: given != attribute}, err
}

func (c *compiler) variantTypes(e *element, attribute string) (types idn.Types, err error) {
	for name := range strings.FieldsSeq(e.attribute(attribute)) {
		count := len(c.types)
		if c.types[name] == 0 {
			if count == idn.MaxVariantTypes {
				return 0, e.errorf("a table has at most %d types of variants", idn.MaxVariantTypes)
			}
			c.types[name] = 1 << count
		}
		types |= c.types[name]
	}
	return types, nil
}

func (c *compiler) readAction(e *element) error {
	triggers := []string{idn.Always: "", idn.AnyVariant: "any-variant", idn.AllVariants: "all-variants", idn.OnlyVariants: "only-variants"}
	trigger, errTrigger := e.oneOf(triggers...)
	types, errTypes := c.variantTypes(e, trigger)
	when, errWhen := c.condition(e, "match")
	if err := cmp.Or(errTrigger, errTypes, errWhen); err != nil {
		return err
	}
	if when.Rule != 0 && c.hasAnchor[when.Rule-1] {
		return e.errorf("a rule with <anchor> is for when and not-when only (RFC 7940 section 6.4)")
	}
	action := idn.Action{When: when, Trigger: idn.Trigger(slices.Index(triggers, trigger)), Types: types}
	switch disposition := e.attribute("disp"); disposition {
	case "valid", "allocatable", "activated":
		action.Allows = true
	case "invalid", "blocked":
	default:
		return e.errorf("the disposition %.40q is unknown: want invalid, blocked, allocatable, activated or valid", disposition)
	}
	c.out.Actions = append(c.out.Actions, action)
	return nil
}
