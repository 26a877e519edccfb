package probe

import (
	"net/netip"
	"slices"
)

// IsDocumentationAddress reports whether the address is reserved for documentation (RFC 5737, RFC
// 3849, RFC 9637). Nothing is sent to such an address.
func IsDocumentationAddress(ip netip.Addr) bool {
	return slices.ContainsFunc([]string{"192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "2001:db8::/32", "3fff::/20"}, func(network string) bool {
		return netip.MustParsePrefix(network).Contains(ip.Unmap())
	})
}
