package simulation_test

import (
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

// warnings: the holder is told of every transfer, in the mailbox that they had before it. Nothing that a
// registrar or a registrant does afterwards redirects or drops that mail.
const warnings invariant = "warnings"

// warning is a notice of a transfer that has yet to reach its mailbox.
type warning struct {
	notice  *registry.Notice
	mailbox string
}

func (b *books) warnings(e *event) {
	// An erasure, which ticks carry on, removes the notice with the address.
	b.controls.mayBeErased = b.controls.mayBeErased || strings.Contains(e.does, "eras") || e.does == "retention_set"
	b.controls.warnings = slices.DeleteFunc(b.controls.warnings, func(w warning) bool {
		n, found := e.tx.Notice(w.notice.Recipient, w.notice.Kind, w.notice.Key)
		if found && n.IsOpen() && addresseeOf(e.tx, n) == w.mailbox {
			return false
		}
		isOver := found && !n.IsOpen() && slices.Contains([]string{"mail_step", "mail_decide", "tick"}, e.verb)
		mayBeErased := allowed("erasure drops a warning", b.controls.mayBeErased && e.by == "")
		b.require(e, isOver || mayBeErased, warnings, "the notice %s about %s no longer goes to %s", w.notice.Kind, w.notice.Subject, w.mailbox)
		return true
	})
	for _, t := range e.touched {
		if t.old == nil || e.isImport() || !slices.Contains(e.was.policyOf(t.old.Name).MailRegistrants, "transfer") {
			continue
		}
		if t.effects.has(askedFor) {
			b.requireWarning(e, t.old, registry.NoticeTransferRequested)
		}
		if t.effects.has(sponsor) && !allowed("secret move without a warning", isMovedSecretly(e, t.old)) {
			b.requireWarning(e, t.old, registry.NoticeTransferred)
		}
	}
}

func (b *books) requireWarning(e *event, old *registry.Domain, kind string) {
	holder := e.was.contact(old.Registrant)
	if holder == nil {
		return
	}
	isTold := false
	e.tx.EachNoticeOf(registry.ContactRecipient(holder.ID), func(n *registry.Notice) bool {
		if n.Kind == kind && n.Subject == string(old.Name) && n.IsOpen() && addresseeOf(e.tx, n) == mailboxOf(holder) {
			isTold, b.controls.warnings = true, append(b.controls.warnings, warning{n, mailboxOf(holder)})
		}
		return true
	})
	b.require(e, isTold, warnings, "the holder of %s gets no notice %s", old.Name, kind)
}

func addresseeOf(tx *store.ReadTx, n *registry.Notice) string {
	return mailboxOf(orNil(tx.AddresseeOf(n)))
}

func isMovedSecretly(e *event, d *registry.Domain) (isSecret bool) {
	e.tx.HistoryBack(d.ROID, func(v *store.Version) bool {
		isSecret = v.SecretCase != ""
		return false
	})
	return isSecret
}
