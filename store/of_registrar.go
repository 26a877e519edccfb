package store

import (
	"strings"

	"cadastre/registry"
)

// tableOfRegistrar indexes by registrar the objects that no other index by registrar has: the
// registrar's hosts, and the domains and contacts whose transfer it has requested. It is written
// from registry.LevelRegistrarIndex on.
const tableOfRegistrar table = 0x17 // registrar, kind, name or id

// TaskOfRegistrar adds the objects from before registry.LevelRegistrarIndex to tableOfRegistrar.
// Its cursor is the key of the next object.
const TaskOfRegistrar TaskKind = 182

// ofRegistrarStep bounds the objects that one tick looks at to fill the index.
const ofRegistrarStep = 1000

// A place is the cursor from which EachDomainOf or EachContactOf continues. It begins with one of
// these bytes, with which no name or id begins.
const (
	placeRequested = "\x01"
	placeSponsored = "\x02"
)

func ofRegistrarPrefix(id registry.RegistrarID, kind registry.ObjectKind) key {
	return append(tableOfRegistrar.key().str(string(id)), byte(kind))
}

func requestedDomainKeys(d *registry.Domain) []key {
	if d == nil || !d.Transfer.IsPending() {
		return nil
	}
	return []key{ofRegistrarPrefix(d.Transfer.Requester, registry.KindDomain).tail(string(d.Name))}
}

func requestedContactKeys(c *registry.Contact) []key {
	if c == nil || !c.Transfer.IsPending() {
		return nil
	}
	return []key{ofRegistrarPrefix(c.Transfer.Requester, registry.KindContact).tail(c.ID.Key())}
}

func sponsoredHostKeys(h *registry.Host) []key {
	if h == nil {
		return nil
	}
	return []key{ofRegistrarPrefix(h.Sponsor, registry.KindHost).tail(string(h.Name))}
}

func objectOfRegistrarRow(rest []byte) (registry.ObjectKind, string) {
	if rest = afterSeparator(rest); len(rest) > 0 {
		return registry.ObjectKind(rest[0]), string(rest[1:])
	}
	return registry.KindHost, ""
}

func (tx *Tx) moveOfRegistrar(before, after []key) {
	if len(before)+len(after) > 0 && tx.FeatureLevel() >= registry.LevelRegistrarIndex {
		tx.moveSearchRows(before, after)
	}
}

// BeginOfRegistrar starts to index the objects that exist when the level is raised. In a small
// registry, the indexing finishes within this call.
func (tx *Tx) BeginOfRegistrar() {
	tx.PutTask(TaskOfRegistrar, "", string(tableContact.key()))
	tx.BackfillOfRegistrar()
	tx.BackfillOwned()
}

// BackfillOfRegistrar adds up to ofRegistrarStep more objects to tableOfRegistrar. An object that
// changed in the meantime already has its row, and gets the same row again.
func (tx *Tx) BackfillOfRegistrar() {
	cursor, found := tx.Task(TaskOfRegistrar, "")
	if !found {
		return
	}
	var rows []key // collected first, so that writes do not disturb the scan
	left := ofRegistrarStep
	next := ""
	for t := table(cursor[0]); t <= tableDomain && next == ""; t++ { // contacts, hosts, domains
		tx.scan(t.key(), key(max(cursor, string(t.key()))), func(rest, value []byte) bool {
			switch left--; {
			case left < 0:
				next = string(t.key().bytes(rest))
			case t == tableContact:
				rows = append(rows, requestedContactKeys(decodeContact(value))...)
			case t == tableHost:
				rows = append(rows, sponsoredHostKeys(decodeHost(value))...)
			default:
				rows = append(rows, requestedDomainKeys(decodeDomain(value))...)
			}
			return next == ""
		})
	}
	tx.moveIndexes(nil, rows)
	if next == "" {
		tx.EndTask(TaskOfRegistrar, "")
		return
	}
	tx.PutTask(TaskOfRegistrar, "", next)
}

func (tx *ReadTx) hasOfRegistrar() bool {
	_, isUnderway := tx.Task(TaskOfRegistrar, "")
	return tx.FeatureLevel() >= registry.LevelRegistrarIndex && !isUnderway
}

// FindsByRegistrar reports whether EachDomainOf, EachHostOf and EachContactOf can continue from the
// place after. They cannot if their indexes are not complete yet, or if the place comes from a walk
// over all objects.
func (tx *ReadTx) FindsByRegistrar(after string) bool {
	isOwnPlace := after == "" || strings.HasPrefix(after, placeRequested) || strings.HasPrefix(after, placeSponsored)
	return isOwnPlace && tx.hasOfRegistrar() && tx.HasNamesByRegistrar()
}

// EachDomainOf calls fn for the domains whose transfer a registrar has requested, and then for the
// domains that it sponsors, until fn returns false. To continue a walk, pass as after a place that
// fn was given.
func (tx *ReadTx) EachDomainOf(id registry.RegistrarID, after string, fn func(place string, d *registry.Domain) bool) {
	visit := func(place string, name registry.DomainName) bool {
		d, found := tx.Domain(name)
		return !found || fn(place, d)
	}
	if from, goesOn := tx.eachRequested(id, registry.KindDomain, after, visit); goesOn {
		tx.EachNameOf(id, from, func(place string, name registry.DomainName) bool { return visit(placeSponsored+place, name) })
	}
}

// EachContactOf is EachDomainOf for contacts.
func (tx *ReadTx) EachContactOf(id registry.RegistrarID, after string, fn func(place string, c *registry.Contact) bool) {
	visit := func(place string, contactID registry.DomainName) bool {
		c, found := tx.Contact(registry.ContactID(contactID))
		return !found || fn(place, c)
	}
	if from, goesOn := tx.eachRequested(id, registry.KindContact, after, visit); goesOn {
		tx.EachContactNamed(IDsSponsoredBy(id), "", from, func(place string, contactID registry.ContactID) bool {
			return visit(placeSponsored+place, registry.DomainName(contactID))
		})
	}
}

// eachRequested does the first half of EachDomainOf or EachContactOf: it visits the objects whose
// transfer the registrar has requested. from is where the walk over the sponsored objects begins,
// and goesOn is false if fn ended the walk.
func (tx *ReadTx) eachRequested(
	id registry.RegistrarID, kind registry.ObjectKind, after string, fn func(place string, name registry.DomainName) bool,
) (from string, goesOn bool) {
	if from, isPast := strings.CutPrefix(after, placeSponsored); isPast {
		return from, true
	}
	goesOn = true
	tx.eachNameIn(ofRegistrarPrefix(id, kind), strings.TrimPrefix(after, placeRequested), func(name registry.DomainName) bool {
		goesOn = fn(placeRequested+string(name), name)
		return goesOn
	})
	return "", goesOn
}

// EachHostOf is like EachDomainOf, but for hosts, whose transfer cannot be requested. The hosts are
// ordered by name, and after may be a plain name instead of a place.
func (tx *ReadTx) EachHostOf(id registry.RegistrarID, after string, fn func(place string, h *registry.Host) bool) {
	tx.eachNameIn(ofRegistrarPrefix(id, registry.KindHost), strings.TrimPrefix(after, placeSponsored), func(name registry.DomainName) bool {
		h, found := tx.Host(name)
		return !found || fn(placeSponsored+string(name), h)
	})
}
