package simulation_test

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// mail: no notice outlives its contact, an import queues none, and a link is gone once it is used.
const mail invariant = "mail"

// linkSecret is in every link of a simulated world.
const linkSecret = "secret"

func mailGenerators() []generator {
	return []generator{
		{"mail_step", "verification", 4, byCluster(), (*dice).mailStep},
		{"mail_confirm", "verification", 2, byCluster(), func(g *dice) proto.Message {
			id := string(g.ownContact(false).ID)
			for _, n := range g.notices() {
				if len(n.Links) > 0 {
					_, id = n.Recipient.Parts()
				}
			}
			return &fsmpb.MailConfirm{Id: id, Secret: linkSecret}
		}},
		{"mail_decide", "records", 1, byStaff(registry.SupportRole), func(g *dice) proto.Message { return &fsmpb.MailDecide{Drop: g.oneIn(3)} }},
		{"mail_set", "records", 1, byStaff(registry.PolicyRole), func(g *dice) proto.Message {
			to := registry.RegistrarRecipient(g.ownContact(false).Sponsor)
			return &fsmpb.MailSet{Recipient: string(to), Address: new(pick(g, "", "noc@registrar.example")), Digest: new(g.oneIn(2))}
		}},
	}
}

func (g *dice) notices() (open []*registry.Notice) {
	g.w.view(func(tx *store.ReadTx) {
		tx.EachNotice(store.OpenNotices, func(n *registry.Notice) bool {
			open = append(open, n)
			return len(open) < 20
		})
	})
	return open
}

func (g *dice) mailStep() proto.Message {
	open := g.notices()
	if len(open) == 0 {
		to := registry.RegistrarRecipient(g.ownContact(false).Sponsor)
		return &fsmpb.MailStep{Step: fsmpb.MailStep_QUEUE, Notices: []*fsmpb.NoticeRef{{Recipient: string(to), Kind: registry.NoticeLowBalance}}}
	}
	n := pick(g, open...)
	ref := &fsmpb.NoticeRef{Recipient: string(n.Recipient), Kind: n.Kind, Key: n.Key, Attempts: n.Attempts, QueuedAtMs: n.QueuedAt.UnixMilli()}
	if _, id := n.Recipient.Parts(); n.Kind == registry.NoticeVerification {
		ref.LinkSha256 = registry.LinkHash(linkSecret, g.contact(registry.ContactID(id)).MailAddress())
	}
	step := pick(g, fsmpb.MailStep_BEGIN, fsmpb.MailStep_BEGIN, fsmpb.MailStep_BEGIN, fsmpb.MailStep_SENT, fsmpb.MailStep_LATER, fsmpb.MailStep_FAILED, fsmpb.MailStep_DROP)
	return &fsmpb.MailStep{Step: step, Notices: []*fsmpb.NoticeRef{ref}, MessageId: "id", Code: 550, DelaySeconds: 60}
}

func changeMail(g *dice, p *registry.TLDPolicy) {
	p.MailRegistrants, p.MailLanguage = pick(g, nil, []string{"expiry", "transfer", "verification", "link"}, []string{"verification"}), pick(g, "", "de")
}

func (b *books) mail(e *event) {
	for _, c := range e.contacts {
		if c.old != nil && c.next == nil {
			e.tx.EachNoticeOf(registry.ContactRecipient(c.old.ID), func(n *registry.Notice) bool {
				b.require(e, n.Event != nil, mail, "%s has outlived its contact, and tells of no event", n.Key)
				return true
			})
		}
	}
	if confirm := e.command.GetMailConfirm(); confirm != nil {
		c := e.is.contact(registry.ContactID(confirm.GetId()))
		b.require(e, c.Checks.Of(registry.CheckedEmail).State == registry.CheckVerified, mail, "a link has not verified %s", c.ID)
		e.tx.EachNoticeOf(registry.ContactRecipient(c.ID), func(n *registry.Notice) bool {
			b.require(e, len(n.Links) == 0, mail, "a link of %s can be used again", c.ID)
			return true
		})
	}
	open := e.tx.CountNotices(store.OpenNotices)
	b.require(e, open <= b.openNotices || !slices.Contains([]string{"object_import", "domain_import", "host_import"}, e.verb), mail, "an import has queued mail")
	b.openNotices = open
}
