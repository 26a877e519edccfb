package eppxml

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
)

// ParseDS parses the data of a DS record in the form that FormatDS writes (RFC 4034 section 5.3).
// For text that people paste, use zone.ParseDS.
func ParseDS(text string) (DSData, bool) {
	n, digest, ok := recordFields(text, hex.DecodeString)
	return DSData{KeyTag: uint16(n[0]), Alg: uint8(n[1]), DigestType: uint8(n[2]), Digest: digest}, ok
}

// ParseKey reads the data of a DNSKEY record as FormatKey writes it (RFC 4034 section 2.2).
func ParseKey(text string) (KeyData, bool) {
	n, key, ok := recordFields(text, base64.StdEncoding.DecodeString)
	return KeyData{Flags: uint16(n[0]), Protocol: uint8(n[1]), Alg: uint8(n[2]), PublicKey: key}, ok
}

// recordFields parses three numbers followed by encoded bytes. The encoded bytes may contain white
// space.
func recordFields(text string, decode func(string) ([]byte, error)) (numbers [3]uint64, raw []byte, ok bool) {
	parts := strings.Fields(text)
	if len(parts) < 4 {
		return numbers, nil, false
	}
	for i, bits := range []int{16, 8, 8} {
		var err error
		if numbers[i], err = strconv.ParseUint(parts[i], 10, bits); err != nil {
			return numbers, nil, false
		}
	}
	raw, err := decode(strings.Join(parts[3:], ""))
	return numbers, raw, err == nil
}

// HostAddrOf returns the element for an address.
func HostAddrOf(ip netip.Addr) HostAddr {
	if ip.Is4() {
		return HostAddr{IP: "v4", Addr: ip.String()}
	}
	return HostAddr{IP: "v6", Addr: ip.String()}
}

// StatusesOf returns the elements for statuses without texts.
func StatusesOf(values []string) []Status {
	var list []Status
	for _, value := range values {
		list = append(list, Status{Value: value})
	}
	return list
}

// FormatDS is the inverse of ParseDS.
func FormatDS(ds *DSData) string {
	return fmt.Sprintf("%d %d %d %X", ds.KeyTag, ds.Alg, ds.DigestType, ds.Digest)
}

// FormatKey is the inverse of ParseKey.
func FormatKey(k *KeyData) string {
	return fmt.Sprintf("%d %d %d %s", k.Flags, k.Protocol, k.Alg, base64.StdEncoding.EncodeToString(k.PublicKey))
}
