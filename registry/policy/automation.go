package policy

import (
	"math"
	"net/netip"

	"cadastre/registry"
)

// checkAutomation returns what is wrong with the settings, or "".
func checkAutomation(a *registry.Automation) string {
	if name, _ := registry.ParseDomainName(string(a.DSYNCTarget)); name != a.DSYNCTarget {
		return "dsync_target is a host name in lower case, without a dot at the end"
	}
	switch {
	case a.Before > registry.BeforeRefuse:
		return "before is off, warn or refuse"
	case a.FirstDS && !a.DS:
		return "first_ds needs ds, or the first DS records of a domain would never be updated: set ds = true"
	case a.DSYNC && !a.DS && !a.CSYNC:
		return "dsync needs ds or csync, or a notification would have no effect: set one of them to true"
	case a.DSYNC && a.DSYNCTarget == "":
		return "dsync needs dsync_target, the host to which notifications are sent"
	case a.DSYNCPort > math.MaxUint16:
		return "dsync_port is a number from 1 to 65535"
	default:
		return ""
	}
}

// MayProbe reports whether the registry may send queries to the address of a name server under the
// TLD. The TLD must accept the address as glue, and the address must not stand for another address,
// as those of NAT64, 6to4 and Teredo do.
func MayProbe(tld *registry.TLD, addr netip.Addr) bool {
	switch {
	case !addr.IsValid() || addr.Zone() != "" || CheckAddress(tld, addr) != nil || CheckSpecialAddress(tld, addr) != nil:
		return false
	case addr.Is4():
		return !isWithin(addr, "192.0.0.0/24", "192.88.99.0/24")
	default:
		// 2001::/23 is for protocols, and has addresses at which the nearest router answers (RFC 7723).
		isSpecial := isWithin(addr, "2001::/23", "2002::/16") && !isWithin(addr, "2001:2::/48")
		return isWithin(addr, "2000::/3", "fc00::/7") && !isSpecial
	}
}
