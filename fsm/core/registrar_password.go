package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// registrarPassword sets the password of the acting registrar, if the one that was shown for it is still the registrar's:
// of two changes at once the later one fails (RFC 5730 section 2.9.1.1). Open sessions go on.
func (r *Context) registrarPassword(c *fsmpb.RegistrarPassword) (*fsmpb.Result, error) {
	old, found := r.tx.Registrar(r.RegistrarID())
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "clID", r.actor.GetId(), "there is no such registrar")
	}
	if shown := c.GetShownHash(); shown != "" && shown != old.PasswordHash {
		return nil, Refuse(registry.CodeAuthentication, "pw", "", "the password has been changed meanwhile")
	}
	next := *old
	next.PasswordHash = c.GetPasswordHash()
	next.UpdatedAt = r.now
	r.tx.PutRegistrar(&next)
	return OK(), nil
}
