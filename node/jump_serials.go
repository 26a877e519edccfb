package node

import (
	"context"
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

const (
	// maxPublicationsPerSecond limits a leader's publications of one zone.
	maxPublicationsPerSecond = 20
	// serialLineGap is the distance between the lines of serialAfter.
	serialLineGap = 1 << 30
	// maxLostSerials leaves room for a gap and further publications below 2^31, from where on a serial is no
	// longer a later one (RFC 1982 section 3.2).
	maxLostSerials = serialLineGap - 1<<24
)

// serialAfter returns a serial beyond all that may have been served since a state was current, also by a
// registry that was restored from another backup.
//
// The present time alone gives four candidates. Each grows as fast as publications can, so what was served
// after an earlier restore stays below the same one. The first that lies above all that was lost is taken.
// It is the same for all backups, unless they straddle a moment that comes once in 20 months.
func serialAfter(serial uint32, lost time.Duration, now time.Time) uint32 {
	const perPublication = time.Second / maxPublicationsPerSecond
	least := serial + uint32(min(max(lost, 0)/perPublication, maxLostSerials))
	line := uint32(now.UnixMilli() / perPublication.Milliseconds())
	return least + (line-least)%serialLineGap
}

// serialJumps returns the commands by which all published zones go on with serials beyond those
// that were published after this state: secondaries that saw them would keep what they have (RFC
// 1034 section 4.3.5). The time of the last entry tells how old the state is.
func (t *takeover) serialJumps() (jumps []*fsmpb.ZoneSerialRaise, err error) {
	err = t.store.View(func(tx *store.ReadTx) error {
		now := core.Later(time.Now(), tx.LeaderNow()) // this machine's clock may be behind
		for _, tld := range tx.TLDs() {
			if zone := tx.ZoneState(tld.Name); zone.Publications > 0 {
				jumps = append(jumps, &fsmpb.ZoneSerialRaise{Tld: string(tld.Name), Beyond: serialAfter(zone.Serial, now.Sub(tx.LeaderNow()), now) | 1}) // 0 would be none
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
