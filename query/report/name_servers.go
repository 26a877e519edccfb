package report

import (
	"context"
	"iter"

	"cadastre/internal/linesort"
	"cadastre/registry"
	"cadastre/store"
)

// maxRecentUses limits the size of nameServers.recent, which keeps the same use from being given to
// the sorter again and again. Most names share a few servers.
const maxRecentUses = 1 << 14

// serverUse is a name server that a domain uses. A host object counts for its own sponsor, and by
// is empty. A host attribute has no sponsor, so by is the sponsor of the domain.
type serverUse struct {
	name registry.DomainName
	by   registry.RegistrarID
}

// nameServers finds the distinct name servers of any number of domains in bounded memory.
type nameServers struct {
	sorter linesort.Sorter
	recent map[serverUse]bool
}

func newNameServers(dir string) *nameServers {
	return &nameServers{sorter: linesort.Sorter{Dir: dir}, recent: map[serverUse]bool{}}
}

func (s *nameServers) add(d *registry.Domain) error {
	for i, name := range d.NameServerNames() {
		use := serverUse{name: name}
		if i >= len(d.NameServers) {
			use.by = d.Sponsor
		}
		if s.recent[use] {
			continue
		}
		if len(s.recent) == maxRecentUses {
			clear(s.recent)
		}
		s.recent[use] = true
		if err := s.sorter.Add([]byte(name), string(use.by)); err != nil {
			return err
		}
	}
	return nil
}

// each calls fn once for every distinct name server, with the registrar for which the server
// counts. The sponsors of host objects are read from past.
func (s *nameServers) each(ctx context.Context, past *store.Past, fn func(registry.RegistrarID)) error {
	next, stop := iter.Pull(past.EachHost)
	defer stop()
	host, more := next()
	var last serverUse
	return s.sorter.Each(func(name []byte, by string) error {
		use := serverUse{registry.DomainName(name), registry.RegistrarID(by)}
		for use.by == "" && more && host.Name < use.name {
			host, more = next()
		}
		switch {
		case use == last:
		case use.by != "":
			fn(use.by)
		case more && host.Name == use.name:
			fn(host.Sponsor)
		}
		last = use
		return ctx.Err()
	})
}
