package console

import (
	"cmp"
	"encoding/binary"
	"encoding/json"
	"time"

	"github.com/go-webauthn/webauthn/protocol"
	"github.com/go-webauthn/webauthn/webauthn"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// freshLoginTime is how long after a login a person can add passkeys, and can remove them without
// confirming with a passkey. The limit keeps somebody who finds a logged-in browser from giving
// themselves lasting access. The removal without a passkey gives a person who has lost theirs a way
// back.
const freshLoginTime = 15 * time.Minute

// isFreshlyLoggedIn reports whether the viewer has proved who they are within freshLoginTime. For
// an OpenID login, the authentication at the provider must be that recent too: a provider that
// still had a session of its own lets the viewer through without any proof.
func (req *request) isFreshlyLoggedIn() bool {
	if req.session == nil || time.Since(req.session.BeganAt) >= freshLoginTime {
		return false
	}
	if req.session.Way != registry.LoginByOpenID {
		return true
	}
	age := time.Now().Unix() - req.providerLoginTime().Unix()
	limit := int64(freshLoginTime / time.Second)
	return -limit < age && age < limit // the provider's clock may be ahead
}

// providerLoginTime returns when a viewer who came by OpenID has authenticated at the provider. It is
// zero if the provider did not say.
func (req *request) providerLoginTime() time.Time {
	token := []byte(req.cookie(sessionCookie))
	return time.Unix(int64(binary.BigEndian.Uint64(token[len(token)-tokenTimeBytes:])), 0)
}

// lacksLoginTime reports whether the viewer logged in through an OpenID provider that did not say
// when they authenticated. Such a login cannot count as fresh, however recent it is.
func (req *request) lacksLoginTime() bool {
	return req.session != nil && req.session.Way == registry.LoginByOpenID && req.providerLoginTime().IsZero()
}

// freshLoginAddress returns where the viewer logs in so that it counts as fresh.
func (req *request) freshLoginAddress() string {
	if req.session != nil && req.session.Way == registry.LoginByOpenID {
		return withQuery("/login/openid", "issuer", req.OpenID.Issuer, "next", "/me", "fresh", "1")
	}
	return "/login?next=/me"
}

func (req *request) mayAddPasskey() bool { return req.isFreshlyLoggedIn() && req.server.hasPasskeys() }

func (req *request) additionPurpose() string { return "add " + req.cookie(sessionCookie) }

// offerPasskey returns, as JSON, the options with which the page's script asks the browser to
// create a passkey.
func (req *request) offerPasskey() (string, error) {
	party, err := req.relyingParty()
	if err != nil {
		return "", err
	}
	owner := passkeyOwner{req.logins}
	creation, _, err := party.BeginRegistration(owner, webauthn.WithExclusions(owner.descriptors()))
	if err != nil {
		return "", err
	}
	if creation.Response.Challenge, err = req.challenge(req.additionPurpose(), time.Now()); err != nil {
		return "", err
	}
	options, err := json.Marshal(creation.Response)
	return string(options), err
}

func addPasskey(req *request) error {
	if !req.mayAddPasskey() {
		return forbidden("A passkey is added within 15 minutes of logging in. Log in again")
	}
	party, err := req.relyingParty()
	if err != nil {
		return err
	}
	answer, err := protocol.ParseCredentialCreationResponseBytes(req.passkeyAnswer())
	if err != nil {
		return invalid("", "The browser has sent no passkey")
	}
	ceremony, _, err := req.ceremony(passkeyOwner{req.logins}, req.additionPurpose(), answer.Response.CollectedClientData.Challenge)
	if err != nil {
		return err
	}
	key, err := party.CreateCredential(passkeyOwner{req.logins}, ceremony, answer)
	if err != nil {
		return invalid("", "The passkey was not added: it has to be made at "+req.server.cfg.BaseURL+" and to ask for a PIN or a fingerprint")
	}
	actor := &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: req.Name}
	if !req.isStaff() {
		actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(req.Registrar), Person: req.Name}
	}
	err = req.server.keepLogins(req.ctx, &fsmpb.Command{Actor: actor, Body: &fsmpb.Command_PasskeyAdd{PasskeyAdd: &fsmpb.PasskeyAdd{
		Label: cmp.Or(req.value("label"), "Passkey"), Id: key.ID, PublicKey: key.PublicKey, IsBackupEligible: key.Flags.BackupEligible,
		SignCount: key.Authenticator.SignCount, TokenSha256: req.session.TokenSHA256, ChallengeKey: newLoginSecret(),
	}}})
	if err != nil {
		return err
	}
	req.setFlash("The passkey is added. It logs you in, and from now on dangerous changes ask for it.")
	return req.redirect(cmp.Or(req.value("next"), "/me"))
}
