package fsm

import "cadastre/registry"

// tellRegistrantOf is tellHolderOf below registry.LevelFixedRecipients.
func (r *applier) tellRegistrantOf(d *registry.Domain, m *registry.PollMessage) {
	switch {
	case m.Kind == registry.PollExpiryNotice:
		r.tellRegistrant(d, registry.NoticeExpiry)
	case m.Kind == registry.PollExpired, m.Kind == registry.PollRedemption:
		r.tellRegistrant(d, registry.NoticeExpired)
	case m.Kind != registry.PollTransfer || m.Transfer == nil:
	case r.tx.Cause().SecretCase != "": // the registrars must know, but the case may be against the holder
	case m.Transfer.IsPending():
		r.tellRegistrant(d, registry.NoticeTransferRequested)
	case m.Transfer.Status.IsApproval():
		r.tellRegistrant(d, registry.NoticeTransferred)
	}
}
