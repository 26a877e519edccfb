package registry

import (
	"crypto/sha256"
	"strings"

	"cadastre/registry/idn/unicode15"
)

// AddressKey stands for an e-mail address in keys and cookies.
type AddressKey [16]byte

// AddressKeyOf returns the same key for all spellings of one mailbox. The domain may be in Unicode
// or in A-labels, and ASCII letters in either case. Other characters before the @ count as they are
// written, because only the mail server knows which of them it takes to be the same.
//
// To look something up in the state, use the store's method of this name, which knows its level.
func AddressKeyOf(address string) AddressKey {
	return AddressKeyAsWritten(withCanonicalDomain(address))
}

// withCanonicalDomain may leave the case of ASCII letters as it is, and leaves what is no address.
func withCanonicalDomain(address string) string {
	if !unicode15.IsASCII(address) || strings.HasSuffix(address, ".") {
		if canonical, err := ParseMailAddress(address); err == nil {
			return canonical
		}
	}
	return address
}

// HasOlderAddressKey reports whether the address has another key below LevelMailboxKeys. Few have.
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
