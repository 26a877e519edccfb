package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxPasskeys limits the passkeys of one person. It is more than a person has devices.
	maxPasskeys = 8
	// maxPasskeyBytes bounds the id of a passkey, as WebAuthn section 4 does, and has room for the
	// public half of an RSA key of 4096 bits.
	maxPasskeyBytes = 1023
)

// passkeyAdd gives the acting person one more passkey.
func (r *Context) passkeyAdd(c *fsmpb.PasskeyAdd) (*fsmpb.Result, error) {
	person, found := r.actingPerson()
	if !found {
		return nil, Refuse(registry.CodeAuthorization, "person", r.actor.GetPerson(), "there is no such person")
	}
	logins := r.tx.LoginsOf(person.Registrar, person.Name)
	switch {
	case logins.Session(c.GetTokenSha256(), r.tx.LeaderNow()) == nil:
		// so that no passkey is added after a revocation
		return nil, Refuse(registry.CodeAuthentication, "session", "", "the login has ended")
	case logins.Passkey(c.GetId()) != nil:
		return nil, Refuse(registry.CodeObjectExists, "passkey", "", "this passkey was added before")
	case len(logins.Passkeys) >= maxPasskeys:
		return nil, Refuse(registry.CodeParameterPolicy, "passkey", "", "a person has at most %d passkeys: remove one first", maxPasskeys)
	}
	logins.Passkeys = append(logins.Passkeys, registry.Passkey{
		ID: c.GetId(), PublicKey: c.GetPublicKey(), Label: c.GetLabel(),
		IsBackupEligible: c.GetIsBackupEligible(), SignCount: c.GetSignCount(), AddedAt: r.tx.LeaderNow(),
	})
	r.tx.PutLogins(logins)
	if len(r.tx.ChallengeKey()) == 0 {
		r.tx.PutChallengeKey(c.GetChallengeKey())
	}
	r.tx.RecordClusterChange(person.Name)
	return OK(), nil
}

func (k *Checker) passkeyAdd(c *fsmpb.PasskeyAdd) {
	k.Require(c.GetLabel() != "" && len(c.GetLabel()) <= 64 && IsLine(c.GetLabel()), "label", "", "a passkey needs a name of at most 64 bytes")
	for _, part := range [][]byte{c.GetId(), c.GetPublicKey()} {
		k.Require(len(part) > 0 && len(part) <= maxPasskeyBytes, "passkey", "", "the id and the key of a passkey must have 1 to %d bytes", maxPasskeyBytes)
	}
	k.SHA256("token", c.GetTokenSha256())
	k.SHA256("challenge_key", c.GetChallengeKey())
}
