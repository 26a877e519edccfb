package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// The contacts of a name of the house registrar have rights on the site. So a new holder takes the
// place of those that the former one chose.

// replaceFormerContacts does that for a name that gets another registrant. Contacts that come with the
// same change stay. An import and an undo set all of them.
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
	// The address alone shows nothing, since an agency gives its own to many.
	return !found || tx.AddressKey(former) != tx.AddressKey(holder) || !KeepsName(former, holder)
}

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

// endRolesOfTaker leaves a name that goes back to its holder only such contacts as she had herself.
func (u *domainUndo) endRolesOfTaker() {
	if u.Has(registry.LevelWholeHandover) && GetsNewHolder(u.Read(), u.old, u.next.Registrant) &&
		findPart(u.undone, partContacts) == nil {
		giveRolesToHolder(&u.next, func(link registry.DomainContact) bool {
			return !slices.Contains(u.holdersContacts, link)
		})
	}
}

// EndFormerRoles is for a contact into which the house registrar has written somebody else. It does
// nothing for an import or an undo, which set the contacts of names themselves.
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

// endFormerRoles leaves the names that are too many for one command to the next ticks.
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
