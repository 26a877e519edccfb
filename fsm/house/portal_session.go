package house

import (
	"fmt"
	"math"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/mail"
	"cadastre/registry"
	"cadastre/store"
)

// A session on the site for registrants belongs to an e-mail address. It reaches the contacts that
// have this address at the moment.

const (
	// maxLoginLinks bounds the unused links of an address, and so the mail that a stranger can cause.
	// Whoever is refused another has one in the mailbox that still works.
	maxLoginLinks = 3
	// maxSessionsOfAddress is more than one person has devices.
	maxSessionsOfAddress = 10
	// maxUsersLookedAt bounds the names of a contact that decide whether the site serves it.
	maxUsersLookedAt = 1000
	// tickPortalLimit bounds the sessions, and the requests, that one tick ends.
	tickPortalLimit = 200
)

// HasPortal reports whether any TLD has the site for registrants.
func HasPortal(tx *store.ReadTx) bool {
	return tx.FeatureLevel() >= registry.LevelPortal && slices.ContainsFunc(tx.TLDs(), func(tld *registry.TLD) bool { return tld.Policy.PortalEnabled })
}

// IsOnPortal reports whether the name's TLD has the site.
func IsOnPortal(tx *store.ReadTx, name registry.DomainName) bool {
	tld, found := tx.TLDOf(name)
	return found && tld.Policy.PortalEnabled && !tld.IsFollowing()
}

// PortalServes reports whether the site is for the contact: a name of a TLD with the site uses it,
// or no name does, so that former holders can ask for erasure. So it is for one with too many names
// to tell, who then sees only those of such TLDs. It is not for one whose address is wrong.
func PortalServes(tx *store.ReadTx, c *registry.Contact) (isServed bool) {
	if core.HasWrongEmail(tx, c) {
		return false
	}
	users, most := 0, tx.Bound(maxUsersLookedAt)
	tx.EachContactUser(c.ID, "", func(name registry.DomainName) bool {
		users, isServed = users+1, IsOnPortal(tx, name)
		return !isServed && users < most
	})
	isUnknown := users == most && tx.FeatureLevel() >= registry.LevelLargeHolders
	return isServed || (users == 0 || isUnknown) && HasPortal(tx)
}

// loginNotices returns the recipient's notices with a login link that works, or that is about to be sent.
func loginNotices(tx *store.ReadTx, to registry.Recipient, now time.Time) (live []*registry.Notice) {
	tx.EachNoticeOf(to, func(n *registry.Notice) bool {
		if n.Kind == registry.NoticeLogin && now.Sub(n.QueuedAt) < registry.LoginLinkLife && (n.State == registry.NoticeWaiting || len(n.Links) > 0) {
			live = append(live, n)
		}
		return true
	})
	return live
}

// LoginLinkFor returns the command that mails a link to the address of a contact that the site
// serves, nil if the address has enough links.
func LoginLinkFor(tx *store.ReadTx, c *registry.Contact, language string, now time.Time) *fsmpb.PortalLink {
	link := &fsmpb.PortalLink{Contact: string(c.ID), Language: language}
	if address := tx.AddressKey(c); tx.FeatureLevel() >= registry.LevelAddressLogins {
		link.Address = address[:]
	}
	if len(loginNotices(tx, recipientOfLink(link), now)) >= maxLoginLinks {
		return nil
	}
	return link
}

// recipientOfLink is a contact only below LevelAddressLogins.
func recipientOfLink(c *fsmpb.PortalLink) registry.Recipient {
	if len(c.GetAddress()) > 0 {
		return registry.AddressRecipient(registry.AddressKey(c.GetAddress()))
	}
	return registry.ContactRecipient(registry.ContactID(c.GetContact()))
}

// IsLoginLink reports whether the secret is that of a link by which the contact can log in.
func IsLoginLink(tx *store.ReadTx, c *registry.Contact, secret string, now time.Time) bool {
	return (isLinkOfAddress(tx, tx.AddressKey(c), secret, now) || isLinkOfContact(tx, c, secret, now)) && PortalServes(tx, c)
}

func isLinkOfAddress(tx *store.ReadTx, address registry.AddressKey, secret string, now time.Time) bool {
	to := registry.AddressRecipient(address)
	return slices.ContainsFunc(loginNotices(tx, to, now), func(n *registry.Notice) bool { return mail.HasLink(n, secret, to.LinkedTo("")) })
}

// isLinkOfContact is about the links from before LevelAddressLogins.
func isLinkOfContact(tx *store.ReadTx, c *registry.Contact, secret string, now time.Time) bool {
	hasIt := func(n *registry.Notice) bool { return mail.HasLink(n, secret, c.MailAddress()) }
	return slices.ContainsFunc(loginNotices(tx, registry.ContactRecipient(c.ID), now), hasIt)
}

// IsPortalSession reports whether the session is open.
func IsPortalSession(tx *store.ReadTx, key registry.SessionKey, now time.Time) bool {
	s, found := tx.PortalSession(key)
	return found && now.Before(s.EndsAt)
}

// commandPlace tells the present command from all others.
func commandPlace(ctx *core.Context) string {
	return fmt.Sprintf("%d.%d", ctx.Tx().At().Index, ctx.Tx().At().InEntry)
}

// queuePrompt queues a notice that somebody waits for.
func queuePrompt(ctx *core.Context, n *registry.Notice) {
	ctx.QueueNotice(n, ctx.Tx().LeaderNow())
	ctx.Tx().SetPromptMailAt(ctx.Tx().LeaderNow())
}

// portalLink queues a link. For one of an address, the contact only tells staff whose address it is:
// its registrar may have changed it since the node looked.
func portalLink(ctx *core.Context, c *fsmpb.PortalLink) (*fsmpb.Result, error) {
	n := &registry.Notice{Recipient: recipientOfLink(c), Kind: registry.NoticeLogin, Key: commandPlace(ctx) + "/" + c.GetLanguage()}
	contact, mayLogIn := ctx.Tx().Contact(registry.ContactID(c.GetContact()))
	if len(c.GetAddress()) > 0 {
		n.Subject, mayLogIn = c.GetContact(), mail.RecipientExists(ctx.Read(), n.Recipient)
	} else {
		mayLogIn = mayLogIn && PortalServes(ctx.Read(), contact)
	}
	if !mayLogIn || len(loginNotices(ctx.Read(), n.Recipient, ctx.Tx().LeaderNow())) >= maxLoginLinks {
		return nil, core.Refuse(registry.CodeParameterPolicy, "contact", c.GetContact(), "the contact cannot log in, or has enough links")
	}
	queuePrompt(ctx, n)
	return core.OK(), nil
}

// portalLogin spends all login links of the address.
func portalLogin(ctx *core.Context, c *fsmpb.PortalLogin) (*fsmpb.Result, error) {
	now, key := ctx.Tx().LeaderNow(), registry.SessionKey(c.GetSession())
	links := loginNotices(ctx.Read(), registry.AddressRecipient(key.Address()), now)
	if !isLinkOfAddress(ctx.Read(), key.Address(), c.GetSecret(), now) {
		contact, found := ctx.Tx().Contact(registry.ContactID(c.GetContact()))
		if !found || key.Address() != ctx.Tx().AddressKey(contact) || !IsLoginLink(ctx.Read(), contact, c.GetSecret(), now) {
			return nil, mail.ErrNoLink()
		}
		links = append(links, loginNotices(ctx.Read(), registry.ContactRecipient(contact.ID), now)...)
	}
	if _, isTaken := ctx.Tx().PortalSession(key); isTaken {
		return nil, core.Refuse(registry.CodeObjectExists, "session", "", "the session is open already")
	}
	for _, n := range links {
		n.Links = nil
		ctx.Tx().PutNotice(n)
	}
	if others := ctx.Tx().PortalSessionsOf(key.Address()); len(others) >= maxSessionsOfAddress {
		ctx.Tx().DeletePortalSession(slices.MinFunc(others, func(a, b store.PortalSession) int { return a.EndsAt.Compare(b.EndsAt) }))
	}
	ctx.Tx().PutPortalSession(store.PortalSession{Key: key, EndsAt: now.Add(registry.PortalSessionLife)})
	return core.OK(), nil
}

func portalLogout(ctx *core.Context, c *fsmpb.PortalLogout) (*fsmpb.Result, error) {
	if s, found := ctx.Tx().PortalSession(registry.SessionKey(c.GetSession())); found {
		ctx.Tx().DeletePortalSession(s)
	}
	return core.OK(), nil
}

// contactOfSession returns the contact if the session reaches it.
func contactOfSession(ctx *core.Context, session []byte, id registry.ContactID) (*registry.Contact, error) {
	key := registry.SessionKey(session)
	c, found := ctx.Tx().Contact(id)
	if !found || !IsPortalSession(ctx.Read(), key, ctx.Tx().LeaderNow()) || ctx.Tx().AddressKey(c) != key.Address() || !PortalServes(ctx.Read(), c) {
		return nil, core.Refuse(registry.CodeAuthorization, "session", "", "the session is over, or is not that of this contact")
	}
	return c, nil
}

// MayConfirmAddress reports whether the contact's address is not verified, and could be on the site.
func MayConfirmAddress(tx *store.ReadTx, c *registry.Contact) bool {
	check := c.Checks.Of(registry.CheckedEmail)
	return core.MayConfirmByLink(tx, c) || check.State != registry.CheckVerified && !core.FailedByStaff(tx, check)
}

// portalVerify records what the login has shown: that the contact gets mail at its address.
func portalVerify(ctx *core.Context, c *fsmpb.PortalVerify) (*fsmpb.Result, error) {
	old, err := contactOfSession(ctx, c.GetSession(), registry.ContactID(c.GetContact()))
	if err != nil {
		return nil, err
	}
	if !MayConfirmAddress(ctx.Read(), old) {
		return nil, core.Refuse(registry.CodeStatusProhibits, "contact", c.GetContact(), "the address is verified already, or only staff can verify it")
	}
	return mail.ConfirmAddress(ctx, old, "to log in")
}

// expirePortal ends the sessions and requests whose time is over, and reports whether there are more.
func expirePortal(ctx *core.Context) bool {
	if ctx.Tx().PromptMailAt().IsZero() { // the site was never used
		return false
	}
	now := ctx.Tx().LeaderNow()
	ended := ctx.Tx().EndedPortalRequests(now, tickPortalLimit)
	for _, request := range ended {
		switch extra := postponement(ctx, request); {
		case extra != 0:
			next := *request
			next.EndsAt = now.Add(extra) // it goes by the leader's clock, and freezes by registry time
			ctx.Tx().PutPortalRequest(request, &next)
		case request.State == registry.RequestWaiting:
			lapseRequest(ctx, request)
		default:
			if request.Kind == registry.RequestHandover && IsHandoverValid(ctx.Read(), request) {
				tellOfEndedOffer(ctx, request, registry.OutcomeLapsed)
			}
			ctx.Tx().DeletePortalRequest(request)
		}
	}
	return ctx.Tx().PurgePortalSessions(now, tickPortalLimit) == tickPortalLimit || len(ended) == tickPortalLimit
}

// endPortalAccess ends all sessions, login links and offers of names, because a lost part of the log
// may have ended some. The link of an application stays: it gives no right, and its use may be lost.
func endPortalAccess(ctx *core.Context) {
	if !ctx.Has(registry.LevelPortal) {
		return
	}
	now := ctx.Tx().LeaderNow()
	ctx.Tx().PurgePortalSessions(now.Add(registry.PortalSessionLife), math.MaxInt)
	var logins []*registry.Notice
	for _, queue := range store.NoticeQueues() {
		ctx.Tx().EachNoticeBack(queue, func(n *registry.Notice) bool {
			if n.Kind == registry.NoticeLogin && len(n.Links) > 0 {
				logins = append(logins, n)
			}
			return now.Sub(n.At) < registry.LoginLinkLife
		})
	}
	for _, n := range logins {
		n.Links = nil
		ctx.Tx().PutNotice(n)
	}
	var offers []*registry.PortalRequest
	ctx.Tx().EachPortalRequest(registry.RequestUnconfirmed, func(request *registry.PortalRequest) bool {
		if request.Kind == registry.RequestHandover {
			offers = append(offers, request)
		}
		return true
	})
	for _, offer := range offers {
		ctx.EndOffer(offer)
	}
}

func checkSessionKey(k *core.Checker, session []byte) {
	k.Require(len(session) == len(registry.SessionKey{}), "session", "", "a session's key has %d bytes", len(registry.SessionKey{}))
}

func checkLanguage(k *core.Checker, tag string) {
	k.Require(registry.IsLanguage(tag), "language", "", "want a language tag in lower case, such as en")
}

func checkPortalLink(k *core.Checker, c *fsmpb.PortalLink) {
	k.ContactID("contact", c.GetContact())
	checkLanguage(k, c.GetLanguage())
	k.Require(len(c.GetAddress()) == 0 || len(c.GetAddress()) == len(registry.AddressKey{}), "address", "", "the key of an address has %d bytes", len(registry.AddressKey{}))
}

func checkPortalLogin(k *core.Checker, c *fsmpb.PortalLogin) {
	k.ContactID("contact", c.GetContact())
	mail.CheckLinkSecret(k, c.GetSecret())
	checkSessionKey(k, c.GetSession())
}

func checkPortalLogout(k *core.Checker, c *fsmpb.PortalLogout) { checkSessionKey(k, c.GetSession()) }

func checkPortalVerify(k *core.Checker, c *fsmpb.PortalVerify) {
	k.ContactID("contact", c.GetContact())
	checkSessionKey(k, c.GetSession())
}

// postponement returns how much longer an application or an offer lasts whose time is over: while nobody
// can register or change its name, and for as long afterwards as a name could be renewed. An applicant
// can follow the link at any time.
func postponement(ctx *core.Context, request *registry.PortalRequest) time.Duration {
	needsRegistrar := request.Kind == registry.RequestApplication && request.State == registry.RequestWaiting ||
		request.Kind == registry.RequestHandover && request.IsOpen()
	if !needsRegistrar || !ctx.Has(registry.LevelSiteRequestsWait) {
		return 0
	}
	tld := request.Name.Parent()
	extra := ctx.RenewableUntil(tld, ctx.Now()).Sub(ctx.Now())
	if ctx.StandsStill(core.AllPeriods, &registry.Domain{TLD: tld}) {
		extra = max(extra, core.Day)
	}
	return extra
}
