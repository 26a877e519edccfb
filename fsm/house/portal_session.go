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
	// Whoever is refused a further link has a link in the mailbox that still works.
	maxLoginLinks = 3
	// maxSessionsOfAddress bounds the sessions of an address. It is more than the number of one person's devices.
	maxSessionsOfAddress = 10
	// maxUsersLookedAt bounds the names of a contact that decide whether the site serves it.
	maxUsersLookedAt = 1000
	// tickPortalLimit bounds the sessions, and the requests, that one tick ends.
	tickPortalLimit = 200
)

// HasPortal reports whether any TLD has the site for registrants.
func HasPortal(tx *store.ReadTx) bool {
	hasSite := func(tld *registry.TLD) bool { return tld.Policy.PortalEnabled }
	return tx.FeatureLevel() >= registry.LevelPortal && slices.ContainsFunc(tx.TLDs(), hasSite)
}

// IsOnPortal reports whether the name's TLD has the site.
func IsOnPortal(tx *store.ReadTx, name registry.DomainName) bool {
	tld, found := tx.TLDOf(name)
	return found && tld.Policy.PortalEnabled && !tld.IsFollowing()
}

// PortalServes reports whether a contact may use the site. It may if a name of a TLD with the site uses the contact.
// It also may if no name uses the contact, so that former holders can ask for erasure, or if the contact has too
// many names to look at. A contact whose address is wrong may never use the site.
func PortalServes(tx *store.ReadTx, c *registry.Contact) (isServed bool) {
	if core.HasWrongEmail(tx, c) {
		return false
	}
	users := 0
	most := tx.Bound(maxUsersLookedAt)
	tx.EachContactUser(c.ID, "", func(name registry.DomainName) bool {
		users++
		isServed = IsOnPortal(tx, name)
		return !isServed && users < most
	})
	isUnknown := users == most && tx.FeatureLevel() >= registry.LevelLargeHolders
	if isServed {
		return true
	}
	return (users == 0 || isUnknown) && HasPortal(tx)
}

// loginNotices returns the recipient's notices with a login link that works, or that is about to be sent.
func loginNotices(tx *store.ReadTx, to registry.Recipient, now time.Time) (live []*registry.Notice) {
	tx.EachNoticeOf(to, func(n *registry.Notice) bool {
		isRecent := now.Sub(n.QueuedAt) < registry.LoginLinkLife
		isUnused := n.State == registry.NoticeWaiting || len(n.Links) > 0
		if n.Kind == registry.NoticeLogin && isRecent && isUnused {
			live = append(live, n)
		}
		return true
	})
	return live
}

// LoginLinkFor returns the command that mails a link to the address of a contact that the site
// serves. It returns nil if the address has enough links.
func LoginLinkFor(tx *store.ReadTx, c *registry.Contact, language string, now time.Time) *fsmpb.PortalLink {
	link := &fsmpb.PortalLink{Contact: string(c.ID), Language: language}
	address := tx.AddressKey(c)
	if tx.FeatureLevel() >= registry.LevelAddressLogins {
		link.Address = address[:]
	}
	if len(loginNotices(tx, recipientOfLink(link), now)) >= maxLoginLinks {
		return nil
	}
	return link
}

// recipientOfLink returns who gets a login link: an address or, below LevelAddressLogins, a contact.
func recipientOfLink(c *fsmpb.PortalLink) registry.Recipient {
	if len(c.GetAddress()) > 0 {
		return registry.AddressRecipient(registry.AddressKey(c.GetAddress()))
	}
	return registry.ContactRecipient(registry.ContactID(c.GetContact()))
}

// IsLoginLink reports whether the secret is that of a link by which the contact can log in.
func IsLoginLink(tx *store.ReadTx, c *registry.Contact, secret string, now time.Time) bool {
	isLink := isLinkOfAddress(tx, tx.AddressKey(c), secret, now) || isLinkOfContact(tx, c, secret, now)
	return isLink && (c.ID == "" || PortalServes(tx, c)) // see Applicant
}

// isLinkOfAddress reports whether the secret is that of a working login link which was sent to the address.
func isLinkOfAddress(tx *store.ReadTx, address registry.AddressKey, secret string, now time.Time) bool {
	to := registry.AddressRecipient(address)
	hasSecret := func(n *registry.Notice) bool { return mail.HasLink(n, secret, to.LinkedTo("")) }
	return slices.ContainsFunc(loginNotices(tx, to, now), hasSecret)
}

// isLinkOfContact reports whether the secret is that of a working login link which was sent to the contact. Only
// links from before LevelAddressLogins belong to a contact.
func isLinkOfContact(tx *store.ReadTx, c *registry.Contact, secret string, now time.Time) bool {
	hasSecret := func(n *registry.Notice) bool { return mail.HasLink(n, secret, c.MailAddress()) }
	return slices.ContainsFunc(loginNotices(tx, registry.ContactRecipient(c.ID), now), hasSecret)
}

// IsPortalSession reports whether the session is open.
func IsPortalSession(tx *store.ReadTx, key registry.SessionKey, now time.Time) bool {
	s, found := tx.PortalSession(key)
	return found && now.Before(s.EndsAt)
}

// commandPlace returns the position of the present command in the log, which no other command shares.
func commandPlace(ctx *core.Context) string {
	return fmt.Sprintf("%d.%d", ctx.Tx().At().Index, ctx.Tx().At().InEntry)
}

// queuePrompt queues a notice that somebody waits for.
func queuePrompt(ctx *core.Context, n *registry.Notice) {
	ctx.QueueNotice(n, ctx.Tx().LeaderNow())
	ctx.Tx().SetPromptMailAt(ctx.Tx().LeaderNow())
}

// portalLink queues a login link. If the link is for an address, the command's contact only tells staff whose
// address it is, because the registrar may have changed the contact since the node looked.
func portalLink(ctx *core.Context, c *fsmpb.PortalLink) (*fsmpb.Result, error) {
	n := &registry.Notice{Recipient: recipientOfLink(c), Kind: registry.NoticeLogin, Key: commandPlace(ctx) + "/" + c.GetLanguage()}
	contact, mayLogIn := ctx.Tx().Contact(registry.ContactID(c.GetContact()))
	if len(c.GetAddress()) > 0 {
		n.Subject = c.GetContact()
		mayLogIn = mail.RecipientExists(ctx.Read(), n.Recipient)
	} else {
		mayLogIn = mayLogIn && PortalServes(ctx.Read(), contact)
	}
	if !mayLogIn || len(loginNotices(ctx.Read(), n.Recipient, ctx.Tx().LeaderNow())) >= maxLoginLinks {
		return nil, core.Refuse(registry.CodeParameterPolicy, "contact", c.GetContact(),
			"the contact cannot log in, or has enough links")
	}
	queuePrompt(ctx, n)
	return core.OK(), nil
}

// portalLogin opens a session, and spends all login links of its address. If the address has too many sessions,
// the oldest session ends.
func portalLogin(ctx *core.Context, c *fsmpb.PortalLogin) (*fsmpb.Result, error) {
	now := ctx.Tx().LeaderNow()
	key := registry.SessionKey(c.GetSession())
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
		oldest := slices.MinFunc(others, func(a, b store.PortalSession) int { return a.EndsAt.Compare(b.EndsAt) })
		ctx.Tx().DeletePortalSession(oldest)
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

// contactOfSession returns a contact if the session is open and has the contact's address. Otherwise it refuses.
func contactOfSession(ctx *core.Context, session []byte, id registry.ContactID) (*registry.Contact, error) {
	key := registry.SessionKey(session)
	c, found := ctx.Tx().Contact(id)
	isLoggedIn := found && IsPortalSession(ctx.Read(), key, ctx.Tx().LeaderNow()) && ctx.Tx().AddressKey(c) == key.Address()
	if !isLoggedIn || !PortalServes(ctx.Read(), c) {
		return nil, core.Refuse(registry.CodeAuthorization, "session", "", "the session is over, or is not that of this contact")
	}
	return c, nil
}

// MayConfirmAddress reports whether the contact's address still needs to be verified, and the site can verify it.
func MayConfirmAddress(tx *store.ReadTx, c *registry.Contact) bool {
	check := c.Checks.Of(registry.CheckedEmail)
	if core.MayConfirmByLink(tx, c) {
		return true
	}
	return check.State != registry.CheckVerified && !core.FailedByStaff(tx, check)
}

// portalVerify records what the login has shown: that the contact gets mail at its address.
func portalVerify(ctx *core.Context, c *fsmpb.PortalVerify) (*fsmpb.Result, error) {
	old, err := contactOfSession(ctx, c.GetSession(), registry.ContactID(c.GetContact()))
	if err != nil {
		return nil, err
	}
	if !MayConfirmAddress(ctx.Read(), old) {
		return nil, core.Refuse(registry.CodeStatusProhibits, "contact", c.GetContact(),
			"the address is verified already, or only staff can verify it")
	}
	return mail.ConfirmAddress(ctx, old, "to log in")
}

// expirePortal ends the sessions and requests whose time is over, and reports whether there are more.
func expirePortal(ctx *core.Context) bool {
	if !wasSiteUsed(ctx) {
		return false
	}
	now := ctx.Tx().LeaderNow()
	ended := ctx.Tx().EndedPortalRequests(now, tickPortalLimit)
	for _, request := range ended {
		extra := postponement(ctx, request)
		switch {
		case extra != 0:
			next := *request
			next.EndsAt = now.Add(extra) // requests go by the leader's clock, while freezes go by registry time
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
	purged := ctx.Tx().PurgePortalSessions(now, tickPortalLimit)
	return purged == tickPortalLimit || len(ended) == tickPortalLimit
}

// endPortalAccess ends all sessions, login links and offers of names after the restore of a backup, because the lost
// part of the log may have ended some of them. The link of an application stays: it gives no right, and the
// applicant may have to follow it again.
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
	const size = len(registry.SessionKey{})
	k.Require(len(session) == size, "session", "", "a session's key has %d bytes", size)
}

func checkLanguage(k *core.Checker, tag string) {
	k.Require(registry.IsLanguage(tag), "language", "", "want a language tag in lower case, such as en")
}

// checkLoginContact checks the contact of a login. An applicant has none.
func checkLoginContact(k *core.Checker, id string) {
	if id != "" || k.Level < registry.LevelApplicantLogins {
		k.ContactID("contact", id)
	}
}

func checkPortalLink(k *core.Checker, c *fsmpb.PortalLink) {
	checkLoginContact(k, c.GetContact())
	checkLanguage(k, c.GetLanguage())
	const size = len(registry.AddressKey{})
	k.Require(len(c.GetAddress()) == 0 || len(c.GetAddress()) == size, "address", "", "the key of an address has %d bytes", size)
}

func checkPortalLogin(k *core.Checker, c *fsmpb.PortalLogin) {
	checkLoginContact(k, c.GetContact())
	mail.CheckLinkSecret(k, c.GetSecret())
	checkSessionKey(k, c.GetSession())
}

func checkPortalLogout(k *core.Checker, c *fsmpb.PortalLogout) { checkSessionKey(k, c.GetSession()) }

func checkPortalVerify(k *core.Checker, c *fsmpb.PortalVerify) {
	k.ContactID("contact", c.GetContact())
	checkSessionKey(k, c.GetSession())
}

// postponement returns how much longer a confirmed application or an offer lasts after its time is over. It lasts
// while nobody can register or change its name, and afterwards for as long as a name could be renewed. An unconfirmed
// application gets no more time, since the applicant can follow the link at any time.
func postponement(ctx *core.Context, request *registry.PortalRequest) time.Duration {
	isWaitingApplication := request.Kind == registry.RequestApplication && request.State == registry.RequestWaiting
	isOpenOffer := request.Kind == registry.RequestHandover && request.IsOpen()
	needsRegistrar := isWaitingApplication || isOpenOffer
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
