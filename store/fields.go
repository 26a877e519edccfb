package store

import (
	"net/netip"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"cadastre/registry/money"
)

// fields goes over the fields of a row. What a row holds is listed once, in a function that is
// given each field's number and place: it appends them to the row, or takes them from it. The order
// of such a list is that on disk, which the state hash covers: it never changes, and new fields may
// stand anywhere. Fields that are zero take no room.
type fields struct {
	out encoder
	in  *decoder // nil to write; at the field that comes next, whose number is 0 behind the last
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

// writeRow returns the row of v.
func writeRow[T any](v *T, list func(*fields, *T)) []byte { return appendRow(nil, v, list) }

// appendRow is writeRow behind what row holds, for one whose room is known.
func appendRow[T any](row []byte, v *T, list func(*fields, *T)) []byte {
	f := fields{out: encoder{b: row}}
	list(&f, v)
	return f.out.b
}

// readRow fills v from its row, and panics with a *Fault if that is corrupt.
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

// readValue is readRow for what is small and asked for all the time: its place and the reader are
// made as one.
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

// readTextRow is readRow for what is mostly strings and is kept or dropped as a whole.
func readTextRow[T any](what string, row []byte, v *T, list func(*fields, *T)) {
	f := newReader(decoderOfText(row))
	readAll(f, v, list)
	f.in.end(what)
}

// readAll goes over the list until no field is left. Once is enough where the row has the order of
// the list.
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

// texts is a list of strings, which may be empty.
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

// numbers is a list of numbers, which may be empty. None of them is zero.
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

// signed is for numbers that may be negative.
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

// byteLists is a list of byte strings, which may be empty.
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

// message is a part with fields of its own. It is written if it is set.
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

// optional is message for what is nil where it is not set.
func optional[T any](f *fields, num protowire.Number, v **T, list func(*fields, *T)) {
	if f.has(num) {
		*v = new(T)
	}
	message(f, num, *v, *v != nil, list)
}

// messages is a list of them.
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
