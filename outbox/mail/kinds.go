package mail

import (
	"cmp"

	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
)

// kind is a kind of notice. Its name is that of its template.
type kind struct {
	name string
	// isAlone gives each notice a mail of its own.
	isAlone bool
	// isPrompt sends a notice without waiting for others.
	isPrompt bool
	// daily, if set, bounds these mails to one address within 24 hours, apart from all others.
	daily int
	// find lists what is owed now; it is nil where the state machine queues the notices. An occasion
	// that is still listed after registry.NoticeMemory is mailed again.
	find func(*Sender, *store.ReadTx) []occasion
	// describe runs just before a notice is sent, and reports false if its reason has gone.
	describe func(*Sender, *store.ReadTx, *registry.Notice) (Item, bool)
}

// occasion is a notice that may not be queued yet.
type occasion struct {
	to           registry.Recipient
	key, subject string
}

func kinds() []kind {
	return append([]kind{
		{name: registry.NoticeExpiry, describe: ofName(describeExpiry)},
		{name: registry.NoticeExpired, describe: ofName(describeExpired)},
		{name: registry.NoticeTransferRequested, describe: ofTransfer(describeTransferRequest)},
		{name: registry.NoticeTransferred, describe: ofTransfer(describeTransfer)},
		{name: registry.NoticeVerification, describe: ofName(describeDeadline)},
		{name: registry.NoticeLowBalance, find: findLowBalances, describe: describeBalance},
		{name: "invoice", isAlone: true, find: findInvoices, describe: describeInvoice},
		{name: "certificate", find: findCertificates, describe: describeCertificate},
		{name: registry.NoticeInvitation, isAlone: true, describe: describeInvitation},
		{name: "digest", isAlone: true, find: findDigests, describe: describeDigest},
		{name: "approval", find: findApprovals, describe: describeApproval},
		{name: "case", find: findOverdueCases, describe: describeCase},
	}, portalKinds()...)
}

// counter returns under what the mails of a kind to an address are counted.
func counter(kindName, address string) string {
	if k := kindNamed(portalKinds(), kindName); k != nil {
		return address + " " + k.name
	}
	return address
}

// mailboxOf returns where a recipient gets mail, unchecked, and in which language. The address is
// empty for somebody who gets none.
func mailboxOf(tx *store.ReadTx, n *registry.Notice) (box Mailbox, language string) {
	to := n.Recipient
	kind, id := to.Parts()
	if kind == registry.ToRequest { // without a name, which a stranger could have typed
		if request, found := tx.PortalRequest(id); found {
			box.Address = request.Address
		}
		return box, ""
	}
	if kind == registry.ToContact {
		c, found := tx.AddresseeOf(n)
		if !found || tx.IsErased(c.ROID) { // the ticks of an erasure may not have come to the history yet
			return box, ""
		}
		for _, postal := range c.Postal {
			if box.Name == "" || postal.Type == "loc" {
				box.Name = postal.Name
			}
		}
		box.Address = c.MailAddress()
		return box, ""
	}
	settings := tx.MailSettings(to)
	if registrar, found := tx.Registrar(registry.RegistrarID(id)); found && kind == registry.ToRegistrar {
		return Mailbox{registrar.Name, cmp.Or(settings.Address, registrar.Email)}, settings.Language
	}
	if fsm.RecipientExists(tx, to) {
		box = Mailbox{id, settings.Address}
	}
	return box, settings.Language
}

// HasWork reports whether a notice waits, or a registrar or a member of staff could get one.
func HasWork(tx *store.ReadTx) bool {
	return tx.FeatureLevel() >= registry.LevelMail && (tx.CountNotices(store.OpenNotices) > 0 || len(mailedRegistrars(tx)) > 0 || len(mailedStaff(tx)) > 0 || hasRecentInvoice(tx))
}
