package disclose

import (
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Found is a contact that a search found, and where it stands in the order of the results.
type Found struct {
	Place string
	ID    registry.ContactID
	// IsSeen says that the audience may find it so: others take their place in the index only.
	IsSeen bool
}

// SearchesAll says whether the audience may search among all contacts: with a grant for all TLDs. What it
// finds so is to be put on record.
func (a Audience) SearchesAll() bool { return a.Grant != nil && len(a.Grant.TLDs) == 0 }

// ContactsNamed returns up to limit contacts after the given place, by name, whose names begin with the text, or are it if it is
// whole. Names that the audience does not see are not looked at, so that nothing can be told from how long it takes either.
func ContactsNamed(tx *store.ReadTx, text string, isWhole bool, after string, limit int, to Audience) []Found {
	var prefixes []string
	for _, fold := range tx.ContactNameFolds() {
		prefix := fold(text)
		if isWhole {
			prefix = strings.TrimSuffix(prefix, " ") + "\x00" // the end of the name
		}
		prefixes = append(prefixes, prefix)
	}
	slices.Sort(prefixes)
	prefixes = slices.Compact(prefixes)
	var found []Found
	for _, names := range namesSeenBy(tx, to) {
		for _, prefix := range prefixes {
			n := 0
			tx.EachContactNamed(names, prefix, after, func(place string, id registry.ContactID) bool {
				found = append(found, Found{Place: place, ID: id})
				n++
				return n < limit
			})
		}
	}
	slices.SortFunc(found, func(a, b Found) int { return strings.Compare(a.Place, b.Place) })
	found = slices.Compact(found) // a registrar's own may be open to everybody too
	found = found[:min(limit, len(found))]
	for i := range found {
		found[i].IsSeen = isFoundBy(tx, &found[i], prefixes, to)
	}
	return found
}

// isFoundBy says whether the audience may find the contact at the place. One with several names of the same beginning is found by
// the first of them.
func isFoundBy(tx *store.ReadTx, at *Found, prefixes []string, to Audience) bool {
	c, found := tx.Contact(at.ID)
	if !found {
		return false
	}
	if !to.SearchesAll() && !to.owns(c.Sponsor) {
		return domainsShow(tx, c.ID, to)
	}
	return !slices.ContainsFunc(tx.SearchNamesOf(c), func(n registry.SearchName) bool {
		place := n.Name + "\x00"
		return place+c.ID.Key() < at.Place && slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(place, prefix) })
	})
}

func namesSeenBy(tx *store.ReadTx, to Audience) []store.ContactNames {
	names := []store.ContactNames{store.NamesWithConsent(registry.ConsentGiven)}
	if to.SearchesAll() {
		return append(names, store.NamesWithConsent(registry.ConsentOpen), store.NamesWithConsent(registry.ConsentRefused))
	}
	if isDisclosed(tx, policy.FieldName) {
		names = append(names, store.NamesWithConsent(registry.ConsentOpen))
	}
	if to.Registrar != "" {
		names = append(names, store.NamesSponsoredBy(to.Registrar))
	}
	return names
}

// isDisclosed says whether every TLD shows the field of contacts that say nothing about it.
func isDisclosed(tx *store.ReadTx, field string) bool {
	tlds := tx.TLDs()
	for _, tld := range tlds {
		if !slices.Contains(tld.Policy.RDDS.Disclosed, field) {
			return false
		}
	}
	return len(tlds) > 0
}

// ContactsFrom returns up to limit contacts after the given id, by id, whose ids begin with prefix and which
// the audience may search for so: all, or those of the asking registrar.
func ContactsFrom(tx *store.ReadTx, prefix, after string, limit int, to Audience) (found []Found) {
	switch {
	case to.SearchesAll() || isDisclosed(tx, policy.FieldID):
		tx.EachContactFrom(prefix, after, func(c *registry.Contact) bool {
			isSeen := to.SearchesAll() || to.owns(c.Sponsor) || domainsShow(tx, c.ID, to)
			found = append(found, Found{Place: c.ID.Key(), ID: c.ID, IsSeen: isSeen})
			return len(found) < limit
		})
	case to.Registrar != "":
		tx.EachContactNamed(store.IDsSponsoredBy(to.Registrar), prefix, after, func(place string, id registry.ContactID) bool {
			found = append(found, Found{Place: place, ID: id, IsSeen: true})
			return len(found) < limit
		})
	}
	return found
}
