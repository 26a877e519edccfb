package registry

import "strings"

// ReservedClass says who can register a label that a TLD withholds. The numbers are stored, and a
// greater one is stricter.
type ReservedClass uint8

// The classes.
const (
	NotReserved ReservedClass = 0
	// ClassReserved can be registered with an allocation token that opens reserved labels.
	ClassReserved ReservedClass = 1
	// ClassBlocked cannot be registered at all.
	ClassBlocked ReservedClass = 2
)

// String returns the class as the command line shows it, "" for NotReserved.
func (c ReservedClass) String() string {
	switch c {
	case ClassReserved:
		return "reserved"
	case ClassBlocked:
		return "blocked"
	default:
		return ""
	}
}

// ParseReservedClass is the inverse of String.
func ParseReservedClass(text string) (ReservedClass, error) {
	for class := NotReserved; class <= ClassBlocked; class++ {
		if class.String() == text {
			return class, nil
		}
	}
	return 0, &Error{Code: CodeParameterSyntax, Field: "class", Value: text, Reason: "the class is reserved or blocked"}
}

// ReservedLabel is an entry of a TLD's reserved list: a label or a pattern.
type ReservedLabel struct {
	Label string
	Class ReservedClass
}

// IsLabelPattern reports whether the text has a wildcard: ? for one character, * for any number.
func IsLabelPattern(text string) bool { return strings.ContainsAny(text, "*?") }
