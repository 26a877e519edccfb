package rdap

import (
	"net/http"
	"strings"

	"cadastre/query/disclose"
	"cadastre/query/history"
	"cadastre/registry"
)

// Bounds of searches.
const (
	// minPatternOctets is what a pattern must say before its asterisk.
	minPatternOctets = 3
	// maxScanned is how many rows of an index a search looks at.
	maxScanned = 2000
	// defaultResults and maxResults are how many are shown at a time.
	defaultResults = 50
	maxResults     = 200
)

// routeSearch finds out what is searched for.
func (s *Server) routeSearch(path []string) query {
	c := &s.counters
	switch {
	case len(path) == 1 && path[0] == "domains":
		return query{answer: (*call).searchDomains, counter: &c.domainSearches, cost: searchCost}
	case len(path) == 1 && path[0] == "nameservers":
		return query{answer: (*call).searchHosts, counter: &c.hostSearches, cost: searchCost}
	case len(path) == 1 && path[0] == "entities":
		return query{answer: (*call).searchEntities, counter: &c.entitySearches, cost: searchCost}
	case len(path) == 3 && path[0] == "domains" && path[1] == "reverse_search" && path[2] == "entity":
		return query{answer: (*call).reverseSearch, counter: &c.reverseSearches, cost: searchCost}
	case len(path) > 1 && path[1] == "reverse_search":
		return query{refusal: fail(http.StatusNotImplemented, "reverse searches are for domains by entity only (RFC 9536)")}
	default:
		return query{refusal: fail(http.StatusBadRequest, "a search has its pattern in the query, such as /domains?name=demo*.example (RFC 9082 section 3.2)")}
	}
}

// results collects what a search finds, in the order of its index.
type results struct {
	names   []string
	scanned int
	// more says that there is more than was collected or looked at: after last, where the next page begins.
	more bool
	last string
	// lacks says what is missing in all pages, "" for nothing.
	lacks string
	// total is how many there are on all pages, if isCounted.
	total     int
	isCounted bool
}

// take adds a name if it matches, and says whether to go on.
func (r *results) take(name string, matches bool, p *paging) bool {
	if r.scanned == maxScanned || matches && len(r.names) == p.size {
		r.more = true
		return false
	}
	r.scanned++
	r.last = name
	if matches {
		r.names = append(r.names, name)
	}
	return true
}

// collect finds one page, and how many results there are in all if that is asked for and can be told from as many rows
// as a search looks at. In another order than that of the index all are looked at.
func (c *call) collect(in *searchInput, search func(*searchInput, *results)) (*results, error) {
	found := &results{}
	if in.isIndexed() {
		if search(in, found); !in.paging.wantsCount {
			return found, nil
		}
	}
	whole, all := *in, &results{}
	whole.after, whole.paging = "", paging{size: maxScanned, isCount: true}
	search(&whole, all)
	if !in.isIndexed() {
		isBegun := strings.Contains(in.after, placeMark) // pages stay in the order of the first
		if in.isByNameAlone() && (all.more && !isBegun || in.after != "" && !isBegun) {
			search(in, found) // too many to sort, in the order of their A-labels
			return found, nil
		}
		return in.sorted(all, c.keyOf)
	}
	found.total, found.isCounted = len(all.names), !all.more && all.lacks == ""
	return found, nil
}

// searchDomains finds domains by name or by name server (RFC 9082 section 3.2.1).
func (c *call) searchDomains() error {
	in, err := c.searchInput("name", "nsLdhName", "nsIp")
	if err == nil {
		err = c.requireOpenSearch(in)
	}
	if err != nil {
		return err
	}
	found, err := c.collect(in, func(in *searchInput, found *results) {
		switch in.property {
		case "name":
			c.tx.EachDomainFrom(in.pattern.prefix, in.after, func(name registry.DomainName) bool {
				return found.take(string(name), in.pattern.matches(string(name)), &in.paging)
			})
		case "nsLdhName":
			c.domainsByServer(in, found)
		default:
			c.domainsByAddress(in, found)
		}
	})
	if err != nil {
		return err
	}
	return c.writeDomains(in, found)
}

// requireOpenSearch refuses the public what the policy of a TLD keeps for those who are known, and has a search that only a grant
// opens put on record. A whole name can be looked up just as well.
func (c *call) requireOpenSearch(in *searchInput) error {
	if in.property == "name" && !in.pattern.hasWildcard {
		return nil
	}
	tld, isGranted := disclose.ClosedSearches(c.tx, c.rq.to)
	switch {
	case isGranted:
		kind := registry.KindDomain
		if c.path[0] == "nameservers" {
			kind = registry.KindHost
		}
		c.disclosed = searchOnRecord(kind, in)
		return nil
	case tld == "":
		return nil
	case c.rq.isUnrecorded:
		return fail(http.StatusServiceUnavailable, "the search could not be put on record now; try again later")
	default:
		return fail(http.StatusForbidden, "searches that may find names under .%s are for registrars and for requesters with a grant for it, who prove who they are", tld)
	}
}

func (c *call) writeDomains(in *searchInput, found *results) error {
	return c.writeResults("domainSearchResults", in, found, true, func(rq *request, name string) {
		// What a grant opens is looked up one by one, so that each is on record.
		if d, ok := disclose.DomainOf(c.tx, registry.DomainName(name), disclose.Audience{Registrar: rq.to.Registrar}); ok {
			c.domainResult(rq, d, in.fieldSet)
		}
	})
}

func (c *call) domainResult(rq *request, d *disclose.Domain, fieldSet string) {
	w := c.w
	w.open('{')
	switch fieldSet {
	case "full":
		w.domainMembers(rq, d, nil)
	default: // id, brief
		w.nameBrief(rq, "domain", string(d.Name), d.Unicode)
		if fieldSet == "brief" {
			w.member("handle", string(d.ROID))
			w.statuses(d.Statuses)
		}
	}
	w.close('}')
}

// nameBrief writes what identifies a domain or a name server (RFC 8982 section 4).
func (w *writer) nameBrief(rq *request, class, name, unicode string) {
	w.own("objectClassName", class)
	w.member("ldhName", name)
	if unicode != name {
		w.member("unicodeName", unicode)
	}
	w.array("links")
	w.link(rq, "self", rq.base+class+"/"+name, mediaType)
	w.close(']')
}

// searchHosts finds name servers by name or address (RFC 9082 section 3.2.2).
func (c *call) searchHosts() error {
	in, err := c.searchInput("name", "ip")
	if err == nil {
		err = c.requireOpenSearch(in)
	}
	if err != nil {
		return err
	}
	found, err := c.collect(in, func(in *searchInput, found *results) {
		if in.property == "ip" {
			c.tx.EachHostOfAddress(in.address, in.after, func(name registry.DomainName) bool { return found.take(string(name), true, &in.paging) })
			return
		}
		c.tx.EachHostFrom(in.pattern.prefix, in.after, func(name registry.DomainName) bool {
			return found.take(string(name), in.pattern.matches(string(name)), &in.paging)
		})
	})
	if err != nil {
		return err
	}
	return c.writeResults("nameserverSearchResults", in, found, false, func(rq *request, name string) {
		h, ok := disclose.HostOf(c.tx, registry.DomainName(name))
		if !ok {
			return
		}
		c.w.open('{')
		if in.fieldSet == "full" {
			c.w.hostMembers(rq, h, nil)
		} else {
			c.w.nameBrief(rq, "nameserver", string(h.Name), h.Unicode)
		}
		c.w.close('}')
	})
}

// reverseSearch finds the domains of a contact by its handle (RFC 9536): for registrars among their
// own contacts, and for authorised requesters whose grant is for all TLDs.
func (c *call) reverseSearch() error {
	if c.rq.to.IsPublic() {
		if c.rq.isUnrecorded {
			return fail(http.StatusServiceUnavailable, "the search could not be put on record now; try again later")
		}
		return fail(http.StatusForbidden, "reverse searches are for registrars and authorised requesters, who prove who they are")
	}
	in, err := c.searchInput("handle")
	if err != nil {
		return err
	}
	role, handle := disclose.Role(in.values.Get("role")), in.values.Get("handle")
	contact, found := disclose.ContactOf(c.tx, handle, c.rq.to)
	if c.rq.to.Grant != nil {
		if found {
			handle = string(contact.ROID)
		}
		c.disclosed = &registry.Disclosure{Kind: registry.KindContact, Key: history.KeyOfReverseSearch(clip(handle, maxRecordedOctets))}
	}
	if in.pattern.hasWildcard || !found || !contact.IsWhole {
		return fail(http.StatusNotFound, "no contact that you may search by has this handle")
	}
	list, err := c.collect(in, func(in *searchInput, found *results) {
		c.tx.EachContactUser(contact.ID, in.after, func(name registry.DomainName) bool {
			return found.take(string(name), disclose.HasContact(c.tx, name, contact.ID, role, c.rq.to), &in.paging)
		})
	})
	if err != nil {
		return err
	}
	in.reverse = reverseProperties[:1]
	if role != "" {
		in.reverse = reverseProperties
	}
	return c.writeDomains(in, list)
}

// reverseProperty is one by which domains are searched for their contacts, and where it stands in them (RFC 9536
// sections 3 and 4).
type reverseProperty struct{ name, path string }

var reverseProperties = []reverseProperty{{"handle", "$.entities[*].handle"}, {"role", "$.entities[*].roles"}}
