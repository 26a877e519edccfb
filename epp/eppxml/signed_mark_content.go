package eppxml

import (
	"slices"
	"strings"
	"time"
)

// keepSource notes the text of the signedMark that ends here. A signature covers prefixes and white
// space, which the tree does not keep. Declarations from outside are added to its start tag, which
// changes nothing of its exclusive canonical form.
func (s *scanner) keepSource(top openTag) {
	text := s.in[s.tree.nodes[top.node].offset:s.pos]
	source := []byte("<" + top.qname)
	declared := []string{}
	for i, b := range slices.Backward(s.bindings) {
		switch {
		case slices.Contains(declared, b.prefix):
		case i >= int(top.bindings): // the element's own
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

// isOutermostSignedMark reports whether the element that ends is one whose source is kept. Leaving
// out those within others keeps all sources together about as small as the frame.
func (s *scanner) isOutermostSignedMark(top openTag) bool {
	isSignedMark := func(tag openTag) bool {
		nd := &s.tree.nodes[tag.node]
		return nd.name == "signedMark" && nd.ns == NSSignedMark
	}
	return isSignedMark(top) && len(s.tree.sources) < maxSources && !slices.ContainsFunc(s.open, isSignedMark)
}

// maxSources bounds the signed marks of a frame whose source is kept, since each repeats the
// declarations around it. No more real ones fit into a frame.
const maxSources = 10

func (t *tree) setSource(n int32, source string) {
	if t.sources == nil {
		t.sources = map[int32]string{}
	}
	t.sources[n] = source
}

// CheckSignedMark checks that an element is <smd:signedMark> as its schema has it.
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

// ReadSignedMark reads <smd:signedMark> without its signature, as a verifier leaves it.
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
	// Number is that of the registration or the reference, and Country where it holds, if in one.
	Number, Country  string
	GoodsAndServices string
	// Organisations are those of its holders.
	Organisations []string
	// Labels are in lower case.
	Labels []string
}

// DescribeMark returns the rights in a <mark:mark> element, none if it cannot be read.
func DescribeMark(mark []byte) (rights []MarkRight) {
	root, _ := ParseElement(mark) // without children then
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
