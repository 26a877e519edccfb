package registry

import (
	"encoding/hex"
	"strings"
)

// ToAddress is the kind of recipient for an e-mail address that contacts have, whichever they are.
// Login links go there.
const ToAddress = "address"

// AddressRecipient returns the recipient for an address.
func AddressRecipient(address AddressKey) Recipient {
	return Recipient(ToAddress + ":" + hex.EncodeToString(address[:]))
}

// Address is the inverse of AddressRecipient.
func (r Recipient) Address() (address AddressKey, isAddress bool) {
	text, _ := strings.CutPrefix(string(r), ToAddress+":")
	key, _ := hex.DecodeString(text) // the comparison refuses what is not a key
	copy(address[:], key)
	return address, r == AddressRecipient(address)
}

// LinkedTo returns what LinkHash covers of a link that is mailed to the recipient at the address. The
// recipient for an address stands for all its spellings.
func (r Recipient) LinkedTo(address string) string {
	if _, isAddress := r.Address(); isAddress {
		return string(r)
	}
	return address
}
