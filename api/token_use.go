package api

import (
	"context"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
)

// tokenUseInterval is the shortest time between two records in the Raft log that a token is in use.
const tokenUseInterval = 24 * time.Hour

// noteTokenUse records that the caller's token is in use, so that its owner is reminded before it
// expires. A failure is no reason to refuse the request; the next request tries again.
func (c *call) noteTokenUse() {
	if c.token == nil || time.Since(c.token.UsedAt) < tokenUseInterval {
		return
	}
	var isKept bool
	err := c.readVisible(func(v *visible.View) error {
		isKept = v.KeepsReminders()
		return nil
	})
	if err != nil || !isKept {
		return
	}
	ctx, cancel := context.WithTimeout(c.ctx, leaderTimeout)
	defer cancel()
	use := &fsmpb.SessionUse{Name: c.person.Name, Registrar: string(c.person.Registrar), TokenSha256: c.token.SHA256}
	_, _ = c.server.cfg.Cluster.Propose(ctx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "api"},
		Body:  &fsmpb.Command_SessionUse{SessionUse: use},
	})
}
