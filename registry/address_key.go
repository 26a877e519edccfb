package registry

import (
	"crypto/sha256"
	"strings"

	"cadastre/registry/idn/unicode15"
)

// AddressKey stands for an e-mail address in keys and cookies.
type AddressKey [16]byte

// AddressKeyOf returns the key of an e-mail address, which is the same for all spellings of one
// mailbox. The domain may be in Unicode or in A-labels, and ASCII letters in either case. Other
// characters before the @ count as they are written, because only the mail server knows which of
// them it takes to be the same.
//
// To look something up in the state, use the store's method AddressKeyOf, which takes the state's
// feature level into account.
func AddressKeyOf(address string) AddressKey {
	return AddressKeyAsWritten(withCanonicalDomain(address))
}

// withCanonicalDomain returns the address with its domain in canonical form, except that the case
// of ASCII letters may stay as it is. Text that is no address is returned unchanged.
func withCanonicalDomain(address string) string {
	if !unicode15.IsASCII(address) || strings.HasSuffix(address, ".") {
		if canonical, err := ParseMailAddress(address); err == nil {
			return canonical
		}
	}
	return address
}

// HasOlderAddressKey reports whether the address has a different key below LevelMailboxKeys. Few
// addresses do.
func HasOlderAddressKey(address string) bool {
	canonical := withCanonicalDomain(address)
	return canonical != address && AddressKeyAsWritten(canonical) != AddressKeyAsWritten(address)
}

// AddressKeyAsWritten returns the key that an address has below LevelMailboxKeys, which ignores only
// the case of ASCII letters.
func AddressKeyAsWritten(address string) AddressKey {
	folded := []byte(address)
	for i, b := range folded {
		if 'A' <= b && b <= 'Z' {
			folded[i] = b + 'a' - 'A'
		}
	}
	sum := sha256.Sum256(folded)
	return AddressKey(sum[:len(AddressKey{})])
}

// AddressKey returns the key of the address at which the contact gets mail.
func (c *Contact) AddressKey() AddressKey { return AddressKeyOf(c.MailAddress()) }
