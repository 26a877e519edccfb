package disclose

import "testing"

// TestWebAddresses: what is shown as the address of a registrar leads to it (RFC 8605 section 2.1
// wants a URI).
func TestWebAddresses(t *testing.T) {
	for text, want := range map[string]string{
		"www.acme.test": "https://www.acme.test", "acme.test/contact?a=b": "https://acme.test/contact?a=b", " https://acme.test ": "https://acme.test", "http://acme.test/": "http://acme.test/",
		"": "", "see our site": "", "acme": "", "javascript://acme.test/%0aalert(1)": "", "mailto:a@acme.test": "", "https://acme.test/a b": "",
	} {
		if got := WebAddress(text); got != want {
			t.Errorf("%q is shown as %q, want %q", text, got, want)
		}
	}
}
