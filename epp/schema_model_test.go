package epp

import (
	"encoding/xml"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cadastre/epp/eppxml"
)

// schemaName is the name of an element or a type.
type schemaName struct{ ns, local string }

// schemaNode is an element of a schema document, with the attributes that have no prefix.
type schemaNode struct {
	kind     string
	attrs    map[string]string
	kids     []*schemaNode
	document *schemaDocument
}

type schemaDocument struct {
	target   string
	prefixes map[string]string
}

// schemaSet is what the schemas of EPP declare. It knows as much of XML Schema as they use.
type schemaSet struct {
	elements, types map[schemaName]*schemaNode
	// substitutes are the elements that can stand for an abstract one.
	substitutes map[schemaName][]schemaName
}

const nsSchema = "http://www.w3.org/2001/XMLSchema"

// schemaFolder returns where the schemas are; the test is skipped without them.
func schemaFolder(t *testing.T) string {
	t.Helper()
	dir := os.Getenv("CADASTRE_XSD")
	if dir == "" {
		dir = filepath.Join("..", "..", "shared", "xsd")
	}
	if _, err := os.Stat(filepath.Join(dir, "all.xsd")); err != nil {
		t.Skip("SKIPPED: this checkout lacks the EPP schemas (../shared/xsd, or CADASTRE_XSD)")
	}
	return withOwnSchema(t, dir)
}

// withOwnSchema returns a copy of the folder whose all.xsd also imports the registrant extension.
func withOwnSchema(t *testing.T, dir string) string {
	t.Helper()
	const own = "registrant-1.0.xsd"
	paths, err := filepath.Glob(filepath.Join(dir, "*.xsd"))
	if err != nil {
		t.Fatal(err)
	}
	copies := t.TempDir()
	for _, path := range append(paths, filepath.Join("..", "docs", "schemas", own)) {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		text := string(data)
		if filepath.Base(path) == "all.xsd" {
			text = strings.Replace(text, "</schema>", `<import namespace="`+eppxml.NSRegistrant+`" schemaLocation="`+own+`"/></schema>`, 1)
		}
		if err := os.WriteFile(filepath.Join(copies, filepath.Base(path)), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return copies
}

func readSchemas(t *testing.T) *schemaSet {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(schemaFolder(t), "*.xsd"))
	if err != nil {
		t.Fatal(err)
	}
	s := &schemaSet{elements: map[schemaName]*schemaNode{}, types: map[schemaName]*schemaNode{}, substitutes: map[schemaName][]schemaName{}}
	for _, path := range paths {
		root := readSchema(t, path)
		for _, n := range root.kids {
			name := schemaName{root.document.target, n.attrs["name"]}
			switch n.kind {
			case "element":
				s.elements[name] = n
				if of := n.attrs["substitutionGroup"]; of != "" {
					s.substitutes[root.document.resolve(of)] = append(s.substitutes[root.document.resolve(of)], name)
				}
			case "complexType", "simpleType":
				s.types[name] = n
			}
		}
	}
	return s
}

func readSchema(t *testing.T, path string) *schemaNode {
	t.Helper()
	f, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	decoder := xml.NewDecoder(f)
	top := &schemaNode{}
	open := []*schemaNode{top}
	document := &schemaDocument{prefixes: map[string]string{}}
	for {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			return top.kids[0]
		}
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		switch e := token.(type) {
		case xml.StartElement:
			n := &schemaNode{kind: e.Name.Local, attrs: map[string]string{}, document: document}
			for _, a := range e.Attr {
				switch {
				case a.Name.Space == "xmlns":
					document.prefixes[a.Name.Local] = a.Value
				case a.Name.Local == "xmlns":
					document.prefixes[""] = a.Value
				case a.Name.Local == "targetNamespace":
					document.target = a.Value
				default:
					n.attrs[a.Name.Local] = a.Value
				}
			}
			parent := open[len(open)-1]
			parent.kids, open = append(parent.kids, n), append(open, n)
		case xml.EndElement:
			open = open[:len(open)-1]
		}
	}
}

func (d *schemaDocument) resolve(name string) schemaName {
	prefix, local, found := strings.Cut(name, ":")
	if !found {
		prefix, local = "", name
	}
	return schemaName{d.prefixes[prefix], local}
}

// contentRule is what an element may hold.
type contentRule struct {
	attributes []attributeRule
	model      *modelPart // child elements, nil for none
	text       *textRule  // a simple value, nil for none
	open       bool       // no type is declared, or text between elements is: anything goes
	distinct   string     // an attribute whose values differ among the child elements
}

type attributeRule struct {
	name     string
	text     *textRule
	required bool
}

// modelPart is a part of a content model: a sequence, a choice, an element or any element.
type modelPart struct {
	kind     string
	min, max int // of a part without bound max is unbounded
	parts    []*modelPart
	name     schemaName
	declared *schemaNode
}

const unbounded = 1 << 20

func (s *schemaSet) contentOf(element *schemaNode) contentRule {
	if name := element.attrs["type"]; name != "" {
		rule := s.contentOfType(element.document.resolve(name))
		for _, k := range element.kids {
			if k.kind == "unique" {
				rule.distinct = strings.TrimPrefix(k.kids[1].attrs["xpath"], "@")
			}
		}
		return rule
	}
	for _, k := range element.kids {
		switch k.kind {
		case "complexType":
			return s.complexContent(k)
		case "simpleType":
			return contentRule{text: s.simpleType(k)}
		}
	}
	return contentRule{open: true}
}

func (s *schemaSet) contentOfType(name schemaName) contentRule {
	if name.ns == nsSchema {
		if name.local == "anyType" {
			return contentRule{}
		}
		return contentRule{text: &textRule{base: name.local}}
	}
	if n := s.types[name]; n.kind == "complexType" {
		return s.complexContent(n)
	}
	return contentRule{text: s.simpleType(s.types[name])}
}

// complexContent reads a complex type, or the extension or restriction in one.
func (s *schemaSet) complexContent(n *schemaNode) contentRule {
	var rule contentRule
	if base := n.attrs["base"]; base != "" {
		rule = s.contentOfType(n.document.resolve(base))
		rule.attributes = slices.Clone(rule.attributes)
	}
	for _, k := range n.kids {
		switch k.kind {
		case "sequence", "choice":
			own := s.part(k)
			if rule.model != nil {
				own = &modelPart{kind: "sequence", min: 1, max: 1, parts: []*modelPart{rule.model, own}}
			}
			rule.model = own
		case "attribute":
			text := &textRule{base: "string"}
			if k.attrs["type"] != "" || len(k.kids) > 0 {
				text = s.contentOf(k).text
			}
			rule.attributes = append(rule.attributes, attributeRule{name: k.attrs["name"], text: text, required: k.attrs["use"] == "required"})
		case "simpleContent", "complexContent":
			rule = s.complexContent(k.kids[0])
			rule.open = k.attrs["mixed"] == "true"
		}
	}
	rule.open = rule.open || n.attrs["mixed"] == "true"
	return rule
}

func (s *schemaSet) part(n *schemaNode) *modelPart {
	p := &modelPart{kind: n.kind, min: occurs(n.attrs["minOccurs"]), max: occurs(n.attrs["maxOccurs"])}
	switch {
	case n.attrs["ref"] != "":
		p.name = n.document.resolve(n.attrs["ref"])
		p.declared = s.elements[p.name]
		if members := s.substitutes[p.name]; len(members) > 0 {
			p.kind = "choice"
			for _, m := range members {
				p.parts = append(p.parts, &modelPart{kind: "element", min: 1, max: 1, name: m, declared: s.elements[m]})
			}
		}
	case n.kind == "element":
		p.name, p.declared = schemaName{n.document.target, n.attrs["name"]}, n
	default:
		for _, k := range n.kids {
			p.parts = append(p.parts, s.part(k))
		}
	}
	return p
}

func occurs(value string) int {
	switch n, err := strconv.Atoi(value); {
	case value == "":
		return 1
	case err != nil:
		return unbounded
	default:
		return n
	}
}

// ends returns how many of the names the part can take from the one at from on; a wildcard takes any.
func (p *modelPart) ends(names []schemaName, from int) []int {
	reached, frontier := []int{}, []int{from}
	for round := 0; round < p.max && len(frontier) > 0; round++ {
		if round >= p.min {
			reached = append(reached, frontier...)
		}
		var next []int
		for _, at := range frontier {
			for _, end := range p.endsOnce(names, at) {
				if !slices.Contains(next, end) && (end > at || round < p.min) {
					next = append(next, end)
				}
			}
		}
		frontier = next
		if round+1 == p.max {
			reached = append(reached, frontier...)
		}
	}
	slices.Sort(reached)
	return slices.Compact(reached)
}

func (p *modelPart) endsOnce(names []schemaName, from int) []int {
	switch p.kind {
	case "element", "any":
		if from < len(names) && (p.kind == "any" || names[from] == p.name) {
			return []int{from + 1}
		}
		return nil
	case "choice":
		var out []int
		for _, part := range p.parts {
			out = append(out, part.ends(names, from)...)
		}
		return out
	default:
		at := []int{from}
		for _, part := range p.parts {
			var next []int
			for _, a := range at {
				next = append(next, part.ends(names, a)...)
			}
			slices.Sort(next)
			at = slices.Compact(next)
		}
		return at
	}
}

// allows says whether elements of these names, in this order, fit the model.
func (r *contentRule) allows(names []schemaName) bool {
	if r.model == nil {
		return len(names) == 0
	}
	return slices.Contains(r.model.ends(names, 0), len(names))
}
