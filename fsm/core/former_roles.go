package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// The contacts of a domain of the house registrar have rights on the site for registrants. So when
// the domain gets a new holder, that holder replaces the contacts that the former holder chose.

// replaceFormerContacts gives the roles of a domain's former contacts to its new registrant.
// Contacts that the same change adds stay. It does nothing for an import or an undo, which set all
// contacts themselves.
func (r *Context) replaceFormerContacts(old, next *registry.Domain) {
	if r.party != ByImport && !r.obeysLocks && GetsNewHolder(r.Read(), old, next.Registrant) {
		giveRolesToHolder(next, func(link registry.DomainContact) bool { return slices.Contains(old.Contacts, link) })
	}
}

// GetsNewHolder reports whether the contact, as the name's registrant, would replace its other contacts.
func GetsNewHolder(tx *store.ReadTx, d *registry.Domain, registrant registry.ContactID) bool {
	house, hasHouse := tx.HouseRegistrar()
	if !hasHouse || house.ID != d.Sponsor || d.Registrant == "" || tx.FeatureLevel() < registry.LevelNewHolder {
		return false
	}
	holder, found := tx.Contact(registrant)
	if !found {
		return false
	}
	former, found := tx.Contact(d.Registrant)
	// The e-mail address alone does not show the same holder, since an agency uses its own address
	// for many.
	return !found || tx.AddressKey(former) != tx.AddressKey(holder) || !KeepsName(former, holder)
}

// giveRolesToHolder puts the domain's registrant into each role for which ends returns true, and
// drops duplicates.
func giveRolesToHolder(d *registry.Domain, ends func(registry.DomainContact) bool) {
	var links []registry.DomainContact
	for _, link := range d.Contacts {
		if ends(link) {
			link.ID = d.Registrant
		}
		if !slices.Contains(links, link) {
			links = append(links, link)
		}
	}
	d.Contacts = links
}

// endRolesOfTaker is for an undo that returns a name to its former holder. It keeps only the
// contacts that this holder had, and gives the other roles to the holder.
func (u *domainUndo) endRolesOfTaker() {
	if u.Has(registry.LevelWholeHandover) && GetsNewHolder(u.Read(), u.old, u.next.Registrant) &&
		findPart(u.undone, partContacts) == nil {
		giveRolesToHolder(&u.next, func(link registry.DomainContact) bool {
			return !slices.Contains(u.holdersContacts, link)
		})
	}
}

// EndFormerRoles is called when the house registrar has overwritten a contact with another person's
// data. The contact then takes over all roles in the domains whose registrant it is. It does
// nothing for an import or an undo, which set the contacts of domains themselves.
func (r *Context) EndFormerRoles(holder *registry.Contact) {
	if r.Has(registry.LevelWholeHandover) && r.party == byRegistrar && r.isHouse(holder.Sponsor) {
		r.endFormerRoles(store.Task{Subject: holder.ID.Key()})
	}
}

func (r *Context) continueFormerRoles() {
	if task, found := r.tx.FirstTask(store.TaskFormerRoles); found {
		r.endFormerRoles(task)
	}
}

// endFormerRoles does the work of EndFormerRoles for one batch of domains. The next ticks continue
// with the rest.
func (r *Context) endFormerRoles(task store.Task) {
	defer r.As(ByRegistry)()
	id := registry.ContactID(task.Subject)
	isOther := func(link registry.DomainContact) bool { return link.ID.Key() != id.Key() }
	Walk(r, store.TaskFormerRoles, task, r.Bound(SecretStep), r.usersOfContact(id), func(name registry.DomainName) bool {
		d, found := r.tx.Domain(name)
		if found && r.isHouse(d.Sponsor) && d.Registrant.Key() == id.Key() && slices.ContainsFunc(d.Contacts, isOther) {
			d = r.voidUpdate(d)
			next := *d
			giveRolesToHolder(&next, isOther)
			r.ServerUpdated(&next.Provenance)
			r.putDomain(d, &next)
		}
		return true
	})
}

func (r *Context) usersOfContact(id registry.ContactID) List[registry.DomainName] {
	return func(after string, _ int, fn func(string, registry.DomainName) bool) {
		r.tx.EachContactUser(id, after, func(name registry.DomainName) bool { return fn(string(name), name) })
	}
}
