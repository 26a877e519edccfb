package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// secretEnd ends one secret of any kind because staff have decided so.
func (r *Context) secretEnd(c *fsmpb.SecretEnd) (*fsmpb.Result, error) {
	id := registry.SecretID(c.GetId())
	isEnded := false
	switch kind, key := id.Parts(); kind {
	case registry.SecretToken, registry.SecretConsoleLink, registry.SecretInvitation:
		isEnded = r.endSecretOfPerson(id)
	case registry.SecretLoginLink, registry.SecretVerificationLink:
		isEnded = r.endLinksOfKind(registry.Recipient(key), kind)
	case registry.SecretApplicationLink, registry.SecretOffer:
		isEnded = r.endRequestWithLink(id)
	case registry.SecretTransferCode:
		isEnded = r.endCodeOfDomain(registry.DomainName(key))
	case registry.SecretContactCode:
		isEnded = r.endCodeOfContact(registry.ContactID(key))
	}
	if !isEnded {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such secret, or it has ended already; see: cadastre secret list")
	}
	return OK(), nil
}

func (r *Context) endSecretOfPerson(id registry.SecretID) bool {
	return r.changeLogins(func(l *registry.Logins) {
		l.APITokens = slices.DeleteFunc(l.APITokens, func(t registry.APIToken) bool { return t.SecretID() == id })
		l.Sessions = slices.DeleteFunc(l.Sessions, func(s registry.Session) bool { return s.IsTicket && s.SecretID() == id })
		if l.Invitation != nil && l.InvitationID() == id {
			l.Invitation = nil
		}
	})
}

// endRequestWithLink ends the whole request from the site that a link belongs to, since only that
// link could confirm it.
func (r *Context) endRequestWithLink(id registry.SecretID) bool {
	_, key := id.Parts()
	request, found := r.tx.PortalRequest(key)
	if !found || request.State != registry.RequestUnconfirmed || request.SecretID() != id {
		return false
	}
	if request.Kind == registry.RequestHandover {
		r.EndOffer(request)
	} else {
		r.tx.DeletePortalRequest(request)
	}
	return true
}

func (r *Context) endCodeOfDomain(name registry.DomainName) bool {
	old, found := r.tx.Domain(name)
	if !found || len(old.AuthInfo.Hash) == 0 {
		return false
	}
	r.removeDomainCode(old)
	r.notifyChange(registry.KindDomain, &old.Provenance, string(old.Name), nil)
	return true
}

func (r *Context) endCodeOfContact(id registry.ContactID) bool {
	old, found := r.tx.Contact(id)
	if !found || len(old.AuthInfo.Hash) == 0 {
		return false
	}
	r.removeContactCode(old)
	r.notifyChange(registry.KindContact, &old.Provenance, string(old.ID), nil)
	return true
}

func rolesToEndSecret(command Command) []registry.PersonRole {
	kind, _ := registry.SecretID(command.GetSecretEnd().GetId()).Parts()
	return []registry.PersonRole{kind.Role()}
}

// secretEnd does not quote a wrong id in its refusal, because the id may be the secret itself.
func (k *Checker) secretEnd(c *fsmpb.SecretEnd) {
	kind, key := registry.SecretID(c.GetId()).Parts()
	k.Require(slices.Contains(registry.SecretKinds(), kind) && IsLine(key) && len(key) <= MaxNoticeKeyBytes,
		"id", "", "give the id of a secret, such as transfer-code:shop.example; see: cadastre secret list")
}
