package eppxml

import "strconv"

// Element is a generic, already bounded XML element: a child of <extension>, the content of an authInfo <ext>, or response
// data. It holds no reference to the frame's tree.
type Element struct {
	NS, Name string
	Attrs    []Attr
	// Text is the character data of the element itself, with references resolved; white space around child elements is
	// left out, except within a restore report.
	Text     string
	Children []Element
	// TextAfter is how many bytes at the end of the parent's Text come after this element. It keeps
	// the order of mixed content.
	TextAfter int
	// Offset is the byte of the start tag in the frame.
	Offset int
	// Source is the text of a <smd:signedMark> as it came, which its signature covers. Such an element
	// is written as this text. It is empty for all others.
	Source string
}

// Attr is an attribute of an Element. NS is empty for an attribute without a prefix.
type Attr struct {
	NS, Name, Value string
}

// Attr returns the value of the attribute without a namespace called name.
func (e *Element) Attr(name string) (string, bool) {
	for _, a := range e.Attrs {
		if a.NS == "" && a.Name == name {
			return a.Value, true
		}
	}
	return "", false
}

// Child returns the first child called name in the namespace of e, or nil.
func (e *Element) Child(name string) *Element {
	for i := range e.Children {
		if c := &e.Children[i]; c.Name == name && c.NS == e.NS {
			return c
		}
	}
	return nil
}

// cutTextBefore removes from the rest of the parent's text what comes before e, and returns it.
func (e *Element) cutTextBefore(rest *string) string {
	at := len(*rest) - min(max(e.TextAfter, 0), len(*rest))
	before := (*rest)[:at]
	*rest = (*rest)[at:]
	return before
}

// element copies node n and what is below it into generic form. MaxDepth bounds the recursion.
func (t *tree) element(n int32) Element {
	nd := &t.nodes[n]
	e := Element{NS: nd.ns, Name: nd.name, Offset: int(nd.offset), Source: t.sources[n]}
	if nd.solidText || nd.mixed || nd.first == noNode {
		e.Text = nd.text
	}
	if nd.attrsEnd > nd.attrs {
		e.Attrs = make([]Attr, 0, nd.attrsEnd-nd.attrs)
		for _, a := range t.attrs[nd.attrs:nd.attrsEnd] {
			e.Attrs = append(e.Attrs, Attr{NS: a.ns, Name: a.name, Value: a.value})
		}
	}
	e.Children = t.elements(n)
	for i, c := 0, nd.first; e.Text != "" && c != noNode; i, c = i+1, t.nodes[c].next {
		e.Children[i].TextAfter = len(e.Text) - int(t.nodes[c].textBefore)
	}
	return e
}

// elements copies the children of node n.
func (t *tree) elements(n int32) []Element {
	count := 0
	for c := t.nodes[n].first; c != noNode; c = t.nodes[c].next {
		count++
	}
	if count == 0 {
		return nil
	}
	out := make([]Element, 0, count)
	for c := t.nodes[n].first; c != noNode; c = t.nodes[c].next {
		out = append(out, t.element(c))
	}
	return out
}

// addElement is the inverse of element: it lets the schema cursors of this package read a generic element.
func (t *tree) addElement(parent int32, e *Element) int32 {
	n := t.add(parent, e.Offset)
	if e.Source != "" {
		t.setSource(n, e.Source)
	}
	nd := &t.nodes[n]
	nd.ns, nd.name = intern(e.NS), e.Name
	nd.attrs = int32(len(t.attrs))
	for _, a := range e.Attrs {
		t.attrs = append(t.attrs, attr{ns: a.NS, name: a.Name, value: a.Value})
	}
	nd.attrsEnd = int32(len(t.attrs))
	text := e.Text
	for i := range e.Children {
		t.addText(n, e.Children[i].cutTextBefore(&text))
		t.addElement(n, &e.Children[i])
	}
	t.addText(n, text)
	t.closeNode(n)
	return n
}

// decodeElement runs a decoding function over a generic element. Extension codecs use it, so that they read their
// elements with the same cursors as the core commands.
func decodeElement(e *Element, decode func(d *decoder, n int32)) *Error {
	d := &decoder{t: &tree{}}
	decode(d, d.t.addElement(noNode, e))
	return d.err
}

// AppendElement appends a generic element with the namespace declarations that it needs. scope is the default namespace
// at that point. An element or attribute whose name is not a legal XML name is left out.
func AppendElement(dst []byte, e *Element, scope string) []byte {
	if e.Source != "" {
		return append(dst, e.Source...)
	}
	if !isNCName(e.Name) {
		return dst
	}
	dst = append(append(dst, '<'), e.Name...)
	if e.NS != scope {
		dst = appendAttr(dst, "xmlns", e.NS)
	}
	for i, a := range e.Attrs {
		switch {
		case !isNCName(a.Name):
		case a.NS == "":
			dst = appendAttr(dst, a.Name, a.Value)
		case a.NS == nsXML:
			dst = appendAttr(dst, "xml:"+a.Name, a.Value)
		default:
			prefix := "a" + strconv.Itoa(i)
			dst = appendAttr(dst, "xmlns:"+prefix, a.NS)
			dst = appendAttr(dst, prefix+":"+a.Name, a.Value)
		}
	}
	if e.Text == "" && len(e.Children) == 0 {
		return append(dst, "/>"...)
	}
	dst = append(dst, '>')
	text := e.Text
	for i := range e.Children {
		dst = appendText(dst, e.Children[i].cutTextBefore(&text))
		dst = AppendElement(dst, &e.Children[i], e.NS)
	}
	dst = appendText(dst, text)
	return append(append(append(dst, "</"...), e.Name...), '>')
}
