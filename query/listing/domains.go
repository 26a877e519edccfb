package listing

import (
	"iter"
	"slices"

	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/store"
)

// eachDomain calls fn for each domain that passes the filter, with its statuses, until fn returns false.
// It reads through the index that suits the filter best.
func (f *Filter) eachDomain(tx *store.ReadTx, w *walk, fn func(d *registry.Domain, statuses []string) bool) {
	now := tx.Now()

	// The three functions below report whether the walk goes on. They return true for a domain that they skip.
	visitDomain := func(d *registry.Domain) bool {
		if !f.passesDomain(d) || !w.isWithin(d.TLD) {
			return true
		}
		if w.Keeps != nil && !w.Keeps(d) {
			return true
		}
		statuses := disclose.DomainStatuses(d, now)
		if f.status != "" && !slices.Contains(statuses, f.status) {
			return true
		}
		return fn(d, statuses)
	}
	lookUp := func(name registry.DomainName) bool {
		if !f.namePart.isIn(name) || !w.Prefix.Matches(string(name)) {
			return true
		}
		w.read += lookUpRows
		d, found := tx.Domain(name)
		if !found {
			return true
		}
		return visitDomain(d)
	}
	visitName := func(name registry.DomainName) bool {
		if !w.advanceToName(string(name)) {
			return false
		}
		return lookUp(name)
	}

	switch {
	case f.nameServer != "":
		eachDelegatedTo(tx, f.nameServer, w.start(), visitName)
	case f.contact != "":
		tx.EachContactUser(f.contact, w.start(), visitName)
	case f.IsCreationOrder(tx, w.Part):
		tx.EachNameOf(f.registrar, w.After, func(place string, name registry.DomainName) bool {
			if !w.advanceTo(place) {
				return false
			}
			if f.tld != "" && name.Parent() != f.tld {
				return true
			}
			return lookUp(name)
		})
	case f.hasSmallShare(tx, w.Part):
		for _, name := range f.sortedNames(tx, w.start()) {
			if !visitName(name) {
				return
			}
		}
	case f.namePart != nil, w.names.hasEncodedNames():
		f.namePart.eachName(tx, w, visitName)
	default:
		tx.EachDomainAfter(w.start(), func(d *registry.Domain) bool {
			if !w.advanceToName(string(d.Name)) {
				return false
			}
			if !w.Prefix.Matches(string(d.Name)) {
				return true
			}
			return visitDomain(d)
		})
	}
}

// hasSmallShare reports whether the filter names a registrar with so few names that looking them up is
// faster than scanning all domains. Either way the work is at most lookUpRows rows for each of the
// registrar's names. It reports false for a part with MaxRead, because each page would sort all names again.
func (f *Filter) hasSmallShare(tx *store.ReadTx, part *Part) bool {
	if f.registrar == "" || part.MaxRead > 0 || !tx.HasNamesByRegistrar() || !tx.HasNameCounts() {
		return false
	}
	own, all := tx.ShareOfNames(f.registrar)
	return own*lookUpRows < all
}

// sortedNames returns the registrar's names that come after the given name, in order.
func (f *Filter) sortedNames(tx *store.ReadTx, after string) (names []registry.DomainName) {
	tx.EachNameOf(f.registrar, "", func(_ string, name registry.DomainName) bool {
		if string(name) > after && (f.tld == "" || name.Parent() == f.tld) {
			names = append(names, name)
		}
		return true
	})
	slices.Sort(names)
	return names
}

// IsCreationOrder reports whether the part has a registrar's domains in the order of their
// creation, not by name.
func (f *Filter) IsCreationOrder(tx *store.ReadTx, part *Part) bool {
	if !part.CreationOrder || f.kind != registry.KindDomain || f.registrar == "" {
		return false
	}
	needsOtherIndex := f.nameServer != "" || f.contact != "" || !part.Prefix.isEmpty()
	return !needsOtherIndex && tx.HasNamesByRegistrar()
}

// eachDelegatedTo calls fn for the domains that are delegated to the name server, by name, until fn
// returns false. The index keeps domains with host objects apart from domains with host attributes,
// so the two sorted lists are merged.
func eachDelegatedTo(tx *store.ReadTx, server registry.DomainName, after string, fn func(registry.DomainName) bool) {
	ofObjects, ofAttributes := tx.Delegations(server, after)
	nextByObject, stopObjects := iter.Pull(ofObjects)
	defer stopObjects()
	nextByAttribute, stopAttributes := iter.Pull(ofAttributes)
	defer stopAttributes()
	byObject, hasByObject := nextByObject()
	byAttribute, hasByAttribute := nextByAttribute()
	for hasByObject || hasByAttribute {
		var name registry.DomainName
		if hasByObject && (!hasByAttribute || byObject < byAttribute) {
			name = byObject
			byObject, hasByObject = nextByObject()
		} else {
			name = byAttribute
			byAttribute, hasByAttribute = nextByAttribute()
		}
		if !fn(name) {
			return
		}
	}
}

func domainCells(tx *store.ReadTx, d *registry.Domain, statuses []string) []string {
	freeAt := ""
	if tld, found := tx.TLD(d.TLD); found {
		freeAt = formatTime(disclose.FreeAt(tx, tld, d))
	}
	d = d.Shown()
	cells := commonCells(&d.Provenance, string(d.Name), statuses, 4)
	return append(cells, formatTime(d.ExpiresAt), freeAt, string(d.Registrant), joined(d.NameServerNames()))
}
