package idnfile

import (
	"cmp"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/bidi"

	"cadastre/registry/idn/unicode15"
)

// scriptNames maps the ISO 15924 codes of the scripts in common use to their names. Other scripts
// must be given by their full names.
var scriptNames = map[string]string{
	"Arab": "Arabic", "Armn": "Armenian", "Bali": "Balinese", "Beng": "Bengali", "Bopo": "Bopomofo", "Cans": "Canadian_Aboriginal",
	"Cher": "Cherokee", "Cyrl": "Cyrillic", "Deva": "Devanagari", "Ethi": "Ethiopic", "Geor": "Georgian", "Grek": "Greek",
	"Gujr": "Gujarati", "Guru": "Gurmukhi", "Hang": "Hangul", "Hani": "Han", "Hebr": "Hebrew", "Hira": "Hiragana", "Java": "Javanese",
	"Kana": "Katakana", "Khmr": "Khmer", "Knda": "Kannada", "Laoo": "Lao", "Latn": "Latin", "Mlym": "Malayalam", "Mong": "Mongolian",
	"Mymr": "Myanmar", "Nkoo": "Nko", "Orya": "Oriya", "Sinh": "Sinhala", "Syrc": "Syriac", "Taml": "Tamil", "Telu": "Telugu",
	"Tfng": "Tifinagh", "Thaa": "Thaana", "Tibt": "Tibetan", "Zinh": "Inherited", "Zyyy": "Common",
}

// bidiClasses are the Bidi classes that the code points of a label can have (RFC 5893 section 2).
var bidiClasses = map[string]bidi.Class{
	"L": bidi.L, "R": bidi.R, "AL": bidi.AL, "AN": bidi.AN, "EN": bidi.EN, "ES": bidi.ES, "CS": bidi.CS, "ET": bidi.ET,
	"ON": bidi.ON, "BN": bidi.BN, "NSM": bidi.NSM,
}

// propertyTest returns the test for a Unicode property such as "gc:Mn", or nil if it is unknown.
func propertyTest(property string) func(rune) bool {
	var test func(rune) bool
	isKnown := false
	switch name, value, _ := strings.Cut(property, ":"); name {
	case "gc", "sc":
		table := unicode.Categories[value]
		if name == "sc" {
			table = unicode.Scripts[cmp.Or(scriptNames[value], value)]
		}
		isKnown = table != nil
		test = func(r rune) bool { return unicode.Is(table, r) }
	case "ccc":
		class, err := strconv.ParseUint(value, 10, 8)
		isKnown = err == nil
		test = func(r rune) bool { return unicode15.Of(r).CombiningClass == uint8(class) }
	case "bc":
		class, found := bidiClasses[value]
		isKnown = found
		test = func(r rune) bool {
			properties, _ := bidi.LookupRune(r)
			return properties.Class() == class
		}
	case "jt":
		isKnown = len(value) == 1 && isListed("C D L R T U", value)
		test = func(r rune) bool { return joiningType(r) == value }
	case "Dep":
		isKnown = value == "Y" || value == "N"
		test = func(r rune) bool { return unicode.Is(unicode.Deprecated, r) == (value == "Y") }
	}
	if !isKnown {
		return nil
	}
	return test
}
