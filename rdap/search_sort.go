package rdap

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/idn"
)

// sortProperty is one by which results can be sorted, and where it stands in them (RFC 8977 section 2.3.1).
type sortProperty struct{ name, path string }

// sortProperties returns those of a search; the first is that of its index. Contacts are sorted by what was searched for only:
// the order by anything else would tell of what is withheld.
func (c *call) sortProperties(searched string) []sortProperty {
	event := func(name, action string) sortProperty {
		return sortProperty{name, "$." + c.path[0][:len(c.path[0])-1] + "SearchResults[*].events[?(@.eventAction=='" + action + "')].eventDate"}
	}
	registration, change := event("registrationDate", "registration"), event("lastChangedDate", "last changed")
	switch {
	case c.path[0] == "domains":
		return []sortProperty{{"name", "$.domainSearchResults[*]['unicodeName','ldhName']"}, registration, change, event("expirationDate", "expiration"), event("transferDate", "transfer")}
	case c.path[0] == "nameservers":
		return []sortProperty{{"name", "$.nameserverSearchResults[*]['unicodeName','ldhName']"}, registration, change}
	case searched == "fn":
		return []sortProperty{{"fn", "$.entitySearchResults[*].vcardArray[1][?(@[0]=='fn')][3]"}}
	default:
		return []sortProperty{{"handle", "$.entitySearchResults[*].handle"}}
	}
}

// sortKey is a property by which results are sorted, and how.
type sortKey struct {
	property     string
	isDescending bool
}

// readSort reads by what the results are to be sorted: first by the first property, then, among equals, by the next.
func (in *searchInput) readSort() error {
	text := in.values.Get("sort")
	if text == "" {
		return nil
	}
	for item := range strings.SplitSeq(text, ",") {
		name, direction, hasDirection := strings.Cut(item, ":")
		known := slices.ContainsFunc(in.sorts, func(p sortProperty) bool { return p.name == name })
		isTwice := slices.ContainsFunc(in.sort, func(k sortKey) bool { return k.property == name })
		if !known || isTwice || hasDirection && direction != "a" && direction != "d" {
			var names []string
			for _, p := range in.sorts {
				names = append(names, p.name)
			}
			return fail(http.StatusBadRequest, "these results are sorted by one of %s, or several with commas, each once and with :a or :d at its end (RFC 8977 section 2.3)", strings.Join(names, ", "))
		}
		in.sort = append(in.sort, sortKey{name, direction == "d"})
	}
	return nil
}

// isIndexed says whether the results come in this order by themselves. Names that are asked for in their order come in that of
// Unicode, which is another one where there are A-labels.
func (in *searchInput) isIndexed() bool {
	return len(in.sort) == 0 || in.isByNameAlone() && in.sorts[0].name != "name"
}

// isByNameAlone says whether the results are sorted by what the index has them by, ascending.
func (in *searchInput) isByNameAlone() bool {
	return len(in.sort) > 0 && in.sort[0] == sortKey{property: in.sorts[0].name}
}

// currentSort is how the results are sorted, as it was given.
func (in *searchInput) currentSort() string {
	if len(in.sort) == 0 {
		return in.sorts[0].name + ":a"
	}
	return in.values.Get("sort")
}

// placeMark parts the keys of a result's place, and its name, in another order than that of the index.
const placeMark = "\x00"

// sorted picks the page of all results, in another order than that of the index. Where a result stands is told by its
// keys and its name, so that pages neither repeat nor miss what stays while others come and go.
func (in *searchInput) sorted(all *results, keyOf func(property, name string) string) (*results, error) {
	if all.more {
		return nil, fail(http.StatusBadRequest, "there is too much to sort: ask for less than %d results, or leave them sorted by %s", maxScanned, in.sorts[0].name)
	}
	type entry struct {
		place []string // a key for each property, and the name
		name  string
	}
	compare := func(a, b []string) int {
		for i := range min(len(a), len(b)) {
			order := strings.Compare(a[i], b[i])
			if in.sort[min(i, len(in.sort)-1)].isDescending {
				order = -order
			}
			if order != 0 {
				return order
			}
		}
		return len(a) - len(b)
	}
	entries := make([]entry, 0, len(all.names))
	for _, name := range all.names {
		e := entry{name: name}
		for _, k := range in.sort {
			e.place = append(e.place, keyOf(k.property, name))
		}
		e.place = append(e.place, name)
		entries = append(entries, e)
	}
	slices.SortFunc(entries, func(a, b entry) int { return compare(a.place, b.place) })
	page := &results{lacks: all.lacks, total: len(entries), isCounted: in.paging.wantsCount}
	after := strings.SplitN(in.after, placeMark, len(in.sort)+1) // a name of an entity has marks of its own
	for _, e := range entries {
		if in.after != "" && compare(e.place, after) <= 0 {
			continue
		}
		if page.more = len(page.names) == in.paging.size; page.more {
			break
		}
		page.names, page.last = append(page.names, e.name), strings.Join(e.place, placeMark)
	}
	return page, nil
}

// keyOf returns what a result is sorted by. A domain or a name server without a date comes first; entities are sorted by their
// place alone.
func (c *call) keyOf(property, name string) string {
	var p registry.Provenance
	var expires time.Time
	switch {
	case c.path[0] == "entities":
		return ""
	case property == "name":
		return idn.Display(name)
	case c.path[0] == "nameservers":
		if h, found := c.tx.Host(registry.DomainName(name)); found {
			p = h.Provenance
		}
	default:
		if d, found := c.tx.Domain(registry.DomainName(name)); found {
			p, expires = d.Provenance, d.ExpiresAt
		}
	}
	at := map[string]time.Time{"registrationDate": p.CreatedAt, "lastChangedDate": p.UpdatedAt, "expirationDate": expires, "transferDate": p.TransferredAt}[property]
	if at.IsZero() {
		return ""
	}
	return at.UTC().Format("2006-01-02T15:04:05.000Z")
}

func (w *writer) sorting(in *searchInput) {
	w.object("sorting_metadata")
	w.member("currentSort", in.currentSort())
	w.array("availableSorts")
	for i, p := range in.sorts {
		w.open('{')
		w.own("property", p.name)
		w.own("jsonPath", p.path)
		w.boolean("default", i == 0)
		w.close('}')
	}
	w.close(']')
	w.close('}')
}
