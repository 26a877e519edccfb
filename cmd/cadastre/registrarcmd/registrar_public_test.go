package registrarcmd

import "testing"

// TestWebAddressOfRegistrar: what would not be shown is not taken.
func TestWebAddressOfRegistrar(t *testing.T) {
	for text, isRefused := range map[string]bool{"": false, "www.acme.test": false, "https://acme.test/a": false, "see our site": true, "acme": true, "mailto:a@acme.test": true} {
		if err := checkWebAddress(text); (err != nil) != isRefused {
			t.Errorf("%q: %v", text, err)
		}
	}
}
