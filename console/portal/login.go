package portal

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"net/http"
	"strings"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

const (
	// sessionCookie has the key of the address in hexadecimal, a dot, and a secret.
	sessionCookie = "__Host-registrant"
	// maxLinkRequests bounds the addresses that wait to be looked up.
	maxLinkRequests = 256
	// maxContactsOfAddress bounds the contacts that the site lists for one address.
	maxContactsOfAddress = 1000
	// linkTimeout bounds the command that queues one link.
	linkTimeout = 10 * time.Second
)

func loginRoutes() []route {
	return []route{
		{Path: "/login", Access: public, Menu: "login.title", Limit: limitLogins, Show: showLogin, Submit: askForLink},
		{Path: "/enter", Access: public, Limit: limitLinks, Show: showEntrance, Submit: enter},
		{Path: "/logout", Access: loggedIn, Limit: limitPages, Submit: logOut},
		{Path: "/confirm-email", Access: public, Limit: limitLinks, Show: showAddressLink, Submit: confirmByLink},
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

// contactsOf returns the contacts of an address that the site serves.
func contactsOf(tx *store.ReadTx, address registry.AddressKey) (contacts []*registry.Contact, isAll bool) {
	seen := 0
	tx.EachContactWithAddress(address, func(c *registry.Contact) bool {
		if seen++; seen <= maxContactsOfAddress && fsm.PortalServes(tx, c) {
			contacts = append(contacts, c)
		}
		return seen <= maxContactsOfAddress
	})
	return contacts, seen <= maxContactsOfAddress
}

func showLogin(v *visit) (*page, error) {
	if v.session != nil {
		return seeOther("/names"), nil
	}
	return &page{Title: v.text("login.title"), Sections: []section{{Text: v.texts("login.about"), Form: &form{Button: v.text("login.send"), Fields: []field{
		{Name: "email", Label: v.text("person.email"), Type: "email", Complete: "email", IsRequired: true},
	}}}}}, nil
}

// linkRequest asks for a login link.
type linkRequest struct{ address, language string }

// askForLink answers before the address is looked up, so that neither the answer nor its time shows
// whether the address is known.
func askForLink(v *visit) (*page, error) {
	address, err := v.parseAddress("email")
	if err != nil {
		return nil, err
	}
	err = v.view(func(tx *store.ReadTx) error {
		if !tx.KnowsAddresses() {
			return registry.CodeUnavailable
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	select {
	case v.server.linkRequests <- linkRequest{address, v.language}:
		return v.message("login.sent", "login.sent_text"), nil
	default:
		return nil, v.fail(http.StatusServiceUnavailable, "error.later")
	}
}

func (s *Server) sendLinks(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case asked := <-s.linkRequests:
			if err := s.sendLink(ctx, asked); err != nil && ctx.Err() == nil {
				s.cfg.Logger.Warn("a login link was not queued", "error", err)
			}
		}
	}
}

// sendLink tries both forms of an internationalised domain, which have different keys below
// registry.LevelMailboxKeys.
func (s *Server) sendLink(ctx context.Context, asked linkRequest) (err error) {
	defer s.cfg.Panics.Catch(&err, "route", "login link")
	link := &fsmpb.PortalLink{Language: asked.language}
	local, domain, _ := strings.Cut(asked.address, "@")
	err = s.cfg.State.View(func(tx *store.ReadTx) error {
		contacts, _ := contactsOf(tx, tx.AddressKeyOf(asked.address))
		if len(contacts) == 0 {
			contacts, _ = contactsOf(tx, tx.AddressKeyOf(local+"@"+idn.Display(domain)))
		}
		if len(contacts) > 0 && fsm.MayGetLoginLink(tx, contacts[0], s.cfg.Now()) {
			link.Contact = string(contacts[0].ID)
		}
		return nil
	})
	if err != nil || link.GetContact() == "" {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, linkTimeout)
	defer cancel()
	_, err = s.propose(ctx, &fsmpb.Command{Body: &fsmpb.Command_PortalLink{PortalLink: link}})
	return err
}

// linkedContact returns the contact of a link that works. Nothing is proposed for any other, so
// strangers cannot write to the log.
func (v *visit) linkedContact(works func(*store.ReadTx, *registry.Contact) bool) (c *registry.Contact, err error) {
	err = v.view(func(tx *store.ReadTx) error {
		var found bool
		if c, found = tx.Contact(registry.ContactID(v.value("id"))); !found || !works(tx, c) {
			return v.deadLink()
		}
		return nil
	})
	return c, err
}

// linkForm has the button that spends a link. Opening the link does nothing, because scanners open
// the links in mail.
func (v *visit) linkForm(button string, fields ...field) *form {
	return &form{Button: v.text(button), Fields: append(fields, hidden("id", v.value("id")), hidden("code", v.value("code")))}
}

func (v *visit) isLoginLink(tx *store.ReadTx, c *registry.Contact) bool {
	return fsm.IsLoginLink(tx, c, v.value("code"), v.now)
}

func showEntrance(v *visit) (*page, error) {
	c, err := v.linkedContact(v.isLoginLink)
	if err != nil {
		return nil, err
	}
	return &page{Title: v.text("login.title"), Sections: []section{{Text: []string{v.text("login.as", "email", c.MailAddress())}, Form: v.linkForm("login.title")}}}, nil
}

func enter(v *visit) (*page, error) {
	var address registry.AddressKey
	c, err := v.linkedContact(func(tx *store.ReadTx, c *registry.Contact) bool {
		address = tx.AddressKey(c)
		return v.isLoginLink(tx, c)
	})
	if err != nil {
		return nil, err
	}
	secret := rand.Text()
	key := registry.NewSessionKey(address, secret)
	if _, err := v.propose(&fsmpb.Command{Body: &fsmpb.Command_PortalLogin{PortalLogin: &fsmpb.PortalLogin{Contact: string(c.ID), Secret: v.value("code"), Session: key[:]}}}); err != nil {
		return nil, err
	}
	v.setCookie(sessionCookie, hex.EncodeToString(address[:])+"."+secret)
	return seeOther("/names"), nil
}

func logOut(v *visit) (*page, error) {
	v.setCookie(sessionCookie, "")
	_, err := v.propose(&fsmpb.Command{Body: &fsmpb.Command_PortalLogout{PortalLogout: &fsmpb.PortalLogout{Session: v.session[:]}}})
	return seeOther("/login?done=logged_out"), err
}

// isAddressLink is about the link in a mail about verification.
func (v *visit) isAddressLink(tx *store.ReadTx, c *registry.Contact) bool {
	return fsm.NoticeWithLink(tx, c, v.value("code"), v.now) != nil && fsm.MayConfirmByLink(tx, c)
}

func showAddressLink(v *visit) (*page, error) {
	c, err := v.linkedContact(v.isAddressLink)
	if err != nil {
		return nil, err
	}
	return &page{Title: v.text("data.confirm"), Sections: []section{{Text: []string{v.text("data.confirm_text", "email", c.MailAddress())}, Form: v.linkForm("data.confirm")}}}, nil
}

func confirmByLink(v *visit) (*page, error) {
	c, err := v.linkedContact(v.isAddressLink)
	if err != nil {
		return nil, err
	}
	_, err = v.propose(&fsmpb.Command{Body: &fsmpb.Command_MailConfirm{MailConfirm: &fsmpb.MailConfirm{Id: string(c.ID), Secret: v.value("code")}}})
	return v.message("done.confirmed", "data.confirmed_text"), err
}
