package core

import (
	"slices"

	"cadastre/registry"
)

// A secret ends for good when its maker, its holder or its object changes. It is deleted, so that
// it cannot come back with the old values. This file ends tokens, invitations and the links in a
// contact's mail.

// secretMaker identifies the person who made a token or an invitation, and who therefore has seen
// it or has chosen who gets it.
type secretMaker struct {
	// registrar is empty for staff.
	registrar registry.RegistrarID
	name      string
}

func makerFor(owner *registry.Logins, name string, isStaff bool) secretMaker {
	if isStaff {
		return secretMaker{name: name}
	}
	return secretMaker{registrar: owner.Registrar, name: name}
}

// endSecretsCreatedBy ends all tokens, invitations and transfer codes that the person has made.
func (r *Context) endSecretsCreatedBy(registrar registry.RegistrarID, name string) {
	r.endCodesMadeBy(registrar, name)
	r.endSecretsOfMakers(func(_ *registry.Logins, m secretMaker) bool { return m == secretMaker{registrar, name} })
}

// endSecretsBeyondRoles ends the tokens and invitations that their makers could no longer make.
func (r *Context) endSecretsBeyondRoles() {
	r.endSecretsOfMakers(func(owner *registry.Logins, m secretMaker) bool {
		maker, found := r.tx.Person(m.registrar, m.name)
		if m.registrar == "" {
			maker, found = r.tx.ConsolePerson("", m.name)
		}
		return !found || !maker.ManagesLoginsOf(owner.Registrar, owner.Name)
	})
}

func (r *Context) endSecretsOfMakers(ends func(owner *registry.Logins, m secretMaker) bool) {
	if !r.Has(registry.LevelAPI) {
		return
	}
	r.changeLogins(func(l *registry.Logins) {
		l.APITokens = slices.DeleteFunc(l.APITokens, func(t registry.APIToken) bool { return ends(l, makerFor(l, t.CreatedBy, t.IsByStaff)) })
		if i := l.Invitation; i != nil && i.CreatedBy != "" && ends(l, makerFor(l, i.CreatedBy, i.IsByStaff)) {
			l.Invitation = nil
		}
	})
}

// onRegistrarStateChanged ends the sessions, tokens and invitations of the people of a registrar that is
// disabled. They would otherwise work again when it is enabled.
func (r *Context) onRegistrarStateChanged(old, next *registry.Registrar) {
	// If the registrar was disabled at a lower feature level, the secrets end when it is enabled.
	if (old.State == registry.RegistrarDisabled) == (next.State == registry.RegistrarDisabled) || !r.Has(registry.LevelSecretsEnd) {
		return
	}
	r.endSecretsOfRegistrars(next.ID)
}

// endSecretsOfRegistrars ends the sessions, tokens and invitations of the registrars' people.
func (r *Context) endSecretsOfRegistrars(ids ...registry.RegistrarID) {
	r.changeLogins(func(l *registry.Logins) {
		if slices.Contains(ids, l.Registrar) {
			l.Sessions = nil
			l.APITokens = nil
			l.Invitation = nil
		}
	})
}

// changeLogins calls remove for everybody's logins, so that it can delete sessions, tokens and
// invitations. It reports whether any were deleted. maxPeople bounds the work.
func (r *Context) changeLogins(remove func(*registry.Logins)) (isChanged bool) {
	var all []*registry.Logins // collected first, so that writes do not disturb the scan
	r.tx.EachLogins(func(l *registry.Logins) { all = append(all, l) })
	for _, l := range all {
		sessions := len(l.Sessions)
		tokens := len(l.APITokens)
		invitation := l.Invitation
		remove(l)
		if len(l.Sessions) < sessions || len(l.APITokens) < tokens || l.Invitation != invitation {
			r.tx.PutLogins(l)
			isChanged = true
		}
	}
	return isChanged
}

// endStaleLinks ends the links in a contact's mail when the contact is deleted or gets another
// address. It ends the links that verify the address when the verification is settled in another
// way. Otherwise the links could answer a later request.
func (r *Context) endStaleLinks(old, next *registry.Contact) {
	switch {
	case old == nil || !r.Has(registry.LevelSecretsEnd):
	case next == nil || old.MailAddress() != next.MailAddress():
		r.EndLinks(old.ID)
	case old.Checks.Of(registry.CheckedEmail) != next.Checks.Of(registry.CheckedEmail) && !MayConfirmByLink(&r.tx.ReadTx, next):
		r.endLinksOfKind(registry.ContactRecipient(next.ID), registry.SecretVerificationLink)
	}
}

// endLinksOfKind ends the recipient's links to log in, or those to verify its address, and reports
// whether it had any.
func (r *Context) endLinksOfKind(to registry.Recipient, kind registry.SecretKind) bool {
	var linked []*registry.Notice
	r.tx.EachNoticeOf(to, func(n *registry.Notice) bool {
		if has, _, hasLink := n.HasLinkAt(r.tx.LeaderNow()); hasLink && has == kind {
			linked = append(linked, n)
		}
		return true
	})
	for _, n := range linked {
		n.Links = nil
		r.tx.PutNotice(n)
	}
	return len(linked) > 0
}
