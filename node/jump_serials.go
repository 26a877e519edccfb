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
	// serialLineGap is the distance between the candidate serials of serialAfter.
	serialLineGap = 1 << 30
	// maxLostSerials caps the estimate of lost serials. It leaves room for one serialLineGap and
	// further publications below 2^31, because a serial that is further ahead no longer counts as
	// later (RFC 1982 section 3.2).
	maxLostSerials = serialLineGap - 1<<24
)

// serialAfter returns a serial that is greater than any that may have been served since the
// restored state was current, even by a registry that was restored from another backup. serial is
// the serial in the state, and lost is the age of the state.
//
// The present time alone gives four candidates, serialLineGap apart. Each candidate grows as fast
// as a zone can be published, so the serials served after an earlier restore stay below the
// candidate that it took. The function takes the first candidate above all lost serials. That is
// the same candidate for all backups, unless they lie on both sides of a moment that comes once in
// 20 months.
func serialAfter(serial uint32, lost time.Duration, now time.Time) uint32 {
	const perPublication = time.Second / maxPublicationsPerSecond
	least := serial + uint32(min(max(lost, 0)/perPublication, maxLostSerials))
	line := uint32(now.UnixMilli() / perPublication.Milliseconds())
	return least + (line-least)%serialLineGap
}

// serialJumps returns the commands that raise the serial of each published zone above the serials
// that were published after this state. Otherwise secondaries that saw those serials would keep the
// zone that they have (RFC 1034 section 4.3.5). The time of the last entry tells how old the state
// is.
func (t *takeover) serialJumps() (jumps []*fsmpb.ZoneSerialRaise, err error) {
	err = t.store.View(func(tx *store.ReadTx) error {
		now := core.Later(time.Now(), tx.LeaderNow()) // this machine's clock may be behind
		for _, tld := range tx.TLDs() {
			if zone := tx.ZoneState(tld.Name); zone.Publications > 0 {
				// The | 1 avoids 0, which would mean no serial.
				jumps = append(jumps, &fsmpb.ZoneSerialRaise{Tld: string(tld.Name), Beyond: serialAfter(zone.Serial, now.Sub(tx.LeaderNow()), now) | 1})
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
