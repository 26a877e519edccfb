package mail

import (
	"cmp"
	"slices"

	"cadastre/fsm/core"
	fsmmail "cadastre/fsm/mail"
	"cadastre/query/namestate"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// ofName builds the describe function for a notice about a domain. The notice is sent only if the
// TLD mails this kind, and the recipient holds the name or held it at the event.
func ofName(describe func(*store.ReadTx, *registry.Domain, *Item) bool) func(*Sender, *store.ReadTx, *registry.Notice) (Item, bool) {
	return func(_ *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
		d, found := tx.Domain(registry.DomainName(n.Subject))
		if !found {
			return Item{}, false
		}
		isHolder := n.Event != nil || registry.ContactRecipient(d.Registrant) == n.Recipient || n.Kind == registry.NoticeTransferred
		tld, found := tx.TLD(d.TLD)
		if !found || !isHolder || !fsmmail.TellsHolders(tx, tld, d.Sponsor, n.Kind) {
			return Item{}, false
		}
		item := Item{Name: string(d.Name), Registrar: registrarName(tx, d.Sponsor), tldLanguage: tld.Policy.MailLanguage, states: namestate.Of(tx, d)}
		if r, found := tx.Registrar(d.Sponsor); found {
			item.RegistrarURL = r.URL
			item.RegistrarEmail = r.Email
			item.IsDirect = r.House
		}
		isOwed := describe(tx, d, &item)
		item.wantsLink = item.wantsLink && slices.Contains(tld.Policy.MailRegistrants, registry.MailWithLink)
		return item, isOwed
	}
}

// ofTransfer builds the describe function for a notice about a transfer. It uses the event stored
// in the notice, whatever has become of the name since. A notice that an older release queued has
// no such data, and is described from the present state by present.
func ofTransfer(present func(*store.ReadTx, *registry.Domain, *Item) bool) func(*Sender, *store.ReadTx, *registry.Notice) (Item, bool) {
	return func(s *Sender, tx *store.ReadTx, n *registry.Notice) (Item, bool) {
		if n.Event == nil || n.Event.Gaining == "" {
			return ofName(present)(s, tx, n)
		}
		tld, found := tx.TLDOf(registry.DomainName(n.Subject))
		if !found || !fsmmail.TellsHolders(tx, tld, n.Event.Losing, n.Kind) {
			return Item{}, false
		}
		item := Item{
			Name: n.Subject, Registrar: registrarName(tx, n.Event.Gaining),
			Text: registrarName(tx, n.Event.Losing), Date: n.Event.Date, tldLanguage: tld.Policy.MailLanguage,
		}
		if n.Kind == registry.NoticeTransferRequested {
			d, found := tx.Domain(registry.DomainName(n.Subject))
			if found {
				d, found = core.PendingTransferOf(tx, d)
			}
			item.Registrar, item.Text, item.IsOver = item.Text, item.Registrar, !found || d.Transfer.Requester != n.Event.Gaining
			if !item.IsOver {
				item.Link = s.pageOfName(tx, n)
			}
		}
		return item, true
	}
}

func gainingRegistrar(_ *store.ReadTx, n *registry.Notice) string {
	if n.Event == nil {
		return ""
	}
	return string(n.Event.Gaining)
}

func registrarName(tx *store.ReadTx, id registry.RegistrarID) string {
	if r, found := tx.Registrar(id); found {
		return cmp.Or(r.Name, string(id))
	}
	return string(id)
}

// describeExpiry describes a coming expiry. It reports false for a name that was renewed meanwhile,
// so that its expiry is further off than the earliest notice.
func describeExpiry(tx *store.ReadTx, d *registry.Domain, item *Item) bool {
	item.Date = d.ExpiresAt
	tld, _ := tx.TLD(d.TLD) // ofName has found it
	days := tld.Policy.ExpiryNoticeDays
	return d.Phase == registry.PhaseNone && d.ExpiresAt.After(tx.Now()) && len(days) > 0 && !d.ExpiresAt.After(policy.AddDays(tx.Now(), days[0]+1))
}

func describeExpired(tx *store.ReadTx, d *registry.Domain, item *Item) bool {
	item.Date = d.ExpiresAt
	item.Until = d.ExpiryGraceEndsAt
	item.IsOver = d.Phase == registry.PhaseRedemption
	if item.IsOver {
		item.Until = d.PhaseEndsAt
		item.IsRenewable = core.RenewalRestores(tx, d)
	}
	return item.IsOver || (d.Phase == registry.PhaseNone && !d.ExpiryGraceEndsAt.IsZero())
}

func describeTransferRequest(tx *store.ReadTx, d *registry.Domain, item *Item) bool {
	if !d.Transfer.IsPending() {
		return false
	}
	item.Text = registrarName(tx, d.Transfer.Requester)
	item.Date = d.Transfer.ActAt
	return true
}

func describeTransfer(tx *store.ReadTx, d *registry.Domain, item *Item) bool {
	item.Date = d.TransferredAt
	if d.Transfer != nil && d.Transfer.Status.IsApproval() {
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
	item.Date = v.HoldAt
	item.IsOver = v.IsHeld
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
