package listing

import (
	"slices"
	"strings"
	"unicode/utf8"

	"cadastre/registry/idn"
)

// Prefix is a typed beginning of names or ids. The zero value matches everything.
type Prefix struct {
	// written is the beginning of the Unicode form; it is empty if the ranges hold only matches.
	written string
	// ignoresAccents compares written with the names without their accents.
	ignoresAccents bool
	ranges         []Range
}

// Range stands for the stored names or ids that begin with it.
type Range string

// IDPrefix reads the beginning of the id of a contact or organisation.
func IDPrefix(typed string) Prefix {
	if typed == "" {
		return Prefix{}
	}
	return Prefix{ranges: []Range{Range(strings.ToLower(typed))}}
}

// NamePrefix reads the beginning of a domain name, a host name or a label, in either form.
func NamePrefix(typed string) Prefix {
	text := idn.MapTyped(typed)
	lastLabel := strings.LastIndexByte(text, '.') + 1
	whole, err := idn.ASCII(text[:lastLabel])
	if err != nil {
		return IDPrefix(text) // no name has such a label
	}
	begun := text[lastLabel:]
	if begun == "" || strings.HasPrefix(begun, idn.Prefix) {
		return IDPrefix(whole + begun)
	}
	// The encoding of a beginning is not the beginning of the encoding. But an A-label starts with
	// the label's ASCII characters in their order (RFC 3492 section 3.1), which narrows the search.
	basic := strings.Map(func(r rune) rune {
		if r >= utf8.RuneSelf {
			return -1
		}
		return r
	}, begun)
	plain := Range(whole + begun)
	encoded := Range(whole + idn.Prefix + basic)
	p := Prefix{written: writtenForm(whole) + begun}
	switch {
	case basic != begun:
		p.ranges = []Range{encoded}
	case plain.Has(string(encoded)):
		p.ranges = []Range{plain}
	default:
		p.ranges = []Range{min(plain, encoded), max(plain, encoded)}
	}
	return p
}

// LooseNamePrefix is like NamePrefix, but a label that is typed without accents also finds those that
// have some. That reads all internationalised names.
func LooseNamePrefix(typed string) Prefix {
	p := NamePrefix(typed)
	if p.written == "" || !isASCII(p.written) || strings.Contains(p.written, ".") {
		return p
	}
	p.ignoresAccents = true
	plain, encoded := Range(p.written), Range(idn.Prefix)
	if !plain.Has(idn.Prefix) {
		p.ranges = []Range{min(plain, encoded), max(plain, encoded)}
	}
	return p
}

// Ranges returns where the matches are stored, in ascending order and without overlap.
func (p Prefix) Ranges() []Range {
	if p.isEmpty() {
		return []Range{""}
	}
	return p.ranges
}

// Matches reports whether a stored name or id begins with the prefix.
func (p Prefix) Matches(name string) bool {
	isInRange := p.isEmpty() || slices.ContainsFunc(p.ranges, func(r Range) bool { return r.Has(name) })
	if !isInRange || p.written == "" {
		return isInRange
	}
	written := writtenForm(name)
	return strings.HasPrefix(written, p.written) || (p.ignoresAccents && strings.HasPrefix(WithoutAccents(written), p.written))
}

// matchesKey is Matches for a name that is no string yet.
func (p Prefix) matchesKey(name []byte) bool { return p.isEmpty() || p.Matches(string(name)) }

func (p Prefix) isEmpty() bool { return len(p.ranges) == 0 }

// Has reports whether the stored name is in the range.
func (r Range) Has(name string) bool { return strings.HasPrefix(name, string(r)) }

// hasEncodedNames reports whether the range may have many names that differ only once decoded.
func (r Range) hasEncodedNames() bool {
	return strings.Contains(string(r), idn.Prefix)
}

// Start returns the name after which the range is to be read, if the list has already been read up to after.
func (r Range) Start(after string) string {
	if after >= string(r) {
		return after
	}
	before := []byte(r)
	before[len(before)-1]--
	return string(before) + "\xff"
}
