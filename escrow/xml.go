package escrow

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"encoding/xml"
	"net/netip"
	"strconv"
	"strings"
	"time"
)

// timeLayout leaves out the milliseconds where there are none.
const timeLayout = "2006-01-02T15:04:05.999Z"

// writer appends XML to b. A tag without a namespace prefix gets prefix, which is that of the
// object being written.
type writer struct {
	b      []byte
	prefix string
}

func (w *writer) name(tag string) {
	if !strings.Contains(tag, ":") {
		w.b = append(append(w.b, w.prefix...), ':')
	}
	w.b = append(w.b, tag...)
}

// open appends a start tag with attributes, given in pairs; empty ones are left out.
func (w *writer) open(tag string, attributes ...string) {
	w.start(tag, attributes)
	w.b = append(w.b, '>')
}

// empty appends an element without content.
func (w *writer) empty(tag string, attributes ...string) {
	w.start(tag, attributes)
	w.b = append(w.b, "/>"...)
}

func (w *writer) start(tag string, attributes []string) {
	w.b = append(w.b, '<')
	w.name(tag)
	for i := 0; i+1 < len(attributes); i += 2 {
		if attributes[i+1] == "" {
			continue
		}
		w.b = append(append(append(w.b, ' '), attributes[i]...), `="`...)
		w.text(attributes[i+1])
		w.b = append(w.b, '"')
	}
}

func (w *writer) close(tag string) {
	w.b = append(w.b, "</"...)
	w.name(tag)
	w.b = append(w.b, '>')
}

// leaf appends an element with text, which may be empty.
func (w *writer) leaf(tag, text string, attributes ...string) {
	w.open(tag, attributes...)
	w.text(text)
	w.close(tag)
}

// optional is like leaf, but appends nothing if the text is empty.
func (w *writer) optional(tag, text string, attributes ...string) {
	if text != "" {
		w.leaf(tag, text, attributes...)
	}
}

func (w *writer) number(tag string, v uint64) { w.leaf(tag, strconv.FormatUint(v, 10)) }

// time appends an instant, and nothing for the zero time.
func (w *writer) time(tag string, at time.Time) {
	if !at.IsZero() {
		w.leaf(tag, at.UTC().Format(timeLayout))
	}
}

func (w *writer) addresses(tag string, addresses []netip.Addr) {
	for _, addr := range addresses {
		version := "v6"
		if addr.Is4() {
			version = "v4"
		}
		w.leaf(tag, addr.String(), "ip", version)
	}
}

func (w *writer) hex(tag string, data []byte) { w.leaf(tag, strings.ToUpper(hex.EncodeToString(data))) }
func (w *writer) base64(tag string, data []byte) {
	w.leaf(tag, base64.StdEncoding.EncodeToString(data))
}

// text appends character data.
func (w *writer) text(s string) {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c > '~' || c == '&' || c == '<' || c == '>' || c == '"' || c == '\'' {
			escaped := bytes.NewBuffer(w.b)
			_ = xml.EscapeText(escaped, []byte(s)) // a buffer never fails
			w.b = escaped.Bytes()
			return
		}
	}
	w.b = append(w.b, s...)
}
