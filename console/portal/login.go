package portal

import (
	"context"
	"encoding/hex"
	"errors"
	"strings"
	"sync"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/fsm/mail"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/idn/unicode15"
	"cadastre/store"
)

const (
	// sessionCookie is the name of the session cookie. Its value is the key of the e-mail address
	// (registry.AddressKey) in hexadecimal, a dot, and a secret.
	sessionCookie = "__Host-registrant"
	// maxLinkRequests limits how many requests for a login link can wait for their address to be
	// looked up. One network may send 80 at once.
	maxLinkRequests = 1024
	// linkTimeout bounds the search for an address, and the command that queues its link.
	linkTimeout = 10 * time.Second
)

func loginRoutes() []route {
	return []route{
		{
			Path: "/login", Access: public, Menu: "login.title", Limit: limitLogins,
			Show: showLogin, Submit: askForLink, Answer: leadsToResult, Result: showLinkSent,
		},
		{Path: "/enter", Access: public, Limit: limitLinks, Show: showEntrance, Submit: enter, Answer: answerEntered},
		// A second tap comes without a session.
		{Path: "/logout", Access: public, Limit: limitPages, Submit: logOut, Answer: answerLoggedOut},
		{
			Path: "/confirm-email", Access: public, Limit: limitLinks,
			Show: showAddressLink, Submit: confirmByLink, Answer: leadsToResult, Result: showAddressConfirmed,
		},
	}
}

func (v *visit) sessionCookie() (key registry.SessionKey, found bool) {
	cookie, err := v.r.Cookie(sessionCookie)
	if err != nil {
		return key, false
	}
	text, secret, _ := strings.Cut(cookie.Value, ".")
	address, err := hex.DecodeString(text)
	if err != nil || len(address) != len(registry.AddressKey{}) {
		return key, false
	}
	return registry.NewSessionKey(registry.AddressKey(address), secret), true
}

// eachContactOf calls fn, in the order of their ids, for the contacts with an e-mail address that
// pass isWanted and that the site serves. It stops when fn returns false. Any registrar can create
// contacts with the address, so there is no limit on how many other contacts it skips; only the end
// of ctx stops it.
func eachContactOf(ctx context.Context, tx *store.ReadTx, address registry.AddressKey, isWanted, fn func(*registry.Contact) bool) error {
	tx.EachContactWithAddress(address, func(c *registry.Contact) bool {
		return ctx.Err() == nil && (!isWanted(c) || !house.PortalServes(tx, c) || fn(c))
	})
	return ctx.Err()
}

// firstContactOf returns the first contact with the e-mail address that the site serves, or else the
// applicant with that address, or nil.
func firstContactOf(ctx context.Context, tx *store.ReadTx, address registry.AddressKey) (first *registry.Contact, err error) {
	err = eachContactOf(ctx, tx, address, func(*registry.Contact) bool { return true }, func(c *registry.Contact) bool {
		first = c
		return false
	})
	if first == nil {
		first = house.Applicant(tx, address)
	}
	return first, err
}

// contactInOtherCase returns a contact whose e-mail address differs from the given one only in the
// case of non-ASCII letters. A mail server may treat the two as different mailboxes. So the login
// link is sent to the address as it is stored, and gives access only to the contacts with that
// stored address.
func contactInOtherCase(ctx context.Context, tx *store.ReadTx, address string) (found *registry.Contact) {
	tx.EachContactWithValue(address, func(c *registry.Contact) bool {
		if registry.AddressKeyOf(unicode15.Lower(c.MailAddress())) == registry.AddressKeyOf(unicode15.Lower(address)) && house.PortalServes(tx, c) {
			found = c
		}
		return found == nil && ctx.Err() == nil
	})
	return found
}

func showLogin(v *visit) (*page, error) {
	if v.session != nil {
		return seeOther("/names"), nil
	}
	s := section{Text: v.texts("login.about"), Form: &form{Button: v.text("login.send"), Fields: []field{
		{Name: "email", Label: v.text("person.email"), Type: "email", Complete: "email", IsRequired: true},
	}}}
	if _, hadSession := v.sessionCookie(); hadSession {
		s.Warning = v.text("login.ended_page")
	}
	return &page{Title: v.text("login.title"), Sections: []section{s}}, nil
}

// linkRequest asks for a login link, either for a typed address or in place of a link that has the
// id deadLink.
type linkRequest struct {
	address, deadLink, language string
	request                     *fsmpb.RequestID
}

// askForLink queues the request for a login link. It responds before the address is looked up, so
// that neither the response nor its timing reveals whether the address is known. For the same reason
// its command is not the form's last one, whose success a repeated form would show.
func askForLink(v *visit) (err error) {
	asked := linkRequest{deadLink: v.value("id"), language: v.language, request: v.requestID("login link")}
	if asked.deadLink == "" {
		if asked.address, err = v.parseAddress("email"); err != nil {
			return err
		}
	}
	err = v.view(func(tx *store.ReadTx) error {
		if !tx.KnowsAddresses() {
			return registry.CodeUnavailable
		}
		return nil
	})
	if err != nil {
		return err
	}
	select {
	case v.server.linkRequests <- asked:
		return nil
	default:
		return v.later()
	}
}

func showLinkSent(v *visit) (*page, error) { return v.message("login.sent", "login.sent_text"), nil }

// sendLinks handles requests for login links until ctx ends. It handles all waiting requests
// concurrently, so that a crowd takes hardly longer than one visitor. The requests for one address
// are handled one after the other, so that no link is proposed beyond that address's limit.
func (s *Server) sendLinks(ctx context.Context) {
	for {
		byAddress := map[registry.AddressKey][]linkRequest{}
		add := func(asked linkRequest) {
			key := registry.AddressKeyOf(asked.address + asked.deadLink)
			byAddress[key] = append(byAddress[key], asked)
		}
		select {
		case <-ctx.Done():
			return
		case asked := <-s.linkRequests:
			add(asked)
		}
		for range len(s.linkRequests) {
			add(<-s.linkRequests)
		}
		var sending sync.WaitGroup
		for _, requests := range byAddress {
			sending.Go(func() {
				ctx, cancel := context.WithTimeout(ctx, linkTimeout)
				defer cancel()
				for _, asked := range requests {
					if err := s.sendLink(ctx, asked); err != nil && !errors.Is(err, context.Canceled) {
						s.cfg.Logger.Warn("a login link was not queued", "error", err)
					}
				}
			})
		}
		sending.Wait()
	}
}

// sendLink proposes a login link if the site serves a contact with the address.
func (s *Server) sendLink(ctx context.Context, asked linkRequest) (err error) {
	defer s.cfg.Panics.Catch(&err, "route", "login link")
	var link *fsmpb.PortalLink
	err = s.cfg.State.View(func(tx *store.ReadTx) error {
		c, err := asked.contact(ctx, tx)
		if c != nil && house.PortalServes(tx, c) {
			link = house.LoginLinkFor(tx, c, asked.language, s.cfg.Now())
		}
		return err
	})
	if err != nil || link == nil {
		return err
	}
	return s.propose(ctx, &fsmpb.Command{RequestId: asked.request, Body: &fsmpb.Command_PortalLink{PortalLink: link}})
}

// contact returns a contact with the address that a link is asked for, or nil. It tries both the
// ASCII and the Unicode form of an internationalised mail domain, because they have different keys
// below registry.LevelMailboxKeys.
func (asked linkRequest) contact(ctx context.Context, tx *store.ReadTx) (*registry.Contact, error) {
	if asked.deadLink != "" {
		return contactOfLink(ctx, tx, asked.deadLink)
	}
	local, domain, _ := strings.Cut(asked.address, "@")
	c, err := firstContactOf(ctx, tx, tx.AddressKeyOf(asked.address))
	if c == nil && err == nil && tx.FeatureLevel() < registry.LevelMailboxKeys {
		c, err = firstContactOf(ctx, tx, tx.AddressKeyOf(local+"@"+idn.Display(domain)))
	}
	if c == nil && err == nil {
		c = contactInOtherCase(ctx, tx, asked.address)
	}
	return c, err
}

// contactOfLink returns the contact that the id of a mailed link names or, if it names an e-mail
// address, the first contact with that address. It returns nil if there is none.
func contactOfLink(ctx context.Context, tx *store.ReadTx, id string) (*registry.Contact, error) {
	// the key of an address is too long to be a contact's id
	if address, isAddress := registry.Recipient(registry.ToAddress + ":" + id).Address(); isAddress {
		return firstContactOf(ctx, tx, address)
	}
	c, _ := tx.Contact(registry.ContactID(id))
	return c, nil
}

// linkedContact returns the contact of a mailed link. It fails unless works accepts the link for the
// contact. Nothing is proposed for a link that fails here, so strangers cannot write to the log.
func (v *visit) linkedContact(works func(*store.ReadTx, *registry.Contact) bool) (c *registry.Contact, err error) {
	err = v.view(func(tx *store.ReadTx) (err error) {
		c, err = contactOfLink(v.ctx, tx, v.value("id"))
		if err == nil && (c == nil || !works(tx, c)) {
			return v.deadLink()
		}
		return err
	})
	return c, err
}

// linkForm returns the form whose button uses up a mailed link. Merely opening the link changes
// nothing, because mail scanners open the links in mail.
func (v *visit) linkForm(button string, fields ...field) *form {
	return &form{Button: v.text(button), Fields: append(fields, hidden("id", v.value("id")), hidden("code", v.value("code")))}
}

func (v *visit) isLoginLink(tx *store.ReadTx, c *registry.Contact) bool {
	return house.IsLoginLink(tx, c, v.value("code"), v.now)
}

func showEntrance(v *visit) (*page, error) {
	c, err := v.linkedContact(v.isLoginLink)
	if dead, isDead := errors.AsType[*failure](err); isDead {
		return v.offerNewLink(dead), nil
	}
	if err != nil {
		return nil, err
	}
	return &page{
		Title: v.text("login.title"), Sections: []section{{Text: []string{v.text("login.as", "email", c.MailAddress())}, Form: v.linkForm("login.title")}},
	}, nil
}

// offerNewLink returns the page of a login link that does not work. It is the same whether or not the
// link's id names anybody.
func (v *visit) offerNewLink(dead *failure) *page {
	var s section
	if v.session != nil {
		s.Links = []link{{Text: v.text("names.title"), URL: "/names"}}
	}
	if id := v.value("id"); id != "" {
		s.Text = v.texts("login.new_about")
		s.Form = &form{Action: "/login", Button: v.text("login.new"), Fields: []field{hidden("id", id)}}
	} else if v.session == nil {
		s.Links = []link{{Text: v.text("login.title"), URL: "/login"}}
	}
	return &page{Title: v.text("login.dead"), Status: dead.Status, Failure: dead, Sections: []section{s}}
}

// newSessionKey returns the key of the session that the form opens for an address.
func (v *visit) newSessionKey(address registry.AddressKey) registry.SessionKey {
	return registry.NewSessionKey(address, v.secret("session"))
}

func enter(v *visit) error {
	var key registry.SessionKey
	c, err := v.linkedContact(func(tx *store.ReadTx, c *registry.Contact) bool {
		key = v.newSessionKey(tx.AddressKey(c))
		return v.isLoginLink(tx, c)
	})
	if err != nil {
		return err
	}
	return v.propose(&fsmpb.Command{
		Body: &fsmpb.Command_PortalLogin{PortalLogin: &fsmpb.PortalLogin{Contact: string(c.ID), Secret: v.value("code"), Session: key[:]}},
	})
}

// answerEntered gives the browser the cookie of the session, as long as that is open.
func answerEntered(v *visit, _ *fsmpb.Result) (*page, error) {
	var address registry.AddressKey
	_, err := v.linkedContact(func(tx *store.ReadTx, c *registry.Contact) bool {
		address = tx.AddressKey(c)
		return house.IsPortalSession(tx, v.newSessionKey(address), v.now)
	})
	if err != nil {
		return nil, err
	}
	v.setCookie(sessionCookie, hex.EncodeToString(address[:])+"."+v.secret("session"))
	return seeOther(v.wantedPage()), nil
}

func logOut(v *visit) error {
	if v.session == nil {
		return nil
	}
	return v.propose(&fsmpb.Command{Body: &fsmpb.Command_PortalLogout{PortalLogout: &fsmpb.PortalLogout{Session: v.session[:]}}})
}

// answerLoggedOut also replaces the browser's cookie, so that the next person at this browser can open
// no result page from its history.
func answerLoggedOut(v *visit, _ *fsmpb.Result) (*page, error) {
	v.setCookie(sessionCookie, "")
	v.browser = newToken()
	return seeOther("/login?done=logged_out"), nil
}

// isAddressLink reports whether the request comes from a valid link in a mail that asks the contact
// to confirm their e-mail address.
func (v *visit) isAddressLink(tx *store.ReadTx, c *registry.Contact) bool {
	return mail.NoticeWithLink(tx, c, v.value("code"), v.now) != nil && core.MayConfirmByLink(tx, c)
}

func showAddressLink(v *visit) (*page, error) {
	c, err := v.linkedContact(v.isAddressLink)
	if err != nil {
		return nil, err
	}
	return &page{
		Title: v.text("data.confirm"), Sections: []section{{Text: []string{v.text("data.confirm_text", "email", c.MailAddress())}, Form: v.linkForm("data.confirm")}},
	}, nil
}

func confirmByLink(v *visit) error {
	c, err := v.linkedContact(v.isAddressLink)
	if err != nil {
		return err
	}
	return v.propose(&fsmpb.Command{Body: &fsmpb.Command_MailConfirm{MailConfirm: &fsmpb.MailConfirm{Id: string(c.ID), Secret: v.value("code")}}})
}

func showAddressConfirmed(v *visit) (*page, error) {
	return v.message("done.confirmed", "data.confirmed_text"), nil
}
