package console

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/webserver"
	"cadastre/registry"
	"cadastre/store"
)

const (
	sessionCookie = "__Host-session"
	// useInterval is the shortest time between two log entries which record that a session is in
	// use.
	useInterval = 5 * time.Minute
	// tokenTimeBytes is the number of bytes at the end of an OpenID login's session token that hold
	// the time when the person last authenticated at the provider. Nobody can alter that time,
	// because the state has the token's hash. The token still has 192 random bits.
	tokenTimeBytes = 8
)

// identify sets req.viewer from the session cookie, or else from the client certificate, which
// works even without a leader. It leaves req.viewer nil if nobody is logged in.
func (req *request) identify() error {
	holder, _ := req.certificateHolder() // the page for logging in says what is wrong with a certificate
	return req.view(func(tx *store.ReadTx) error {
		logins, session := req.sessionOf(tx, []byte(req.cookie(sessionCookie)))
		if session == nil || session.IsTicket {
			if holder == nil {
				return nil
			}
			logins = tx.LoginsOf(registry.RegistrarID(holder.GetRegistrar()), holder.GetName())
			session = nil
		}
		if person, found := tx.ConsolePerson(logins.Registrar, logins.Name); found {
			showsCertificate := holder.GetName() == person.Name && holder.GetRegistrar() == string(person.Registrar)
			req.viewer = &viewer{Person: *person, logins: logins, session: session, showsCertificate: showsCertificate}
			if house, found := tx.HouseRegistrar(); found {
				req.house = house.ID
			}
		}
		return nil
	})
}

// requireSameViewer checks the login again after a form has arrived. Receiving a form can take
// minutes, and the form is refused if its sender was logged out meanwhile.
func (req *request) requireSameViewer() error {
	if err := req.catchUp(); err != nil {
		return err
	}
	before := req.viewer
	req.viewer = nil
	if err := req.identify(); err != nil || (req.viewer != nil && req.is(before.Registrar, before.Name)) {
		return err
	}
	return unproven("Not done: your login has ended")
}

// certificateHolder returns the owner of the client certificate that the browser presents.
func (req *request) certificateHolder() (*fsmpb.SessionOpen, error) {
	presented := req.r.TLS.PeerCertificates
	if len(presented) == 0 {
		return nil, unproven("Your browser has shown no certificate")
	}
	return req.server.cfg.Cluster.Identify(req.ctx, presented[0])
}

// sessionOf returns the logins of a token's owner, and the token's session or ticket. The session
// is nil if it has ended or never existed.
func (req *request) sessionOf(tx *store.ReadTx, token []byte) (*registry.Logins, *registry.Session) {
	if len(token) != registry.LoginHandleOctets+registry.LoginSecretOctets {
		return &registry.Logins{}, nil
	}
	logins := tx.Logins(token[:registry.LoginHandleOctets])
	sum := sha256.Sum256(token)
	now := time.Now()
	if req.isReadOnly {
		now = tx.LeaderNow() // without a leader no use can be recorded, so that time does not count as idle
	}
	session := logins.Session(sum[:], now)
	if session == nil || time.Since(session.BeganAt) >= registry.SessionLifetime {
		return logins, nil
	}
	return logins, session
}

// keepSession records that the viewer's session is in use, so that it does not end for being idle.
func (req *request) keepSession() {
	if req.session == nil || req.isReadOnly || req.isRefresh() || time.Since(req.session.UsedAt) < useInterval {
		return
	}
	ctx, cancel := context.WithTimeout(req.ctx, leaderTimeout)
	defer cancel()
	if req.useSession(ctx, false) == nil { // else the next page tries again
		req.session.UsedAt = time.Now()
	}
}

func (req *request) useSession(ctx context.Context, isLast bool) error {
	return req.server.keepLogins(ctx, &fsmpb.Command{Body: &fsmpb.Command_SessionUse{SessionUse: &fsmpb.SessionUse{
		Name: req.Name, Registrar: string(req.Registrar), TokenSha256: req.session.TokenSHA256, IsLast: isLast,
	}}})
}

// keepLogins commits a command about logins, such as one that opens a session. Only the console
// sends these commands; the command line has no equivalent.
func (s *Server) keepLogins(ctx context.Context, command *fsmpb.Command) error {
	if command.Actor == nil {
		command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "console"}
	}
	result, err := s.cfg.Cluster.Propose(ctx, command)
	if err != nil {
		return err
	}
	return fsm.ResultError(result)
}

func newLoginSecret() []byte {
	secret := make([]byte, registry.LoginSecretOctets)
	_, _ = rand.Read(secret) // never fails: crypto/rand ends the process instead
	return secret
}

// openSession logs in the person whom the command names. It ends any session that this browser had
// before.
func (req *request) openSession(open *fsmpb.SessionOpen) error {
	token := append(registry.LoginHandle(registry.RegistrarID(open.GetRegistrar()), open.GetName()), newLoginSecret()...)
	if registry.LoginWay(open.GetWay()) == registry.LoginByOpenID {
		binary.BigEndian.PutUint64(token[len(token)-tokenTimeBytes:], uint64(req.authenticatedAt.Unix()))
	}
	sum := sha256.Sum256(token)
	open.TokenSha256, open.Address = sum[:], webserver.ClientAddr(req.r.RemoteAddr).String()
	if err := req.server.keepLogins(req.ctx, &fsmpb.Command{Body: &fsmpb.Command_SessionOpen{SessionOpen: open}}); err != nil {
		return err
	}
	req.setCookie(sessionCookie, string(token), registry.SessionLifetime)
	if req.viewer != nil && req.session != nil {
		return req.useSession(req.ctx, true)
	}
	return nil
}

// logOut ends the viewer's session. Without a leader it still removes the browser's cookie, and the
// session is left to expire.
func logOut(req *request) error {
	req.setCookie(sessionCookie, "", 0)
	if req.viewer != nil && req.session != nil && (req.isReadOnly || req.useSession(req.ctx, true) != nil) {
		req.setFlash("This browser has forgotten your login. The cluster could not be told, and lets it run out.")
	} else {
		req.setFlash("You are logged out.")
	}
	return req.redirect("/login")
}
