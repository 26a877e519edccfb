package idnfile

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"cadastre/internal/xmlbound"
	"cadastre/registry/idn"
)

const (
	namespace = "urn:ietf:params:xml:ns:lgr-1.0"
	// maxElements is six times as many as ICANN's Chinese table has.
	maxElements = 300_000
	// maxNesting leaves room for <lgr> and <rules> around the deepest rule.
	maxNesting = idn.MaxDepth + 2
)

// element is an element of the file.
type element struct {
	name       string
	line       int
	attributes []xml.Attr
	children   []*element
	text       []byte
	shape      shape
}

// shape is what RFC 7940 allows an element to have. The attributes and children are lists of names,
// separated by spaces. Every element may also have the attributes comment and ref.
type shape struct {
	attributes, children string
	hasText              bool
}

const (
	classElements = "class union complement intersection difference symmetric-difference"
	matchElements = classElements + " rule char any choice start end"
)

func shapeOf(parent, name string) shape {
	// Only an element that is declared has a name, and only an element that is matched has a count.
	declared := "count"
	switch {
	case parent == "rules":
		declared = "name"
	case isListed(classElements, parent):
		declared = ""
	}
	switch name {
	case "lgr":
		return shape{children: "meta data rules"}
	case "meta":
		return shape{children: "version date language scope description validity-start validity-end unicode-version references"}
	case "references":
		return shape{children: "reference"}
	case "data":
		return shape{children: "char range"}
	case "char":
		if parent != "data" {
			return shape{attributes: "cp count"}
		}
		return shape{attributes: "cp when not-when tag", children: "var"}
	case "range":
		return shape{attributes: "first-cp last-cp when not-when tag"}
	case "var":
		return shape{attributes: "cp type when not-when"}
	case "rules":
		return shape{children: classElements + " rule action"}
	case "action":
		return shape{attributes: "disp match not-match any-variant all-variants only-variants"}
	case "class":
		return shape{attributes: declared + " by-ref from-tag property", hasText: true}
	case "union", "complement", "intersection", "difference", "symmetric-difference":
		return shape{attributes: declared, children: classElements}
	case "rule":
		return shape{attributes: declared + " by-ref", children: matchElements + " anchor look-behind look-ahead"}
	case "choice":
		return shape{attributes: "count", children: matchElements}
	case "look-behind", "look-ahead":
		return shape{children: matchElements}
	case "any":
		return shape{attributes: "count"}
	case "start", "end", "anchor":
		return shape{}
	default: // the parts of <meta>
		return shape{attributes: "type id", hasText: true}
	}
}

func isListed(list, name string) bool { return strings.Contains(" "+list+" ", " "+name+" ") }

// parseElements parses the file and returns its element <lgr>. It refuses everything that RFC 7940
// does not allow.
func parseElements(text []byte) (*element, error) {
	document := &element{shape: shape{children: "lgr"}}
	open := []*element{document}
	tokens := xmlbound.NewReader(bytes.NewReader(text), xmlbound.Limits{Depth: maxNesting, PieceElements: maxElements}, nil)
	for len(document.children) <= 1 {
		token, err := tokens.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		line := tokens.Line()
		if err != nil {
			return nil, explainXML(err, line)
		}
		parent := open[len(open)-1]
		switch token := token.(type) {
		case xml.StartElement:
			tokens.JoinElement()
			e, err := parent.add(token, line)
			if err != nil {
				return nil, err
			}
			open = append(open, e)
		case xml.EndElement:
			open = open[:len(open)-1]
		case xml.CharData:
			if parent.shape.hasText {
				parent.text = append(parent.text, token...)
			} else if stray := bytes.TrimSpace(token); len(stray) > 0 {
				return nil, fmt.Errorf("line %d: RFC 7940 has no place for the text %.40q", line, stray)
			}
		case xml.Directive:
			return nil, fmt.Errorf("line %d: a table has no document type declaration", line)
		}
	}
	if len(document.children) != 1 {
		return nil, errors.New("the file must have one element <lgr> (RFC 7940 section 4)")
	}
	return document.children[0], nil
}

func explainXML(err error, line int) error {
	switch limit, isLimit := errors.AsType[*xmlbound.LimitError](err); {
	case !isLimit:
		return fmt.Errorf("the file is not well-formed XML in UTF-8: %w", err)
	case limit.Of == xmlbound.Depth:
		return fmt.Errorf("line %d: rules are nested more than %d deep", line, idn.MaxDepth)
	default:
		return fmt.Errorf("line %d: a table has at most %d elements", line, maxElements)
	}
}

func (e *element) add(start xml.StartElement, line int) (*element, error) {
	child := &element{name: start.Name.Local, line: line, shape: shapeOf(e.name, start.Name.Local)}
	switch {
	case start.Name.Space != namespace:
		return nil, child.errorf("the element is not in the namespace %s", namespace)
	case !isListed(e.shape.children, child.name), e.name == "lgr" && e.child(child.name).line != 0:
		return nil, child.errorf("RFC 7940 has no such element in this place")
	}
	for _, a := range start.Attr {
		switch name := a.Name.Local; {
		case a.Name.Space == "xmlns" || isListed("xmlns comment ref", name):
		case a.Name.Space != "" || !isListed(child.shape.attributes, name) || child.has(name):
			return nil, child.errorf("RFC 7940 has no attribute %.40s in this place", name)
		case name != "cp" && strings.TrimSpace(a.Value) == "":
			return nil, child.errorf("the attribute %s is empty", name)
		default:
			child.attributes = append(child.attributes, a)
		}
	}
	if isListed(child.shape.attributes, "cp") && !child.has("cp") {
		return nil, child.errorf("the attribute cp is missing")
	}
	e.children = append(e.children, child)
	return child, nil
}

func (e *element) errorf(format string, args ...any) error {
	return fmt.Errorf("line %d, <%.40s>: %w", e.line, e.name, fmt.Errorf(format, args...))
}

func (e *element) has(name string) bool {
	return slices.ContainsFunc(e.attributes, func(a xml.Attr) bool { return a.Name.Local == name })
}

func (e *element) attribute(name string) string {
	for _, a := range e.attributes {
		if a.Name.Local == name {
			return strings.TrimSpace(a.Value)
		}
	}
	return ""
}

// oneOf returns which of the named attributes the element has, or "" if it has none. It is an error
// to have more than one.
func (e *element) oneOf(names ...string) (found string, err error) {
	for _, name := range names {
		if e.has(name) {
			if found != "" {
				return "", e.errorf("the attributes %s and %s exclude each other", found, name)
			}
			found = name
		}
	}
	return found, nil
}

// child returns the first child of the name, or an empty element.
func (e *element) child(name string) *element {
	for _, child := range e.children {
		if child.name == name {
			return child
		}
	}
	return &element{}
}

func (e *element) content() string { return strings.Join(strings.Fields(string(e.text)), " ") }

// size counts the descendants of the element.
func (e *element) size() (count int) {
	for _, child := range e.children {
		count += 1 + child.size()
	}
	return count
}
