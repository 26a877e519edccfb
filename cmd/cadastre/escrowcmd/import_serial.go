package escrowcmd

import (
	"context"
	"errors"
	"fmt"

	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone"
)

// raiseSerial has the serials of the zone go on beyond that of the file, which its secondaries may
// hold: they would not copy an older one. A cluster below registry.LevelSerialRaise cannot; then it
// returns what to do later.
func raiseSerial(ctx context.Context, client *cli.Client, c *zone.Contents, reason string) (advice string, err error) {
	if c.Serial == 0 {
		return "", nil
	}
	_, err = client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ZoneSerialRaise{
		ZoneSerialRaise: &fsmpb.ZoneSerialRaise{Tld: string(c.TLD), Beyond: c.Serial},
	}})
	if errors.Is(err, registry.CodeFeatureLevel) {
		return fmt.Sprintf("Secondaries that hold serial %d may not follow: raising it needs feature level 5. After \"cadastre cluster raise-level\" set first_serial = %d in the policy of %s.\n",
			c.Serial, c.Serial, c.TLD), nil
	}
	if err != nil {
		return "", fmt.Errorf("raise the serial of %s above %d: %w", c.TLD, c.Serial, err)
	}
	return "", nil
}
