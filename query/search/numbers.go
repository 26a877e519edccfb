package search

import (
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

const (
	// minNumberDigits keeps a few digits from finding many strangers.
	minNumberDigits = 6
	// maxDecodedContacts bounds a search for a number, which reads each contact whole.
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

// typedNumber returns the identity or telephone number that the text may be, or "".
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
	return plainNumber(c.Identity.Number) == number || len(dialled) >= minNumberDigits && strings.HasSuffix(plainNumber(c.Voice.Number), dialled)
}
