package dnssec

import (
	"bytes"
	"strings"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// The addresses of a name server are glue while the domain above it is delegated. When that domain
// leaves the zone, other domains may still need the server. Its addresses then become
// authoritative, and the names between the server and the apex become empty non-terminals.

// belowPage is the number of a domain's hosts read at a time; few domains have more than four.
const belowPage = 1000

// belowDomains lists, for each registered domain, the names below it that may have records in the
// zone.
type belowDomains struct {
	view  View
	tld   *registry.TLD
	known map[registry.DomainName][]registry.DomainName
}

func newBelowDomains(view View, tld *registry.TLD) *belowDomains {
	return &belowDomains{view: view, tld: tld}
}

// names returns the names below owner that may have records in the zone.
func (d *belowDomains) names(owner registry.DomainName) []registry.DomainName {
	top := owner.AncestorWithLabels(d.tld.Name.Labels() + 1)
	all, ok := d.known[top]
	if !ok {
		all = d.list(top)
		if d.known == nil {
			d.known = make(map[registry.DomainName][]registry.DomainName)
		}
		d.known[top] = all
	}
	var names []registry.DomainName
	for _, name := range all {
		if name.IsBelow(owner) {
			names = append(names, name)
		}
	}
	return names
}

func (d *belowDomains) list(top registry.DomainName) (names []registry.DomainName) {
	names = append(names, registry.ParkedWWW(top)) // whatever the policy says now
	for _, name := range zone.OwnNames(d.tld) {
		if name.IsBelow(top) {
			names = append(names, name)
		}
	}
	for _, tld := range append([]*registry.TLD{d.tld}, d.view.TLDs()...) {
		for i := range tld.Policy.ApexServers {
			if name := tld.Policy.ApexServers[i].Name; name.IsBelow(top) {
				names = append(names, name)
			}
		}
	}
	if d.tld.Policy.HostAttributes {
		if domain, found := d.view.Domain(top); found {
			for i := range domain.HostAttributes {
				names = append(names, domain.HostAttributes[i].Name)
			}
		}
		return names
	}
	for after := registry.DomainName(""); ; {
		hosts := d.view.SubordinateHostsAfter(top, after, belowPage)
		names = append(names, hosts...)
		if len(hosts) < belowPage {
			return names
		}
		after = hosts[len(hosts)-1]
	}
}

// hasChainedBelow reports whether the denial chains show authoritative names below n, a name that
// has no records. It has to be quick, since it is called for nearly every name that enters the
// zone.
func (b *builder) hasChainedBelow(n *node) bool {
	if b.chains[registry.DenialNSEC3] != nil {
		if _, found := b.placeOf(n, registry.DenialNSEC3); found {
			return true
		}
	}
	if b.chains[registry.DenialNSEC] != nil {
		key := ChainKey(registry.DenialNSEC, n.owner)
		next, _, found := b.view.ChainFrom(b.req.TLD.Name, append(bytes.Clone(key), 0))
		return found && bytes.HasPrefix(next, key)
	}
	return false
}

// placeOf returns the node's key in the chain of a kind, and whether it has a row there.
func (b *builder) placeOf(n *node, kind registry.Denial) (key []byte, found bool) {
	p := &n.places[kind]
	if p.key == nil {
		p.key = ChainKey(kind, n.owner)
		_, p.found = b.view.ChainRow(b.req.TLD.Name, p.key)
	}
	return p.key, p.found
}

// loadBelow loads what is published below a name that became or ceased to be a zone cut, and the
// names in between. servers is the NS set that the name had. Hosts that are deleted together with
// the domain are known only from that set.
func (b *builder) loadBelow(owner registry.DomainName, servers *set) error {
	names := b.below.names(owner)
	if servers != nil {
		for _, rr := range servers.rrs {
			if ns, ok := rr.(*dns.NS); ok {
				if name := registry.DomainName(strings.TrimSuffix(ns.Ns, ".")); name.IsBelow(owner) {
					names = append(names, name)
				}
			}
		}
	}
	for _, name := range names {
		if _, published := b.view.Published(b.req.TLD.Name, name); !published {
			continue
		}
		if err := b.load(name); err != nil {
			return err
		}
		for _, between := range zone.Ancestors(owner, name) {
			if err := b.load(between); err != nil {
				return err
			}
		}
	}
	return nil
}

// isAbove reports whether authoritative records lie below owner, a name that has no records itself
// and is not below a zone cut.
func (b *builder) isAbove(owner registry.DomainName) bool {
	if !owner.IsBelow(b.req.TLD.Name) {
		return false
	}
	if b.above == nil {
		b.above = make(map[registry.DomainName]bool)
		for _, n := range b.nodes {
			if n.glue || n.isEmpty() {
				continue
			}
			for _, above := range zone.Ancestors(b.req.TLD.Name, n.owner) {
				b.above[above] = true
			}
		}
	}
	if b.above[owner] {
		return true
	}
	for _, name := range b.below.names(owner) {
		if b.nodes[name] != nil {
			continue
		}
		if _, published := b.view.Published(b.req.TLD.Name, name); published {
			return true
		}
	}
	return false
}

// liesBelowPublishedCut reports whether a delegation that is published stands between the name and
// the apex.
func liesBelowPublishedCut(view View, tld, owner registry.DomainName) bool {
	for _, above := range zone.Ancestors(tld, owner) {
		if rrs, _ := view.Published(tld, above); store.IsDelegation(rrs) {
			return true
		}
	}
	return false
}
