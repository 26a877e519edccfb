package cli

import (
	"context"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// WarnOfPausedZones tells staff that a change to the names does not reach the DNS yet, if so. The change is
// made by then, so a failure to find out is no error.
func (a *App) WarnOfPausedZones(ctx context.Context, client clusterpb.AdminClient, names ...string) {
	asked := map[registry.DomainName]bool{}
	for _, name := range names {
		tld := registry.DomainName(name).Parent()
		if asked[tld] {
			continue
		}
		asked[tld] = true
		status, err := client.ZoneStatus(ctx, &clusterpb.ZoneStatusRequest{Tld: string(tld)})
		if err != nil {
			continue
		}
		for _, zone := range status.GetZones() {
			if zone.GetHeldAtMs() != 0 {
				a.Printf("Warning: the zone %s is paused, so no change reaches the DNS until an operator releases it; see: cadastre zone status %[1]s\n", zone.GetTld())
			}
		}
	}
}
