package node

import (
	"context"
	"fmt"
	"math"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxPublicationsPerSecond is what a leader publishes of one zone at most.
	maxPublicationsPerSecond = 20
	// clockMargin is how far the clocks of this machine and of the last leader may lie apart.
	clockMargin = 24 * time.Hour
	// maxSerialJump is the longest step after which a serial is still a later one (RFC 1982 section 3.2).
	maxSerialJump = math.MaxInt32
)

// serialJump is by how much serials must grow to lie beyond all that may have been published since the state was current.
func serialJump(lost time.Duration) uint32 {
	seconds := uint64((max(lost, 0) + clockMargin) / time.Second)
	return uint32(min(seconds*maxPublicationsPerSecond, maxSerialJump))
}

// jumpSerials has all published zones go on with serials beyond those that were published after this node's state: secondaries that
// saw them would keep what they have (RFC 1034 section 4.3.5). It raises the feature level to one that can say so. This node must be the
// only voter, and commit nothing before: the last entry tells how old the state is.
func (n *node) jumpSerials(ctx context.Context, reason string) error {
	if err := waitLeading(ctx, n); err != nil {
		return err
	}
	index, err := n.raft.ReadIndex(ctx)
	if err != nil {
		return err
	}
	if err := n.raft.WaitApplied(ctx, index); err != nil {
		return err
	}
	raise := &fsmpb.FeatureLevelRaise{Level: registry.MaxFeatureLevel}
	var jumps []*fsmpb.ZoneSerialRaise
	err = n.store.View(func(tx *store.ReadTx) error {
		for _, member := range tx.Nodes() {
			raise.NodeIds = append(raise.NodeIds, member.ID)
		}
		jump := serialJump(time.Since(tx.LeaderNow()))
		for _, tld := range tx.TLDs() {
			if zone := tx.ZoneState(tld.Name); zone.Publications > 0 {
				jumps = append(jumps, &fsmpb.ZoneSerialRaise{Tld: string(tld.Name), Beyond: (zone.Serial + jump) | 1}) // 0 would be none
			}
		}
		return nil
	})
	if err != nil || len(jumps) == 0 {
		return err
	}
	if err := n.commit(ctx, &fsmpb.Command{Actor: offlineOperator(), Reason: reason, Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: raise}}); err != nil {
		return fmt.Errorf("raise the feature level to %d: %w", raise.GetLevel(), err)
	}
	for _, jump := range jumps {
		err := n.commit(ctx, &fsmpb.Command{Actor: offlineOperator(), Reason: reason, Body: &fsmpb.Command_ZoneSerialRaise{ZoneSerialRaise: jump}})
		if err != nil {
			return fmt.Errorf("raise the serial of %s above %d: %w", jump.GetTld(), jump.GetBeyond(), err)
		}
	}
	return nil
}
