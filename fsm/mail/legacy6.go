package mail

import (
	"cadastre/fsm/core"
	"cadastre/registry"
)

// tellRegistrantOf is passOnMessage below registry.LevelFixedRecipients.
func tellRegistrantOf(ctx *core.Context, d *registry.Domain, m *registry.PollMessage) {
	switch {
	case m.Kind == registry.PollExpiryNotice:
		tellRegistrant(ctx, d, registry.NoticeExpiry)
	case m.Kind == registry.PollExpired, m.Kind == registry.PollRedemption:
		tellRegistrant(ctx, d, registry.NoticeExpired)
	case m.Kind != registry.PollTransfer || m.Transfer == nil:
	case ctx.Tx().Cause().SecretCase != "": // the registrars must know, but the case may be against the holder
	case m.Transfer.IsPending():
		tellRegistrant(ctx, d, registry.NoticeTransferRequested)
	case m.Transfer.Status.IsApproval():
		tellRegistrant(ctx, d, registry.NoticeTransferred)
	}
}
