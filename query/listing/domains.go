package listing

import (
	"iter"
	"slices"

	"cadastre/query/disclose"
	"cadastre/registry"
	"cadastre/store"
)

// maxIndexedDeadlines is the number of names with a verification deadline up to which a list finds
// them by their index. Each page has to sort them all, which takes some milliseconds.
const maxIndexedDeadlines = 20_000

// eachDomain calls fn for the domains in the walk's present range that may pass the filter, until fn
// returns false. It reads through the index that suits the filter best.
func (f *Filter) eachDomain(tx *store.ReadTx, w *walk, fn func(*store.Outline) bool) {
	// The functions below report whether the walk goes on. They return true for a domain that they skip.
	lookUp := func(name registry.DomainName, find func(string) (*store.Outline, bool)) bool {
		if !f.namePart.isIn([]byte(name)) || !w.Prefix.Matches(string(name)) {
			return true
		}
		w.read += lookUpRows
		o, found := find(string(name))
		return !found || fn(o)
	}
	seek := w.objects.Seek
	visitName := func(name registry.DomainName) bool { return w.advanceToName([]byte(name)) && lookUp(name, seek) }
	visitSorted := func(names []registry.DomainName) {
		after := w.start()
		for _, name := range names {
			if string(name) > after && f.mayBeInTLD(name) && !visitName(name) {
				return
			}
		}
	}

	var withDeadline []registry.DomainName
	knowsDeadlines := false
	if f.verification != "" {
		withDeadline, knowsDeadlines = tx.AllNamesWithDeadline(maxIndexedDeadlines)
	}
	switch {
	case knowsDeadlines && (len(withDeadline) == 0 || !f.IsCreationOrder(tx, w.Part)):
		visitSorted(withDeadline)
	case f.nameServer != "":
		eachDelegatedTo(tx, f.nameServer, w.start(), visitName)
	case f.contact != "":
		tx.EachContactUser(f.contact, w.start(), visitName)
	case f.IsCreationOrder(tx, w.Part):
		tx.EachNameOf(f.registrar, w.After, func(place string, name registry.DomainName) bool {
			if !w.advanceTo([]byte(place)) {
				return false
			}
			if _, hasDeadline := slices.BinarySearch(withDeadline, name); !f.mayBeInTLD(name) || (knowsDeadlines && !hasDeadline) {
				return true
			}
			return lookUp(name, w.objects.Get)
		})
	case f.hasSmallShare(tx, w.Part):
		visitSorted(tx.SortedNamesOf(f.registrar))
	case f.namePart != nil, w.names.hasEncodedNames():
		f.namePart.eachName(tx, w, visitName)
	default:
		w.scan(fn)
	}
}

// mayBeInTLD saves looking up a domain that cannot pass the filter by TLD.
func (f *Filter) mayBeInTLD(name registry.DomainName) bool {
	return f.tld == "" || name.Parent() == f.tld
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

func domainCells(tx *store.ReadTx, d *registry.Domain) []string {
	statuses := disclose.DomainStatuses(d, tx.Now())
	freeAt := ""
	if tld, found := tx.TLD(d.TLD); found {
		freeAt = formatTime(disclose.FreeAt(tx, tld, d))
	}
	d = d.Shown()
	cells := commonCells(&d.Provenance, string(d.Name), statuses, 4)
	return append(cells, formatTime(d.ExpiresAt), freeAt, string(d.Registrant), joined(d.NameServerNames()))
}
