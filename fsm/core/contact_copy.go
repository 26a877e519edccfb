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

// Where a TLD has contacts copied, a name that goes to another registrar gets contacts of that
// registrar: else the former one could go on changing the holder's address, and the new one might
// not even read it.

const (
	// maxTriedIDs is far above how many identifiers of copies somebody can have taken beforehand.
	maxTriedIDs = 1000
	// copyStep bounds the domains of a contact that one command rewrites, and copyWindow those of a
	// TLD that it looks at.
	copyStep, copyWindow = 100, 1000
)

// copier returns the contact that is to stand for the given one at a registrar.
type copier func(registry.ContactID, registry.RegistrarID) registry.ContactID

// takeContacts gives a domain that has a new sponsor the contacts that it is to have there: none
// where that registrar keeps them itself, its own where the TLD has them copied, else those that it
// had.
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

// copierForTransfer serves one transfer, of a name and its variants. It copies each contact once, and
// nothing else uses those copies: names that share a contact, such as a privacy service, may be strangers'.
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

// replaceContacts has the domain name other contacts. No role names one twice.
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

// ownContactFor returns the contact that stands for the given one at a registrar: itself if it is
// the registrar's, or else an earlier or a new copy.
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

// earlierCopy returns the registrar's copy of this very contact if it can serve again, and otherwise "".
// Equal data do not make two contacts one: the registrar may mean to change only one of them later.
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

// copyForReuse makes a copy that earlierCopy finds.
func (r *Context) copyForReuse(c *registry.Contact, sponsor registry.RegistrarID) registry.ContactID {
	id := r.copyContact(c, sponsor)
	if id != c.ID && r.Has(registry.LevelSeparateCopies) {
		r.tx.PutLatestCopy(c.ROID, sponsor, id)
	}
	return id
}

// furtherID names an object that a command makes by the way: by the place of the command in the log
// and a number. The contact id is made of the same; it is "" if all that were tried are taken.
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

// forgetCopies deletes the copies that the command took out of the last domain that used them,
// unless their registrar has made them its own.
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

// keepCopy notes that a registrar names a contact in something that is no domain: the contact stays
// from then on.
func (r *Context) keepCopy(id registry.ContactID) {
	if contact, found := r.tx.Contact(id); found && contact.IsCopy {
		if r.party == byRegistrar { // its data stay, so the freeze of another TLD is no obstacle
			defer r.As(ByRegistry)()
		}
		next := *contact
		next.IsCopy = false
		r.PutContact(contact, &next)
	}
}

// replaceLeftContact has the names that a contact served at its former registrar keep one of that
// registrar, with the data of now, where their TLD has contacts copied. What is too much for one
// command the next ticks do.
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

// continueLeftContacts goes on with the names of one contact.
func (r *Context) continueLeftContacts() {
	task, found := r.tx.FirstTask(store.TaskContactLeft)
	if !found {
		return
	}
	fields := splitFields(task.Cursor, 3)
	r.replaceInUsers(registry.ContactID(task.Subject), registry.RegistrarID(fields[0]), registry.ContactID(fields[1]), fields[2])
}

// replaceInUsers puts one contact in the place of another in the names of a registrar, from the one
// after the given on.
func (r *Context) replaceInUsers(left registry.ContactID, sponsor registry.RegistrarID, replacement registry.ContactID, after string) {
	r.isSharingRegistrant = true // the variants of a user are users too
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

// continueContactCopies gives further names of a TLD that has contacts copied from now on those of
// their own registrar.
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
		if changed == r.Bound(copyStep) || r.HasVersion(d.ROID) { // the next tick goes on with this one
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

// repairContacts replaces contacts that an earlier transfer left with another registrar, and tells
// the sponsor.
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
