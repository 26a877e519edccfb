package node

import (
	"context"
	"fmt"
	"math"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

const (
	// maxPublicationsPerSecond limits a leader's publications of one zone.
	maxPublicationsPerSecond = 20
	// clockMargin is how far the clocks of this machine and of the last leader may lie apart.
	clockMargin = 24 * time.Hour
	// maxSerialJump leaves room for further publications below 2^31, from where on a serial is no
	// longer a later one (RFC 1982 section 3.2).
	maxSerialJump = math.MaxInt32 - 1<<24
)

// serialJump is by how much serials must grow to lie beyond all that may have been published since
// the state was current.
func serialJump(lost time.Duration) uint32 {
	seconds := uint64((max(lost, 0) + clockMargin) / time.Second)
	return uint32(min(seconds*maxPublicationsPerSecond, maxSerialJump))
}

// serialJumps returns the commands by which all published zones go on with serials beyond those
// that were published after this state: secondaries that saw them would keep what they have (RFC
// 1034 section 4.3.5). The time of the last entry tells how old the state is.
func (t *takeover) serialJumps() (jumps []*fsmpb.ZoneSerialRaise, err error) {
	err = t.store.View(func(tx *store.ReadTx) error {
		jump := serialJump(time.Since(tx.LeaderNow()))
		for _, tld := range tx.TLDs() {
			if zone := tx.ZoneState(tld.Name); zone.Publications > 0 {
				jumps = append(jumps, &fsmpb.ZoneSerialRaise{Tld: string(tld.Name), Beyond: (zone.Serial + jump) | 1}) // 0 would be none
			}
		}
		return nil
	})
	return jumps, err
}

func (t *takeover) jumpSerials(ctx context.Context, jumps []*fsmpb.ZoneSerialRaise) error {
	for _, jump := range jumps {
		if err := t.commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZoneSerialRaise{ZoneSerialRaise: jump}}); err != nil {
			return fmt.Errorf("raise the serial of %s above %d: %w", jump.GetTld(), jump.GetBeyond(), err)
		}
	}
	return nil
}
