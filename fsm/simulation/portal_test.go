package simulation_test

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// portal: sessions end when the house registrar or the last contact gives up their address, a link
// is spent by its use, a request changes no contact, and an ended one keeps no holder.
const portal invariant = "portal"

func portalGenerators() []generator {
	const feature = "people" // which also makes house registrars
	return []generator{
		{"portal_link", feature, 3, byCluster(), (*dice).portalLink},
		{"portal_login", feature, 1, byCluster(), (*dice).portalLogin},
		{"portal_logout", feature, 1, byCluster(), func(g *dice) proto.Message { return &fsmpb.PortalLogout{Session: sessionOf(g.loggedIn())} }},
		{"portal_verify", feature, 1, byCluster(), func(g *dice) proto.Message {
			c := g.loggedIn()
			return &fsmpb.PortalVerify{Contact: string(c.ID), Session: sessionOf(c)}
		}},
		{"portal_request", feature, 1, byCluster(), (*dice).portalRequest},
		{"portal_confirm", feature, 1, byCluster(), func(g *dice) proto.Message {
			r := g.portalRequestIn(registry.RequestUnconfirmed)
			return g.afterLink(r.Recipient(), r.Address, &fsmpb.PortalConfirm{Id: r.ID, Secret: linkSecret, Holder: g.portalHolder()}, "portal_confirm")
		}},
		{"portal_withdraw", feature, 1, byCluster(), func(g *dice) proto.Message {
			r := g.portalRequestIn(registry.RequestWaiting)
			if g.planApplicantsVisit(r) {
				return nil
			}
			return &fsmpb.PortalWithdraw{Id: r.ID, Session: sessionOf(&registry.Contact{Email: r.Address})}
		}},
		{"portal_decide", feature, 2, byStaff(registry.SupportRole), func(g *dice) proto.Message {
			decision := pick(g, fsmpb.PortalDecide_APPROVE, fsmpb.PortalDecide_APPROVE, fsmpb.PortalDecide_REFUSE, fsmpb.PortalDecide_ERASE)
			return &fsmpb.PortalDecide{Id: g.portalRequestIn(registry.RequestWaiting).ID, Decision: decision}
		}},
	}
}

func changePortal(g *dice, p *registry.TLDPolicy) {
	p.PortalEnabled = !g.oneIn(5)
	p.PortalApplications, p.PortalPayment = p.PortalEnabled && !g.oneIn(5), pick(g, "", "Pay to XX00 0000.")
	if g.level >= registry.LevelDetailsReminders {
		p.PortalYearlyReminder = p.PortalEnabled
		p.PortalTermsVersion, p.PortalTermsURL, p.PortalPrivacyURL = "1", "https://nic.test/terms", "https://nic.test/privacy"
	}
}

func sessionOf(c *registry.Contact) []byte {
	key := registry.NewSessionKey(c.AddressKey(), "cookie")
	return key[:]
}

func (g *dice) portalHolder() *fsmpb.PortalHolder {
	terms := ""
	if g.level >= registry.LevelDetailsReminders {
		terms = "1"
	}
	return &fsmpb.PortalHolder{
		TermsVersion: terms,
		Kind:         "organisation", Voice: &fsmpb.Phone{Number: "+41.1"}, Identity: &fsmpb.IdentityNumber{Type: "tax", Country: "CH", Number: "P1"},
		Postal: &fsmpb.PostalInfo{Type: "int", Name: "Applicant", Organization: "O", Street: []string{"S"}, City: "Bern", CountryCode: "CH"},
	}
}

// portalLink often begins a whole visit, since links and sessions end before chance would use them.
func (g *dice) portalLink() proto.Message {
	c := g.ownContact(false)
	for i := 0; i < 4 && !slices.ContainsFunc(g.registrars.rows, func(r *registry.Registrar) bool { return r.House && r.ID == c.Sponsor }); i++ {
		c = g.ownContact(false)
	}
	link := &fsmpb.PortalLink{Contact: string(c.ID), Language: "en"}
	if address := registry.AddressKeyOf(c.MailAddress()); g.level >= registry.LevelAddressLogins {
		link.Address = address[:]
	}
	if g.level < registry.LevelPortal || c.Sponsor == "" || g.oneIn(3) {
		return link
	}
	if !slices.ContainsFunc(g.registrars.rows, func(r *registry.Registrar) bool { return r.House }) {
		g.planned = append(g.planned, command(operator(root), &fsmpb.RegistrarUpdate{Id: string(c.Sponsor), House: new(true)}, "registrar_update"))
	}
	for _, tld := range g.tlds.rows {
		if p := tld.Policy; !p.PortalApplications {
			p.PortalEnabled, p.PortalApplications = true, true
			g.planned = append(g.planned, command(operator(root), putPolicy(tld.Name, &p), "tld_put"))
		}
	}
	g.planned = append(g.planned, command(cluster(), link, "portal_link"))
	g.following = []string{"portal_login", "portal_verify", "portal_renew", "portal_request", "portal_request", "portal_request", "portal_confirm", "portal_confirm", pick(g, "portal_decide", "portal_decide", "portal_withdraw")}
	return nil
}

// planApplicantsVisit plans that the applicant of a request asks for a link, logs in and withdraws, unless they are in already.
func (g *dice) planApplicantsVisit(r *registry.PortalRequest) bool {
	if g.level < registry.LevelApplicantLogins || r.Kind != registry.RequestApplication {
		return false
	}
	address := registry.AddressKeyOf(r.Address)
	isIn := false
	g.w.view(func(tx *store.ReadTx) { isIn = len(tx.PortalSessionsOf(address)) > 0 })
	if isIn || g.oneIn(3) {
		return false
	}
	g.planned = append(g.planned, command(cluster(), &fsmpb.PortalLink{Address: address[:], Language: "en"}, "portal_link"))
	g.following = []string{"portal_login", "portal_withdraw"}
	return true
}

func (g *dice) portalLogin() proto.Message {
	c := g.ownContact(false)
	to := registry.ContactRecipient(c.ID)
	for _, n := range g.notices() {
		if n.Kind == registry.NoticeLogin && n.Recipient == registry.AddressRecipient(registry.AddressKeyOf(applicantsAddress)) {
			c, to = &registry.Contact{Email: applicantsAddress}, n.Recipient
		}
		if _, id := n.Recipient.Parts(); n.Kind == registry.NoticeLogin && g.contact(registry.ContactID(cmp.Or(n.Subject, id))) != nil {
			c, to = g.contact(registry.ContactID(cmp.Or(n.Subject, id))), n.Recipient
		}
	}
	login := &fsmpb.PortalLogin{Contact: string(c.ID), Secret: linkSecret, Session: sessionOf(c)}
	return g.afterLink(to, to.LinkedTo(c.MailAddress()), login, "portal_login")
}

// afterLink plans a command after the mail with its link, if one waits.
func (g *dice) afterLink(to registry.Recipient, address string, body proto.Message, verb string) proto.Message {
	step := &fsmpb.MailStep{Step: fsmpb.MailStep_BEGIN, MessageId: "id"}
	g.w.view(func(tx *store.ReadTx) {
		tx.EachNoticeOf(to, func(n *registry.Notice) bool {
			if n.State == registry.NoticeWaiting {
				step.Notices = append(step.Notices, &fsmpb.NoticeRef{
					Recipient: string(to), Kind: n.Kind, Key: n.Key, Attempts: n.Attempts, QueuedAtMs: n.QueuedAt.UnixMilli(), LinkSha256: registry.LinkHash(linkSecret, address),
				})
			}
			return true
		})
	})
	if len(step.GetNotices()) == 0 {
		return body
	}
	g.planned = append(g.planned, command(cluster(), step, "mail_step"), command(cluster(), body, verb))
	return nil
}

// loggedIn returns a contact with a session, if it finds one.
func (g *dice) loggedIn() (c *registry.Contact) {
	for range 8 {
		c = g.ownContact(false)
		isIn := false
		g.w.view(func(tx *store.ReadTx) { isIn = len(tx.PortalSessionsOf(c.AddressKey())) > 0 })
		if isIn {
			break
		}
	}
	return c
}

func (g *dice) portalRequestIn(state registry.RequestState) *registry.PortalRequest {
	found := []*registry.PortalRequest{{ID: "K7M2QX9ABC"}}
	g.w.view(func(tx *store.ReadTx) {
		tx.EachPortalRequest(state, func(r *registry.PortalRequest) bool {
			found = append(found, r, r, r)
			return true
		})
	})
	return pick(g, found...)
}

const applicantsAddress = "applicant@mail.example"

func (g *dice) portalRequest() proto.Message {
	r := &fsmpb.PortalRequest{
		Language: "de", Kind: string(registry.RequestApplication), Name: string(pick(g, g.names...)), Address: applicantsAddress, Holder: g.portalHolder(),
	}
	for range registry.RequestIDLength {
		r.Id += string(registry.RequestIDLetters[g.IntN(len(registry.RequestIDLetters))])
	}
	for i := 0; i < 8 && g.domains.get(r.GetName()) != nil; i++ {
		r.Name = string(pick(g, g.names...))
	}
	switch c := g.loggedIn(); g.IntN(4) {
	case 0:
		r.Kind, r.Name, r.Contact, r.Session = string(registry.RequestErasure), "", string(c.ID), sessionOf(c)
	case 1, 2:
		r.Kind, r.Session = string(registry.RequestHandover), sessionOf(c)
		g.w.view(func(tx *store.ReadTx) {
			for _, name := range tx.ContactUsers(c.ID, 1) {
				r.Name = string(name)
			}
		})
	}
	return r
}

// portalOrder returns the order for the house registrar that an approval or an accepted handover
// amounts to, and otherwise the command itself.
func (e *event) portalOrder() (order *fsmpb.Command) {
	order = e.command
	if e.command.GetPortalDecide() == nil && e.command.GetPortalConfirm() == nil {
		return order
	}
	e.tx.ChangesBack(e.result.GetIndex()+1, func(c *store.Change) bool {
		e.tx.ReadChange(c)
		if d, found := e.tx.Domain(registry.DomainName(c.Key)); found && c.Kind == registry.KindDomain && c.Index == e.result.GetIndex() {
			actor := &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(d.Sponsor), Staff: e.sender()}
			order = command(actor, &fsmpb.DomainUpdate{Name: c.Key, AuthInfo: &fsmpb.AuthInfo{}}, "domain_update")
			if r, isApplication := e.tx.PortalRequest(e.command.GetPortalDecide().GetId()); isApplication {
				order = command(actor, &fsmpb.DomainCreate{Name: c.Key, PeriodYears: r.Years, Registrant: string(r.Contact), Fee: &fsmpb.Fee{}}, "domain_create")
			}
		}
		return c.Index == e.result.GetIndex()
	})
	return order
}

func (b *books) portal(e *event) {
	for _, c := range e.contacts {
		if c.old != nil && c.next != nil && c.old.AddressKey() != c.next.AddressKey() {
			_, isShared := e.tx.ContactBehind(registry.AddressRecipient(c.old.AddressKey()))
			mayStay := isShared && !e.was.registrar(c.old.Sponsor).House && e.tx.FeatureLevel() >= registry.LevelAddressLogins
			b.require(e, mayStay || len(e.tx.PortalSessionsOf(c.old.AddressKey())) == 0, portal, "a session has outlived the address of %s", c.old.ID)
		}
	}
	if !e.isDone() {
		return
	}
	if login := e.command.GetPortalLogin(); login != nil {
		to := registry.ContactRecipient(registry.ContactID(login.GetContact()))
		if e.tx.FeatureLevel() >= registry.LevelAddressLogins {
			to = registry.AddressRecipient(registry.SessionKey(login.GetSession()).Address())
		}
		e.tx.EachNoticeOf(to, func(n *registry.Notice) bool {
			isLive := n.Kind == registry.NoticeLogin && e.tx.LeaderNow().Sub(n.QueuedAt) < registry.LoginLinkLife
			b.require(e, !isLive || len(n.Links) == 0, portal, "a login link of %s can be used again", login.GetContact())
			return true
		})
	}
	if r, found := e.tx.PortalRequest(e.command.GetPortalConfirm().GetId()); found {
		b.require(e, r.State == registry.RequestWaiting, portal, "the link of %s can be used again", r.ID)
	}
	if r, found := e.tx.PortalRequest(e.command.GetPortalDecide().GetId()); found {
		b.require(e, r.Holder == nil && !r.IsOpen(), portal, "%s is decided and still open, or keeps its holder", r.ID)
		if r.State == registry.RequestApproved {
			d, found := e.tx.Domain(r.Name)
			b.require(e, found && e.was.registrar(d.Sponsor).House && d.Registrant == r.Contact, portal, "%s is not the applicant's, at the house registrar", r.Name)
		}
	}
	b.require(e, e.command.GetPortalRequest() == nil || len(e.contacts) == 0, portal, "a request has written a contact")
}
