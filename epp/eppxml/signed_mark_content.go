package eppxml

import (
	"slices"
	"strings"
	"time"
)

// keepSource stores the source text of the signedMark element that has just ended. The text is
// needed because a signature covers prefixes and white space, which the tree does not keep.
// Namespace declarations from enclosing elements are added to the start tag, which does not change
// the element's exclusive canonical form.
func (s *scanner) keepSource(top openTag) {
	text := s.in[s.tree.nodes[top.node].offset:s.pos]
	source := []byte("<" + top.qname)
	declared := []string{}
	for i, b := range slices.Backward(s.bindings) {
		switch {
		case slices.Contains(declared, b.prefix):
		case i >= int(top.bindings): // the element declares this prefix itself
		case b.prefix == "":
			source = appendAttr(source, "xmlns", b.ns)
		case strings.Contains(text, b.prefix+":"):
			source = appendAttr(source, "xmlns:"+b.prefix, b.ns)
		}
		declared = append(declared, b.prefix)
	}
	if !slices.Contains(declared, "") {
		source = appendAttr(source, "xmlns", "")
	}
	s.tree.setSource(top.node, string(source)+text[len("<")+len(top.qname):])
}

// isOutermostSignedMark reports whether the element that has just ended is a signedMark whose
// source is to be kept. A signedMark inside another is left out, so that all sources together stay
// about as small as the frame.
func (s *scanner) isOutermostSignedMark(top openTag) bool {
	isSignedMark := func(tag openTag) bool {
		nd := &s.tree.nodes[tag.node]
		return nd.name == "signedMark" && nd.ns == NSSignedMark
	}
	return isSignedMark(top) && len(s.tree.sources) < maxSources && !slices.ContainsFunc(s.open, isSignedMark)
}

// maxSources limits the number of signed marks in a frame whose source is kept, since each source
// repeats the namespace declarations around it. No more real signed marks than this fit into a
// frame.
const maxSources = 10

func (t *tree) setSource(n int32, source string) {
	if t.sources == nil {
		t.sources = map[int32]string{}
	}
	t.sources[n] = source
}

// CheckSignedMark checks that an element is a <smd:signedMark> that conforms to its schema.
func CheckSignedMark(e *Element) error {
	if err := decodeElement(e, func(d *decoder, n int32) { d.signedMark(d.rootOf(n, NSSignedMark, "signedMark")) }); err != nil {
		return err
	}
	return nil
}

// SignedMarkContent is what the signature of a mark covers.
type SignedMarkContent struct {
	ID                  string
	NotBefore, NotAfter time.Time
	// Mark is the <mark:mark> element.
	Mark []byte
}

// ReadSignedMark parses a <smd:signedMark> whose signature element has been removed, which is the
// form that verification returns.
func ReadSignedMark(verified []byte) (*SignedMarkContent, error) {
	e, err := ParseElement(verified)
	if err != nil {
		return nil, err
	}
	out := &SignedMarkContent{}
	failure := decodeElement(&e, func(d *decoder, n int32) {
		c := d.sequenceOnly(d.rootOf(n, NSSignedMark, "signedMark"))
		out.ID = d.token(c.expect("id"), 1, noMax)
		c.expect("issuerInfo")
		out.NotBefore = d.dateTime(c.expect("notBefore"))
		out.NotAfter = d.dateTime(c.expect("notAfter"))
		markNode := c.expectOf(NSMark, "mark")
		if d.err == nil {
			mark := d.t.element(markNode)
			out.Mark = AppendElement(nil, &mark, "")
		}
		c.end()
	})
	if failure != nil {
		return nil, failure
	}
	return out, nil
}

// MarkRight is one of the rights that a mark consists of, without the data of persons.
type MarkRight struct {
	// Kind is trademark, treatyOrStatute or court.
	Kind, Name string
	// Number is the registration or reference number. Country is the country in which the right
	// holds, if it is limited to one.
	Number, Country  string
	GoodsAndServices string
	// Organisations are the organisations of the right's holders.
	Organisations []string
	// Labels are in lower case.
	Labels []string
}

// DescribeMark returns the rights in a <mark:mark> element, none if it cannot be read.
func DescribeMark(mark []byte) (rights []MarkRight) {
	root, _ := ParseElement(mark) // after an error, root has no children
	for i := range root.Children {
		right := MarkRight{Kind: root.Children[i].Name}
		for _, e := range root.Children[i].Children {
			text := collapse(e.Text)
			switch e.Name {
			case "markName":
				right.Name = text
			case "regNum", "refNum":
				right.Number = text
			case "jurisdiction", "cc":
				right.Country = text
			case "goodsAndServices":
				right.GoodsAndServices = text
			case "label":
				right.Labels = append(right.Labels, strings.ToLower(text))
			case "holder":
				if org := e.Child("org"); org != nil {
					right.Organisations = append(right.Organisations, collapse(org.Text))
				}
			}
		}
		rights = append(rights, right)
	}
	return rights
}
