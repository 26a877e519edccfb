package core

import (
	"crypto/sha256"
	"encoding/base32"
	"slices"
	"strconv"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
	"cadastre/registry/policy"
	"cadastre/store"
)

// If a TLD's policy is registry.ContactsCopied, a domain that moves to another registrar gets
// copies of its contacts, which belong to that registrar. Otherwise the former registrar could go
// on changing the holder's address, and the new registrar might not even be able to read it.

const (
	// maxTriedIDs limits the attempts to find a free id for a copy. It is far above the number of
	// such ids that somebody could have taken beforehand.
	maxTriedIDs = 1000
	// copyStep limits the domains that one command rewrites. copyWindow limits the domains that one
	// command looks at when it goes through a TLD.
	copyStep, copyWindow = 100, 1000
)

// copier returns the id of the contact that replaces the given contact at a registrar.
type copier func(registry.ContactID, registry.RegistrarID) registry.ContactID

// takeContacts sets the contacts of a domain that has a new sponsor. The domain gets no contacts if
// that registrar keeps contact data itself (thin), and copies from own if the TLD has contacts
// copied. Otherwise it keeps the contacts that it had.
func (r *Context) takeContacts(tld *registry.TLD, d *registry.Domain, own copier) {
	if sponsor, found := r.tx.Registrar(d.Sponsor); found && policy.IsThin(tld, sponsor) {
		d.Contacts = nil
		if !r.awaitsRegistrant(d) {
			d.Registrant = ""
		}
		return
	}
	if tld.Policy.ContactsAtTransfer == registry.ContactsCopied {
		replaceContacts(d, func(id registry.ContactID) registry.ContactID { return own(id, d.Sponsor) })
	}
}

// copierForTransfer returns the copier for one transfer of a name and its variants. It copies each
// contact once, and no other transfer reuses these copies, because names that share a contact, such
// as a privacy service, may belong to unrelated people.
func (r *Context) copierForTransfer() copier {
	if !r.Has(registry.LevelCopyForEachName) {
		return r.ownContactFor
	}
	copies := map[registry.ROID]registry.ContactID{}
	return func(id registry.ContactID, sponsor registry.RegistrarID) registry.ContactID {
		contact, found := r.tx.Contact(id)
		if !found || contact.Sponsor == sponsor {
			return id
		}
		if copies[contact.ROID] == "" {
			copies[contact.ROID] = r.copyContact(contact, sponsor)
		}
		return copies[contact.ROID]
	}
}

// replaceContacts replaces the registrant and each contact of the domain with the result of other.
// It drops duplicates, so that no role has the same contact twice.
func replaceContacts(d *registry.Domain, other func(registry.ContactID) registry.ContactID) {
	if d.Registrant != "" {
		d.Registrant = other(d.Registrant)
	}
	var links []registry.DomainContact
	for _, link := range d.Contacts {
		link.ID = other(link.ID)
		if !slices.Contains(links, link) {
			links = append(links, link)
		}
	}
	d.Contacts = links
}

// ownContactFor returns the registrar's equivalent of a contact: the contact itself if the
// registrar sponsors it, and otherwise an earlier or a new copy.
func (r *Context) ownContactFor(id registry.ContactID, sponsor registry.RegistrarID) registry.ContactID {
	contact, found := r.tx.Contact(id)
	if !found || contact.Sponsor == sponsor {
		return id
	}
	if earlier := r.earlierCopy(contact, sponsor); earlier != "" {
		return earlier
	}
	return r.copyForReuse(contact, sponsor)
}

// earlierCopy returns the registrar's latest copy of this contact if the copy can be used again,
// and otherwise "". Another contact with equal data does not qualify, because the registrar may
// mean to change only one of the two later.
func (r *Context) earlierCopy(c *registry.Contact, sponsor registry.RegistrarID) registry.ContactID {
	if !r.Has(registry.LevelSeparateCopies) {
		return r.findEqualContact(c, sponsor)
	}
	if copied, found := r.tx.LatestCopy(c.ROID, sponsor); found && r.isAsGoodAsCopy(c, copied) {
		return copied.ID
	}
	return ""
}

// isAsGoodAsCopy reports whether the other contact has what a new copy of c would have, and gives no more rights.
func (r *Context) isAsGoodAsCopy(c, other *registry.Contact) bool {
	return other.HasUnconfirmedEmail == r.isEmailUnconfirmedAt(c, other.Sponsor) && hasSameData(c, other) &&
		(hasSameChecks(c, other) || !r.Has(registry.LevelCopiesKeepChecks)) && !r.HasCodeAtHouse(other)
}

// copyContact makes a contact with the same data for a registrar. It has no authorisation
// information.
func (r *Context) copyContact(c *registry.Contact, sponsor registry.RegistrarID) registry.ContactID {
	roid, id := r.furtherID("C", r.repositorySuffix())
	if id == "" {
		return c.ID
	}
	created := *c
	created.Provenance = registry.Provenance{ROID: roid, Sponsor: sponsor, Creator: sponsor, CreatedAt: r.now}
	created.ID, created.Statuses, created.IsCopy = id, contactServerStatuses(c), true
	created.AuthInfo = registry.AuthInfo{}
	created.Transfer = nil
	created.Orgs = nil
	created.AcceptedTerms = nil
	created.HasUnconfirmedEmail = r.isEmailUnconfirmedAt(c, sponsor)
	r.PutContact(nil, &created)
	r.tx.NoteCopy(c.ROID, roid)
	return id
}

// copyForReuse copies a contact and records the copy, so that earlierCopy finds it.
func (r *Context) copyForReuse(c *registry.Contact, sponsor registry.RegistrarID) registry.ContactID {
	id := r.copyContact(c, sponsor)
	if id != c.ID && r.Has(registry.LevelSeparateCopies) {
		r.tx.PutLatestCopy(c.ROID, sponsor, id)
	}
	return id
}

// furtherID returns a ROID and a contact id for an object that a command creates as a side effect.
// Both are made of the command's position in the log and a counter. Both are "" if every id that
// was tried is taken.
func (r *Context) furtherID(letter, suffix string) (registry.ROID, registry.ContactID) {
	at := r.tx.At()
	place := unicode15.Upper(letter + strconv.FormatUint(at.Index, 36) + "_" + strconv.FormatUint(uint64(at.InEntry), 36) + "_")
	for range maxTriedIDs {
		r.createdCount++
		unique := place + unicode15.Upper(strconv.FormatUint(r.createdCount, 36))
		id, err := registry.ParseContactID(r.shortID(unique))
		if err == nil && !r.tx.HasContact(id) {
			return registry.ROID(letter + r.tx.ROIDZeros() + unique[len(letter):] + "-" + suffix), id
		}
	}
	return "", ""
}

// shortID returns the unique part of a ROID, or a hash of it if it is too long for a contact's id.
// After a restore the index alone takes 10 of the 16 characters.
func (r *Context) shortID(unique string) string {
	if len(unique) <= registry.MaxClientIDChars || !r.Has(registry.LevelLongPlaces) {
		return unique
	}
	sum := sha256.Sum256([]byte(unique))
	return unique[:1] + base32.StdEncoding.EncodeToString(sum[:])[:registry.MaxClientIDChars-1]
}

// forgetCopies deletes the copied contacts that the command has removed from the last domain that
// used them. A copy that its registrar has adopted, so that IsCopy is false, stays.
func (r *Context) forgetCopies() {
	for _, id := range slices.Clone(r.tx.LeftContacts()) {
		r.forgetUnusedCopy(id)
	}
}

func (r *Context) forgetUnusedCopy(id registry.ContactID) {
	if contact, found := r.tx.Contact(id); found && contact.IsCopy && !r.tx.ContactIsLinked(id) {
		r.PutContact(contact, nil)
	}
}

// keepCopy is called when a registrar refers to a contact from something other than a domain. If
// the contact is a copy, it is from then on no longer deleted automatically.
func (r *Context) keepCopy(id registry.ContactID) {
	if contact, found := r.tx.Contact(id); found && contact.IsCopy {
		if r.party == byRegistrar { // the data stay the same, so another TLD's freeze must not block this
			defer r.As(ByRegistry)()
		}
		next := *contact
		next.IsCopy = false
		r.PutContact(contact, &next)
	}
}

// replaceLeftContact is for a contact that leaves its registrar. In TLDs that have contacts copied,
// that registrar's domains which use the contact get a copy with the current data instead. If there
// are too many domains for one command, the next ticks do the rest.
func (r *Context) replaceLeftContact(c *registry.Contact) {
	if !slices.ContainsFunc(r.tx.TLDs(), func(tld *registry.TLD) bool { return tld.Policy.ContactsAtTransfer == registry.ContactsCopied }) ||
		len(r.tx.ContactUsers(c.ID, 1)) == 0 {
		return
	}
	replacement := r.earlierCopy(c, c.Sponsor)
	if replacement == "" || replacement.Key() == c.ID.Key() {
		replacement = r.copyForReuse(c, c.Sponsor)
	}
	r.replaceInUsers(c.ID, c.Sponsor, replacement, "")
}

// continueLeftContacts continues the work of replaceLeftContact for one contact.
func (r *Context) continueLeftContacts() {
	task, found := r.tx.FirstTask(store.TaskContactLeft)
	if !found {
		return
	}
	fields := splitFields(task.Cursor, 3)
	r.replaceInUsers(registry.ContactID(task.Subject), registry.RegistrarID(fields[0]), registry.ContactID(fields[1]), fields[2])
}

// replaceInUsers replaces the contact left with replacement in the sponsor's domains, beginning
// with the domain that follows after. If more domains may be left, it stores a task for the next
// tick.
func (r *Context) replaceInUsers(left registry.ContactID, sponsor registry.RegistrarID, replacement registry.ContactID, after string) {
	r.isSharingRegistrant = true // the variants of these domains use the contact too
	defer func() { r.isSharingRegistrant = false }()
	var users []registry.DomainName
	r.tx.EachContactUser(left, after, func(name registry.DomainName) bool {
		users = append(users, name)
		return len(users) < r.Bound(copyStep)
	})
	for _, name := range users {
		d, found := r.tx.Domain(name)
		if !found || d.Sponsor != sponsor {
			continue
		}
		if tld, found := r.tx.TLD(d.TLD); !found || tld.Policy.ContactsAtTransfer != registry.ContactsCopied {
			continue
		}
		next := *d
		replaceContacts(&next, func(id registry.ContactID) registry.ContactID {
			if id.Key() == left.Key() {
				return replacement
			}
			return id
		})
		r.putDomain(d, &next)
	}
	if len(users) < r.Bound(copyStep) {
		r.tx.EndTask(store.TaskContactLeft, left.Key())
		r.forgetUnusedCopy(replacement)
		return
	}
	r.tx.PutTask(store.TaskContactLeft, left.Key(), joinFields(string(sponsor), string(replacement), string(users[len(users)-1])))
}

// continueContactCopies works through a TLD whose policy has been changed to have contacts copied.
// It gives the next batch of domains contacts that belong to their own registrar.
func (r *Context) continueContactCopies() {
	task, found := r.tx.FirstTask(store.TaskContactsCopy)
	if !found {
		return
	}
	tld, found := r.tx.TLD(registry.DomainName(task.Subject))
	var domains []*registry.Domain
	if found && tld.Policy.ContactsAtTransfer == registry.ContactsCopied {
		r.tx.EachDomainAfter(task.Cursor, func(d *registry.Domain) bool {
			domains = append(domains, d)
			return len(domains) < r.Bound(copyWindow)
		})
	}
	changed := 0
	for _, d := range domains {
		if changed == r.Bound(copyStep) || r.HasVersion(d.ROID) { // the next tick continues with this domain
			return
		}
		if d.TLD == tld.Name && r.repairContacts(tld, d) {
			changed++
		}
		r.tx.PutTask(store.TaskContactsCopy, task.Subject, string(d.Name))
	}
	if len(domains) < r.Bound(copyWindow) {
		r.tx.EndTask(store.TaskContactsCopy, task.Subject)
	}
}

// repairContacts replaces the contacts that an earlier transfer left with another registrar, and
// tells the sponsor. It reports whether it changed the domain.
func (r *Context) repairContacts(tld *registry.TLD, d *registry.Domain) bool {
	next := *d
	r.takeContacts(tld, &next, r.ownContactFor)
	if next.Registrant == d.Registrant && slices.Equal(next.Contacts, d.Contacts) {
		return false
	}
	r.ServerUpdated(&next.Provenance)
	r.putDomain(d, &next)
	r.notifyRegistryChange(registry.KindDomain, &next.Provenance, string(next.Name), registry.CauseContactsCopied)
	return true
}
