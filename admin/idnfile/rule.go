package idnfile

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"cadastre/registry/idn"
)

// readRules reads classes, rules and actions in their order. Each may refer only to earlier ones.
func (c *compiler) readRules(rules *element) (err error) {
	if rules.size() > idn.MaxNodes {
		return rules.errorf("a table has at most %d elements of rules", idn.MaxNodes)
	}
	for _, e := range rules.children {
		name := e.attribute("name")
		switch _, isRule := c.rules[name]; {
		case e.name == "action":
			err = c.readAction(e)
		case name == "" || isRule || c.classes[name] != nil:
			err = e.errorf("a rule or class within <rules> needs a name that no other has")
		case e.name == "rule":
			c.rules[name], err = c.node(e)
		default:
			c.classes[name], err = c.class(e)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *compiler) namedRule(e *element, attribute string) (uint32, error) {
	node, found := c.rules[e.attribute(attribute)]
	if !found {
		return 0, e.errorf("the rule %.80q is not defined, or only after the rule or action that uses it", e.attribute(attribute))
	}
	return node, nil
}

// node compiles a match operator into a node of the ruleset, and returns the node's index.
func (c *compiler) node(e *element) (index uint32, err error) {
	n := idn.Node{Name: e.attribute("name")}
	if n.Min, n.Max, err = parseCount(e); err != nil {
		return 0, err
	}
	switch e.name {
	case "any":
		n.Kind = idn.NodeAny
	case "start":
		n.Kind = idn.NodeStart
	case "end":
		n.Kind = idn.NodeEnd
	case "anchor":
		n.Kind = idn.NodeAnchor
	case "char":
		n.Children, err = c.literal(e)
	case "choice":
		n.Kind = idn.NodeChoice
		n.Children, err = c.operands(e)
	case "rule", "look-behind", "look-ahead":
		// look-behind and look-ahead compile like a plain rule, because the anchor between them
		// fixes where they match.
		n.Children, err = c.operands(e)
	default:
		n.Kind = idn.NodeClass
		n.Ranges, err = c.classRanges(e)
	}
	if index = c.add(n); err == nil && c.hasAnchor[index] && e.has("count") {
		err = e.errorf("what contains <anchor> cannot have a count (RFC 7940 section 6.3.3)")
	}
	return index, err
}

func (c *compiler) add(n idn.Node) uint32 {
	c.hasAnchor = append(c.hasAnchor, n.Kind == idn.NodeAnchor || slices.ContainsFunc(n.Children, func(child uint32) bool { return c.hasAnchor[child] }))
	c.out.Nodes = append(c.out.Nodes, n)
	return uint32(len(c.out.Nodes) - 1)
}

func (c *compiler) literal(e *element) (nodes []uint32, err error) {
	text, err := parseSequence(e.attribute("cp"))
	if err != nil {
		return nil, e.errorf("%w", err)
	}
	for _, r := range text {
		if len(c.out.Nodes) > idn.MaxNodes {
			return nil, e.errorf("a table has at most %d elements of rules", idn.MaxNodes)
		}
		nodes = append(nodes, c.add(idn.Node{Kind: idn.NodeClass, Min: 1, Max: 1, Ranges: []idn.Range{{First: r, Last: r}}}))
	}
	return nodes, nil
}

func (c *compiler) operands(e *element) (nodes []uint32, err error) {
	if e.has("by-ref") {
		if len(e.children) > 0 {
			return nil, e.errorf("a rule with by-ref has no content")
		}
		node, err := c.namedRule(e, "by-ref")
		if err != nil {
			return nil, err
		}
		return []uint32{node}, nil
	}
	var names []string
	for _, child := range e.children {
		node, err := c.node(child)
		if err != nil {
			return nil, err
		}
		nodes = append(nodes, node)
		names = append(names, child.name)
	}
	const context = "look-behind anchor look-ahead"
	isContext := slices.ContainsFunc(names, func(name string) bool { return isListed(context, name) })
	if isContext && (!slices.Contains(names, "anchor") || !isListed(context, strings.Join(names, " "))) {
		return nil, e.errorf("a rule of context is one <anchor>, with at most <look-behind> before and <look-ahead> after it (RFC 7940 section 6.4)")
	}
	return nodes, nil
}

// parseCount reads "n", "n+" or "n:m".
func parseCount(e *element) (least, most uint8, err error) {
	count := cmp.Or(e.attribute("count"), "1")
	from, to, isRange := strings.Cut(count, ":")
	isOpen := false
	if !isRange {
		from, isOpen = strings.CutSuffix(count, "+")
		to = from
	}
	low, errLow := strconv.ParseUint(from, 10, 32)
	high, errHigh := strconv.ParseUint(to, 10, 32)
	if errLow != nil || errHigh != nil || low > high {
		return 0, 0, e.errorf("the count %.20q is not of the form 2, 2+ or 2:5", count)
	}
	if isOpen {
		high = idn.Unbounded
	}
	return uint8(min(low, idn.Unbounded)), uint8(min(high, idn.Unbounded)), nil
}
