package load

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"cadastre/internal/pause"
)

const (
	// The pause between two polls of a zone's status is a tenth of the wait so far, within these
	// bounds. Each poll starts a process.
	minStatusInterval, maxStatusInterval = 100 * time.Millisecond, time.Second
	// maxUnchangedTime is how long AwaitPublished waits while the zone's status does not change.
	maxUnchangedTime = 10 * time.Minute
)

// CLI runs the command line as an operator of a cluster, and returns what it prints.
type CLI func(ctx context.Context, args ...string) (string, error)

// ZoneStatus is a part of what "cadastre zone status" says.
type ZoneStatus struct {
	Serial   uint32 `json:"serial"`
	SignedAs string `json:"signed_as"`
	Waiting  uint64 `json:"waiting"`
}

// ReadZoneStatus returns the status of a cluster's only zone.
func ReadZoneStatus(ctx context.Context, cli CLI) (ZoneStatus, error) {
	out, err := cli(ctx, "zone", "status", "--json")
	if err != nil {
		return ZoneStatus{}, err
	}
	var zones []ZoneStatus
	if err := json.Unmarshal([]byte(out), &zones); err != nil || len(zones) != 1 {
		return ZoneStatus{}, fmt.Errorf("the status is not that of one zone: %s", out)
	}
	return zones[0], nil
}

// AwaitPublished waits until a cluster's only zone is signed and no name waits. The node may still be starting.
func AwaitPublished(ctx context.Context, cli CLI) error {
	var last ZoneStatus
	for began, changed := time.Now(), time.Now(); ; {
		z, err := ReadZoneStatus(ctx, cli)
		switch {
		case err == nil && z.Waiting == 0 && z.SignedAs != "" && z.SignedAs != "in part":
			return nil
		case err == nil && z != last:
			last = z
			changed = time.Now()
		case time.Since(changed) > maxUnchangedTime:
			return errors.Join(fmt.Errorf("the zone stays at %+v", last), err)
		}
		if err := pause.For(ctx, min(max(time.Since(began)/10, minStatusInterval), maxStatusInterval)); err != nil {
			return err
		}
	}
}
