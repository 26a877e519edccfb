// Package unicode15 has the tables of Unicode 15.0 that decide which labels and names are valid.
// They lie here, and not in the toolchain or a library, because every node must decide alike,
// whatever it was built with.
//
// The tables are written by `go test ./registry/idn/unicode15 -rewrite` from libraries that have
// this version.
//
// Start with properties.go.
package unicode15

import (
	_ "embed" // for the tables
	"sort"
	"strings"
)

// propertyRecordBytes is the size of a record of propertyTable. A record has the first code point
// of a range in three bytes, big-endian. Four bytes follow with the properties that hold up to the
// next record: the flags, the bidirectional class and joining type, the combining class, and the
// script.
const propertyRecordBytes = 7

//go:embed properties.bin
var propertyTable string

// scriptNames has the name of one script on each line, in the order of the scripts' numbers.
//
//go:embed scripts.txt
var scriptNames string

// Derived is the derived property of a code point in IDNA2008 (RFC 5892 section 3).
type Derived uint8

// The derived properties. Unassigned code points are disallowed.
const (
	Disallowed Derived = iota
	Valid
	ContextJ
	ContextO
)

// Bidi is the bidirectional class of a code point, as far as the Bidi rule looks at it (RFC 5893
// section 2).
type Bidi uint8

// The classes.
const (
	BidiOther Bidi = iota // none that a label may have
	BidiL
	BidiR
	BidiAL
	BidiAN
	BidiEN
	BidiNSM
	BidiNeutral // ES, CS, ET, ON and BN, which the rule treats alike
)

// Joining is the joining type of a letter.
type Joining uint8

// The joining types.
const (
	JoiningNone Joining = iota
	JoiningLeft
	JoiningRight
	JoiningDual
	JoiningTransparent
)

const (
	flagDerived   = 0x03
	flagMark      = 0x04
	flagPrintable = 0x08
)

// Properties holds the properties of a code point.
type Properties struct {
	Derived        Derived
	IsMark         bool // of the general category M
	IsPrintable    bool // a letter, mark, number, punctuation, symbol or the space of ASCII
	Bidi           Bidi
	Joining        Joining
	CombiningClass uint8
	script         uint8
}

// Of returns the properties of the code point.
func Of(r rune) Properties {
	count := len(propertyTable) / propertyRecordBytes
	next := sort.Search(count, func(i int) bool { return codePointAt(propertyTable, i*propertyRecordBytes) > r })
	record := propertyTable[(next-1)*propertyRecordBytes : next*propertyRecordBytes]
	return Properties{
		Derived: Derived(record[3] & flagDerived), IsMark: record[3]&flagMark != 0, IsPrintable: record[3]&flagPrintable != 0,
		Bidi: Bidi(record[4] >> 4), Joining: Joining(record[4] & 0x0f), CombiningClass: record[5], script: record[6],
	}
}

func codePointAt(table string, at int) rune {
	return rune(table[at])<<16 | rune(table[at+1])<<8 | rune(table[at+2])
}

// IsIn reports whether the code point is of one of the scripts.
func (p Properties) IsIn(scripts ...string) bool {
	for _, name := range scripts {
		if number, found := scriptNumber(name); found && number == p.script {
			return true
		}
	}
	return false
}

// HasScript reports whether Unicode has a script of the name, such as Latin or Old_Italic.
func HasScript(name string) bool {
	_, found := scriptNumber(name)
	return found
}

// scriptNumber returns the number of a script, and whether the script exists. Numbers begin at 1,
// because 0 is for code points without a script.
func scriptNumber(name string) (uint8, bool) {
	before, _, found := strings.Cut("\n"+scriptNames, "\n"+name+"\n")
	return uint8(strings.Count(before, "\n") + 1), found && name != ""
}
