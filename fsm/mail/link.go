package mail

import (
	"bytes"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// HasLink reports whether a mail of the notice, sent to address, had a link with this secret.
func HasLink(n *registry.Notice, secret, address string) bool {
	hash := registry.LinkHash(secret, address)
	return slices.ContainsFunc(n.Links, func(link []byte) bool { return bytes.Equal(link, hash) })
}

func ErrNoLink() error {
	return core.Refuse(registry.CodeObjectDoesNotExist, "link", "", "the link is unknown, used or too old")
}

func CheckLinkSecret(k *core.Checker, secret string) {
	k.Require(secret != "" && len(secret) <= core.MaxNoticeKeyBytes, "link", "", "the link is not complete")
}

// NoticeWithLink returns the notice whose mail had the link, nil if the link is unknown, used, too old
// or for another address.
func NoticeWithLink(tx *store.ReadTx, c *registry.Contact, secret string, now time.Time) (found *registry.Notice) {
	tx.EachNoticeOf(registry.ContactRecipient(c.ID), func(n *registry.Notice) bool {
		if isAboutVerification(n) && now.Sub(n.At) < registry.LinkLife && HasLink(n, secret, c.MailAddress()) {
			found = n
		}
		return found == nil
	})
	return found
}

// mailConfirm verifies the address of a contact whose holder has followed a link.
func mailConfirm(ctx *core.Context, c *fsmpb.MailConfirm) (*fsmpb.Result, error) {
	var n *registry.Notice
	old, found := ctx.Tx().Contact(registry.ContactID(c.GetId()))
	if found {
		n = NoticeWithLink(ctx.Read(), old, c.GetSecret(), ctx.Tx().LeaderNow())
	}
	if n == nil || !core.MayConfirmByLink(ctx.Read(), old) {
		return nil, ErrNoLink()
	}
	return ConfirmAddress(ctx, old, n.MessageID)
}

// ConfirmAddress records that a link in the named mail has reached the contact.
func ConfirmAddress(ctx *core.Context, old *registry.Contact, mail string) (*fsmpb.Result, error) {
	next := *old
	report := &fsmpb.CheckReport{Fields: []string{string(registry.CheckedEmail)}, Method: "reachability", Reference: core.LinkReference + mail}
	if err := ctx.RecordReports(&next, []*fsmpb.CheckReport{report}); err != nil {
		return nil, err
	}
	ctx.EndLinks(old.ID)
	ctx.ServerUpdated(&next.Provenance)
	ctx.PutContact(old, &next)
	return core.OK(), nil
}

func checkMailConfirm(k *core.Checker, c *fsmpb.MailConfirm) {
	k.ContactID("id", c.GetId())
	CheckLinkSecret(k, c.GetSecret())
}
