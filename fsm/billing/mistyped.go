package billing

import (
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/store"
)

// referenceDigits is how many digits follow the letters RF in the reference of a request.
const referenceDigits = registry.RequestReferenceLength - len("RF")

// NearReferences returns the references that a waiting payment's text would have with one character
// added, dropped or changed, or with two neighbours swapped. They have the right check digits, but
// need not be of any request. References that the payment is known to quote are left out.
func NearReferences(p *store.BankPayment) (near []string) {
	text := strings.Map(func(c rune) rune {
		if (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') {
			return c
		}
		return -1
	}, unicode15.Lower(p.Text))
	for at := range len(text) {
		for _, digits := range digitsMeantAt(text, at) {
			reference := "RF" + digits
			isKnown := reference == p.Request || slices.Contains(p.Quoted, reference) || slices.Contains(near, reference)
			if !isKnown && core.IsMadeOf(digits, core.DecimalDigits) && registry.IsRequestReference(reference) {
				near = append(near, reference)
			}
		}
	}
	return near
}

// digitsMeantAt returns what a payer may have meant by the digits of a reference that begin at a place
// in the text. If the letters RF come before that place, the mistake is among the digits. Otherwise
// the mistake is in the letters.
func digitsMeantAt(text string, at int) (meant []string) {
	add := func(edited string) {
		if len(edited) >= referenceDigits {
			meant = append(meant, edited[:referenceDigits])
		}
	}
	rest := text[at:]
	if !strings.HasSuffix(text[:at], "rf") {
		if strings.ContainsAny(text[max(0, at-len("rf")):at], "rf") {
			add(rest)
		}
		if strings.HasSuffix(text[:at], "r") && strings.IndexByte(rest, 'f') == 1 { // swapped with the first digit
			add(rest[:1] + rest[2:])
		}
		return meant
	}
	rest = rest[:min(len(rest), referenceDigits+1)]
	if !strings.ContainsAny(rest[:min(len(rest), 2)], core.DecimalDigits) { // the letters are part of a word
		return nil
	}
	for i := 0; i <= len(rest) && i < referenceDigits; i++ {
		before := rest[:i]
		after := rest[i:]
		for _, digit := range core.DecimalDigits {
			add(before + string(digit) + after) // a digit is missing
			if after != "" {
				add(before + string(digit) + after[1:]) // a digit is wrong
			}
		}
		if after != "" {
			add(before + after[1:]) // a character is too many
		}
		if len(after) > 1 {
			add(before + after[1:2] + after[:1] + after[2:]) // two neighbours are swapped
		}
	}
	return meant
}
