package console

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"net/netip"
	"strings"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// browserCookie ties the challenge of a login to the browser that was given it.
	browserCookie = "__Host-browser"
	// maxPasskeyAnswerOctets is several times what an authenticator answers.
	maxPasskeyAnswerOctets = 32 << 10
)

// hasPasskeys is false for a console at an IP address, where browsers make none.
func (s *Server) hasPasskeys() bool {
	_, err := netip.ParseAddr(s.base.Hostname())
	return err != nil
}

// relyingParty accepts answers made for the console's name, at either port.
func (v *visit) relyingParty() (*webauthn.WebAuthn, error) {
	origins := []string{strings.TrimSuffix(v.server.cfg.BaseURL, "/")}
	if other := v.server.certificateOrigin(); other != "" {
		origins = append(origins, other)
	}
	return webauthn.New(&webauthn.Config{
		RPID: v.server.base.Hostname(), RPDisplayName: "Cadastre", RPOrigins: origins,
		// Some browsers add outputs that were not asked for, and the console reads none.
		ExtensionsUnsolicitedOutputPolicy: protocol.UnsolicitedOutputPolicyIgnore,
		AuthenticatorSelection: protocol.AuthenticatorSelection{
			ResidentKey: protocol.ResidentKeyRequirementRequired, RequireResidentKey: new(true), UserVerification: protocol.VerificationRequired,
		},
	})
}

// passkeyOwner is a person as package webauthn sees one.
type passkeyOwner struct{ *registry.Logins }

func (o passkeyOwner) WebAuthnID() []byte          { return registry.LoginHandle(o.Registrar, o.Name) }
func (o passkeyOwner) WebAuthnDisplayName() string { return o.Name }
func (o passkeyOwner) WebAuthnName() string {
	return strings.TrimSuffix(o.Name+", "+string(o.Registrar), ", ")
}

func (o passkeyOwner) WebAuthnCredentials() (credentials []webauthn.Credential) {
	for _, key := range o.Passkeys {
		credentials = append(credentials, webauthn.Credential{ID: key.ID, PublicKey: key.PublicKey, Flags: webauthn.CredentialFlags{BackupEligible: key.IsBackupEligible}})
	}
	return credentials
}

func (o passkeyOwner) descriptors() []protocol.CredentialDescriptor {
	return webauthn.Credentials(o.WebAuthnCredentials()).CredentialDescriptors()
}

// challenge is its time, and a MAC over that and its purpose: no node has to remember it, and each
// can check it.
func (v *visit) challenge(purpose string, at time.Time) (challenge []byte, err error) {
	err = v.view(func(tx *store.ReadTx) error {
		challenge = binary.BigEndian.AppendUint64(nil, uint64(at.UnixMilli()))
		mac := hmac.New(sha256.New, tx.ChallengeKey())
		mac.Write(challenge)
		mac.Write([]byte(purpose))
		challenge = mac.Sum(challenge)
		return nil
	})
	return challenge, err
}

// ceremony returns what an answer to the challenge has to meet, if that was made for the purpose a
// short while ago.
func (v *visit) ceremony(owner passkeyOwner, purpose, answered string) (ceremony webauthn.SessionData, madeAt time.Time, err error) {
	given, err := base64.RawURLEncoding.DecodeString(answered)
	if err != nil || len(given) < 8 {
		return ceremony, madeAt, errPasskey()
	}
	madeAt = time.UnixMilli(int64(binary.BigEndian.Uint64(given)))
	want, err := v.challenge(purpose, madeAt)
	if err == nil && (!hmac.Equal(given, want) || time.Since(madeAt).Abs() > loginTime) {
		err = errPasskey()
	}
	return webauthn.SessionData{
		Challenge: answered, UserID: owner.WebAuthnID(), UserVerification: protocol.VerificationRequired, CredParams: webauthn.CredentialParametersDefault(),
	}, madeAt, err
}

func errPasskey() error {
	return unproven("The passkey was not accepted: the registry does not have it, or the page was open for too long")
}

// askForPasskey returns the options with which the script has one of the passkeys, or without them
// any, shown.
func (v *visit) askForPasskey(purpose string, allowed []protocol.CredentialDescriptor) (string, error) {
	challenge, err := v.challenge(purpose, time.Now())
	if err != nil {
		return "", err
	}
	options, err := json.Marshal(protocol.PublicKeyCredentialRequestOptions{
		Challenge: challenge, RelyingPartyID: v.server.base.Hostname(), AllowedCredentials: allowed, UserVerification: protocol.VerificationRequired,
	})
	return string(options), err
}

func (v *visit) passkeyAnswer() []byte {
	if answer := v.value("_passkey"); len(answer) <= maxPasskeyAnswerOctets {
		return []byte(answer)
	}
	return nil
}

// checkPasskey verifies the form's answer against the passkeys of the owner or, for nil, of whom it
// names.
func (v *visit) checkPasskey(purpose string, owner *registry.Logins) (*fsmpb.SessionOpen, error) {
	answer, err := protocol.ParseCredentialRequestResponseBytes(v.passkeyAnswer())
	if err != nil || !v.server.hasPasskeys() {
		return nil, errPasskey()
	}
	if owner == nil {
		if err := v.view(func(tx *store.ReadTx) error { owner = tx.Logins(answer.Response.UserHandle); return nil }); err != nil {
			return nil, err
		}
	}
	party, err := v.relyingParty()
	if err != nil {
		return nil, err
	}
	ceremony, madeAt, err := v.ceremony(passkeyOwner{owner}, purpose, answer.Response.CollectedClientData.Challenge)
	open := &fsmpb.SessionOpen{
		Name: owner.Name, Registrar: string(owner.Registrar), Proof: answer.RawID, ProofAtMs: madeAt.UnixMilli(), SignCount: answer.Response.AuthenticatorData.Counter,
	}
	if err != nil {
		return open, err
	}
	if _, err := party.ValidateLogin(passkeyOwner{owner}, ceremony, answer); err != nil {
		return open, errPasskey()
	}
	return open, nil
}

func (v *visit) askForLoginPasskey() (string, error) {
	if !v.server.hasPasskeys() {
		return "", nil
	}
	browser := v.cookie(browserCookie)
	if browser == "" {
		browser = rand.Text()
	}
	v.setCookie(browserCookie, browser, loginTime)
	return v.askForPasskey("login "+browser, nil)
}

func provePasskey(v *visit) (*fsmpb.SessionOpen, error) {
	return v.checkPasskey("login "+v.cookie(browserCookie), nil)
}

// needsPasskey reports whether the viewer has to confirm the plan with a passkey. A certificate in
// the browser proves as much.
func (v *visit) needsPasskey(p *plan) bool {
	return p != nil && p.Dangerous && len(v.logins.Passkeys) > 0 && !v.showsCertificate && v.server.hasPasskeys()
}

// deedPurpose has an answer hold for one attempt at one deed.
func deedPurpose(page *changePage, once string) string {
	return "deed " + digest(page.Action, page.Entries, page.Rows, once)
}
