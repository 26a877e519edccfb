package probe

import (
	"encoding/base64"
	"encoding/binary"
	"math/big"
	"slices"

	"github.com/miekg/dns"
)

const (
	// RFC 3110 and RFC 5702 allow moduli of these sizes.
	minRSABits, maxRSABits = 512, 4096
	// Go's crypto/rsa refuses shorter moduli and longer exponents than these.
	minSupportedRSABits, maxSupportedExponentBits = 1024, 31
)

// isUnsupportedRSA reports whether a key is a well-formed RSA key (RFC 3110 section 2) that the libraries refuse.
func isUnsupportedRSA(key *dns.DNSKEY) bool {
	isRSA := slices.Contains([]uint8{dns.RSASHA1, dns.RSASHA1NSEC3SHA1, dns.RSASHA256, dns.RSASHA512}, key.Algorithm)
	data, err := base64.StdEncoding.DecodeString(key.PublicKey)
	if !isRSA || key.Protocol != 3 || err != nil || len(data) < 3 {
		return false
	}
	length := int(data[0])
	data = data[1:]
	if length == 0 {
		length = int(binary.BigEndian.Uint16(data))
		data = data[2:]
	}
	if length == 0 || length >= len(data) {
		return false
	}
	exponent := new(big.Int).SetBytes(data[:length]).BitLen()
	modulus := new(big.Int).SetBytes(data[length:]).BitLen()
	return modulus >= minRSABits && modulus <= maxRSABits && (modulus < minSupportedRSABits || exponent > maxSupportedExponentBits)
}
