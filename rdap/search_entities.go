package rdap

import (
	"maps"
	"slices"
	"strings"

	"cadastre/query/disclose"
	"cadastre/query/history"
	"cadastre/registry"
)

// entity is a registrar or a contact that a search finds.
type entity struct {
	registrar registry.RegistrarID // "" for a contact
	contact   registry.ContactID
	// isHidden says that the asker is not to find it.
	isHidden bool
}

// entities are by where they stand in the order of the results.
type entities map[string]entity

// searchEntities finds registrars and contacts by name or handle (RFC 9082 section 3.2.3). A contact is
// found only by what the asker sees of it.
func (c *call) searchEntities() error {
	in, err := c.searchInput("fn", "handle")
	if err != nil {
		return err
	}
	c.discloseSearch(in)
	all := entities{}
	found, err := c.collect(in, func(in *searchInput, found *results) { c.collectEntities(in, found, all) })
	if err != nil {
		return err
	}
	return c.writeResults("entitySearchResults", in, found, false, func(rq *request, place string) {
		if e := all[place]; e.registrar != "" {
			c.registrarResult(rq, e.registrar, in.fieldSet)
		} else {
			c.contactResult(rq, e.contact, in.fieldSet)
		}
	})
}

// collectEntities looks through the index, in steps, until the page is full.
func (c *call) collectEntities(in *searchInput, found *results, all entities) {
	step := *in
	for limit := in.paging.size + 1; ; {
		next := entities{}
		if in.property == "fn" {
			c.entitiesByName(&step, found, next, limit)
		} else {
			c.entitiesByHandle(&step, found, next, limit)
		}
		places := slices.Sorted(maps.Keys(next))
		places = places[:min(limit, len(places))] // further ones may not be the next
		for _, place := range places {
			all[place] = next[place]
			if !found.take(place, !next[place].isHidden, &in.paging) {
				return
			}
		}
		if len(places) < limit {
			return
		}
		step.after = places[len(places)-1]
	}
}

// entitiesByName finds by name. In the order of the results a registrar comes before the contacts of the
// same name.
func (c *call) entitiesByName(in *searchInput, found *results, all entities, limit int) {
	text := strings.TrimSuffix(in.values.Get("fn"), "*")
	prefix := registry.FoldNamePrefix(text)
	if !in.pattern.hasWildcard {
		prefix = registry.FoldName(text) + "\x00" // the end of the name
	}
	all.registrarsFrom(c.tx.RegistrarDirectory().ByName, prefix, in.after, limit)
	if found.lacks = c.withoutContacts(in); found.lacks != "" {
		return
	}
	all.addContacts(disclose.ContactsNamed(c.tx, text, !in.pattern.hasWildcard, in.after, limit, c.rq.to))
}

// withoutContacts says why contacts are not searched, "" if they are. A search that only a grant opens is put on record.
func (c *call) withoutContacts(in *searchInput) string {
	tld, isGranted := disclose.ClosedSearches(c.tx, c.rq.to)
	if isGranted {
		c.disclosed = searchOnRecord(registry.KindContact, in)
	}
	if tld == "" {
		return ""
	}
	return "The result has registrars only. Only authenticated registrars and authorised requesters may search contacts."
}

// registrarsFrom adds up to limit registrars whose places begin with prefix and come after the given one.
func (all entities) registrarsFrom(listed []registry.DirectoryEntry, prefix, after string, limit int) {
	start, found := slices.BinarySearchFunc(listed, max(prefix, after), func(e registry.DirectoryEntry, place string) int { return strings.Compare(e.Place, place) })
	if found && after >= prefix {
		start++
	}
	for _, e := range listed[start:min(len(listed), start+limit)] {
		if !strings.HasPrefix(e.Place, prefix) {
			return
		}
		all[e.Place] = entity{registrar: e.Registrar.ID}
	}
}

func (all entities) addContacts(found []disclose.Found) {
	for _, f := range found {
		all[f.Place] = entity{contact: f.ID, isHidden: !f.IsSeen}
	}
}

// entitiesByHandle finds by handle: that of a registrar, and for contacts the id that their registrar gave
// them. A whole handle can be the object identifier too, and is enough to find a contact, as it is to look it up.
func (c *call) entitiesByHandle(in *searchInput, found *results, all entities, limit int) {
	prefix := in.pattern.prefix
	if !in.pattern.hasWildcard {
		prefix += "\x00" // the end of the handle
	}
	all.registrarsFrom(c.tx.RegistrarDirectory().ByHandle, prefix, in.after, limit)
	if !in.pattern.hasWildcard {
		to := c.rq.to
		if !to.SearchesAll() { // whose searches are on record
			to.Grant = nil
		}
		if contact, ok := disclose.ContactOf(c.tx, in.values.Get("handle"), to); ok && contact.ID.Key() > in.after {
			all[contact.ID.Key()] = entity{contact: contact.ID}
		}
		return
	}
	if found.lacks = c.withoutContacts(in); found.lacks != "" {
		return
	}
	all.addContacts(disclose.ContactsFrom(c.tx, prefix, in.after, limit, c.rq.to))
}

// discloseSearch has a search among all contacts put on record, whatever it finds: that there is somebody of the name, or
// nobody, is personal data already.
func (c *call) discloseSearch(in *searchInput) {
	if c.rq.to.SearchesAll() {
		c.disclosed = searchOnRecord(registry.KindContact, in)
	}
}

func searchOnRecord(kind registry.ObjectKind, in *searchInput) *registry.Disclosure {
	return &registry.Disclosure{Kind: kind, Key: history.KeyOfSearch(in.property, clip(in.values.Get(in.property), maxRecordedOctets))}
}

// maxRecordedOctets is how much of a pattern is put on record.
const maxRecordedOctets = 200

// clip returns the beginning of the text, whole characters of it.
func clip(text string, octets int) string {
	if len(text) <= octets {
		return text
	}
	return strings.ToValidUTF8(text[:octets], "")
}

func (c *call) registrarResult(rq *request, id registry.RegistrarID, fieldSet string) {
	r, found := disclose.RegistrarOf(c.tx, id)
	if !found {
		return
	}
	c.w.open('{')
	if fieldSet == "full" {
		c.w.registrarMembers(rq, r, nil)
	} else {
		c.entityBrief(rq, r.Handle)
	}
	c.w.close('}')
}

// contactResult shows a contact in a list.
func (c *call) contactResult(rq *request, id registry.ContactID, fieldSet string) {
	contact, found := disclose.ContactResult(c.tx, id, rq.to)
	if !found {
		return
	}
	c.w.open('{')
	if fieldSet == "full" || contact.ROID == "" { // without a handle only the rest tells it from others
		c.w.contactMembers(rq, contact, nil)
		if len(contact.Withheld) > 0 {
			c.w.array("redacted")
			c.w.contactRedactions(contact)
			c.w.close(']')
		}
	} else {
		c.entityBrief(rq, string(contact.ROID))
	}
	c.w.close('}')
}

func (c *call) entityBrief(rq *request, handle string) {
	c.w.member("objectClassName", "entity")
	c.w.member("handle", handle)
	c.w.array("links")
	c.w.link(rq, "self", rq.base+"entity/"+handle, mediaType)
	c.w.close(']')
}
