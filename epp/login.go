package epp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/internal/argon2id"
	"cadastre/registry"
	"cadastre/store"
)

// login is <login> (RFC 5730 section 2.9.1.1). The client must present a certificate that
// stands for the registrar and the registrar's password. All that can be wrong with either
// gets the same answer after the same work, so that nothing can be learned from it.
func (s *session) login(ctx context.Context, c *call, l *eppxml.Login) (*commandResult, error) {
	if err := checkServices(l); err != nil {
		return nil, err
	}
	password, newPassword, err := credentials(l, c.extensions.loginSec)
	if err != nil {
		return nil, err
	}
	if s.isRelayed {
		s.certRegistrar = strings.Clone(l.ClID)
	}
	a, err := s.applicant(ctx, c, l.ClID)
	if err != nil {
		return nil, err
	}
	if !s.client.IsLoopback() && s.server.throttle.closed(time.Now(), a.door) {
		return c.refused(codeAuthenticationClosing, c.key(),
			"too many passwords were wrong with this certificate at this address; try again in five minutes"), nil
	}
	denial, err := s.authenticate(ctx, a, password)
	if err != nil {
		return nil, err
	}
	if denial != "" { // the log and the console say why, the client learns that it failed
		s.server.loginsRefused.Add(1)
		failed := &commandResult{code: codeAuthentication, cause: errors.New(denial), denial: denial}
		if l.ClID != s.certRegistrar { // nobody learns how another registrar stands
			failed.denial = "the login name is not that of the certificate's registrar, " + s.certRegistrar
		}
		if s.failedLogins++; s.failedLogins >= maxLogins {
			failed.code = codeAuthenticationClosing
		}
		return failed, nil
	}
	c.queue = a.queue
	registrar := registry.RegistrarID(s.certRegistrar)
	if !s.server.slots.takeSession(registrar) {
		return c.refused(codeSessionLimitClosing, c.key(), "the registrar has too many sessions on this server"), nil
	}
	if newPassword != "" {
		c.registrar, c.changes = registrar, true
		if err := c.registrarPassword(ctx, newPassword, a); err != nil {
			s.server.slots.releaseSession(registrar)
			if errors.Is(err, registry.CodeOutcomeUnknown) {
				return nil, &refusal{code: codeFailedClosing, value: c.key(), reason: "the password may or may not have been changed; log in with the new one, or else with the old one"}
			}
			return nil, err
		}
	}
	s.registrar, s.password = registrar, knownPassword{a.hash, a.index}
	s.services = services{objects: own(objectURIs, l.ObjURIs), extensions: own(extensionURIs(), l.ExtURIs)}
	return &commandResult{code: codeOK, svTRID: c.svTRID}, nil
}

// own returns the server's own texts of those that were given: those of a frame would keep all of it in memory for as long as
// the session lasts.
func own(offered, given []string) []string {
	return slices.DeleteFunc(slices.Clone(offered), func(uri string) bool { return !slices.Contains(given, uri) })
}

// checkServices refuses a login that asks for what the greeting does not offer.
func checkServices(l *eppxml.Login) error {
	wrong := func(code int, element, text, reason string) error {
		return &refusal{code: code, value: eppxml.Value{NS: eppxml.NSEPP, Name: element, Text: text}, reason: reason}
	}
	if !isLanguage(l.Lang) {
		return wrong(codeUnimplementedOption, "lang", l.Lang, "the server speaks en only")
	}
	for _, uri := range l.ObjURIs {
		if !slices.Contains(objectURIs, uri) {
			return wrong(codeUnimplementedObject, "objURI", uri, "the greeting does not offer this object service")
		}
	}
	for _, uri := range l.ExtURIs {
		if !slices.Contains(extensionURIs(), uri) {
			return wrong(codeUnimplementedExtension, "extURI", uri, "the greeting does not offer this extension")
		}
	}
	return nil
}

// applicant is who wants to log in.
type applicant struct {
	// denial says why the registrar's record does not admit the client, whatever its password, "" if it does.
	denial string
	// hash is what the password is compared with.
	hash string
	// party is with whom the client shares its turns at password checks.
	party string
	door  door
	queue registry.PollQueue
	// level is the feature level of the cluster.
	level uint32
	// index is the place of the log at which all this was read.
	index uint64
}

// applicant looks up whom the client claims to be. A client that the record does not admit cannot guess at a password: its
// failures count against its certificate at its address alone.
func (s *session) applicant(ctx context.Context, c *call, id string) (*applicant, error) {
	a := &applicant{hash: argon2id.Decoy()}
	err := c.view(ctx, func(tx *store.ReadTx) error {
		registrar, _ := tx.Registrar(registry.RegistrarID(id))
		if registrar != nil && registrar.PasswordHash != "" {
			a.hash = registrar.PasswordHash
		}
		a.index, _ = tx.Applied()
		a.denial, a.queue, a.level = s.denial(registrar), tx.PollQueue(registry.RegistrarID(id)), tx.FeatureLevel()
		return nil
	})
	if err != nil {
		return nil, err
	}
	certificate := fmt.Sprintf("%s %x", s.certRegistrar, s.fingerprint)
	if a.denial != "" {
		a.party = "stranger " + certificate
		a.door.place = a.party + " at " + s.client.String()
		return a, nil
	}
	a.party = "registrar " + id
	a.door = door{place: certificate + " at " + s.client.String(), certificate: certificate}
	return a, nil
}

// authenticate says why the client is not the registrar that it claims to be, "" if it is.
func (s *session) authenticate(ctx context.Context, a *applicant, password string) (denial string, err error) {
	matches, shown, err := s.server.passwords.verify(ctx, a.party, a.hash, password)
	if err != nil {
		return "", err
	}
	switch {
	case a.denial == "" && matches:
		s.server.throttle.succeeded(time.Now(), a.door)
		return "", nil
	case a.denial == "":
		denial = "the password is wrong"
	default:
		denial = a.denial
	}
	if !s.client.IsLoopback() {
		s.server.throttle.failed(time.Now(), a.door, shown)
	}
	return denial, nil
}
