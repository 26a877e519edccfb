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
	"cadastre/internal/webserver"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// loginTime is how long somebody may take at a provider, or to find a passkey.
	loginTime = 10 * time.Minute
	// The rate limit for one client's logins. It is enough for a whole office that logs in in the
	// morning.
	loginsPerSecond, loginsAtOnce = 2, 100
)

func frameRoutes() []route {
	public := access{Public: true}
	return []route{
		{Path: "/{$}", Access: everybody(), Page: firstPage},
		{Path: "/login", Access: public, Page: func(req *request) error { return req.showLogin(nil) }},
		{Path: "/login/ticket", Access: public, Page: ticketPage, Post: logIn(registry.LoginByTicket, proveTicket)},
		{Path: "/login/certificate", Access: public, Page: certificatePage, Post: logIn(registry.LoginByCertificate, proveCertificate)},
		{Path: "/login/passkey", Access: public, Post: logIn(registry.LoginByPasskey, provePasskey)},
		{Path: "/login/openid", Access: public, Page: goToProvider},
		{Path: "/login/callback", Access: public, Page: logIn(registry.LoginByOpenID, proveOpenID)},
		{Path: "/logout", Access: public, Post: logOut},
	}
}

// TicketURL returns the address at which a ticket is exchanged for a session.
func TicketURL(baseURL string, ticket []byte) string {
	return strings.TrimSuffix(baseURL, "/") + "/login/ticket?ticket=" + base64.RawURLEncoding.EncodeToString(ticket)
}

func unproven(message string) error {
	return &registry.Error{Code: registry.CodeAuthentication, Reason: message}
}

// logIn returns the handler for one way of logging in. prove checks the credentials. Along with an
// error, it may still return whom the login was for, so that the refusal is recorded with that
// name.
func logIn(method registry.LoginWay, prove func(*request) (*fsmpb.SessionOpen, error)) func(*request) error {
	return func(req *request) error {
		if err := req.admitLogin(); err != nil {
			return req.showLogin(err)
		}
		open, err := prove(req)
		if err == nil {
			open.Way = uint32(method)
			err = req.openSession(open)
		}
		if err != nil {
			req.recordRefusal(method, open, err)
			return req.showLogin(err)
		}
		req.server.cfg.Logger.Info("login", "person", open.GetName(), "registrar", open.GetRegistrar(), "way", loginMethodText(method), "address", open.GetAddress())
		return req.redirect(req.value("next"))
	}
}

func (req *request) admitLogin() error {
	if isAllowed, _ := req.server.loginRate.Allow(webserver.ClientAddr(req.r.RemoteAddr), 1, time.Now()); !isAllowed {
		return &registry.Error{Code: registry.CodeOverloaded, Reason: "Too many logins come from your address. Try again in a minute"}
	}
	if req.isReadOnly {
		return &registry.Error{
			Code: registry.CodeUnavailable, Reason: "Nobody can log in while the cluster has no leader. With a certificate in your browser you can read",
		}
	}
	return nil
}

// showLogin renders the login page with the available ways to log in, and with the problem if there
// is one.
func (req *request) showLogin(problem error) (err error) {
	page := struct {
		Problem, Next, Passkey, Certificate string
		Providers                           []link
	}{Next: ownAddress(req.value("next"))}
	h := head{Title: "Log in"}
	if problem != nil {
		page.Problem, h.Status = req.explain(problem), httpStatus(problem)
	}
	if origin := req.server.certificateOrigin(); origin != "" {
		page.Certificate = origin + withQuery("/login/certificate", "next", page.Next)
	}
	page.Providers = req.server.providerLinks(page.Next)
	if page.Passkey, err = req.askForLoginPasskey(); err != nil {
		return err
	}
	req.viewer = nil
	return req.render("login.html", h, page)
}

// certificateOrigin returns the origin at which browsers are asked for a client certificate, or ""
// if there is none.
func (s *Server) certificateOrigin() string {
	if s.cfg.CertificatePort == "" {
		return ""
	}
	return "https://" + net.JoinHostPort(s.base.Hostname(), s.cfg.CertificatePort)
}

// askToLogIn answers a client that is not logged in. If a form was posted after its session ended,
// the values are handed back, so that the form can be sent again.
func (req *request) askToLogIn() error {
	if len(req.r.TLS.PeerCertificates) > 0 {
		return certificatePage(req)
	}
	if req.r.Method != http.MethodPost {
		return req.redirect(withQuery("/login", "next", req.r.URL.RequestURI()))
	}
	page := struct {
		Action string
		Values url.Values
	}{Action: ownAddress(req.r.URL.RequestURI())}
	if req.readForm(smallFormBytes) == nil {
		page.Values = req.r.PostForm
		maps.DeleteFunc(page.Values, func(name string, _ []string) bool { return name == "_do" || strings.Contains(name, "password") })
	}
	return req.render("login_again.html",
		head{Title: "Your login has ended", Subtitle: "Nothing was done, and what you typed is kept.", Status: http.StatusForbidden}, page)
}

// confirmLogin asks for a click before the session is opened, because programs that fetch the links
// in messages do not click.
func (req *request) confirmLogin(open *fsmpb.SessionOpen) error {
	h := head{Title: "Log in as " + open.GetName(), Subtitle: "You will act for the registry."}
	if open.GetRegistrar() != "" {
		h.Subtitle = "You will act for " + open.GetRegistrar() + "."
	}
	req.viewer = nil
	return req.render("login_confirm.html", h, ownAddress(req.r.URL.RequestURI()))
}

func ticketPage(req *request) error {
	open, err := proveTicket(req)
	if err != nil {
		return req.showLogin(err)
	}
	return req.confirmLogin(open)
}

func proveTicket(req *request) (open *fsmpb.SessionOpen, err error) {
	token, err := base64.RawURLEncoding.DecodeString(req.value("ticket"))
	if err != nil {
		token = nil
	}
	err = req.view(func(tx *store.ReadTx) error {
		logins, ticket := req.sessionOf(tx, token)
		open = &fsmpb.SessionOpen{Name: logins.Name, Registrar: string(logins.Registrar)}
		if ticket == nil || !ticket.IsTicket {
			return unproven("This address was used before, or is older than a minute. Ask for a new one")
		}
		open.Proof = ticket.TokenSHA256
		return nil
	})
	return open, err
}

func certificatePage(req *request) error {
	open, err := proveCertificate(req)
	if err == nil && req.viewer == nil {
		err = forbidden("Your registrar is disabled, or waits for the registry's staff to admit it after a restore")
	}
	if err != nil {
		if open != nil {
			req.recordRefusal(registry.LoginByCertificate, open, err)
		}
		return req.showLogin(err)
	}
	if req.isReadOnly || !req.hasSessions {
		return req.redirect(req.value("next"))
	}
	return req.confirmLogin(open)
}

func proveCertificate(req *request) (*fsmpb.SessionOpen, error) {
	open, err := req.certificateHolder()
	if presented := req.r.TLS.PeerCertificates; err != nil && len(presented) > 0 {
		open = &fsmpb.SessionOpen{Name: presented[0].Subject.CommonName}
	}
	if errors.Is(err, registry.CodeAuthorization) {
		err = forbidden("No registrar has a person with this certificate. Ask your manager to add it")
	}
	return open, err
}
