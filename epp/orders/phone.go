package orders

import (
	"regexp"
	"strings"
)

// Phone writes a number as EPP has it (RFC 5733 section 2.5), or reports that it cannot. It guesses
// neither where the country's code ends nor what "(0)" means.
func Phone(text string) (string, bool) {
	if text == "" {
		return "", true
	}
	parts := regexp.MustCompile(`^(\+\d{1,3})[ .(-]+(\d[\d ./()-]*)$`).FindStringSubmatch(text)
	if parts == nil || strings.Contains(text, "(0)") {
		return "", false
	}
	return parts[1] + "." + strings.Join(strings.FieldsFunc(parts[2], func(r rune) bool { return r < '0' || r > '9' }), ""), true
}
