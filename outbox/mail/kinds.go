package mail

import (
	"cmp"

	"cadastre/fsm/core"
	fsmmail "cadastre/fsm/mail"
	"cadastre/registry"
	"cadastre/store"
)

// kind is a kind of notice. Its name is that of its template.
type kind struct {
	name string
	// isAlone gives each notice a mail of its own.
	isAlone bool
	// isUrgent sends the notice before other mail. isPrompt does so too, and does not wait for
	// other notices that could share the mail.
	isUrgent, isPrompt bool
	// daily, if set, takes the place of maxDailyToContact or maxDailyToOthers.
	daily int
	// isCostly marks mail that comes by the thousand and takes long to make. Such mail is planned
	// in small batches, and gives way to prompt mail within a session.
	isCostly bool
	// causedBy, if set, returns who caused a notice. The result becomes part of addressee.party, so
	// that notices with different causes are in different lanes.
	causedBy func(*store.ReadTx, *registry.Notice) string
	// find lists the notices that are owed now. It is nil for kinds whose notices the state machine
	// queues. An occasion that is still listed after registry.NoticeMemory is mailed again.
	find func(*Sender, *store.ReadTx) []occasion
	// describe returns the content of a notice. It runs just before the notice is sent, and reports
	// false if the reason for the notice has gone.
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
		{name: registry.NoticeTransferRequested, isUrgent: true, causedBy: gainingRegistrar, describe: ofTransfer(describeTransferRequest)},
		{name: registry.NoticeTransferred, isUrgent: true, causedBy: gainingRegistrar, describe: ofTransfer(describeTransfer)},
		{name: registry.NoticeVerification, describe: ofName(describeDeadline)},
		{name: registry.NoticeLowBalance, find: findLowBalances, describe: describeBalance},
		{name: "invoice", isAlone: true, find: findInvoices, describe: describeInvoice},
		{name: "certificate", find: findCertificates, describe: describeCertificate},
		{name: "token", find: findTokens, describe: describeToken},
		{name: registry.NoticeInvitation, isAlone: true, isPrompt: true, describe: describeInvitation},
		{name: "digest", isAlone: true, find: findDigests, describe: describeDigest},
		{name: "approval", causedBy: sideOfProposal, find: findApprovals, describe: describeApproval},
		{name: "surge", isAlone: true, isPrompt: true, find: findSurgesForStaff, describe: describeSurge},
		{name: "own_surge", isAlone: true, isPrompt: true, find: findOwnSurges, describe: describeSurge},
		{name: "case", find: findOverdueCases, describe: describeCase},
	}, append(portalKinds(), directKinds()...)...)
}

// addressee is who gets a notice. The address is unchecked, and empty for somebody who gets no mail.
type addressee struct {
	Mailbox
	language string
	// party is who has chosen the address, or caused the notice. It selects the notice's lane.
	party string
}

// addresseeOf returns who gets a notice of the kind.
func (k *kind) addresseeOf(tx *store.ReadTx, n *registry.Notice) (to addressee) {
	switch kind, id := n.Recipient.Parts(); kind {
	case registry.ToRequest: // without a name, which a stranger could have typed
		if request, found := tx.PortalRequest(id); found {
			to.Address, to.party = request.Address, request.Contact.Key()
		}
	case registry.ToAddress: // without a name, which any registrar could have chosen
		to.Address, _ = tx.AddressBehind(n.Recipient)
	case registry.ToContact:
		// The ticks of an erasure may not have reached the history yet.
		if c, found := tx.AddresseeOf(n); found && !tx.IsErased(c.ROID) {
			to = addresseeOfContact(c)
			to.language = languageOfCustomer(tx, c)
			if core.HasWrongEmail(tx, c) {
				to.Name = ""
			}
		}
	default:
		to = addresseeOfSettings(tx, n.Recipient)
	}
	if k.causedBy != nil {
		to.party += " " + k.causedBy(tx, n)
	}
	return to
}

func addresseeOfContact(c *registry.Contact) addressee {
	to := addressee{Mailbox: Mailbox{Address: c.MailAddress()}, party: string(c.Sponsor)}
	for _, postal := range c.Postal {
		if to.Name == "" || postal.Type == "loc" {
			to.Name = postal.Name
		}
	}
	return to
}

// addresseeOfSettings returns the addressee for a registrar or a member of staff, from their mail
// settings.
func addresseeOfSettings(tx *store.ReadTx, recipient registry.Recipient) addressee {
	kind, id := recipient.Parts()
	settings := tx.MailSettings(recipient)
	if registrar, found := tx.Registrar(registry.RegistrarID(id)); found && kind == registry.ToRegistrar {
		return addressee{Mailbox{registrar.Name, cmp.Or(settings.Address, registrar.Email)}, settings.Language, id}
	}
	if !fsmmail.RecipientExists(tx, recipient) {
		return addressee{}
	}
	return addressee{Mailbox: Mailbox{id, settings.Address}, language: settings.Language}
}

// HasWork reports whether a notice waits, or a registrar or a member of staff could get one.
func HasWork(tx *store.ReadTx) bool {
	return tx.FeatureLevel() >= registry.LevelMail &&
		(tx.CountNotices(store.OpenNotices) > 0 || len(mailedRegistrars(tx)) > 0 || len(mailedStaff(tx)) > 0 || hasRecentInvoice(tx))
}
