package core

import (
	"bytes"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxSessions limits the sessions of one person, and is more than a person has browsers. Beyond
	// it, the session that was used longest ago is dropped.
	maxSessions = 16
	// maxRefusedLogins limits the records of refused logins, to about a megabyte.
	maxRefusedLogins = 10_000
)

// sessionOpen opens a console session. The node has already verified the proof of identity. This
// function checks that the proof is still valid in the state.
func (r *Context) sessionOpen(c *fsmpb.SessionOpen) (*fsmpb.Result, error) {
	person, found := r.tx.ConsolePerson(registry.RegistrarID(c.GetRegistrar()), c.GetName())
	if !found {
		return nil, Refuse(registry.CodeAuthorization, "name", c.GetName(), "there is no such person, or the registrar is disabled")
	}
	logins := r.tx.LoginsOf(person.Registrar, person.Name)
	if r.isLoginHeld(c, logins) {
		return nil, ErrLoginHeld(person.Name)
	}
	now := r.tx.LeaderNow()
	if !r.takeProof(c, person, logins) {
		return nil, Refuse(registry.CodeAuthentication, "name", c.GetName(), "this login link or credential has been used, has expired or was revoked")
	}
	session := registry.Session{
		TokenSHA256: c.GetTokenSha256(), IsTicket: c.GetIsTicket(), Way: registry.LoginWay(c.GetWay()), Address: c.GetAddress(), BeganAt: now, UsedAt: now,
	}
	if session.Way == registry.LoginByPasskey {
		session.PasskeyID = c.GetProof()
	}
	kept := slices.DeleteFunc(logins.Sessions, func(s registry.Session) bool { return !now.Before(s.EndsAt()) })
	slices.SortStableFunc(kept, func(a, b registry.Session) int { return a.UsedAt.Compare(b.UsedAt) })
	logins.Sessions = append(kept[max(0, len(kept)+1-maxSessions):], session)
	r.tx.PutLogins(logins)
	return OK(), nil
}

// takeProof reports whether the login proof belongs to the person and is still valid. It uses up a
// proof that is valid only once.
func (r *Context) takeProof(c *fsmpb.SessionOpen, person *registry.Person, logins *registry.Logins) bool {
	createdAt := time.UnixMilli(c.GetProofAtMs()).UTC()
	switch registry.LoginWay(c.GetWay()) {
	case registry.LoginByCertificate:
		if person.Registrar != "" {
			return bytes.Equal(person.CertificateSHA256, c.GetProof())
		}
		revokedAt, isRevoked := r.tx.OperatorRevokedAt(person.Name)
		return !r.tx.CertificateRevoked(person.Name, c.GetProof()) && (!isRevoked || createdAt.After(revokedAt))
	case registry.LoginByOpenID:
		return !logins.IsRevoked && person.OpenID.Subject != "" && bytes.Equal(person.OpenID.Key(), c.GetProof())
	case registry.LoginByTicket:
		ticket := logins.Session(c.GetProof(), r.tx.LeaderNow())
		return ticket != nil && ticket.IsTicket && dropSession(logins, c.GetProof())
	case registry.LoginByInvitation:
		isInvited := IsInvitedBy(&r.tx.ReadTx, logins, c.GetProof(), r.tx.LeaderNow())
		if isInvited {
			r.acceptInvitation(logins)
		}
		logins.Invitation = nil
		return isInvited
	case registry.LoginByPasskey:
		key := logins.Passkey(c.GetProof())
		// A counter that does not rise indicates a cloned key (WebAuthn section 6.1.1). Keys that
		// are meant to be copied have no counter.
		if key == nil || !createdAt.After(key.ChallengedAt) || (key.SignCount > 0 && c.GetSignCount() <= key.SignCount) {
			return false
		}
		key.ChallengedAt = createdAt
		key.SignCount = c.GetSignCount()
		return true
	}
	return false
}

func dropSession(logins *registry.Logins, tokenSHA256 []byte) (found bool) {
	before := len(logins.Sessions)
	logins.Sessions = slices.DeleteFunc(logins.Sessions, func(s registry.Session) bool { return bytes.Equal(s.TokenSHA256, tokenSHA256) })
	return len(logins.Sessions) < before
}

// sessionUse notes that somebody is still at work or has logged out, or that an API token is in use.
func (r *Context) sessionUse(c *fsmpb.SessionUse) (*fsmpb.Result, error) {
	logins := r.tx.LoginsOf(registry.RegistrarID(c.GetRegistrar()), c.GetName())
	if token := logins.APIToken(c.GetTokenSha256()); token != nil && r.Has(registry.LevelEndReminders) {
		token.UsedAt = r.tx.LeaderNow()
	}
	if session := logins.Session(c.GetTokenSha256(), r.tx.LeaderNow()); session != nil && !c.GetIsLast() {
		session.UsedAt = r.tx.LeaderNow()
	} else {
		dropSession(logins, c.GetTokenSha256())
	}
	r.tx.PutLogins(logins)
	return OK(), nil
}

// loginEnd ends a session, or removes a passkey with the sessions that it has opened.
func (r *Context) loginEnd(c *fsmpb.LoginEnd) (*fsmpb.Result, error) {
	registrar := registry.RegistrarID(c.GetRegistrar())
	actor, found := r.actingPerson()
	if !found || !actor.ManagesLoginsOf(registrar, c.GetName()) {
		return nil, Refuse(registry.CodeAuthorization, "name", c.GetName(),
			"only an administrator (role keeper) or the registrar's manager can end another person's logins")
	}
	logins := r.tx.LoginsOf(registrar, c.GetName())
	dropSession(logins, c.GetTokenSha256())
	if id := c.GetPasskeyId(); len(id) > 0 {
		logins.Passkeys = slices.DeleteFunc(logins.Passkeys, func(p registry.Passkey) bool { return bytes.Equal(p.ID, id) })
		logins.Sessions = slices.DeleteFunc(logins.Sessions, func(s registry.Session) bool { return bytes.Equal(s.PasskeyID, id) })
	}
	r.tx.PutLogins(logins)
	r.tx.RecordClusterChange(c.GetName())
	return OK(), nil
}

func (r *Context) actingPerson() (*registry.Person, bool) {
	if r.actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
		return r.tx.ConsolePerson("", r.actor.GetId())
	}
	if staff := r.actor.GetStaff(); staff != "" {
		return r.tx.ConsolePerson("", staff)
	}
	return r.tx.ConsolePerson(r.RegistrarID(), r.actor.GetPerson())
}

// onIdentityChanged ends the sessions, passkeys and tokens of a person who loses a certificate or
// an OpenID identity, because whoever had that credential may have created them.
func (r *Context) onIdentityChanged(next *registry.Person) {
	logins := r.tx.LoginsOf(next.Registrar, next.Name)
	old, found := r.tx.Person(next.Registrar, next.Name)
	if found && ((len(old.CertificateSHA256) > 0 && !bytes.Equal(old.CertificateSHA256, next.CertificateSHA256)) ||
		(old.OpenID.Subject != "" && old.OpenID != next.OpenID)) {
		logins.Sessions = nil
		logins.Passkeys = nil
		logins.APITokens = nil
		logins.Invitation = nil
		r.endSecretsCreatedBy(next.Registrar, next.Name)
	}
	if found && !slices.Equal(old.Roles, next.Roles) && r.Has(registry.LevelSecretsEnd) {
		logins.Invitation = nil // it was made, and perhaps approved, for the old roles
	}
	keepsOpenID := found && old.OpenID == next.OpenID
	logins.IsRevoked = logins.IsRevoked && keepsOpenID && r.tx.FeatureLevel() >= registry.LevelPersonRules
	r.tx.PutLogins(logins)
}

// onCertificateRevoked ends the sessions, passkeys and tokens of an operator whose certificate is
// revoked. isOfAll is set if all their certificates are revoked.
func (r *Context) onCertificateRevoked(name string, isOfAll bool) {
	person, found := r.tx.Person("", name)
	isRevoked := (isOfAll && found && person.OpenID.Subject != "") || r.tx.LoginsOf("", name).IsRevoked
	r.tx.PutLogins(&registry.Logins{Name: name, IsRevoked: isRevoked})
	r.endSecretsCreatedBy("", name)
}

func (r *Context) loginRefuse(c *fsmpb.LoginRefuse) (*fsmpb.Result, error) {
	r.tx.AddRefusedLogin(&registry.RefusedLogin{
		At: r.tx.LeaderNow(), Way: registry.LoginWay(c.GetWay()), Code: registry.Code(c.GetCode()), Who: c.GetWho(), Address: c.GetAddress(), Node: c.GetNode(),
	}, maxRefusedLogins)
	return OK(), nil
}

func (k *Checker) loginOwner(registrar, name string) {
	k.Require(name != "" && len(name) <= 64 && len(registrar) <= 64 && IsLine(registrar+name), "name", "", "a person needs a name of at most 64 bytes")
}

func (k *Checker) loginMethod(method uint32) {
	isInvitation := method == uint32(registry.LoginByInvitation) && k.Level >= registry.LevelOnboarding
	k.Require(isInvitation || (method >= uint32(registry.LoginByCertificate) && method <= uint32(registry.LoginByPasskey)),
		"way", "", "there is no such way to log in")
}

func (k *Checker) sessionOpen(c *fsmpb.SessionOpen) {
	k.loginOwner(c.GetRegistrar(), c.GetName())
	k.loginMethod(c.GetWay())
	k.SHA256("token", c.GetTokenSha256())
	k.Text("address", c.GetAddress())
	k.Require(len(c.GetProof()) > 0 && len(c.GetProof()) <= maxPasskeyBytes, "proof", "", "a login proof must have 1 to %d bytes", maxPasskeyBytes)
	if c.GetProofAtMs() != 0 {
		k.TimeInRange("proof_at", c.GetProofAtMs())
	}
}

func (k *Checker) sessionUse(c *fsmpb.SessionUse) {
	k.loginOwner(c.GetRegistrar(), c.GetName())
	k.SHA256("token", c.GetTokenSha256())
}

func (k *Checker) loginEnd(c *fsmpb.LoginEnd) {
	k.loginOwner(c.GetRegistrar(), c.GetName())
	k.Require(len(c.GetTokenSha256()) <= sha256Octets && len(c.GetPasskeyId()) <= maxPasskeyBytes, "id", "", "the id is too long for a session or passkey")
}

func (k *Checker) loginRefuse(c *fsmpb.LoginRefuse) {
	k.loginMethod(c.GetWay())
	k.Text("who", c.GetWho())
	k.Text("address", c.GetAddress())
	k.Text("node", c.GetNode())
}
