package registry

import (
	"encoding/hex"
	"strings"
)

// ToAddress is the kind of Recipient that stands for an e-mail address itself, whichever contacts
// have it. Login links are sent to such recipients.
const ToAddress = "address"

// AddressRecipient returns the recipient for an address.
func AddressRecipient(address AddressKey) Recipient {
	return Recipient(ToAddress + ":" + hex.EncodeToString(address[:]))
}

// Address is the inverse of AddressRecipient.
func (r Recipient) Address() (address AddressKey, isAddress bool) {
	text, _ := strings.CutPrefix(string(r), ToAddress+":")
	key, _ := hex.DecodeString(text) // if text is no key, the comparison below fails
	copy(address[:], key)
	return address, r == AddressRecipient(address)
}

// LinkedTo returns the address argument of LinkHash for a link that is mailed to r at address. For
// an AddressRecipient that is the recipient itself, which stands for all spellings of the address.
// For other recipients it is the address.
func (r Recipient) LinkedTo(address string) string {
	if _, isAddress := r.Address(); isAddress {
		return string(r)
	}
	return address
}
