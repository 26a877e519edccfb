package registry

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"time"
)

// How long tickets and sessions of the console last, by the leaders' time.
const (
	TicketLifetime  = time.Minute
	SessionLifetime = 12 * time.Hour
	SessionIdleTime = 30 * time.Minute
)

// A token of a session or a ticket is the person's handle, followed by a secret.
const (
	LoginHandleOctets = 16
	LoginSecretOctets = 32
)

// LoginWay is the method by which a person logged in. The values are stored.
type LoginWay uint8

// The ways.
const (
	LoginByCertificate LoginWay = 1
	LoginByTicket      LoginWay = 2 // with a ticket that the holder of a certificate has asked for
	LoginByOpenID      LoginWay = 3
	LoginByPasskey     LoginWay = 4
	LoginByInvitation  LoginWay = 5
)

// LoginHandle stands for a person in tokens and passkeys.
func LoginHandle(registrar RegistrarID, name string) []byte {
	sum := sha256.Sum256([]byte(string(registrar) + "\x00" + name))
	return sum[:LoginHandleOctets]
}

// Logins are the sessions, passkeys and API tokens of one person.
type Logins struct {
	Registrar RegistrarID
	Name      string
	Sessions  []Session
	Passkeys  []Passkey
	APITokens []APIToken
	// Invitation is the person's invitation to the console. It is nil once the invitation is
	// accepted.
	Invitation *Invitation
	// IsRevoked is set for an operator all of whose certificates were revoked. It bars their login
	// with OpenID too, until the OpenID identity is removed or replaced.
	IsRevoked bool
}

// Session is a login to the console, or a ticket that can be exchanged for one.
type Session struct {
	TokenSHA256 []byte
	IsTicket    bool
	Way         LoginWay
	// PasskeyID is the ID of the passkey that opened the session.
	PasskeyID       []byte
	Address         string
	BeganAt, UsedAt time.Time
}

// EndsAt returns when the session ends unless it is used before.
func (s *Session) EndsAt() time.Time {
	if s.IsTicket {
		return s.BeganAt.Add(TicketLifetime)
	}
	return s.BeganAt.Add(min(SessionLifetime, s.UsedAt.Sub(s.BeganAt)+SessionIdleTime))
}

// Session returns the session or ticket of a token, nil if there is none at that time.
func (l *Logins) Session(tokenSHA256 []byte, now time.Time) *Session {
	i := slices.IndexFunc(l.Sessions, func(s Session) bool { return bytes.Equal(s.TokenSHA256, tokenSHA256) })
	if i < 0 || !now.Before(l.Sessions[i].EndsAt()) {
		return nil
	}
	return &l.Sessions[i]
}

// Passkey is the public half of a WebAuthn credential.
type Passkey struct {
	ID []byte
	// PublicKey is in COSE's form.
	PublicKey        []byte
	Label            string
	IsBackupEligible bool
	SignCount        uint32
	AddedAt          time.Time
	// ChallengedAt is when the challenge of its last login was made. Only later challenges are
	// accepted, so that no answer opens two sessions.
	ChallengedAt time.Time
}

// Passkey returns the passkey of that id, nil if the person has none.
func (l *Logins) Passkey(id []byte) *Passkey {
	if i := slices.IndexFunc(l.Passkeys, func(p Passkey) bool { return bytes.Equal(p.ID, id) }); i >= 0 {
		return &l.Passkeys[i]
	}
	return nil
}

// RefusedLogin is a login to the console that failed.
type RefusedLogin struct {
	Number uint64
	At     time.Time
	Way    LoginWay
	// Code is CodeAuthentication for a proof that does not hold, and CodeAuthorization for somebody
	// who has no access.
	Code Code
	// Who is whom the proof names, if anybody.
	Who, Address, Node string
}
