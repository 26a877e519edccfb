package cli

import (
	"strings"
	"testing"
)

func TestPasswords(t *testing.T) {
	for _, password := range []string{"correct-horse", "two words", "pässword\u00a0x"} {
		if got, err := checkPassword(password); err != nil || got != password {
			t.Errorf("%q: %v", password, err)
		}
	}
	// RFC 5730 has pwType as a token: whitespace at the ends is lost, and several spaces become one.
	for _, password := range []string{"trailing ", " leading", "two  spaces", "a\ttabulator"} {
		if _, err := checkPassword(password); err == nil || !strings.Contains(err.Error(), "space") {
			t.Errorf("%q: %v", password, err)
		}
	}
}
