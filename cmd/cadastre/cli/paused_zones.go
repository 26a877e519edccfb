package cli

import (
	"context"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
)

// WarnOfPausedZones tells staff that a change to the names does not reach the DNS yet, if so.
func (a *App) WarnOfPausedZones(ctx context.Context, client clusterpb.AdminClient, names ...string) {
	if warning := plans.PausedZonesWarning(ctx, client, names); warning != "" {
		a.Printf("Warning: %s\n", warning)
	}
}
