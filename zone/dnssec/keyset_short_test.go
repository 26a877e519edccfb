package dnssec

import "testing"

// A key that goes out of reach cannot sign, so the zone must not wait for it to sign everything anew.
func TestOnlyAKeyOutOfReachNeedsNoNewSignatures(t *testing.T) {
	const signedAs = "nsec 13/1 15/2"
	for want, isShort := range map[string]bool{
		"nsec 13/1 15/2" + awayMark:  true,
		"nsec 13/1 15/2":             false,
		"nsec 13/3 15/2" + awayMark:  false,
		"nsec3 13/1 15/2" + awayMark: false,
	} {
		if IsShort(signedAs, want) != isShort {
			t.Errorf("%q after %q: want %t", want, signedAs, isShort)
		}
	}
	if IsShort(signedAs+awayMark, signedAs) {
		t.Error("a key that is back has to sign what it has missed")
	}
}
