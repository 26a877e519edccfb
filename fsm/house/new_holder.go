package house

import (
	"cadastre/fsm/core"
	"cadastre/fsm/mail"
	"cadastre/registry"
)

// tellOfNewHolder tells both holders when a name of the house registrar changes hands, whoever has ordered that.
// A holder who gives the name away on the site has the notice of that change instead. next may be nil.
func tellOfNewHolder(ctx *core.Context, old, next *registry.Domain) {
	if next == nil || next.Sponsor != old.Sponsor || next.Registrant.Key() == old.Registrant.Key() || isQuietChange(ctx) {
		return
	}
	tx := ctx.Read()
	if tld, found := tx.TLD(next.TLD); !found || !mail.AreCustomers(tx, tld, next.Sponsor) {
		return
	}
	former, hasFormer := tx.Contact(old.Registrant)
	holder, hasHolder := tx.Contact(next.Registrant)
	if hasFormer && hasHolder && tx.AddressKey(former) == tx.AddressKey(holder) && shareName(former.Postal, holder.Postal...) {
		return
	}
	tell := func(c *registry.Contact, kind string) {
		if c.MailAddress() != "" && c.MailAddress() != registry.ErasedEmail && !core.HasWrongEmail(tx, c) {
			ctx.QueueNotice(&registry.Notice{
				Recipient: registry.ContactRecipient(c.ID),
				Kind:      kind,
				Key:       commandPlace(ctx) + "." + string(next.ROID),
				Subject:   string(next.Name),
			}, ctx.Tx().LeaderNow())
		}
	}
	if hasHolder {
		tell(holder, registry.NoticeReceived)
	}
	if hasFormer && ctx.Actor().GetContact() == "" {
		tell(former, registry.NoticeGiven)
	}
}
