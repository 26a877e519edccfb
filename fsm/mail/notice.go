package mail

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// MaxNoticesOfStep bounds the notices that one command or tick changes, and therefore the
	// notices in one mail.
	MaxNoticesOfStep = 500
	// sendingTime is how long other nodes leave a mail alone after one node has begun to send it.
	// It is longer than a conversation with the relay may take.
	sendingTime = 15 * time.Minute
	// maxLinksOfNotice is the number of sending attempts whose links stay valid. The mail of an
	// attempt that got no answer may still have arrived.
	maxLinksOfNotice = 4
	// maxNoticeDelay is above the longest delay of a notice, which is the wait for the daily limit
	// on mails.
	maxNoticeDelay = 2 * core.Day
)

// mailStep records what the sending node does with notices.
func mailStep(ctx *core.Context, c *fsmpb.MailStep) (*fsmpb.Result, error) {
	for _, ref := range c.GetNotices() {
		n, found := ctx.Tx().Notice(registry.Recipient(ref.GetRecipient()), ref.GetKind(), ref.GetKey())
		switch isMeant := found && n.IsOpen() && n.Attempts == ref.GetAttempts() && n.QueuedAt.UnixMilli() == ref.GetQueuedAtMs(); {
		case c.GetStep() == fsmpb.MailStep_QUEUE:
			if to := registry.Recipient(ref.GetRecipient()); !found && RecipientExists(ctx.Read(), to) {
				ctx.QueueNotice(&registry.Notice{Recipient: to, Kind: ref.GetKind(), Key: ref.GetKey(), Subject: ref.GetSubject()}, ctx.Tx().LeaderNow())
			}
		case isMeant:
			advanceNotice(ctx, n, c, ref.GetLinkSha256())
			ctx.Tx().PutNotice(n)
		case c.GetStep() == fsmpb.MailStep_BEGIN:
			return nil, core.Refuse(registry.CodeConflict, "notice", ref.GetKind(), "the notice has changed since it was read")
		}
	}
	return core.OK(), nil
}

// advanceNotice changes the state of a notice according to the step that the sending node reports.
// link is the hash of the link in the mail, if there is one.
func advanceNotice(ctx *core.Context, n *registry.Notice, c *fsmpb.MailStep, link []byte) {
	now := ctx.Tx().LeaderNow()
	n.At = now
	switch c.GetStep() {
	case fsmpb.MailStep_BEGIN:
		n.State, n.At, n.Attempts, n.Code, n.MessageID = registry.NoticeSending, now.Add(sendingTime), n.Attempts+1, 0, c.GetMessageId()
		if len(link) > 0 {
			n.Links = append(n.Links[max(0, len(n.Links)+1-maxLinksOfNotice):], link)
		}
	case fsmpb.MailStep_SENT:
		n.State = registry.NoticeSent
		n.Code = 0
	case fsmpb.MailStep_FAILED:
		n.State = registry.NoticeFailed
		n.Code = c.GetCode()
	case fsmpb.MailStep_DROP:
		n.State = registry.NoticeDropped
	default:
		if c.GetCode() != 0 {
			n.Code = c.GetCode()
		}
		if hasTriedEnough(ctx, n.QueuedAt) {
			n.State = registry.NoticeFailed
			n.Code = registry.MailTimedOut
		} else {
			n.State, n.At = registry.NoticeWaiting, now.Add(time.Duration(c.GetDelaySeconds())*time.Second)
		}
	}
}

// hasTriedEnough reports whether a notice that has waited from the time since should be given up.
// Its lifetime starts again when a hold of the outbox ends, because nobody could send it during the
// hold.
func hasTriedEnough(ctx *core.Context, since time.Time) bool {
	o := ctx.Tx().Outbox()
	return !o.IsHeld() && ctx.Tx().LeaderNow().Sub(core.Later(since, o.ResumedAt)) >= registry.NoticeLifetime
}

// RecipientExists reports whether the registry knows the contact, the registrar or the person.
func RecipientExists(tx *store.ReadTx, to registry.Recipient) (found bool) {
	switch kind, id := to.Parts(); kind {
	case registry.ToContact:
		found = tx.HasContact(registry.ContactID(id))
	case registry.ToRegistrar:
		_, found = tx.Registrar(registry.RegistrarID(id))
	case registry.ToStaff:
		_, found = tx.Person("", id)
	case registry.ToRequest:
		_, found = tx.PortalRequest(id)
	case registry.ToAddress:
		_, found = tx.AddressBehind(to)
	}
	return found
}

// sweepNotices gives up the notices that no node has tried, and forgets old ones. It looks once an
// hour, and reports whether there is more to do.
func sweepNotices(ctx *core.Context) bool {
	now := ctx.Tx().LeaderNow()
	if at := ctx.Tx().NoticeSweepAt(); at.IsZero() || at.After(now) {
		return false
	}
	var old []*registry.Notice
	for _, queue := range []store.NoticeQueue{store.OpenNotices, store.FailedNotices, store.DoneNotices} {
		ctx.Tx().EachNotice(queue, func(n *registry.Notice) bool {
			if len(old) == MaxNoticesOfStep || (n.IsOpen() && !hasTriedEnough(ctx, n.At)) || (!n.IsOpen() && now.Sub(n.At) < registry.NoticeMemory) {
				return false
			}
			old = append(old, n)
			return true
		})
	}
	for _, n := range old {
		if n.IsOpen() {
			n.State = registry.NoticeFailed
			n.At = now
			n.Code = registry.MailTimedOut
			ctx.Tx().PutNotice(n)
		} else {
			ctx.Tx().DeleteNotice(n)
		}
	}
	if len(old) < MaxNoticesOfStep {
		ctx.Tx().SetNoticeSweepAt(now.Add(time.Hour))
	}
	return len(old) == MaxNoticesOfStep
}

// mailDecide queues failed notices again. With Drop, it drops the failed and the waiting notices
// instead.
func mailDecide(ctx *core.Context, c *fsmpb.MailDecide) (*fsmpb.Result, error) {
	var chosen []*registry.Notice
	choose := func(n *registry.Notice) bool {
		if len(chosen) < MaxNoticesOfStep && (n.State == registry.NoticeFailed || (c.GetDrop() && n.IsOpen())) {
			chosen = append(chosen, n)
		}
		return len(chosen) < MaxNoticesOfStep
	}
	to := registry.Recipient(c.GetRecipient())
	switch {
	case to == "":
		ctx.Tx().EachNotice(store.FailedNotices, choose)
		if c.GetDrop() {
			ctx.Tx().EachNotice(store.OpenNotices, choose)
		}
	case !RecipientExists(ctx.Read(), to) && !hasLeftNotices(ctx.Read(), to):
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "recipient", string(to), "there is no such recipient; see: cadastre mail list")
	default:
		ctx.Tx().EachNoticeOf(to, choose)
	}
	result := core.OK()
	result.Notices = uint32(len(chosen))
	result.MoreDue = len(chosen) == MaxNoticesOfStep
	for _, n := range chosen {
		if c.GetDrop() {
			n.State, n.At = registry.NoticeDropped, ctx.Tx().LeaderNow()
			ctx.Tx().PutNotice(n)
		} else {
			ctx.QueueNotice(n, ctx.Tx().LeaderNow())
		}
	}
	if kind, id := to.Parts(); kind == registry.ToContact && !c.GetDrop() && !slices.ContainsFunc(chosen, isAboutVerification) {
		result.Notices += tellOfDeadlines(ctx, registry.ContactID(id))
	}
	return result, nil
}

func isAboutVerification(n *registry.Notice) bool { return n.Kind == registry.NoticeVerification }

func checkRecipient(k *core.Checker, text string) {
	to, err := registry.ParseRecipient(text)
	_, isAddress := to.Address()
	k.Require(err == nil && string(to) == text && (!isAddress || k.Level >= registry.LevelAddressLogins),
		"recipient", text, "write contact:ID with the id in lower case, registrar:ID or staff:NAME")
}

func checkMailStep(k *core.Checker, c *fsmpb.MailStep) {
	isShort := func(text string) bool {
		return text == "" || (core.IsLine(text) && len(text) <= core.MaxNoticeKeyBytes)
	}
	k.Require(c.GetStep() >= fsmpb.MailStep_QUEUE && c.GetStep() <= fsmpb.MailStep_DROP, "step", "", "there is no such step")
	k.Require(isShort(c.GetMessageId()), "message_id", "", "want one line of at most %d bytes", core.MaxNoticeKeyBytes)
	k.Require(time.Duration(c.GetDelaySeconds())*time.Second <= maxNoticeDelay, "delay", "", "a notice waits for at most two days")
	k.Count("notices", len(c.GetNotices()), MaxNoticesOfStep)
	for _, ref := range c.GetNotices() {
		checkRecipient(k, ref.GetRecipient())
		k.Require(ref.GetKind() != "" && isShort(ref.GetKind()) && isShort(ref.GetKey()) && isShort(ref.GetSubject()),
			"notice", "", "a notice has a kind; that, its key and its subject are lines of at most %d bytes", core.MaxNoticeKeyBytes)
		if len(ref.GetLinkSha256()) > 0 {
			k.SHA256("link", ref.GetLinkSha256())
		}
	}
}

func checkMailDecide(k *core.Checker, c *fsmpb.MailDecide) {
	if c.GetRecipient() != "" {
		checkRecipient(k, c.GetRecipient())
	}
}
