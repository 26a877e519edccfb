package idn

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"cadastre/registry/idn/unicode15"
)

// Prefix begins every A-label (RFC 5890 section 2.3.2.1).
const Prefix = "xn--"

// maxLabelOctets bounds an A-label (RFC 5890 section 2.3.2.1), and so what is decoded.
const maxLabelOctets = 63

func wrong(reason string, args ...any) error { return &Error{Reason: fmt.Sprintf(reason, args...)} }

// HasPrefix says whether the label claims to be an A-label.
func HasPrefix(label string) bool {
	return len(label) >= len(Prefix) && unicode15.EqualFold(label[:len(Prefix)], Prefix)
}

// ULabel returns the U-label of an A-label in lower case. The error is an *Error that names
// the rule of IDNA2008 that the label breaks.
func ULabel(aLabel string) (string, error) {
	if !HasPrefix(aLabel) || len(aLabel) > maxLabelOctets {
		return "", wrong("the label is not an A-label of at most 63 octets (RFC 5890 section 2.3.2.1)")
	}
	u, valid := decodePunycode(aLabel[len(Prefix):])
	if !valid || !strings.HasPrefix(aLabel, Prefix) {
		return "", wrong("what follows xn-- is not Punycode (RFC 3492)")
	}
	if err := CheckULabel(u); err != nil {
		return "", err
	}
	if Prefix+encodePunycode(u) != aLabel {
		return "", wrong("the label is not what its Unicode form is encoded as (RFC 5891 section 5.4)")
	}
	return u, nil
}

// ALabel returns the A-label of a U-label. The error is as for CheckULabel.
func ALabel(uLabel string) (string, error) {
	if err := CheckULabel(uLabel); err != nil {
		return "", err
	}
	a := Prefix + encodePunycode(uLabel)
	if len(a) > maxLabelOctets {
		return "", wrong("the label has more than 63 octets as an A-label (RFC 5890 section 2.3.2.1)")
	}
	return a, nil
}

// CheckULabel says whether u is a U-label that may be registered (RFC 5891 section 4.2, RFC
// 5892, RFC 5893): the error is an *Error that names the rule.
func CheckULabel(u string) error {
	if len(u) > maxLabelOctets*utf8.UTFMax || !utf8.ValidString(u) {
		return wrong("the label is not UTF-8 of a sensible length")
	}
	if !unicode15.IsNFC(u) {
		return wrong("the label is not in Unicode Normalization Form C (RFC 5891 section 4.2.1)")
	}
	if strings.HasPrefix(u, "-") || strings.HasSuffix(u, "-") {
		return wrong("the label begins or ends with a hyphen (RFC 5891 section 4.2.3.1)")
	}
	runes := []rune(u)
	if len(runes) >= 4 && runes[2] == '-' && runes[3] == '-' {
		return wrong("the label has hyphens as third and fourth characters (RFC 5891 section 4.2.3.1)")
	}
	ascii := true
	for i, r := range runes {
		ascii = ascii && r < utf8.RuneSelf
		properties := unicode15.Of(r)
		if i == 0 && properties.IsMark {
			return wrong("the label begins with a combining mark (RFC 5891 section 4.2.3.2)")
		}
		switch properties.Derived {
		case unicode15.Disallowed:
			return wrong("%U is not allowed in labels (RFC 5892)", r)
		case unicode15.ContextO:
			if !inContext(runes, i) {
				return wrong("%U is not allowed in this place (RFC 5892 appendix A)", r)
			}
		}
	}
	if ascii {
		return wrong("the label has no character beyond ASCII and so no A-label (RFC 5890 section 2.3.2.1)")
	}
	if !joinersFit(runes) {
		return wrong("a joiner is not allowed in this place (RFC 5892 appendix A.1)")
	}
	if isRightToLeft(u) && !keepsBidiRule(u) {
		return wrong("the label breaks the Bidi rule (RFC 5893 section 2)")
	}
	return nil
}

// CheckBidi says whether a label, in Unicode or ASCII, can stand before a parent name: below a
// name that reads from right to left every label keeps the Bidi rule (RFC 5893 section 1.4).
func CheckBidi(label, parent string) error {
	if isRightToLeft(Display(parent)) && !keepsBidiRule(label) {
		return wrong("the label breaks the Bidi rule, which holds below a name that reads from right to left (RFC 5893 section 2)")
	}
	return nil
}

// Display returns a name in the form that people read: each valid A-label as its U-label, and
// all other labels as they are.
func Display(name string) string {
	if !strings.Contains(name, Prefix) {
		return name
	}
	labels := strings.Split(name, ".")
	for i, label := range labels {
		if u, err := ULabel(label); err == nil {
			labels[i] = u
		}
	}
	return strings.Join(labels, ".")
}

// DisplayValid is Display for a name that is known to be valid, such as a registered one. It checks
// nothing, and so is several times faster.
func DisplayValid(name string) string {
	label, rest, hasRest := strings.Cut(name, ".")
	if encoded, isEncoded := strings.CutPrefix(label, Prefix); isEncoded {
		if u, valid := decodePunycode(encoded); valid {
			label = u
		}
	}
	if !hasRest {
		return label
	}
	return label + "." + DisplayValid(rest)
}

// ASCII returns a name that people typed with A-labels for all labels that are not ASCII, after
// MapTyped. ASCII labels stay as they are. The error is an *Error.
func ASCII(name string) (string, error) {
	var labels []string
	for typed := range strings.SplitSeq(name, ".") {
		if !unicode15.IsASCII(typed) {
			typed = MapTyped(typed)
		}
		for label := range strings.SplitSeq(typed, ".") { // the mapping may have made dots
			if !unicode15.IsASCII(label) {
				var err error
				if label, err = ALabel(label); err != nil {
					return "", err
				}
			}
			labels = append(labels, label)
		}
	}
	return strings.Join(labels, "."), nil
}
