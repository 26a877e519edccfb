package core

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// A restore may bring back access that was revoked after its backup. So it holds the API tokens,
// the disclosure grants and the earlier logins of staff, until an administrator has looked at them.

// holdAccess holds the grants, and the logins of staff that were made before a time. Sessions end,
// because they would not outlast a restore for long anyway.
func (r *Context) holdAccess(loginsFrom time.Time) {
	r.tx.PutLoginHold(loginsFrom)
	r.suspendGrants(true)
	r.changeLogins(func(l *registry.Logins) {
		if l.Registrar == "" {
			l.Sessions = nil
		}
	})
}

// apiTokensResume lets the tokens, grants and logins that a restore has held work again.
func (r *Context) apiTokensResume(*fsmpb.APITokensResume) (*fsmpb.Result, error) {
	r.suspendAPITokens(false)
	if _, isHeld := r.tx.LoginHold(); isHeld {
		r.tx.DeleteLoginHold()
		r.suspendGrants(false)
	}
	return OK(), nil
}

func (r *Context) suspendGrants(isSuspended bool) {
	for _, grant := range r.tx.DisclosureGrants() {
		if grant.IsSuspended != isSuspended {
			grant.IsSuspended = isSuspended
			r.tx.PutDisclosureGrant(grant)
		}
	}
}

// isLoginHeld reports whether a restore holds the proof with which somebody wants to open a session.
// A restore ends all tickets and invitations of staff, so those that exist are newer.
func (r *Context) isLoginHeld(c *fsmpb.SessionOpen, logins *registry.Logins) bool {
	if logins.Registrar != "" {
		return false
	}
	switch registry.LoginWay(c.GetWay()) {
	case registry.LoginByCertificate:
		return r.tx.HoldsLogin(time.UnixMilli(c.GetProofAtMs()))
	case registry.LoginByPasskey:
		key := logins.Passkey(c.GetProof())
		return key != nil && r.tx.HoldsLogin(key.AddedAt)
	case registry.LoginByOpenID:
		_, isHeld := r.tx.LoginHold()
		return isHeld
	default:
		return false
	}
}

// HeldLoginField is the field of the error with which a held login is refused.
const HeldLoginField = "held_login"

// ErrLoginHeld refuses a login of staff that is older than a restore.
func ErrLoginHeld(name string) error {
	return Refuse(registry.CodeAuthentication, HeldLoginField, name,
		"the registry was restored from a backup, and refuses earlier logins of staff until an administrator runs \"cadastre api token resume\"")
}
