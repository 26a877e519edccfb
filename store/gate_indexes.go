package store

import (
	"slices"

	"cadastre/registry"
)

// tableLockedUse leads from a host, a contact or a name above a name server to the locked domains
// that use it, from registry.LevelGate on. A host may serve a million names, of which a few are
// locked.
const tableLockedUse table = 0xe0 // kind, name or key of the object, domain

// tableAttributeAbove leads from a name to the domains of other TLDs that have a host attribute in
// or below the name, from registry.LevelGate on. The domains of the name's own TLD are in
// tableHostUse.
const tableAttributeAbove table = 0xe3 // name, domain

// tableExternalHost leads from a name to the hosts in or below it that have no superordinate
// domain, from registry.LevelGate on. Such hosts remain without a superordinate domain if the
// name's TLD moves in with host attributes.
const tableExternalHost table = 0xe4 // name, host

// tableRedirectServer has the names in or below which the name servers of a redirect lie, from
// registry.LevelCaseRules on.
const tableRedirectServer table = 0xe1 // name, case

func lockedUsePrefix(kind registry.ObjectKind, id string) key {
	return tableLockedUse.key().bytes([]byte{byte(kind)}).str(id)
}

// LockedUser returns the first locked domain that uses the linked host or contact. If link is a
// domain, it returns the first locked domain that uses a name server in or below that domain.
func (tx *ReadTx) LockedUser(link registry.ObjectLink) (name registry.DomainName, found bool) {
	tx.eachNameIn(lockedUsePrefix(link.Kind, link.ID), "", func(user registry.DomainName) bool {
		name = user
		found = true
		return false
	})
	return name, found
}

// EachUser calls fn for the domains that use the linked contact, organisation or name server, until
// fn returns false. A name server counts both as a host object and as a host attribute.
func (tx *ReadTx) EachUser(link registry.ObjectLink, fn func(registry.DomainName) bool) {
	if link.Kind == registry.KindOrg {
		tx.eachOrgUser(registry.OrgID(link.ID), fn)
		return
	}
	if link.Kind == registry.KindContact {
		tx.EachContactUser(registry.ContactID(link.ID), "", fn)
		return
	}
	more := true
	tx.EachHostUser(registry.DomainName(link.ID), func(name registry.DomainName) bool {
		more = fn(name)
		return more
	})
	if more {
		tx.EachAttributeUser(registry.DomainName(link.ID), fn)
	}
}

// EachForeignAttributeUser calls fn for the domains of other TLDs that have a host attribute in or
// below the name, until it returns false.
func (tx *ReadTx) EachForeignAttributeUser(name registry.DomainName, fn func(registry.DomainName) bool) {
	tx.eachNameIn(tableAttributeAbove.key().str(string(name)), "", fn)
}

// EachExternalHostUser calls fn for the domains that use a host in or below the name which has no
// superordinate domain, until it returns false.
func (tx *ReadTx) EachExternalHostUser(name registry.DomainName, fn func(registry.DomainName) bool) {
	more := true
	tx.eachNameIn(tableExternalHost.key().str(string(name)), "", func(host registry.DomainName) bool {
		tx.EachHostUser(host, func(user registry.DomainName) bool {
			more = fn(user)
			return more
		})
		return more
	})
}

// IndexExternalHost adds the rows of tableExternalHost for a host that was written before
// registry.LevelGate.
func (tx *Tx) IndexExternalHost(h *registry.Host) { tx.moveExternalHost(nil, h) }

func (tx *Tx) moveExternalHost(old, h *registry.Host) {
	if tx.FeatureLevel() >= registry.LevelGate {
		tx.moveIndexes(externalHostKeys(old), externalHostKeys(h))
	}
}

func externalHostKeys(h *registry.Host) (keys []key) {
	if h == nil || h.Superordinate != "" {
		return nil
	}
	for _, above := range namesAbove(h.Name) {
		keys = append(keys, tableExternalHost.key().str(string(above)).tail(string(h.Name)))
	}
	return keys
}

// AddGateIndexes adds the index rows of gateIndexKeys for a domain that was written before
// registry.LevelGate.
func (tx *Tx) AddGateIndexes(d *registry.Domain) { tx.moveGateIndexes(nil, d) }

// hasGateIndexes reports whether the indexes of registry.LevelGate are complete. They become
// complete soon after the level is raised.
func (tx *ReadTx) hasGateIndexes() bool {
	_, isUnderway := tx.Task(TaskLockedNames, "")
	return tx.FeatureLevel() >= registry.LevelGate && !isUnderway
}

func (tx *Tx) moveGateIndexes(old, d *registry.Domain) {
	before := gateIndexKeys(old)
	after := gateIndexKeys(d)
	if len(before)+len(after) > 0 && tx.FeatureLevel() >= registry.LevelGate {
		tx.moveIndexes(before, after)
	}
}

// namesAbove returns the name and its ancestors that are, or may become, domains of a TLD served
// here.
func namesAbove(name registry.DomainName) (names []registry.DomainName) {
	for ; name.Labels() > 1; name = name.Parent() {
		names = append(names, name)
	}
	return names
}

func gateIndexKeys(d *registry.Domain) []key {
	if d == nil {
		return nil
	}
	keys := deletedDomainKeys(d) // the index of deleted domains is filled by the same walk
	for i := range d.HostAttributes {
		server := d.HostAttributes[i].Name
		for _, above := range namesAbove(server) {
			if above.Parent() != d.TLD && !above.IsBelow(d.Name) {
				keys = appendNewKey(keys, tableAttributeAbove.key().str(string(above)).tail(string(d.Name)))
			}
		}
	}
	if !d.IsLockInForce() {
		return keys
	}
	add := func(kind registry.ObjectKind, id string) {
		keys = appendNewKey(keys, lockedUsePrefix(kind, id).tail(string(d.Name)))
	}
	if d.Registrant != "" {
		add(registry.KindContact, d.Registrant.Key())
	}
	for _, contact := range d.Contacts {
		add(registry.KindContact, contact.ID.Key())
	}
	// including the name servers of a redirect
	for _, server := range slices.Concat(d.NameServerNames(), d.Shown().NameServerNames()) {
		add(registry.KindHost, string(server))
		for _, above := range namesAbove(server) {
			add(registry.KindDomain, string(above))
		}
	}
	return keys
}

// servesRedirect reports whether an open case redirects names to a server in or below the name.
func (tx *ReadTx) servesRedirect(name registry.DomainName) bool {
	return tx.anyRow(tableRedirectServer.key().str(string(name)))
}

// MoveRedirectServers updates the rows of tableRedirectServer for a case that changes from old to
// c. old is nil if the case had no name servers.
func (tx *Tx) MoveRedirectServers(old, c *CaseFile) {
	if tx.FeatureLevel() >= registry.LevelCaseRules {
		tx.recordRedirectServers(old)
		tx.recordRedirectServers(c)
		tx.moveIndexes(redirectServerKeys(old), redirectServerKeys(c))
	}
}

func redirectServerKeys(c *CaseFile) []key {
	if c == nil || c.Redirect == nil || !c.ClosedAt.IsZero() {
		return nil
	}
	var keys []key
	for _, server := range c.Redirect.NameServers {
		for _, name := range namesAbove(server) {
			keys = appendNewKey(keys, tableRedirectServer.key().str(string(name)).tail(c.ID))
		}
	}
	return keys
}
