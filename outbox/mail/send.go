package mail

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/textproto"
	"net/url"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// retryDelays are the waits after the first failures of a mail. The last one is repeated.
var retryDelays = []time.Duration{5 * time.Minute, 15 * time.Minute, 30 * time.Minute, time.Hour, 2 * time.Hour, 4 * time.Hour}

// draft is a mail as the state has it just before it is sent.
type draft struct {
	to       Mailbox
	items    []Item
	refs     []*fsmpb.NoticeRef
	attempts uint32
	id       string
}

// connection is a session with the relay, or none.
type connection struct {
	session
	// isUsed is set once the session has had a mail.
	isUsed bool
}

func (c *connection) end() {
	if c.session != nil {
		c.close()
	}
	*c = connection{}
}

// sendAll sends mails in one session. It opens the session for the first mail that needs it, and
// opens it again if the relay ends it. Once prompt mail has been queued after the time seen, it
// skips all costly mails but the first.
func (s *Sender) sendAll(ctx context.Context, t templates, groups []*group, seen time.Time) error {
	relay := &connection{}
	hasCostly := false
	defer relay.end()
	for _, g := range groups {
		if g.isCostly && hasCostly && s.promptMailAt().After(seen) {
			continue
		}
		hasCostly = hasCostly || g.isCostly
		d, err := s.draft(g)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return err
		}
		if len(d.refs) == 0 {
			continue
		}
		mail, instead := s.prepare(t, g, d)
		if instead != nil {
			instead.Notices = d.refs
			if err := s.propose(ctx, instead); err != nil {
				return err
			}
			continue
		}
		if err := s.begin(ctx, relay, d, mail); err != nil {
			return s.broken(err)
		}
		if err := s.send(ctx, relay, g, d, mail); err != nil {
			return err
		}
	}
	return nil
}

// begin opens a session if necessary, and has the relay accept the mail's sender. The relay knows
// nothing else of the mail at that point, so a failure is blamed on the session and does not count
// as an attempt.
func (s *Sender) begin(ctx context.Context, relay *connection, d *draft, mail *message) error {
	if relay.session != nil && relay.begin(mail) == nil {
		return nil
	}
	relay.end()
	opened, err := s.Transport.open(ctx, s.From)
	if err != nil {
		return err
	}
	relay.session = opened
	err = relay.begin(mail)
	// Record the code, so that the list of notices shows it.
	if reply, isReply := errors.AsType[*textproto.Error](err); isReply && reply.Code < firstPermanentCode {
		return errors.Join(err, s.propose(ctx, &fsmpb.MailStep{Step: fsmpb.MailStep_LATER, Notices: d.refs, Code: uint32(reply.Code)}))
	}
	return err
}

// draft reads the notices of a group from the state again, and leaves out those that belong to
// another group by now.
func (s *Sender) draft(g *group) (*draft, error) {
	d := &draft{}
	k := kindNamed(kinds(), g.kind)
	slices.SortFunc(g.notices, func(a, b *registry.Notice) int {
		return cmp.Or(strings.Compare(string(a.Recipient), string(b.Recipient)), strings.Compare(a.Key, b.Key))
	})
	err := s.Store.View(func(tx *store.ReadTx) error {
		about := []string{tx.ClusterID(), g.kind}
		links := map[registry.Recipient]string{}
		repeatsUntil, zone := tx.Outbox().RepeatsUntil, invoice.PublicTimeZone(tx, s.TimeZone)
		for _, n := range g.notices {
			now := s.describe(tx, k, n, k.addresseeOf(tx, n))
			if now.groupKey != g.groupKey {
				continue
			}
			// Staff and registrars get UTC, as in the console and in EPP.
			if to, _ := n.Recipient.Parts(); to != registry.ToStaff && to != registry.ToRegistrar {
				now.item.zone = zone
			}
			now.item.mayRepeat = n.QueuedAt.Before(repeatsUntil)
			ref := &fsmpb.NoticeRef{Recipient: string(n.Recipient), Kind: n.Kind, Key: n.Key, QueuedAtMs: n.QueuedAt.UnixMilli(), Attempts: n.Attempts}
			if _, isMade := links[n.Recipient]; now.item.wantsLink && !isMade {
				links[n.Recipient], ref.LinkSha256 = s.newLink(tx, n.Recipient, cmp.Or(g.language, s.Language))
				now.item.Link = links[n.Recipient]
			}
			if now.item.linkWithoutSecret != "" {
				secret := rand.Text()
				now.item.Link, ref.LinkSha256 = now.item.linkWithoutSecret+secret, registry.LinkHash(secret, n.Recipient.LinkedTo(now.to.Address))
			}
			if now.item.makeLink != nil {
				now.item.Link, ref.LinkSha256 = now.item.makeLink()
			}
			d.to = cmp.Or(d.to, now.to)
			d.items = append(d.items, now.item)
			d.refs = append(d.refs, ref)
			d.attempts = max(d.attempts, n.Attempts)
			about = append(about, ref.GetRecipient(), ref.GetKey(), fmt.Sprint(ref.GetQueuedAtMs()))
		}
		d.id = cmp.Or(g.messageID, messageID(about...))
		return nil
	})
	return d, err
}

// newLink returns a link that verifies the address of a contact, and its hash.
func (s *Sender) newLink(tx *store.ReadTx, to registry.Recipient, language string) (link string, hash []byte) {
	_, id := to.Parts()
	c, found := tx.Contact(registry.ContactID(id))
	if !found || !core.MayConfirmByLink(tx, c) {
		return "", nil
	}
	site := s.Console
	if s.Portal != "" && house.HasPortal(tx) {
		site = s.Portal
	}
	if site == "" {
		s.Log.Error("a mail goes without its link, because this node's configuration has no console.base_url")
		return "", nil
	}
	secret := rand.Text()
	return site + "confirm-email?" + url.Values{"id": {id}, "code": {secret}, "lang": {language}}.Encode(), registry.LinkHash(secret, c.MailAddress())
}

// prepare returns the mail for a draft. If no mail is to be sent now, it returns instead the step
// that drops, fails or postpones the draft's notices.
func (s *Sender) prepare(t templates, g *group, d *draft) (*message, *fsmpb.MailStep) {
	if g.address == "" {
		return nil, &fsmpb.MailStep{Step: fsmpb.MailStep_DROP}
	}
	address, err := registry.ParseMailAddress(d.to.Address)
	if err != nil {
		s.failed.Add(1)
		return nil, &fsmpb.MailStep{Step: fsmpb.MailStep_FAILED, Code: registry.MailBadAddress}
	}
	if code := d.items[0].withheld; code != 0 { // such a notice has a mail of its own
		s.failed.Add(1)
		return nil, &fsmpb.MailStep{Step: fsmpb.MailStep_FAILED, Code: code}
	}
	bound := maxDailyToOthers
	if kind, _ := g.notices[0].Recipient.Parts(); kind == registry.ToContact {
		bound = maxDailyToContact
	}
	if times := s.recent[g.counter]; d.attempts == 0 && len(times) >= cmp.Or(kindNamed(kinds(), g.kind).daily, bound) {
		wait := slices.MinFunc(times, time.Time.Compare).Add(day).Sub(s.now())
		return nil, &fsmpb.MailStep{Step: fsmpb.MailStep_LATER, DelaySeconds: uint32(max(wait, 0)/time.Second) + 1}
	}
	mail, err := s.write(t, g.kind, g.language, Mailbox{d.to.Name, address}, d.items)
	for _, item := range d.items {
		if err = cmp.Or(err, item.fault); item.attach != nil && err == nil {
			var files []Attachment
			files, err = item.attach()
			mail.attachments = append(mail.attachments, files...)
		}
	}
	if err != nil {
		s.failed.Add(1)
		s.Log.Error("a mail cannot be written", "kind", g.kind, "error", err)
		return nil, &fsmpb.MailStep{Step: fsmpb.MailStep_FAILED, Code: registry.MailNotWritten}
	}
	mail.id = d.id
	return mail, nil
}

// send hands a mail to the relay. It records one step in the log before that, and another with the
// result.
func (s *Sender) send(ctx context.Context, relay *connection, g *group, d *draft, mail *message) error {
	err := s.propose(ctx, &fsmpb.MailStep{Step: fsmpb.MailStep_BEGIN, Notices: d.refs, MessageId: d.id})
	if errors.Is(err, registry.CodeConflict) { // The notices have changed, and the next round reads them again.
		relay.end()
		return nil
	}
	if err != nil {
		return err
	}
	if d.attempts == 0 {
		s.recent[g.counter] = append(s.recent[g.counter], s.now())
	}
	result := &fsmpb.MailStep{Step: fsmpb.MailStep_SENT}
	for _, ref := range d.refs {
		result.Notices = append(result.Notices, &fsmpb.NoticeRef{
			Recipient: ref.GetRecipient(), Kind: ref.GetKind(), Key: ref.GetKey(), QueuedAtMs: ref.GetQueuedAtMs(), Attempts: ref.GetAttempts() + 1,
		})
	}
	refused, lost := s.deliver(relay, mail)
	if refused != nil || lost != nil {
		result.Step, result.DelaySeconds = fsmpb.MailStep_LATER, uint32(retryDelays[min(int(d.attempts), len(retryDelays)-1)]/time.Second)
	}
	if refused != nil {
		result.Code = refused.code
		if refused.isOfAddress {
			result.Step = fsmpb.MailStep_FAILED
		}
	}
	wasUsed := relay.isUsed
	relay.isUsed = true
	if result.GetCode() == codeEndOfSession {
		relay.end()
		if wasUsed { // a mail that ends even a new session must not be tried without a pause
			result.DelaySeconds = 0
		}
	}
	return errors.Join(lost, s.record(ctx, result))
}
