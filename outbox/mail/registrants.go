package mail

import (
	"cmp"
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// ofName describes a notice about a domain, as long as its TLD wants it and the recipient holds the name.
func ofName(describe func(*store.ReadTx, *registry.Domain, *Item) bool) func(*Sender, *store.ReadTx, *registry.Notice) (Item, bool) {
	return func(_ *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
		d, found := tx.Domain(registry.DomainName(n.Subject))
		if !found {
			return Item{}, false
		}
		// Whoever held the name at its transfer hears of that, even if the new registrar has replaced them.
		isHolder := registry.ContactRecipient(d.Registrant) == n.Recipient || n.Kind == registry.NoticeTransferred
		tld, found := tx.TLD(d.TLD)
		if !found || !isHolder || !policy.MailsRegistrants(tld, n.Kind) {
			return Item{}, false
		}
		item := Item{Name: string(d.Name), Registrar: registrarName(tx, d.Sponsor), language: tld.Policy.MailLanguage}
		isOwed := describe(tx, d, &item)
		item.wantsLink = item.wantsLink && slices.Contains(tld.Policy.MailRegistrants, registry.MailWithLink)
		return item, isOwed
	}
}

func registrarName(tx *store.ReadTx, id registry.RegistrarID) string {
	if r, found := tx.Registrar(id); found {
		return cmp.Or(r.Name, string(id))
	}
	return string(id)
}

// describeExpiry leaves out a name that was renewed meanwhile, and so is beyond the earliest notice.
func describeExpiry(tx *store.ReadTx, d *registry.Domain, item *Item) bool {
	item.Date = d.ExpiresAt
	tld, _ := tx.TLD(d.TLD) // ofName has found it
	days := tld.Policy.ExpiryNoticeDays
	return d.Phase == registry.PhaseNone && d.ExpiresAt.After(tx.Now()) && len(days) > 0 && !d.ExpiresAt.After(policy.AddDays(tx.Now(), days[0]+1))
}

func describeExpired(_ *store.ReadTx, d *registry.Domain, item *Item) bool {
	item.Date, item.Until, item.IsOver = d.ExpiresAt, d.ExpiryGraceEndsAt, d.Phase == registry.PhaseRedemption
	if item.IsOver {
		item.Until = d.PhaseEndsAt
	}
	return item.IsOver || d.Phase == registry.PhaseNone && !d.ExpiryGraceEndsAt.IsZero()
}

func describeTransferRequest(tx *store.ReadTx, d *registry.Domain, item *Item) bool {
	if !d.Transfer.IsPending() {
		return false
	}
	item.Text, item.Date = registrarName(tx, d.Transfer.Requester), d.Transfer.ActAt
	return true
}

func describeTransfer(tx *store.ReadTx, d *registry.Domain, item *Item) bool {
	if item.Date = d.TransferredAt; d.Transfer != nil && d.Transfer.Status.IsApproval() {
		item.Text = registrarName(tx, d.Transfer.Losing)
	}
	return true
}

func describeDeadline(tx *store.ReadTx, d *registry.Domain, item *Item) bool {
	v := d.Verification
	c, found := tx.Contact(d.Registrant)
	if v == nil || !found || d.Phase != registry.PhaseNone {
		return false
	}
	item.Date, item.IsOver = v.HoldAt, v.IsHeld
	if !v.DeletionWaits {
		item.Until = v.DeleteAt
	}
	for _, field := range v.Fields {
		if !c.Checks.Of(field).Answers(v.RequestedAt) {
			item.Lines = append(item.Lines, string(field))
		}
	}
	item.wantsLink = slices.Contains(item.Lines, string(registry.CheckedEmail))
	return len(item.Lines) > 0
}
