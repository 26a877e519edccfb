package registry

import (
	"slices"
	"time"
)

// TimeToRenew is the least time that a registrar gets for a name which it could not renew before.
const TimeToRenew = 7 * 24 * time.Hour

// MayRenewIn reports whether the registrar may renew and restore its names in a TLD.
func (r *Registrar) MayRenewIn(tld DomainName) bool {
	return r.State == RegistrarActive && !r.IsAccessHeld() && slices.Contains(r.TLDs, tld)
}
