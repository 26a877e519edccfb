package store

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// From registry.LevelErasure on, these indexes lead from a contact to the records that may quote it.
const (
	// tableFormerUse has the domains and organisations that named a contact, and the applications
	// that name or named it.
	tableFormerUse   table = 0x72 // contact, kind, name, ROID → when the object last named the contact
	tableLastUse     table = 0x73 // contact → the latest of its times in tableFormerUse
	tableContactCopy table = 0x74 // ROID, ROID of its copy or of its original
	tableReasonOf    table = 0x75 // subject in lower case, entry whose row in tableChanges has a reason
)

// maxRelatedContacts is large enough for a large portfolio of names, in which each transfer makes a
// copy of the contact. It is no larger because a single command orders the erasure of all related
// contacts, and that command should hold up the log for no more than a second or two.
const maxRelatedContacts = 2000

// MaxRelatedContacts returns how many copies and originals of a contact are followed at a feature level.
func MaxRelatedContacts(level uint32) int {
	if level < registry.LevelCopyForEachName {
		return maxRelatedContactsAtLevel9
	}
	return maxRelatedContacts
}

// FormerUse is a domain, organisation or application that named a contact id.
type FormerUse struct {
	Kind registry.ObjectKind
	Name string
	ROID registry.ROID
	// Until is when the object stopped naming the contact id or, for an application, when it was
	// last changed. If Until is before the creation of a contact, the object named an earlier
	// contact with the same id.
	Until time.Time
}

func (tx *ReadTx) indexesFormerUses() bool { return tx.FeatureLevel() >= registry.LevelErasure }

func formerUsePrefix(id registry.ContactID, kind registry.ObjectKind) key {
	return append(tableFormerUse.key().str(id.Key()), byte(kind))
}

// decodeFormerUse reads a row whose key begins after the contact.
func decodeFormerUse(rest, value []byte) FormerUse {
	name, roid := cutKey("former use of a contact", skipBytes(rest, 1))
	return FormerUse{Kind: registry.ObjectKind(rest[0]), Name: name, ROID: registry.ROID(roid), Until: decodeTime("former use of a contact", value)}
}

func timeRow(at time.Time) []byte { return uintRow(uint64(at.UnixMilli())) }

func decodeTime(what string, value []byte) time.Time {
	return time.UnixMilli(int64(decodeUint(what, value))).UTC()
}

// EachFormerUse calls fn for each domain, organisation or application that named the contact id,
// until fn returns false.
func (tx *ReadTx) EachFormerUse(id registry.ContactID, fn func(FormerUse) bool) {
	tx.scan(tableFormerUse.key().str(id.Key()), nil, func(rest, value []byte) bool { return fn(decodeFormerUse(rest, value)) })
}

// LastUse returns when anything last stopped naming the contact id, zero if nothing did.
func (tx *ReadTx) LastUse(id registry.ContactID) time.Time {
	at, _ := tx.getTime(tableLastUse.key().tail(id.Key()), "last use of a contact")
	return at
}

func contactsOfDomain(d *registry.Domain) (ids []registry.ContactID) {
	if d == nil {
		return nil
	}
	if d.Registrant != "" {
		ids = append(ids, d.Registrant)
	}
	for _, link := range d.Contacts {
		ids = append(ids, link.ID)
	}
	return ids
}

func contactsOfOrg(o *registry.Org) (ids []registry.ContactID) {
	if o == nil {
		return nil
	}
	for _, link := range o.Contacts {
		ids = append(ids, link.ID)
	}
	return ids
}

// missingContacts returns the ids that are in before but not in after.
func missingContacts(before, after []registry.ContactID) (missing []registry.ContactID) {
	for _, id := range before {
		if !slices.ContainsFunc(after, func(other registry.ContactID) bool { return other == id || other.Key() == id.Key() }) {
			missing = append(missing, id)
		}
	}
	return missing
}

// noteDomainLeft indexes the contacts that a domain no longer names. Either version may be nil.
func (tx *Tx) noteDomainLeft(old, next *registry.Domain) {
	if old != nil {
		use := FormerUse{Kind: registry.KindDomain, Name: string(old.Name), ROID: old.ROID, Until: tx.cause.At}
		tx.noteFormerUse(use, missingContacts(contactsOfDomain(old), contactsOfDomain(next)))
	}
}

// noteOrgLeft is noteDomainLeft for an organisation.
func (tx *Tx) noteOrgLeft(old, next *registry.Org) {
	if old != nil {
		use := FormerUse{Kind: registry.KindOrg, Name: old.ID.Key(), ROID: old.ROID, Until: tx.cause.At}
		tx.noteFormerUse(use, missingContacts(contactsOfOrg(old), contactsOfOrg(next)))
	}
}

// noteApplied indexes all contacts of an application, since no other index leads from a contact to
// its applications.
func (tx *Tx) noteApplied(a *registry.Application, at time.Time) {
	use := FormerUse{Kind: registry.KindApplication, Name: string(a.Domain.Name), ROID: registry.ROID(a.ID), Until: at}
	tx.noteFormerUse(use, contactsOfDomain(&a.Domain))
}

// NoteRequestedUse indexes the contacts that a waiting update of the domain names. The request
// counts as a use, so that no retention period removes the contacts before staff have decided on
// the update.
func (tx *Tx) NoteRequestedUse(d *registry.Domain, ids []registry.ContactID) {
	tx.noteFormerUse(FormerUse{Kind: registry.KindDomain, Name: string(d.Name), ROID: d.ROID, Until: tx.cause.At}, ids)
}

func (tx *Tx) noteFormerUse(use FormerUse, ids []registry.ContactID) {
	if len(ids) == 0 || !tx.indexesFormerUses() {
		return
	}
	for _, id := range ids {
		tx.setLater(formerUsePrefix(id, use.Kind).str(use.Name).tail(string(use.ROID)), use.Until)
		tx.setLater(tableLastUse.key().tail(id.Key()), use.Until)
	}
}

// setLater writes a time unless the row has a later one.
func (tx *Tx) setLater(k key, at time.Time) {
	if value, found := tx.get(k); !found || decodeTime("former use of a contact", value).Before(at) {
		tx.set(k, timeRow(at))
	}
}

// noteReasons indexes the changes of an entry that have a reason and no version, and the proposals
// with the transaction id of a registrar.
func (tx *Tx) noteReasons(index uint64, changes []Change) {
	for i := range changes {
		c := &changes[i]
		if (c.Reason != "" && tx.indexesFormerUses()) || (c.Proposal != 0 && c.CLTRID != "" && tx.FeatureLevel() >= registry.LevelAllTexts) {
			tx.set(tableReasonOf.key().str(unicode15.Lower(tx.subjectOfReason(c))).uint(index), nil)
		}
	}
}

// subjectOfReason returns the name under which the reason of a change is indexed. That is the
// change's key or, for the answer to a request for data, the subject of the request.
func (tx *ReadTx) subjectOfReason(c *Change) string {
	if c.Kind == 0 && tx.FeatureLevel() >= registry.LevelConfirmedErasure {
		if request, found := tx.DataRequest(c.Key); found {
			return request.Subject
		}
	}
	return c.Key
}

// NoteCopy records that one contact was made as a copy of another.
func (tx *Tx) NoteCopy(original, copied registry.ROID) {
	if tx.indexesFormerUses() {
		tx.set(tableContactCopy.key().str(string(original)).tail(string(copied)), nil)
		tx.set(tableContactCopy.key().str(string(copied)).tail(string(original)), nil)
	}
}

// RelatedContacts returns the copies and originals of a contact, and their copies and originals in
// turn, the nearest first. isComplete is false if the list was cut off at MaxRelatedContacts.
func (tx *ReadTx) RelatedContacts(roid registry.ROID) (related []registry.ROID, isComplete bool) {
	all := []registry.ROID{roid}
	isComplete = true
	isListed := map[registry.ROID]bool{roid: true}
	most := MaxRelatedContacts(tx.FeatureLevel())
	for i := 0; i < len(all) && isComplete; i++ {
		tx.EachLinkedContact(all[i], func(other registry.ROID) bool {
			if isListed[other] {
				return true
			}
			isComplete = len(all) <= most
			if isComplete {
				isListed[other] = true
				all = append(all, other)
			}
			return isComplete
		})
	}
	return all[1:], isComplete
}

// OpenApplicationOf returns an undecided application that names the contact.
func (tx *ReadTx) OpenApplicationOf(id registry.ContactID) (open *registry.Application, found bool) {
	tx.scan(formerUsePrefix(id, registry.KindApplication), nil, func(rest, _ []byte) bool {
		_, applicationID := cutKey("former use of a contact", rest)
		a, exists := tx.Application(applicationID)
		if exists && !a.Status.IsFinal() && missingContacts([]registry.ContactID{id}, contactsOfDomain(&a.Domain)) == nil {
			open = a
			found = true
		}
		return !found
	})
	return open, found
}

// EachLinkedContact calls fn for the copies of a contact, and for the contact of which it is a copy,
// until fn returns false.
func (tx *ReadTx) EachLinkedContact(roid registry.ROID, fn func(registry.ROID) bool) {
	tx.scan(tableContactCopy.key().str(string(roid)), nil, func(rest, _ []byte) bool { return fn(registry.ROID(rest)) })
}
