package store

import (
	"slices"

	"cadastre/registry"
)

// Outlines reads the outlines of one kind of object. It does not see unwritten rows, and is for views only.
type Outlines struct {
	tx, inOrder *ReadTx
	// wanted is the key that was last looked for. Its first byte is the table.
	wanted  key
	outline Outline
}

// ReadOutlines calls fn with a reader of domains, hosts, contacts or organisations.
func (tx *ReadTx) ReadOutlines(kind registry.ObjectKind, fn func(*Outlines)) {
	t := map[registry.ObjectKind]table{
		registry.KindDomain: tableDomain, registry.KindHost: tableHost, registry.KindContact: tableContact, registry.KindOrg: tableOrg,
	}[kind]
	tx.InOrder(func(inOrder *ReadTx) {
		fn(&Outlines{tx: tx, inOrder: inOrder, wanted: t.key(), outline: Outline{kind: kind, statusNames: map[string]registry.Status{}}})
	})
}

// EachAfter calls fn for the objects whose keys come after the given one, in order, until fn returns false.
func (r *Outlines) EachAfter(after string, fn func(*Outline) bool) {
	t := table(r.wanted[0])
	r.tx.eachStoredRowIn(t.key().str(after), prefixEnd(t.key()), func(k, row []byte) bool { return fn(r.outline.reset(k[1:], row)) })
}

// EachBack calls fn for all objects, the last first, until fn returns false.
func (r *Outlines) EachBack(fn func(*Outline) bool) {
	r.tx.scanBack(table(r.wanted[0]).key(), nil, func(rest, row []byte) bool { return fn(r.outline.reset(rest, row)) })
}

// Get returns the object with a key.
func (r *Outlines) Get(objectKey string) (*Outline, bool) { return r.getFrom(r.tx, objectKey) }

// Seek is like Get, but faster if the keys come in ascending order.
func (r *Outlines) Seek(objectKey string) (*Outline, bool) { return r.getFrom(r.inOrder, objectKey) }

func (r *Outlines) getFrom(tx *ReadTx, objectKey string) (*Outline, bool) {
	r.wanted = r.wanted[:1].tail(objectKey)
	row, found := tx.get(r.wanted)
	return r.outline.reset(r.wanted[1:], row), found
}

// SortedNamesOf returns the names of a registrar's domains in order.
func (tx *ReadTx) SortedNamesOf(id registry.RegistrarID) (names []registry.DomainName) {
	tx.EachSponsoredName(id, func(name []byte) bool {
		names = append(names, registry.DomainName(name))
		return true
	})
	slices.Sort(names)
	return names
}

// EachHostNameOf calls fn for the names of a registrar's hosts after the given one, in order, until
// fn returns false. It needs FindsByRegistrar.
func (tx *ReadTx) EachHostNameOf(id registry.RegistrarID, after string, fn func(name []byte) bool) {
	tx.scanKeys(ofRegistrarPrefix(id, registry.KindHost), after, fn)
}

// EachContactKeyOf calls fn for the keys of a registrar's contacts after the given one, in order,
// until fn returns false.
func (tx *ReadTx) EachContactKeyOf(id registry.RegistrarID, after string, fn func(contactKey []byte) bool) {
	tx.scanKeys(tableContactName.key().tail(string(IDsSponsoredBy(id))), after, fn)
}

// AllNamesWithDeadline returns the names that have a verification deadline, in order. isKnown is
// false if there are more than limit, or if their index is not complete yet.
func (tx *ReadTx) AllNamesWithDeadline(limit int) (names []registry.DomainName, isKnown bool) {
	if !tx.KnowsAwaitedChecks() {
		return nil, false
	}
	tx.scanKeys(tableAwaitedChecks.key(), "", func(rest []byte) bool {
		_, name := objectOfAwaitedChecksRow(rest)
		names = append(names, registry.DomainName(name))
		return len(names) <= limit
	})
	if len(names) > limit {
		return nil, false
	}
	slices.Sort(names)
	return names, true
}

// NamesWithCode returns the names for which a registrar may have a transfer code: its domains that
// have one, and all domains that name one of its contacts which has one.
func (tx *ReadTx) NamesWithCode(id registry.RegistrarID) map[registry.DomainName]bool {
	names := map[registry.DomainName]bool{}
	tx.ReadOutlines(registry.KindDomain, func(domains *Outlines) {
		for _, name := range tx.SortedNamesOf(id) {
			if o, found := domains.Seek(string(name)); found && o.Head().HasCode {
				names[name] = true
			}
		}
	})
	tx.ReadOutlines(registry.KindContact, func(contacts *Outlines) {
		tx.EachContactKeyOf(id, "", func(contactKey []byte) bool {
			if o, found := contacts.Seek(string(contactKey)); found && o.Head().HasCode {
				tx.EachContactUser(registry.ContactID(contactKey), "", func(name registry.DomainName) bool {
					names[name] = true
					return true
				})
			}
			return true
		})
	})
	return names
}
