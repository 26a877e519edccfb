package policy

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"cadastre/registry"
	"cadastre/registry/idn"
)

// CheckLabelRules refuses a name whose label is too short, too long or of digits only for the TLD.
// No allocation token lifts these rules. ReasonOf tells which one it was.
func CheckLabelRules(tld *registry.TLD, name registry.DomainName) error {
	p := &tld.Policy
	if p.MinLabelLength == 0 && p.MaxLabelLength == 0 && !p.RefuseDigitsOnly {
		return nil
	}
	hinder := func(reason UnavailableReason, format string, args ...any) error {
		return &unavailable{reason: reason, err: refuseName(name, fmt.Sprintf(format, args...))}
	}
	label := name.FirstLabel()
	switch length := uint32(utf8.RuneCountInString(idn.Display(label))); {
	case length < p.MinLabelLength:
		return hinder(UnavailableShort, "a label has at least %d characters under this TLD, and this one has %d", p.MinLabelLength, length)
	case p.MaxLabelLength > 0 && length > p.MaxLabelLength:
		return hinder(UnavailableLong, "a label has at most %d characters under this TLD, and this one has %d", p.MaxLabelLength, length)
	case p.RefuseDigitsOnly && IsDigitsOnly(label):
		return hinder(UnavailableDigits, "a label cannot consist only of digits under this TLD")
	}
	return nil
}

// IsDigitsOnly reports whether a label has nothing but the digits 0 to 9.
func IsDigitsOnly(label string) bool { return strings.Trim(label, "0123456789") == "" }

// ReservedClassOf returns the strictest class in which the TLD withholds the label: by its policy
// or its list, as a whole label or by a pattern.
func ReservedClassOf(lists Lists, level uint32, tld *registry.TLD, label string) registry.ReservedClass {
	made := rulesOf(tld)
	class := registry.NotReserved
	if made.reserved[label] {
		class = registry.ClassReserved
	}
	if tld.HasReservedList {
		class = max(class, lists.ReservedClass(tld.Name, label))
	}
	if level >= registry.LevelLabelPatterns {
		class = max(class, made.patterns.classOf(label))
	}
	return class
}

// checkNotWithheld refuses a blocked label, and refuses a reserved label unless opensReserved is
// set.
func checkNotWithheld(name registry.DomainName, class registry.ReservedClass, opensReserved bool) error {
	switch {
	case class == registry.ClassBlocked:
		return &unavailable{reason: UnavailableBlocked, err: refuseName(name, "the label is blocked under this TLD, and no allocation token opens it")}
	case class == registry.ClassReserved && !opensReserved:
		return &unavailable{reason: UnavailableReserved, err: refuseName(name, "the label is reserved under this TLD")}
	}
	return nil
}
