package store

import "cadastre/registry"

// tableLockedUse leads from a host or contact to the locked domains that use it, from
// registry.LevelGate on. A host may serve a million names, of which a few are locked.
const tableLockedUse table = 0xe0 // kind, name or key of the object, domain

// tableRedirectServer has the names in or below which the name servers of a redirect lie, from
// registry.LevelCaseRules on.
const tableRedirectServer table = 0xe1 // name, case

func lockedUsePrefix(kind registry.ObjectKind, id string) key {
	return tableLockedUse.key().bytes([]byte{byte(kind)}).str(id)
}

// LockedUser returns the first locked domain that uses the host or contact.
func (tx *ReadTx) LockedUser(link registry.ObjectLink) (name registry.DomainName, found bool) {
	tx.eachNameIn(lockedUsePrefix(link.Kind, link.ID), "", func(user registry.DomainName) bool {
		name, found = user, true
		return false
	})
	return name, found
}

// EachUser calls fn for the domains that use the contact, or the name server as a host or an
// attribute, until it returns false.
func (tx *ReadTx) EachUser(link registry.ObjectLink, fn func(registry.DomainName) bool) {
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

// IndexLockedUses adds the rows of a domain that was locked before the index existed.
func (tx *Tx) IndexLockedUses(d *registry.Domain) { tx.moveLockedUses(nil, d) }

// hasLockedUses reports whether the index is complete, which it is soon after the level was raised.
func (tx *ReadTx) hasLockedUses() bool {
	_, isUnderway := tx.Task(TaskLockedNames, "")
	return tx.FeatureLevel() >= registry.LevelGate && !isUnderway
}

func (tx *Tx) moveLockedUses(old, d *registry.Domain) {
	before, after := lockedUseKeys(old), lockedUseKeys(d)
	if len(before)+len(after) > 0 && tx.FeatureLevel() >= registry.LevelGate {
		tx.moveIndexes(before, after)
	}
}

func lockedUseKeys(d *registry.Domain) []key {
	if d == nil || !d.IsLockInForce() {
		return nil
	}
	var keys []key
	add := func(kind registry.ObjectKind, id string) {
		keys = appendNewKey(keys, lockedUsePrefix(kind, id).tail(string(d.Name)))
	}
	if d.Registrant != "" {
		add(registry.KindContact, d.Registrant.Key())
	}
	for _, contact := range d.Contacts {
		add(registry.KindContact, contact.ID.Key())
	}
	for _, server := range d.NameServerNames() {
		add(registry.KindHost, string(server))
	}
	return keys
}

// servesRedirect reports whether an open case redirects names to a server in or below the name.
func (tx *ReadTx) servesRedirect(name registry.DomainName) bool {
	return tx.anyRow(tableRedirectServer.key().str(string(name)))
}

// MoveRedirectServers replaces the rows of a case's name servers. old is nil if it had none.
func (tx *Tx) MoveRedirectServers(old, c *CaseFile) {
	if tx.FeatureLevel() >= registry.LevelCaseRules {
		tx.moveIndexes(redirectServerKeys(old), redirectServerKeys(c))
	}
}

// redirectServerKeys has a row for every ancestor, since it may become a domain of a TLD that is
// served here later.
func redirectServerKeys(c *CaseFile) []key {
	if c == nil || c.Redirect == nil || !c.ClosedAt.IsZero() {
		return nil
	}
	var keys []key
	for _, name := range c.Redirect.NameServers {
		for ; name.Labels() > 1; name = name.Parent() {
			keys = appendNewKey(keys, tableRedirectServer.key().str(string(name)).tail(c.ID))
		}
	}
	return keys
}
