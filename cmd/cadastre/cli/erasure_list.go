package cli

import (
	"context"

	"cadastre/backup"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/privacy"
	"cadastre/registry"
)

// SaveErasureList brings the cluster's list of erasures in a directory of backups up to date, and
// returns its path.
func SaveErasureList(ctx context.Context, client *Client, dir string) (path string, err error) {
	if ctx.Value(rehearsalKey{}) != nil { // A later restore would carry out the rehearsed erasures for real.
		return "", &UsageError{"the erasures of a rehearsal cannot be saved"}
	}
	listed, err := client.Erasures(ctx, &clusterpb.ErasuresRequest{})
	if err != nil {
		return "", err
	}
	var erasures []registry.Erasure
	for _, record := range listed.GetErasures() {
		erasures = append(erasures, *privacy.ErasureFromProto(record.GetErasure()))
	}
	return backup.SaveErasureList(dir, listed.GetClusterId(), erasures)
}
