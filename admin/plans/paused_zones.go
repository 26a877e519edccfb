package plans

import (
	"context"
	"fmt"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// PausedZonesWarning says that changes to the domain names do not reach the DNS, if so. It is only advice,
// so a failure to find out is no error.
func PausedZonesWarning(ctx context.Context, admin clusterpb.AdminClient, names []string) string {
	var warnings []string
	asked := map[registry.DomainName]bool{}
	for _, name := range names {
		tld := registry.DomainName(name).Parent()
		if asked[tld] {
			continue
		}
		asked[tld] = true
		status, err := admin.ZoneStatus(ctx, &clusterpb.ZoneStatusRequest{Tld: string(tld)})
		if err != nil {
			continue
		}
		for _, zone := range status.GetZones() {
			if zone.GetHeldAtMs() != 0 {
				warnings = append(warnings, fmt.Sprintf("The zone %s is paused, so no change reaches the DNS until an operator releases it; see: cadastre zone status %[1]s", zone.GetTld()))
			}
		}
	}
	return strings.Join(warnings, "\n")
}

// domainNames returns the names of the domains among the items.
func (p *Preview) domainNames() (names []string) {
	for _, item := range p.Items {
		if registry.ObjectKind(item.GetKind()) == registry.KindDomain {
			names = append(names, item.GetName())
		}
	}
	return names
}
