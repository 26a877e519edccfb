package rdap

import (
	"fmt"
	"slices"

	"cadastre/registry"
)

// maxServers is how many name servers are looked at for the domains that use them.
const maxServers = 200

// maxCountedRows is how many rows of their indexes are looked at to count those domains: one that uses two has two.
const maxCountedRows = 40_000

// firstNames keeps the first names of several sorted lists.
type firstNames struct {
	names []string
	room  int
}

// add keeps a name if it is among the first, and says whether later ones of its list may be.
func (f *firstNames) add(name string) bool {
	if len(f.names) == f.room && name >= f.names[f.room-1] {
		return false
	}
	at, known := slices.BinarySearch(f.names, name)
	if known {
		return true
	}
	f.names = slices.Insert(f.names, at, name)
	f.names = f.names[:min(len(f.names), f.room)]
	return true
}

// domainsByServer finds the domains that are delegated to a name server, or to one of those that match.
func (c *call) domainsByServer(in *searchInput, found *results) {
	if !in.pattern.hasWildcard {
		c.domainsOfServers(in, found, []registry.DomainName{registry.DomainName(in.pattern.prefix)}, nil)
		return
	}
	var servers []registry.DomainName
	scanned := 0
	c.tx.EachNameServerFrom(in.pattern.prefix, func(name registry.DomainName) bool {
		scanned++
		if len(servers) == maxServers || scanned > maxScanned {
			found.lacks = fmt.Sprintf("More than %d name servers match, or too many share the prefix: the domains of the others are missing. Give a longer pattern.", len(servers))
			return false
		}
		if in.pattern.matches(string(name)) {
			servers = append(servers, name)
		}
		return true
	})
	c.domainsOfServers(in, found, servers, nil)
}

// domainsByAddress finds the domains with a name server that has the address here.
func (c *call) domainsByAddress(in *searchInput, found *results) {
	var servers []registry.DomainName
	c.tx.EachHostOfAddress(in.address, "", func(name registry.DomainName) bool {
		if len(servers) == maxServers {
			found.lacks = fmt.Sprintf("More than %d name servers have this address: the domains of the others are missing. Search /nameservers by ip, and domains by the names.", maxServers)
			return false
		}
		servers = append(servers, name)
		return true
	})
	c.domainsOfServers(in, found, servers, func(add func(registry.DomainName) bool) { c.tx.EachDomainOfAddress(in.address, in.after, add) })
}

// domainsOfServers collects the page of domains that use any of the servers, or that others brings.
func (c *call) domainsOfServers(in *searchInput, found *results, servers []registry.DomainName, others func(add func(registry.DomainName) bool)) {
	first, rows := &firstNames{room: in.paging.size + 1}, 0
	add := func(name registry.DomainName) bool {
		if rows++; in.paging.isCount && rows > maxCountedRows {
			found.more = true
			return false
		}
		return first.add(string(name))
	}
	for _, server := range servers {
		c.tx.EachDelegatedTo(server, in.after, add)
	}
	if others != nil {
		others(add)
	}
	for _, name := range first.names {
		found.take(name, true, &in.paging)
	}
}
