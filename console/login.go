package console

import (
	"encoding/base64"
	"errors"
	"maps"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// loginTime is how long somebody may take at a provider, or to find a passkey.
	loginTime = 10 * time.Minute
	// A client may try so many logins: those of an office in the morning.
	loginsPerSecond, loginsAtOnce = 2, 100
)

func frameRoutes() []route {
	public := access{Public: true}
	return []route{
		{Path: "/{$}", Who: everybody(), Page: firstPage},
		{Path: "/login", Who: public, Page: func(v *visit) error { return v.showLogin(nil) }},
		{Path: "/login/ticket", Who: public, Page: ticketPage, Post: logIn(registry.LoginByTicket, proveTicket)},
		{Path: "/login/certificate", Who: public, Page: certificatePage, Post: logIn(registry.LoginByCertificate, proveCertificate)},
		{Path: "/login/passkey", Who: public, Post: logIn(registry.LoginByPasskey, provePasskey)},
		{Path: "/login/openid", Who: public, Page: goToProvider},
		{Path: "/login/callback", Who: public, Page: logIn(registry.LoginByOpenID, proveOpenID)},
		{Path: "/logout", Who: public, Post: logOut},
	}
}

// TicketURL returns the address at which a ticket is exchanged for a session.
func TicketURL(baseURL string, ticket []byte) string {
	return strings.TrimSuffix(baseURL, "/") + "/login/ticket?ticket=" + base64.RawURLEncoding.EncodeToString(ticket)
}

func unproven(sentence string) error {
	return &registry.Error{Code: registry.CodeAuthentication, Reason: sentence}
}

// logIn makes a page of one way in. With an error, prove may still name whom the login was for.
func logIn(way registry.LoginWay, prove func(*visit) (*fsmpb.SessionOpen, error)) func(*visit) error {
	return func(v *visit) error {
		if err := v.admitLogin(); err != nil {
			return v.showLogin(err)
		}
		open, err := prove(v)
		if err == nil {
			open.Way = uint32(way)
			err = v.openSession(open)
		}
		if err != nil {
			v.recordRefusal(way, open, err)
			return v.showLogin(err)
		}
		v.server.cfg.Logger.Info("login", "person", open.GetName(), "registrar", open.GetRegistrar(), "way", wayInWords(way), "address", open.GetAddress())
		return v.redirect(v.value("next"))
	}
}

func (v *visit) admitLogin() error {
	if isAllowed, _ := v.server.loginRate.Allow(clientOf(v.r.RemoteAddr), 1, time.Now()); !isAllowed {
		return &registry.Error{Code: registry.CodeOverloaded, Reason: "Too many logins come from your address. Try again in a minute"}
	}
	if v.isReadOnly {
		return &registry.Error{Code: registry.CodeUnavailable, Reason: "Nobody can log in while the cluster has no leader. With a certificate in your browser you can read"}
	}
	return nil
}

// showLogin offers the ways in.
func (v *visit) showLogin(problem error) (err error) {
	page := struct {
		Problem, Next, Passkey, Certificate string
		Providers                           []link
	}{Next: ownAddress(v.value("next"))}
	h := head{Title: "Log in"}
	if problem != nil {
		page.Problem, h.Status = v.explain(problem), httpStatusOf(problem)
	}
	if origin := v.server.certificateOrigin(); origin != "" {
		page.Certificate = origin + withQuery("/login/certificate", "next", page.Next)
	}
	page.Providers = v.server.providerLinks(page.Next)
	if page.Passkey, err = v.askForLoginPasskey(); err != nil {
		return err
	}
	v.viewer = nil
	return v.render("login.html", h, page)
}

// certificateOrigin returns where browsers are asked for a certificate, "" for nowhere.
func (s *Server) certificateOrigin() string {
	if s.cfg.CertificatePort == "" {
		return ""
	}
	return "https://" + net.JoinHostPort(s.base.Hostname(), s.cfg.CertificatePort)
}

// askToLogIn answers a stranger. A form that has outlasted its session is handed back, to be sent
// again.
func (v *visit) askToLogIn() error {
	if len(v.r.TLS.PeerCertificates) > 0 {
		return certificatePage(v)
	}
	if v.r.Method != http.MethodPost {
		return v.redirect(withQuery("/login", "next", v.r.URL.RequestURI()))
	}
	page := struct {
		Action string
		Values url.Values
	}{Action: ownAddress(v.r.URL.RequestURI())}
	if v.readForm(smallFormOctets) == nil {
		page.Values = v.r.PostForm
		maps.DeleteFunc(page.Values, func(name string, _ []string) bool { return name == "_do" || strings.Contains(name, "password") })
	}
	return v.render("login_again.html", head{Title: "Your login has ended", How: "Nothing was done, and what you typed is kept.", Status: http.StatusForbidden}, page)
}

// confirmLogin asks for the click that opens the session: programs that fetch the links of messages
// do not click.
func (v *visit) confirmLogin(open *fsmpb.SessionOpen) error {
	h := head{Title: "Log in as " + open.GetName(), How: "You will act for the registry."}
	if open.GetRegistrar() != "" {
		h.How = "You will act for " + open.GetRegistrar() + "."
	}
	v.viewer = nil
	return v.render("login_confirm.html", h, ownAddress(v.r.URL.RequestURI()))
}

func ticketPage(v *visit) error {
	open, err := proveTicket(v)
	if err != nil {
		return v.showLogin(err)
	}
	return v.confirmLogin(open)
}

func proveTicket(v *visit) (open *fsmpb.SessionOpen, err error) {
	token, err := base64.RawURLEncoding.DecodeString(v.value("ticket"))
	if err != nil {
		token = nil
	}
	err = v.view(func(tx *store.ReadTx) error {
		logins, ticket := v.sessionOf(tx, token)
		open = &fsmpb.SessionOpen{Name: logins.Name, Registrar: string(logins.Registrar)}
		if ticket == nil || !ticket.IsTicket {
			return unproven("This address was used before, or is older than a minute. Ask for a new one")
		}
		open.Proof = ticket.TokenSHA256
		return nil
	})
	return open, err
}

func certificatePage(v *visit) error {
	open, err := proveCertificate(v)
	if err == nil && v.viewer == nil {
		err = forbidden("Your registrar is disabled")
	}
	if err != nil {
		if open != nil {
			v.recordRefusal(registry.LoginByCertificate, open, err)
		}
		return v.showLogin(err)
	}
	if v.isReadOnly || !v.hasSessions {
		return v.redirect(v.value("next"))
	}
	return v.confirmLogin(open)
}

func proveCertificate(v *visit) (*fsmpb.SessionOpen, error) {
	open, err := v.certificateHolder()
	if shown := v.r.TLS.PeerCertificates; err != nil && len(shown) > 0 {
		open = &fsmpb.SessionOpen{Name: shown[0].Subject.CommonName}
	}
	if errors.Is(err, registry.CodeAuthorization) {
		err = forbidden("No registrar has a person with this certificate. Ask your manager to add it")
	}
	return open, err
}
