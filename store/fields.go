package store

import (
	"net/netip"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"cadastre/registry/money"
)

// fields encodes or decodes the fields of a row. Each type of row has one list function, such as
// depositFields, that names the number and the Go variable of every field. The same function serves
// both directions: it appends the values to the row, or reads them from the row.
//
// The order of the fields in a list function is their order on disk, which the state hash covers.
// Existing fields must therefore never be reordered, but a new field may be inserted anywhere.
// Fields with a zero value take no room.
type fields struct {
	out encoder
	in  *decoder // nil when writing; else positioned at the next field, with num 0 after the last field
}

// reader holds all that reading a row needs, in one allocation.
type reader struct {
	fields
	decoder
}

func newReader(d decoder) *fields {
	r := &reader{decoder: d}
	r.in = &r.decoder
	return &r.fields
}

// writeRow encodes v as a row, with the fields that list names.
func writeRow[T any](v *T, list func(*fields, *T)) []byte { return appendRow(nil, v, list) }

// appendRow is like writeRow, but appends to row. It is for callers that know how much room the row
// needs.
func appendRow[T any](row []byte, v *T, list func(*fields, *T)) []byte {
	f := fields{out: encoder{b: row}}
	list(&f, v)
	return f.out.b
}

// readRow decodes row into v. If the row is corrupt, it panics with a *Fault, in which what names
// the kind of row.
func readRow[T any](what string, row []byte, v *T, list func(*fields, *T)) {
	f := newReader(decoder{b: row})
	readAll(f, v, list)
	f.in.end(what)
}

// readNew is readRow into a new value.
func readNew[T any](what string, row []byte, list func(*fields, *T)) *T {
	v := new(T)
	readRow(what, row, v, list)
	return v
}

// readValue is like readRow, but for small values that are read very often: it allocates the value
// and the reader together.
func readValue[T any](what string, row []byte, list func(*fields, *T)) T {
	r := &struct {
		reader
		v T
	}{reader: reader{decoder: decoder{b: row}}}
	r.in = &r.decoder
	readAll(&r.fields, &r.v, list)
	r.in.end(what)
	return r.v
}

// readTextRow is like readRow, but for values that consist mostly of strings and are kept or
// dropped as a whole.
func readTextRow[T any](what string, row []byte, v *T, list func(*fields, *T)) {
	f := newReader(decoderOfText(row))
	readAll(f, v, list)
	f.in.end(what)
}

// readAll calls list until no field of the row is left. One call is enough if the row has its
// fields in the order of the list. A call that consumes nothing means that the next field is
// unknown.
func readAll[T any](f *fields, v *T, list func(*fields, *T)) {
	f.next()
	for f.in.num != 0 {
		num := f.in.num
		left := len(f.in.b)
		list(f, v)
		if f.in.num == num && len(f.in.b) == left {
			f.in.unknown()
			return
		}
	}
}

func (f *fields) next() {
	if !f.in.next() {
		f.in.num = 0
	}
}

// has reports whether the field that is read next has the number.
func (f *fields) has(num protowire.Number) bool { return f.in != nil && f.in.num == num }

func text[T ~string](f *fields, num protowire.Number, v *T) {
	if f.in == nil {
		f.out.str(num, string(*v))
	} else if f.in.num == num {
		*v = T(f.in.str())
		f.next()
	}
}

// texts reads or writes a repeated string field. The strings may be empty.
func texts[S ~[]T, T ~string](f *fields, num protowire.Number, v *S) {
	if f.in == nil {
		for _, s := range *v {
			f.out.elem(num, []byte(s))
		}
	}
	for f.has(num) {
		*v = append(*v, T(f.in.str()))
		f.next()
	}
}

func number[T ~uint8 | ~uint16 | ~uint32 | ~uint64](f *fields, num protowire.Number, v *T) {
	if f.in == nil {
		f.out.uint(num, uint64(*v))
	} else if f.in.num == num {
		*v = T(f.in.val)
		f.next()
	}
}

// numbers reads or writes a list of numbers. The list may be empty, but none of the numbers may be
// zero.
func numbers[T ~uint8 | ~uint32](f *fields, num protowire.Number, v *[]T) {
	if f.in == nil {
		for _, n := range *v {
			f.out.uint(num, uint64(n))
		}
	}
	for f.has(num) {
		*v = append(*v, T(f.in.val))
		f.next()
	}
}

// signed reads or writes a number that may be negative.
func (f *fields) signed(num protowire.Number, v *int64) {
	if f.in == nil {
		f.out.int(num, *v)
	} else if f.in.num == num {
		*v = f.in.int()
		f.next()
	}
}

func (f *fields) amount(num protowire.Number, v *money.Amount) {
	minor := v.Minor()
	f.signed(num, &minor)
	if f.in != nil {
		*v = money.Of(minor)
	}
}

func (f *fields) flag(num protowire.Number, v *bool) {
	if f.in == nil {
		f.out.bool(num, *v)
	} else if f.in.num == num {
		*v = f.in.bool()
		f.next()
	}
}

func (f *fields) time(num protowire.Number, v *time.Time) {
	if f.in == nil {
		f.out.time(num, *v)
	} else if f.in.num == num {
		*v = f.in.time()
		f.next()
	}
}

func (f *fields) bytes(num protowire.Number, v *[]byte) {
	if f.in == nil {
		f.out.bytes(num, *v)
	} else if f.in.num == num {
		*v = f.in.bytes()
		f.next()
	}
}

// byteLists reads or writes a repeated field of byte strings, which may be empty.
func (f *fields) byteLists(num protowire.Number, v *[][]byte) {
	if f.in == nil {
		for _, b := range *v {
			f.out.elem(num, b)
		}
	}
	for f.has(num) {
		*v = append(*v, f.in.bytes())
		f.next()
	}
}

func (f *fields) addresses(num protowire.Number, v *[]netip.Addr) {
	if f.in == nil {
		for _, addr := range *v {
			f.out.elem(num, addr.AsSlice())
		}
	}
	for f.has(num) {
		addr, ok := netip.AddrFromSlice(f.in.raw)
		if !ok {
			f.in.unknown()
		}
		*v = append(*v, addr)
		f.next()
	}
}

// message reads or writes a nested message, whose own fields list names. The message is written
// only if isSet is true.
func message[T any](f *fields, num protowire.Number, v *T, isSet bool, list func(*fields, *T)) {
	switch {
	case f.has(num):
		readMessage(f, v, list)
	case f.in == nil && isSet:
		start := f.out.begin(num)
		list(f, v)
		f.out.end(start)
	}
}

// optional is like message, but for a pointer that is nil when the message is not set.
func optional[T any](f *fields, num protowire.Number, v **T, list func(*fields, *T)) {
	if f.has(num) {
		*v = new(T)
	}
	message(f, num, *v, *v != nil, list)
}

// messages reads or writes a list of nested messages.
func messages[S ~[]T, T any](f *fields, num protowire.Number, v *S, list func(*fields, *T)) {
	if f.in == nil {
		for i := range *v {
			message(f, num, &(*v)[i], true, list)
		}
	}
	for f.has(num) {
		var element T
		*v = append(*v, element)
		readMessage(f, &(*v)[len(*v)-1], list)
	}
}

func readMessage[T any](f *fields, v *T, list func(*fields, *T)) {
	outer := *f.in
	*f.in = decoder{b: outer.raw}
	if outer.text != "" {
		f.in.text = outer.str()
	}
	readAll(f, v, list)
	outer.err = f.in.err
	*f.in = outer
	f.next()
}

// readField fills v from the message that the decoder is at.
func readField[T any](d *decoder, v *T, list func(*fields, *T)) {
	f := newReader(decoder{b: d.raw})
	readAll(f, v, list)
	d.err = f.in.err
}
