package report

import (
	"context"
	"iter"

	"cadastre/internal/linesort"
	"cadastre/registry"
	"cadastre/store"
)

// maxRecentUses bounds the uses that are remembered so as not to be sorted again: most names share
// a few servers.
const maxRecentUses = 1 << 14

// serverUse is a name server that a domain uses. A host object is its sponsor's; by is set for an
// attribute, which has none.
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

// each calls fn once for every name server, with whose it was.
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
