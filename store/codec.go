package store

import (
	"encoding/binary"
	"errors"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
)

// Rows are encoded in the protobuf wire format by hand: no reflection, zero values take no
// room. Field numbers are on disk and append-only.

// encoder appends fields; zero values are left out.
type encoder struct{ b []byte }

func (e *encoder) str(num protowire.Number, s string) {
	if s != "" {
		e.b = protowire.AppendString(protowire.AppendTag(e.b, num, protowire.BytesType), s)
	}
}

func (e *encoder) bytes(num protowire.Number, v []byte) {
	if len(v) > 0 {
		e.elem(num, v)
	}
}

// elem appends an element of a repeated field, also when it is empty.
func (e *encoder) elem(num protowire.Number, v []byte) {
	e.b = protowire.AppendBytes(protowire.AppendTag(e.b, num, protowire.BytesType), v)
}

func (e *encoder) uint(num protowire.Number, v uint64) {
	if v != 0 {
		e.b = protowire.AppendVarint(protowire.AppendTag(e.b, num, protowire.VarintType), v)
	}
}

func (e *encoder) int(num protowire.Number, v int64) { e.uint(num, protowire.EncodeZigZag(v)) }

func (e *encoder) bool(num protowire.Number, v bool) {
	if v {
		e.uint(num, 1)
	}
}

// time keeps milliseconds; the zero time is left out.
func (e *encoder) time(num protowire.Number, t time.Time) {
	if !t.IsZero() {
		e.b = protowire.AppendVarint(protowire.AppendTag(e.b, num, protowire.VarintType), protowire.EncodeZigZag(t.UnixMilli()))
	}
}

// begin starts a nested message. Its content is written in place, behind one octet for its length, and moved if that takes
// more.
func (e *encoder) begin(num protowire.Number) (start int) {
	e.b = append(protowire.AppendTag(e.b, num, protowire.BytesType), 0)
	return len(e.b)
}

// end ends the nested message that began at start.
func (e *encoder) end(start int) {
	length := len(e.b) - start
	octets := protowire.SizeVarint(uint64(length))
	if octets > 1 {
		var room [binary.MaxVarintLen64]byte
		e.b = append(e.b, room[:octets-1]...)
		copy(e.b[start+octets-1:], e.b[start:start+length])
	}
	binary.PutUvarint(e.b[start-1:start-1+octets], uint64(length))
}

// usualRowOctets has room for the rows of most domains and hosts.
const usualRowOctets = 256

// decoder walks over the fields of a row. A malformed row makes next return false and err
// non-nil.
type decoder struct {
	b []byte
	// text is the row as a string that ends where b ends: the strings of the row are parts of it. ""
	// where each is made by itself.
	text string
	num  protowire.Number
	raw  []byte // of a bytes field
	val  uint64 // of a varint field
	err  error
}

// errRow is returned when a row breaks the wire format or holds a field of a later version.
var errRow = errors.New("not a row of this version")

// firstLongVarint is the least number that takes more than one octet.
const firstLongVarint = 0x80

// next reads a field. Most tags and lengths are one octet, and reading those here saves two
// calls for each field.
func (d *decoder) next() bool {
	b := d.b
	if d.err != nil || len(b) == 0 {
		return false
	}
	tag, tagOctets := uint64(b[0]), 1
	if tag >= firstLongVarint {
		tag, tagOctets = protowire.ConsumeVarint(b)
	}
	num, typ := protowire.DecodeTag(tag)
	if tagOctets < 0 || tagOctets == len(b) || num < protowire.MinValidNumber {
		d.err = errRow
		return false
	}
	b = b[tagOctets:]
	v, octets := uint64(b[0]), 1 // the value of a number, or the length of bytes
	if v >= firstLongVarint {
		v, octets = protowire.ConsumeVarint(b)
	}
	switch {
	case octets > 0 && typ == protowire.VarintType:
		d.val = v
	case octets > 0 && typ == protowire.BytesType && v <= uint64(len(b)-octets):
		d.raw = b[octets : octets+int(v)]
		octets += int(v)
	default:
		d.err = errRow
		return false
	}
	d.b, d.num = b[octets:], num
	return true
}

// countFields returns how often the row has the field, so that a list can be made at its size.
func countFields(row []byte, num protowire.Number) (count int) {
	for d := (decoder{b: row}); d.next(); {
		if d.num == num {
			count++
		}
	}
	return count
}

// decoderOfText is for rows that are mostly strings and are kept or dropped as a whole.
func decoderOfText(row []byte) decoder { return decoder{b: row, text: string(row)} }

func (d *decoder) str() string {
	if d.text == "" {
		return string(d.raw)
	}
	end := len(d.text) - len(d.b)
	return d.text[end-len(d.raw) : end]
}

func (d *decoder) bytes() []byte   { return append([]byte(nil), d.raw...) }
func (d *decoder) int() int64      { return protowire.DecodeZigZag(d.val) }
func (d *decoder) time() time.Time { return time.UnixMilli(d.int()).UTC() }
func (d *decoder) bool() bool      { return d.val != 0 }
func (d *decoder) unknown()        { d.err = errRow }

// decodeRow runs fn over value and panics with a *Fault if the row is corrupt.
func decodeRow(what string, value []byte, fn func(*decoder)) {
	d := decoder{b: value}
	fn(&d)
	d.end(what)
}

// end panics with a *Fault if the row is corrupt.
func (d *decoder) end(what string) {
	if d.err != nil {
		corrupt(what, d.err)
	}
}

func uintRow(v uint64) []byte { return binary.BigEndian.AppendUint64(nil, v) }

func decodeUint(what string, value []byte) uint64 {
	if len(value) != 8 {
		corrupt(what, errRow)
	}
	return binary.BigEndian.Uint64(value)
}
