package search

import "strings"

// minNumberDigits is the least number of digits in a search for a number. With fewer, a search would
// find many unrelated people.
const minNumberDigits = 6

// plainNumber returns the text in lower case and without the punctuation of numbers.
func plainNumber(text string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" +-./()", r) {
			return -1
		}
		return r
	}, strings.ToLower(text))
}

// typedNumber returns the text as a plainNumber if it may be an identity or telephone number, and
// otherwise "".
func typedNumber(text string) string {
	digits := 0
	for _, r := range text {
		if r >= '0' && r <= '9' {
			digits++
		}
	}
	if digits < minNumberDigits || strings.Contains(text, "@") {
		return ""
	}
	return plainNumber(strings.Replace(text, "(0)", "", 1)) // the zero that is dialled only within the country
}

// isNumberOf reports whether the number is a contact's identity number or ends its telephone number.
func isNumberOf(number, identity, phone string) bool {
	dialled := strings.TrimLeft(number, "0")
	return plainNumber(identity) == number || (len(dialled) >= minNumberDigits && strings.HasSuffix(plainNumber(phone), dialled))
}
