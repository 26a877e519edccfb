package portal

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"net/http"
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

// firstContactOf returns the first contact with the e-mail address that the site serves, or nil if
// there is none.
func firstContactOf(ctx context.Context, tx *store.ReadTx, address registry.AddressKey) (first *registry.Contact, err error) {
	err = eachContactOf(ctx, tx, address, func(*registry.Contact) bool { return true }, func(c *registry.Contact) bool {
		first = c
		return false
	})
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
	return &page{Title: v.text("login.title"), Sections: []section{{Text: v.texts("login.about"), Form: &form{Button: v.text("login.send"), Fields: []field{
		{Name: "email", Label: v.text("person.email"), Type: "email", Complete: "email", IsRequired: true},
	}}}}}, nil
}

// linkRequest asks for a login link.
type linkRequest struct{ address, language string }

// askForLink queues the request for a login link. It responds before the address is looked up, so
// that neither the response nor its timing reveals whether the address is known.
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

// sendLinks handles requests for login links until ctx ends. It handles all waiting requests
// concurrently, so that a crowd takes hardly longer than one visitor. The requests for one address
// are handled one after the other, so that no link is proposed beyond that address's limit.
func (s *Server) sendLinks(ctx context.Context) {
	for {
		byAddress := map[registry.AddressKey][]linkRequest{}
		add := func(asked linkRequest) {
			key := registry.AddressKeyOf(asked.address)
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

// sendLink proposes a login link if the site serves a contact with the address. It tries both the
// ASCII and the Unicode form of an internationalised mail domain, because they have different keys
// below registry.LevelMailboxKeys.
func (s *Server) sendLink(ctx context.Context, asked linkRequest) (err error) {
	defer s.cfg.Panics.Catch(&err, "route", "login link")
	var link *fsmpb.PortalLink
	local, domain, _ := strings.Cut(asked.address, "@")
	err = s.cfg.State.View(func(tx *store.ReadTx) error {
		c, err := firstContactOf(ctx, tx, tx.AddressKeyOf(asked.address))
		if c == nil && err == nil && tx.FeatureLevel() < registry.LevelMailboxKeys {
			c, err = firstContactOf(ctx, tx, tx.AddressKeyOf(local+"@"+idn.Display(domain)))
		}
		if c == nil && err == nil {
			c = contactInOtherCase(ctx, tx, asked.address)
		}
		if c != nil {
			link = house.LoginLinkFor(tx, c, asked.language, s.cfg.Now())
		}
		return err
	})
	if err != nil || link == nil {
		return err
	}
	_, err = s.propose(ctx, &fsmpb.Command{Body: &fsmpb.Command_PortalLink{PortalLink: link}})
	return err
}

// linkedContact returns the contact that a mailed link names or, if the link names an e-mail
// address, the first contact with that address. It fails unless works accepts the link for the
// contact. Nothing is proposed for a link that fails here, so strangers cannot write to the log.
func (v *visit) linkedContact(works func(*store.ReadTx, *registry.Contact) bool) (c *registry.Contact, err error) {
	err = v.view(func(tx *store.ReadTx) error {
		var err error
		// the key of an address is too long to be a contact's id
		if address, isAddress := registry.Recipient(registry.ToAddress + ":" + v.value("id")).Address(); isAddress {
			c, err = firstContactOf(v.ctx, tx, address)
		} else {
			c, _ = tx.Contact(registry.ContactID(v.value("id")))
		}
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
	if err != nil {
		return nil, err
	}
	return &page{
		Title: v.text("login.title"), Sections: []section{{Text: []string{v.text("login.as", "email", c.MailAddress())}, Form: v.linkForm("login.title")}},
	}, nil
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
	if _, err := v.propose(&fsmpb.Command{
		Body: &fsmpb.Command_PortalLogin{PortalLogin: &fsmpb.PortalLogin{Contact: string(c.ID), Secret: v.value("code"), Session: key[:]}},
	}); err != nil {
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

func confirmByLink(v *visit) (*page, error) {
	c, err := v.linkedContact(v.isAddressLink)
	if err != nil {
		return nil, err
	}
	_, err = v.propose(&fsmpb.Command{Body: &fsmpb.Command_MailConfirm{MailConfirm: &fsmpb.MailConfirm{Id: string(c.ID), Secret: v.value("code")}}})
	return v.message("done.confirmed", "data.confirmed_text"), err
}
