package mail

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// A notice to a contact reports an event, and goes to the address that the contact had before the
// event. So somebody who takes over a name, or changes or deletes a contact, cannot suppress the
// notice.

// tellHolder queues a notice of an event for the registrant of d, if the TLD mails notices of this
// kind. Equal events of one day share a notice. A notice that is still open stays as it is, so
// repeating an event does not delay its mail.
func tellHolder(ctx *core.Context, d *registry.Domain, kind string, event registry.NoticeEvent) {
	if !mailsRegistrant(ctx, d, kind) {
		return
	}
	c, _ := ctx.Tx().Contact(d.Registrant) // mailsRegistrant has found it
	event.Contact, event.Place = c.ROID, ctx.Tx().Place()
	var changed registry.LogPlace
	ctx.Tx().VersionsBack(c.ROID, event.Place.Index, event.Place.InEntry, func(v *store.Version) bool {
		changed = v.Place()
		return false
	})
	key := fmt.Sprintf("%s/%s/%d.%d/%s/%s", d.Name, ctx.Now().UTC().Format(time.DateOnly), changed.Index, changed.InEntry, event.Losing, event.Gaining)
	n := &registry.Notice{Recipient: registry.ContactRecipient(c.ID), Kind: kind, Key: key, Subject: string(d.Name), Event: &event}
	if old, found := ctx.Tx().Notice(n.Recipient, kind, key); !found || !old.IsOpen() {
		ctx.QueueNotice(n, ctx.Tx().LeaderNow())
	}
}

// passOnMessage mails what a poll message says, where that concerns a registrant or a registrar's money. The end
// of a transfer is told by tellOfEvent.
func passOnMessage(ctx *core.Context, customers Payers, m *registry.PollMessage, d *registry.Domain) {
	isAboutExpiry := m.Kind == registry.PollExpiryNotice || m.Kind == registry.PollExpired || m.Kind == registry.PollRedemption
	switch {
	case m.Kind == registry.PollLowBalance:
		repeatLowBalance(ctx, m.Registrar, m.LowBalance.Currency)
	case d == nil:
	case !ctx.Has(registry.LevelFixedRecipients):
		tellRegistrantOf(ctx, d, m)
	case isAboutExpiry && customers.IsPayable(ctx.Read(), d.Name):
		customers.Remind(ctx, d.Name)
	case m.Kind == registry.PollExpiryNotice:
		tellHolder(ctx, d, registry.NoticeExpiry, registry.NoticeEvent{})
	case m.Kind == registry.PollExpired, m.Kind == registry.PollRedemption:
		tellHolder(ctx, d, registry.NoticeExpired, registry.NoticeEvent{})
	case m.Kind == registry.PollTransfer && m.Transfer.IsPending() && ctx.Tx().Cause().SecretCase == "":
		tld, _ := ctx.Tx().TLD(d.TLD) // a TLD with names cannot be removed
		for _, moved := range append([]*registry.Domain{d}, ctx.VariantsInTransfer(tld, d)...) {
			tellHolder(ctx, moved, registry.NoticeTransferRequested, registry.NoticeEvent{Losing: d.Sponsor, Gaining: m.Transfer.Requester, Date: m.Transfer.ActAt})
		}
	}
}

// tellOfEvent tells a holder of a deadline for their verification, or that their name is about to
// go to another registrar. A transfer that a secret case causes is not reported, because the case
// may be against the holder.
func tellOfEvent(ctx *core.Context, d *registry.Domain, kind string, event registry.NoticeEvent) {
	switch {
	case kind == registry.NoticeVerification:
		tellRegistrant(ctx, d, kind)
	case ctx.Has(registry.LevelFixedRecipients) && ctx.Tx().Cause().SecretCase == "":
		tellHolder(ctx, d, kind, event)
	}
}

// tellNewAddress sends the open requests for verification to a contact's new address.
func tellNewAddress(ctx *core.Context, old, next *registry.Contact) {
	if old.MailAddress() != next.MailAddress() {
		tellOfDeadlines(ctx, next.ID)
	}
}

// hasLeftNotices reports whether the recipient is a contact for which notices are stored. The
// contact itself may have been deleted.
func hasLeftNotices(tx *store.ReadTx, to registry.Recipient) (found bool) {
	if kind, _ := to.Parts(); kind == registry.ToContact {
		tx.EachNoticeOf(to, func(*registry.Notice) bool {
			found = true
			return false
		})
	}
	return found
}

// mailsRegistrant reports whether the name has a registrant, and its TLD wants notices of the kind.
func mailsRegistrant(ctx *core.Context, d *registry.Domain, kind string) bool {
	if !ctx.Has(registry.LevelMail) || d.Registrant == "" || ctx.Party() == core.ByImport {
		return false
	}
	tld, found := ctx.Tx().TLD(d.TLD)
	return found && !tld.IsFollowing() && TellsHolders(ctx.Read(), tld, d.Sponsor, kind) && ctx.Tx().HasContact(d.Registrant)
}

// TellsHolders reports whether those who hold a name of the TLD at the registrar get notices of the kind. The
// registry's own customers always hear of a transfer, since no other registrar would tell them.
func TellsHolders(tx *store.ReadTx, tld *registry.TLD, sponsor registry.RegistrarID, kind string) bool {
	isOfTransfer := kind == registry.NoticeTransferRequested || kind == registry.NoticeTransferred
	return policy.MailsRegistrants(tld, kind) || (isOfTransfer && AreCustomers(tx, tld, sponsor))
}

// AreCustomers reports whether those who hold a name of the TLD at the registrar deal with the registry itself,
// on its site or by paying it. It is false below registry.LevelCustomersAreTold.
func AreCustomers(tx *store.ReadTx, tld *registry.TLD, sponsor registry.RegistrarID) bool {
	if tx.FeatureLevel() < registry.LevelCustomersAreTold || (!tld.Policy.PortalEnabled && !tld.Policy.DirectEnabled) {
		return false
	}
	house, found := tx.HouseRegistrar()
	return found && house.ID == sponsor && !tld.IsFollowing()
}

// tellRegistrant queues a notice about the present state of a name, if its TLD wants that. A second
// one of the same day takes the place of the first, and keeps its links.
func tellRegistrant(ctx *core.Context, d *registry.Domain, kind string) {
	if !mailsRegistrant(ctx, d, kind) {
		return
	}
	n := &registry.Notice{
		Recipient: registry.ContactRecipient(d.Registrant), Kind: kind, Key: string(d.Name) + "/" + ctx.Now().UTC().Format(time.DateOnly), Subject: string(d.Name),
	}
	if old, found := ctx.Tx().Notice(n.Recipient, n.Kind, n.Key); found {
		n = old
	}
	ctx.QueueNotice(n, ctx.Tx().LeaderNow())
}

// tellOfDeadlines queues the verification notices for a contact's names again, and returns their
// number. It looks at no more than core.VerificationStep names. The mails carry a new link.
func tellOfDeadlines(ctx *core.Context, id registry.ContactID) (told uint32) {
	wants := func(tld *registry.TLD) bool { return policy.MailsRegistrants(tld, registry.NoticeVerification) }
	if !ctx.Has(registry.LevelMail) || !slices.ContainsFunc(ctx.Tx().TLDs(), wants) {
		return 0
	}
	namesOf := ctx.Tx().ContactUsers
	if ctx.Tx().KnowsAwaitedChecks() {
		namesOf = ctx.Tx().NamesWithDeadline
	}
	for _, name := range namesOf(id, ctx.Bound(core.VerificationStep)) {
		if d, found := ctx.Tx().Domain(name); found && d.Verification != nil && d.Registrant.Key() == id.Key() {
			if tld, found := ctx.Tx().TLD(d.TLD); found && wants(tld) {
				tellRegistrant(ctx, d, registry.NoticeVerification)
				told++
			}
		}
	}
	return told
}

// repeatLowBalance queues the notice of a low balance again for a registrar whose balance has
// recovered and fallen since the last mail, but at most once a day. The first notice is queued by
// the sending node.
func repeatLowBalance(ctx *core.Context, id registry.RegistrarID, currency string) {
	if n, found := ctx.Tx().Notice(registry.RegistrarRecipient(id), registry.NoticeLowBalance, currency); found && !n.IsOpen() {
		ctx.QueueNotice(n, core.Later(ctx.Tx().LeaderNow(), n.At.Add(core.Day)))
	}
}
