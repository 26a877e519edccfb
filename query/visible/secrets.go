package visible

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

// Secrets describes the secrets that still work, in the order of their ids. Only staff of all TLDs
// get any. An empty kind stands for all kinds. Unless about is empty, it selects the secrets with
// that holder, registrar or name.
//
// Registrars keep a transfer code on most objects. So the list has only the transfer codes of the
// house registrar's names, and the code of the domain or contact that about names.
func (v *View) Secrets(kind registry.SecretKind, about string) []registry.Secret {
	if !v.seesAllTLDs() {
		return nil
	}
	if name, err := registry.ParseDomainName(about); err == nil && v.tx.HasDomain(name) {
		about = string(name)
	}
	isAbout := func(text string) bool { return strings.EqualFold(text, about) }
	var all []registry.Secret
	add := func(s registry.Secret) {
		has, _ := s.ID.Parts()
		isOpen := s.ExpiresAt.IsZero() || s.ExpiresAt.After(v.tx.LeaderNow()) || has == registry.SecretTransferCode || has == registry.SecretContactCode
		if isOpen && (kind == "" || kind == has) && (about == "" || isAbout(s.Holder) || isAbout(string(s.Registrar)) || isAbout(s.Purpose)) {
			all = append(all, s)
		}
	}
	v.tx.EachLogins(func(l *registry.Logins) { v.secretsOfPerson(l, add) })
	v.linksOfRequests(add)
	if kind == "" || kind == registry.SecretLoginLink || kind == registry.SecretVerificationLink {
		v.linksInMail(add)
	}
	if kind == "" || kind == registry.SecretTransferCode || kind == registry.SecretContactCode {
		v.transferCodes(about, add)
	}
	// One id stands for all links of a kind that a recipient has. Only the link that expires last
	// is listed.
	slices.SortFunc(all, func(a, b registry.Secret) int {
		return cmp.Or(cmp.Compare(a.ID, b.ID), b.ExpiresAt.Compare(a.ExpiresAt))
	})
	return slices.CompactFunc(all, func(a, b registry.Secret) bool { return a.ID == b.ID })
}

func (v *View) secretsOfPerson(l *registry.Logins, add func(registry.Secret)) {
	for _, t := range l.APITokens {
		add(registry.Secret{
			ID: t.SecretID(), Holder: l.Name, Registrar: l.Registrar, Purpose: t.Label, CreatedBy: t.CreatedBy, CreatedAt: t.CreatedAt, ExpiresAt: t.ExpiresAt,
		})
	}
	for _, s := range l.Sessions {
		if s.IsTicket {
			add(registry.Secret{ID: s.SecretID(), Holder: l.Name, Registrar: l.Registrar, CreatedBy: l.Name, CreatedAt: s.BeganAt, ExpiresAt: s.EndsAt()})
		}
	}
	if person, found := v.tx.Person(l.Registrar, l.Name); found && l.Invitation != nil {
		add(registry.Secret{
			ID: l.InvitationID(), Holder: l.Name, Registrar: l.Registrar, Purpose: strings.Trim(fmt.Sprint(person.Roles), "[]"),
			CreatedBy: l.Invitation.CreatedBy, CreatedAt: l.Invitation.ExpiresAt.Add(-registry.InvitationLifetime), ExpiresAt: l.Invitation.ExpiresAt,
		})
	}
}

// The values of Secret.CreatedBy for links that no known person has made.
const byVisitor, byRegistry = "a visitor", "the registry"

func (v *View) linksOfRequests(add func(registry.Secret)) {
	v.tx.EachPortalRequest(registry.RequestUnconfirmed, func(r *registry.PortalRequest) bool {
		s := registry.Secret{ID: r.SecretID(), Holder: r.ID, Purpose: string(r.Name), CreatedBy: byVisitor, CreatedAt: r.CreatedAt, ExpiresAt: r.EndsAt}
		if r.Kind == registry.RequestHandover {
			s.CreatedBy = registry.Agent{Contact: r.Contact}.String()
		}
		add(s)
		return true
	})
}

// linksInMail calls add for the links in mailed notices. It reads only the notices of the last two
// weeks, since no valid link is older.
func (v *View) linksInMail(add func(registry.Secret)) {
	now := v.tx.LeaderNow()
	withLinks := []string{registry.NoticeLogin, registry.NoticeVerification}
	for _, queue := range store.NoticeQueues() {
		v.tx.EachNoticeSince(queue, now.Add(-registry.LinkLife), withLinks, func(n *registry.Notice) {
			if kind, expiresAt, hasLink := n.HasLinkAt(now); hasLink {
				s := registry.Secret{ID: kind.ID(string(n.Recipient)), Purpose: n.Subject, CreatedBy: byRegistry, CreatedAt: n.QueuedAt, ExpiresAt: expiresAt}
				_, s.Holder = n.Recipient.Parts()
				if kind == registry.SecretLoginLink {
					s.CreatedBy = byVisitor
				}
				add(s)
			}
		})
	}
}

func (v *View) transferCodes(about string, add func(registry.Secret)) {
	addCode := func(s registry.Secret, p *registry.Provenance, code registry.AuthInfo) {
		// a code expires by registry time
		if len(code.Hash) == 0 || (!code.ExpiresAt.IsZero() && !code.ExpiresAt.After(v.tx.Now())) {
			return
		}
		s.Registrar = p.Sponsor
		s.ExpiresAt = code.ExpiresAt
		v.findMaker(&s, p.ROID, code.Hash)
		// prefer MadeBy, because for an order that waited for approval the history names the
		// approver
		s.CreatedBy = cmp.Or(code.MadeBy.Agent.String(), code.MadeBy.Person, s.CreatedBy)
		add(s)
	}
	listed := map[registry.ROID]bool{} // a contact can have many names
	addContact := func(c *registry.Contact, name string) {
		if !listed[c.ROID] {
			listed[c.ROID] = true
			addCode(registry.Secret{ID: registry.SecretContactCode.ID(string(c.ID)), Holder: string(c.ID), Purpose: name}, &c.Provenance, c.AuthInfo)
		}
	}
	addName := func(name registry.DomainName) {
		if d, found := v.tx.Domain(name); found {
			addCode(registry.Secret{ID: registry.SecretTransferCode.ID(string(name)), Holder: string(d.Registrant), Purpose: string(name)}, &d.Provenance, d.AuthInfo)
			for _, c := range v.tx.ContactsWithCode(d) {
				addContact(c, string(name))
			}
		}
	}
	addName(registry.DomainName(about))
	if c, found := v.tx.Contact(registry.ContactID(about)); found {
		addContact(c, "")
	}
	house, found := v.tx.HouseRegistrar()
	if !found {
		return
	}
	if withCode := v.tx.NamesWithCode(house.ID); len(withCode) > 0 {
		v.tx.EachNameOf(house.ID, "", func(_ string, name registry.DomainName) bool {
			if withCode[name] {
				addName(name)
			}
			return true
		})
	}
}

// findMaker sets s.CreatedBy and s.CreatedAt from the change in the object's history that set its
// present transfer code, which has the hash.
func (v *View) findMaker(s *registry.Secret, roid registry.ROID, hash []byte) {
	v.tx.HistoryBack(roid, func(version *store.Version) bool {
		var code registry.AuthInfo
		switch {
		case version.Deleted:
		case version.Kind == registry.KindDomain:
			code = version.Domain().AuthInfo
		default:
			code = version.Contact().AuthInfo
		}
		if !bytes.Equal(code.Hash, hash) {
			return false
		}
		s.CreatedBy = cmp.Or(version.Person, version.Actor)
		s.CreatedAt = version.At
		return true
	})
}
