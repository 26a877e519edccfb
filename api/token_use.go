package api

import (
	"context"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
)

// tokenUseInterval is how often, at most, the log is told that a token is in use.
const tokenUseInterval = 24 * time.Hour

// noteTokenUse has the owner of a token reminded before it ends. A failure is no reason to refuse the
// request, and the next one tries again.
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
