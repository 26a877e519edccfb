package search

import (
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

const (
	// minNumberDigits is the least number of digits in a search for a number. With fewer, a search
	// would find many unrelated people.
	minNumberDigits = 6
	// maxDecodedContacts limits the contacts that a search for a number reads, because such a
	// search decodes each contact whole.
	maxDecodedContacts = 100_000
)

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
	return plainNumber(text)
}

func hasNumberNow(tx *store.ReadTx, id registry.ContactID, number string) bool {
	c, found := tx.Contact(id)
	return found && hasNumber(c, number)
}

// hasNumber reports whether the number is the contact's identity number or ends its telephone number.
func hasNumber(c *registry.Contact, number string) bool {
	dialled := strings.TrimLeft(number, "0")
	return plainNumber(c.Identity.Number) == number || (len(dialled) >= minNumberDigits && strings.HasSuffix(plainNumber(c.Voice.Number), dialled))
}
