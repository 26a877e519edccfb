package publisher

import (
	"bytes"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// known is the state with what the names that a publication is about have there: the publication is bounded, estimated,
// computed, checked and counted, each of which asks for them again.
type known struct {
	*store.ReadTx
	tld    registry.DomainName
	owners map[registry.DomainName]knownOwner
	hosts  map[registry.DomainName][]registry.DomainName // the first of those below a domain
	links  map[string][]byte                             // rows of the denial chain, by key; nil: none
	guests []*registry.TLD                               // see TLDs
	// isAnyWithheld is false unless a zone is paused.
	isAnyWithheld bool
	// What is known of the denial chain: a publication asks for the neighbours of hundreds of names, when it is made and when it is
	// checked, and between them there may be nothing but rows that were deleted.
	from, before gaps
	chain        *store.ChainReader
}

// newKnown returns a state that must be closed.
func newKnown(tx *store.ReadTx, tld registry.DomainName) *known {
	k := &known{ReadTx: tx, tld: tld, owners: make(map[registry.DomainName]knownOwner), links: make(map[string][]byte), chain: tx.ReadChain(tld)}
	k.isAnyWithheld = len(tx.WithholdingZones()) > 0
	for _, other := range tx.TLDs() {
		isServed := slices.ContainsFunc(other.Policy.ApexServers, func(s registry.ApexServer) bool { return s.Name.IsBelow(tld) })
		if other.Name != tld && (isServed || other.Name.IsBelow(tld)) {
			k.guests = append(k.guests, other)
		}
	}
	return k
}

func (k *known) close() { k.chain.Close() }

// TLDs returns those other ones that lie in this zone or have a name server there.
func (k *known) TLDs() []*registry.TLD { return k.guests }

// knownOwner is what the state has at a name.
type knownOwner struct {
	domain    *registry.Domain // nil: none
	published []byte           // nil: nothing
}

// read returns what the state has at an owner and keeps it.
func (k *known) read(owner registry.DomainName) knownOwner {
	if o, ok := k.owners[owner]; ok {
		return o
	}
	domain, _ := k.ReadTx.Domain(owner)
	return k.keep(owner, domain)
}

// keep is read for a caller that has read the domain.
func (k *known) keep(owner registry.DomainName, domain *registry.Domain) knownOwner {
	o := knownOwner{domain: domain}
	o.published, _ = k.ReadTx.Published(k.tld, owner)
	k.owners[owner] = o
	return o
}

// Domain returns the registered domain of the name, which must not be changed.
func (k *known) Domain(name registry.DomainName) (*registry.Domain, bool) {
	if o, ok := k.owners[name]; ok {
		return o.domain, o.domain != nil
	}
	return k.ReadTx.Domain(name)
}

// Published returns what is published at owner.
func (k *known) Published(tld, owner registry.DomainName) ([]byte, bool) {
	if tld != k.tld {
		return k.ReadTx.Published(tld, owner)
	}
	o := k.read(owner)
	return o.published, o.published != nil
}

// Withheld returns what a pause keeps at owner.
func (k *known) Withheld(tld, owner registry.DomainName) []byte {
	if !k.isAnyWithheld {
		return nil
	}
	return k.ReadTx.Withheld(tld, owner)
}

// ChainRow returns the row of the denial chain at key.
func (k *known) ChainRow(tld registry.DomainName, key []byte) ([]byte, bool) {
	row, ok := k.links[string(key)]
	if !ok {
		row, _ = k.ReadTx.ChainRow(tld, key)
		k.links[string(key)] = row
	}
	return row, row != nil
}

// SubordinateHostsAfter returns up to limit hosts below the domain, by name, after the given one. All ask for as many.
func (k *known) SubordinateHostsAfter(domain, after registry.DomainName, limit int) []registry.DomainName {
	if after != "" {
		return k.ReadTx.SubordinateHostsAfter(domain, after, limit)
	}
	hosts, ok := k.hosts[domain]
	if !ok {
		hosts = k.ReadTx.SubordinateHostsAfter(domain, after, limit)
		if k.hosts == nil {
			k.hosts = make(map[registry.DomainName][]registry.DomainName)
		}
		k.hosts[domain] = hosts
	}
	return hosts
}

// ChainFrom returns the first row of the denial chain at or after key.
func (k *known) ChainFrom(_ registry.DomainName, key []byte) (at, row []byte, ok bool) {
	if g := k.from.find(key); g != nil {
		return g.at, g.row, g.at != nil
	}
	at, row, ok = k.noted(k.chain.From(key))
	k.from.add(gap{low: key, high: at, at: at, row: row})
	return at, row, ok
}

// ChainBefore returns the last row of the denial chain before key, nil: of all.
func (k *known) ChainBefore(_ registry.DomainName, key []byte) (at, row []byte, ok bool) {
	if key == nil {
		return k.chain.Before(nil)
	}
	if g := k.before.find(key); g != nil && !bytes.Equal(g.at, key) {
		return g.at, g.row, g.at != nil
	}
	at, row, ok = k.noted(k.chain.Before(key))
	k.before.add(gap{low: at, high: key, at: at, row: row})
	return at, row, ok
}

// noted keeps the row that a search has found, which is usually asked for next.
func (k *known) noted(at, row []byte, ok bool) ([]byte, []byte, bool) {
	if ok {
		k.links[string(at)] = row
	}
	return slices.Clip(at), row, ok
}
