package escrow

import (
	"bufio"
	"encoding/xml"
	"io"
	"iter"
	"maps"
	"strings"

	"cadastre/internal/xmlbound"
)

const (
	// These limit the size of one object of a deposit, which is read into memory whole. They are
	// far above the size of any real object.
	maxObjectElements = 100_000
	maxObjectDepth    = 16
	maxObjectBytes    = 16 << 20
	// objectLevel is the depth of an object itself, within <deposit> and <contents>.
	objectLevel = 3
	// spareObjectBytes are allowed beyond maxObjectBytes, because deposits with them have been accepted.
	spareObjectBytes = 2 * bufferBytes
)

func newDepositReader(content io.Reader) *xmlbound.Reader {
	limits := xmlbound.Limits{Depth: objectLevel + maxObjectDepth, PieceElements: maxObjectElements, PieceBytes: maxObjectBytes + spareObjectBytes}
	return xmlbound.NewReader(bufio.NewReaderSize(content, bufferBytes), limits, nil)
}

// element is an XML element with its attributes, text and children.
type element struct {
	space, name, text string
	attributes        []xml.Attr
	children          []*element
	// hasText is true even if the text is only white space, which a line of an address may be.
	hasText bool
}

func attribute(start xml.StartElement, name string) string {
	return (&element{attributes: start.Attr}).attribute(name)
}

func (e *element) attribute(name string) string {
	for _, a := range e.attributes {
		if a.Name.Local == name && a.Name.Space == "" {
			return a.Value
		}
	}
	return ""
}

// all returns the children of the name.
func (e *element) all(name string) (found []*element) {
	for _, child := range e.children {
		if child.name == name {
			found = append(found, child)
		}
	}
	return found
}

// within returns the children of all children with the given name.
func (e *element) within(name string) (found []*element) {
	for _, list := range e.all(name) {
		found = append(found, list.children...)
	}
	return found
}

// one returns the text of the first child of the name, "" if there is none.
func (e *element) one(name string) string {
	for _, child := range e.children {
		if child.name == name {
			return child.text
		}
	}
	return ""
}

// element reads the rest of an element that has begun.
func (v *verifier) element(start xml.StartElement) (*element, error) {
	v.d.JoinElement()
	e := &element{space: start.Name.Space, name: start.Name.Local, attributes: start.Attr}
	var text strings.Builder
	for {
		token, err := v.d.Token()
		if err != nil {
			return nil, err
		}
		switch token := token.(type) {
		case xml.StartElement:
			child, err := v.element(token)
			if err != nil {
				return nil, err
			}
			e.children = append(e.children, child)
		case xml.CharData:
			text.Write(token)
		case xml.EndElement:
			e.text, e.hasText = strings.Trim(text.String(), " \t\r\n"), text.Len() > 0
			return e, nil
		}
	}
}

func keysOf(m map[string]uint64) iter.Seq[string] { return maps.Keys(m) }
