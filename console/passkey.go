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
	// maxPasskeyAnswerBytes limits the size of an authenticator's answer. It is several times the
	// size of a real answer.
	maxPasskeyAnswerBytes = 32 << 10
)

// hasPasskeys reports whether the console can use passkeys. It cannot if its base URL has an IP
// address, because browsers create no passkeys for one.
func (s *Server) hasPasskeys() bool {
	_, err := netip.ParseAddr(s.base.Hostname())
	return err != nil
}

// relyingParty returns the WebAuthn relying party. It accepts answers that were made for the
// console's host name, at the ordinary port or at the port for client certificates.
func (req *request) relyingParty() (*webauthn.WebAuthn, error) {
	origins := []string{strings.TrimSuffix(req.server.cfg.BaseURL, "/")}
	if other := req.server.certificateOrigin(); other != "" {
		origins = append(origins, other)
	}
	return webauthn.New(&webauthn.Config{
		RPID: req.server.base.Hostname(), RPDisplayName: "Cadastre", RPOrigins: origins,
		// Some browsers add outputs that were not asked for, and the console reads none.
		ExtensionsUnsolicitedOutputPolicy: protocol.UnsolicitedOutputPolicyIgnore,
		AuthenticatorSelection: protocol.AuthenticatorSelection{
			ResidentKey: protocol.ResidentKeyRequirementRequired, RequireResidentKey: new(true), UserVerification: protocol.VerificationRequired,
		},
	})
}

// passkeyOwner adapts a person's logins to the interface webauthn.User.
type passkeyOwner struct{ *registry.Logins }

func (o passkeyOwner) WebAuthnID() []byte          { return registry.LoginHandle(o.Registrar, o.Name) }
func (o passkeyOwner) WebAuthnDisplayName() string { return o.Name }
func (o passkeyOwner) WebAuthnName() string {
	return strings.TrimSuffix(o.Name+", "+string(o.Registrar), ", ")
}

func (o passkeyOwner) WebAuthnCredentials() (credentials []webauthn.Credential) {
	for _, key := range o.Passkeys {
		credentials = append(credentials, webauthn.Credential{ID: key.ID, PublicKey: key.PublicKey})
	}
	return credentials
}

func (o passkeyOwner) descriptors() []protocol.CredentialDescriptor {
	return webauthn.Credentials(o.WebAuthnCredentials()).CredentialDescriptors()
}

// answeringOwner gives each passkey the flag "backup eligible" of the answer that is being checked.
// The library refuses an answer with another flag than the passkey's. But password managers change
// the flag when they begin to synchronise a passkey, and the console decides nothing by it.
type answeringOwner struct {
	passkeyOwner
	isBackupEligible bool
}

func (o answeringOwner) WebAuthnCredentials() []webauthn.Credential {
	credentials := o.passkeyOwner.WebAuthnCredentials()
	for i := range credentials {
		credentials[i].Flags.BackupEligible = o.isBackupEligible
	}
	return credentials
}

// challenge returns a WebAuthn challenge that consists of the time at and a MAC over that time and
// the purpose. No node has to remember such a challenge, and every node can check it.
func (req *request) challenge(purpose string, at time.Time) (challenge []byte, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		challenge = binary.BigEndian.AppendUint64(nil, uint64(at.UnixMilli()))
		mac := hmac.New(sha256.New, tx.ChallengeKey())
		mac.Write(challenge)
		mac.Write([]byte(purpose))
		challenge = mac.Sum(challenge)
		return nil
	})
	return challenge, err
}

// ceremony returns the WebAuthn session data against which an authenticator's answer is verified,
// and the time at which the challenge was created. answered is the challenge that the answer
// quotes. It is an error if that challenge was not made for this purpose within loginTime.
func (req *request) ceremony(owner passkeyOwner, purpose, answered string) (ceremony webauthn.SessionData, createdAt time.Time, err error) {
	input, err := base64.RawURLEncoding.DecodeString(answered)
	if err != nil || len(input) < 8 {
		return ceremony, createdAt, errPasskey()
	}
	createdAt = time.UnixMilli(int64(binary.BigEndian.Uint64(input)))
	want, err := req.challenge(purpose, createdAt)
	if err == nil && (!hmac.Equal(input, want) || time.Since(createdAt).Abs() > loginTime) {
		err = errPasskey()
	}
	return webauthn.SessionData{
		Challenge: answered, UserID: owner.WebAuthnID(), UserVerification: protocol.VerificationRequired, CredParams: webauthn.CredentialParametersDefault(),
	}, createdAt, err
}

func errPasskey() error {
	return unproven("The passkey was not accepted: the registry does not have it, or the page was open for too long")
}

// askForPasskey returns, as JSON, the options with which the page's script asks the browser for one
// of the allowed passkeys. If allowed is empty, any passkey will do.
func (req *request) askForPasskey(purpose string, allowed []protocol.CredentialDescriptor) (string, error) {
	challenge, err := req.challenge(purpose, time.Now())
	if err != nil {
		return "", err
	}
	options, err := json.Marshal(protocol.PublicKeyCredentialRequestOptions{
		Challenge: challenge, RelyingPartyID: req.server.base.Hostname(), AllowedCredentials: allowed, UserVerification: protocol.VerificationRequired,
	})
	return string(options), err
}

func (req *request) passkeyAnswer() []byte {
	if answer := req.value("_passkey"); len(answer) <= maxPasskeyAnswerBytes {
		return []byte(answer)
	}
	return nil
}

// checkPasskey verifies the authenticator's answer in the form against the passkeys of owner. If
// owner is nil, it uses the passkeys of the person whom the answer names.
func (req *request) checkPasskey(purpose string, owner *registry.Logins) (*fsmpb.SessionOpen, error) {
	answer, err := protocol.ParseCredentialRequestResponseBytes(req.passkeyAnswer())
	if err != nil || !req.server.hasPasskeys() {
		return nil, errPasskey()
	}
	if owner == nil {
		if err := req.view(func(tx *store.ReadTx) error { owner = tx.Logins(answer.Response.UserHandle); return nil }); err != nil {
			return nil, err
		}
	}
	party, err := req.relyingParty()
	if err != nil {
		return nil, err
	}
	ceremony, createdAt, err := req.ceremony(passkeyOwner{owner}, purpose, answer.Response.CollectedClientData.Challenge)
	open := &fsmpb.SessionOpen{
		Name: owner.Name, Registrar: string(owner.Registrar), Proof: answer.RawID,
		ProofAtMs: createdAt.UnixMilli(), SignCount: answer.Response.AuthenticatorData.Counter,
	}
	if err != nil {
		return open, err
	}
	answering := answeringOwner{passkeyOwner{owner}, answer.Response.AuthenticatorData.Flags.HasBackupEligible()}
	if _, err := party.ValidateLogin(answering, ceremony, answer); err != nil {
		return open, errPasskey()
	}
	return open, nil
}

func (req *request) askForLoginPasskey() (string, error) {
	if !req.server.hasPasskeys() {
		return "", nil
	}
	browser := req.cookie(browserCookie)
	if browser == "" {
		browser = rand.Text()
	}
	req.setCookie(browserCookie, browser, loginTime)
	return req.askForPasskey("login "+browser, nil)
}

func provePasskey(req *request) (*fsmpb.SessionOpen, error) {
	return req.checkPasskey("login "+req.cookie(browserCookie), nil)
}

// needsPasskey reports whether the viewer has to confirm the plan with a passkey. A viewer whose
// browser presents a client certificate does not have to, because the certificate is an equally
// good proof.
func (req *request) needsPasskey(p *plan) bool {
	return p != nil && p.Dangerous && len(req.logins.Passkeys) > 0 && !req.showsCertificate && req.server.hasPasskeys()
}

// actionPurpose returns the purpose for a passkey challenge that confirms a change. The purpose
// makes the answer valid for only one attempt at this one change.
func actionPurpose(page *changePage, once string) string {
	return "deed " + digest(page.Action, page.Entries, page.Rows, once)
}
