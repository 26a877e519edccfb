package store

import "cadastre/registry"

// Host returns the host object of the name.
func (tx *ReadTx) Host(name registry.DomainName) (*registry.Host, bool) {
	value, ok := tx.get(tableHost.key().tail(string(name)))
	if !ok {
		return nil, false
	}
	return decodeHost(value), true
}

// SharedHost is Host for a caller that changes nothing of it, its lists included: it is made
// once for as long as the row stays the same.
func (tx *ReadTx) SharedHost(name registry.DomainName) (*registry.Host, bool) {
	k := tableHost.key().tail(string(name))
	value, ok := tx.get(k)
	if !ok {
		return nil, false
	}
	return decoded(tx, k, value, decodeHost), true
}

// HasHost says whether there is a host object of the name.
func (tx *ReadTx) HasHost(name registry.DomainName) bool {
	return tx.has(tableHost.key().tail(string(name)))
}

// HostUsers returns up to limit domains that delegate to the host, by name.
func (tx *ReadTx) HostUsers(name registry.DomainName, limit int) []registry.DomainName {
	return tx.HostUsersAfter(name, "", limit)
}

// EachHostUser calls fn for every domain that delegates to the host until it returns false.
func (tx *ReadTx) EachHostUser(name registry.DomainName, fn func(registry.DomainName) bool) {
	tx.eachServerUser(tableHostUse, name, "", fn)
}

// HostUsersAfter returns up to limit domains that delegate to the host, by name, after the
// given one.
func (tx *ReadTx) HostUsersAfter(name, after registry.DomainName, limit int) []registry.DomainName {
	var users []registry.DomainName
	tx.eachServerUser(tableHostUse, name, string(after), func(user registry.DomainName) bool {
		users = append(users, user)
		return len(users) < limit
	})
	return users
}

// HostsAfter returns up to limit hosts after the given one, by name.
func (tx *ReadTx) HostsAfter(after registry.DomainName, limit int) []*registry.Host {
	var hosts []*registry.Host
	var start key
	if after != "" {
		start = append(tableHost.key().tail(string(after)), 0)
	}
	tx.scan(tableHost.key(), start, func(_, value []byte) bool {
		hosts = append(hosts, decodeHost(value))
		return len(hosts) < limit
	})
	return hosts
}

// SubordinateHosts returns up to limit hosts whose superordinate domain it is, by name.
func (tx *ReadTx) SubordinateHosts(domain registry.DomainName, limit int) []registry.DomainName {
	return tx.SubordinateHostsAfter(domain, "", limit)
}

// SubordinateHostsAfter is SubordinateHosts for those after the given one.
func (tx *ReadTx) SubordinateHostsAfter(domain, after registry.DomainName, limit int) []registry.DomainName {
	var hosts []registry.DomainName
	var start key
	if after != "" {
		start = append(tableSubordinate.key().str(string(domain)).tail(string(after)), 0)
	}
	tx.scan(tableSubordinate.key().str(string(domain)), start, func(rest, _ []byte) bool {
		hosts = append(hosts, registry.DomainName(rest))
		return len(hosts) < limit
	})
	return hosts
}

// PutHost writes h with its indexes and history. old is the version that it replaces, nil
// for a new host; a rename is a DeleteHost and a PutHost.
func (tx *Tx) PutHost(old, h *registry.Host) {
	row := writeRow(h, hostFields)
	tx.set(tableHost.key().tail(string(h.Name)), row)
	if old == nil {
		tx.noteName(registry.KindHost, string(h.Name), h.ROID)
	}
	if old != nil && old.Superordinate != h.Superordinate && tx.FeatureLevel() >= registry.LevelRepair {
		tx.ForgetFormerParents(h)
	}
	if h.Superordinate != "" {
		tx.set(tableSubordinate.key().str(string(h.Superordinate)).tail(string(h.Name)), nil)
	}
	tx.moveIndexes(hostOrgKeys(old), hostOrgKeys(h))
	tx.moveExternalHost(old, h)
	tx.moveOfRegistrar(sponsoredHostKeys(old), sponsoredHostKeys(h))
	tx.moveSearchRows(hostSearchKeys(old), hostSearchKeys(h))
	tx.addHistory(registry.KindHost, h.ROID, string(h.Name), row)
}

// DeleteHost removes h with its indexes; its history stays.
func (tx *Tx) DeleteHost(h *registry.Host) {
	tx.del(tableHost.key().tail(string(h.Name)))
	tx.moveOfRegistrar(sponsoredHostKeys(h), nil)
	tx.noteEnded(registry.KindHost, string(h.Name), h.ROID)
	if h.Superordinate != "" {
		tx.del(tableSubordinate.key().str(string(h.Superordinate)).tail(string(h.Name)))
	}
	tx.moveIndexes(hostOrgKeys(h), nil)
	tx.moveExternalHost(h, nil)
	tx.moveSearchRows(hostSearchKeys(h), nil)
	tx.addHistory(registry.KindHost, h.ROID, string(h.Name), nil)
}

// hostOrgKeys returns the index rows of the organisations that the host is linked to.
func hostOrgKeys(h *registry.Host) []key {
	if h == nil {
		return nil
	}
	return orgUseKeys(h.Orgs, registry.KindHost, string(h.Name))
}

func hostFields(f *fields, h *registry.Host) {
	objectFields(f, &h.Provenance, &h.Statuses)
	text(f, fieldObjectName, &h.Name)
	f.addresses(13, &h.Addresses)
	text(f, 14, &h.Superordinate)
	messages(f, 20, &h.TTLs, ttlFields)
	messages(f, 120, &h.Orgs, orgLinkFields)
	text(f, 130, &h.FormerName)
	f.flag(131, &h.WasLocked)
}

func decodeHost(value []byte) *registry.Host {
	h := &registry.Host{}
	readRow("host", value, h, hostFields)
	return h
}
