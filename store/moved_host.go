package store

import (
	"slices"

	"cadastre/registry"
)

// MovedHosts returns the present names of the hosts of a purged domain that live on under a
// sacrificial domain, and of those that are on their way there or back.
func (tx *ReadTx) MovedHosts(domain registry.DomainName) []registry.DomainName {
	return valueOrZero(tx, tableMovedHosts.key().tail(string(domain)), "moved hosts", movedHostsFields)
}

// AddMovedHost notes that a host of the domain has moved to the name.
func (tx *Tx) AddMovedHost(domain, name registry.DomainName) {
	tx.setMovedHosts(domain, append(tx.MovedHosts(domain), name))
}

// DropMovedHost forgets a name that AddMovedHost noted.
func (tx *Tx) DropMovedHost(domain, name registry.DomainName) {
	tx.setMovedHosts(domain, slices.DeleteFunc(tx.MovedHosts(domain), func(n registry.DomainName) bool { return n == name }))
}

func (tx *Tx) setMovedHosts(domain registry.DomainName, names []registry.DomainName) {
	if len(names) == 0 {
		tx.del(tableMovedHosts.key().tail(string(domain)))
		return
	}
	tx.set(tableMovedHosts.key().tail(string(domain)), writeRow(&names, movedHostsFields))
}

func movedHostsFields(f *fields, names *[]registry.DomainName) { texts(f, 1, names) }

// ForgetHostName removes the row of a host under a name that it no longer has.
func (tx *Tx) ForgetHostName(h *registry.Host) {
	tx.del(tableHost.key().tail(string(h.Name)))
	tx.moveOfRegistrar(sponsoredHostKeys(h), nil)
	tx.noteEnded(registry.KindHost, string(h.Name), h.ROID)
	if h.Superordinate != "" {
		tx.del(tableSubordinate.key().str(string(h.Superordinate)).tail(string(h.Name)))
	}
	tx.moveSearchRows(hostSearchKeys(h), nil)
	tx.moveIndexes(hostOrgKeys(h), nil) // PutHost wrote those of the new name
}
