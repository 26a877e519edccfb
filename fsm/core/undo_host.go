package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// undoHost makes the former name of a host lead to its former addresses again. If the host itself
// cannot get that name back, another host object takes its place under that name, and the items of
// the host's domains later move the domains to it.
func (c *itemChange) undoHost() error {
	last, isDeleted, err := c.lastContent()
	if err != nil {
		return err
	}
	wanted := last.Host()
	c.behalf = wanted.Sponsor
	undoHosts().takeBack(c, wanted, func(string, *registry.Host, PartVersions) error { return nil })
	if len(c.undone) == 0 {
		return nil
	}
	if wanted.Statuses.Has(registry.StatusServerUpdateProhibited) || wanted.FormerName != "" {
		return staysError(registry.LeftLocked)
	}
	first, _ := VersionsOfPart(c.past, c.item, c.undone[0])
	if err := c.placeHost(wanted, first.First); err != nil {
		return err
	}
	if present, isTaken := c.tx.Host(wanted.Name); isTaken {
		if present.ROID != wanted.ROID {
			use := c.usageOfHost(present.Name)
			// Otherwise a single new registration would keep the wrong addresses in place for all
			// domains.
			use.allowsNewNames = true
			if wanted, err = undoHosts().overwrite(c, present.ROID, present, wanted, use); wanted == nil {
				return err
			}
		}
		c.writeHost(present, wanted)
		return nil
	}
	if old, found := c.tx.Host(registry.DomainName(last.Key)); found && !isDeleted && old.ROID == wanted.ROID && c.renameBack(old, wanted) {
		return nil
	}
	wanted.Orgs = c.orgsOf(wanted.Orgs, wanted.Sponsor)
	if wanted.Provenance, err = c.createdAgain(registry.KindHost, "H", string(wanted.Name)); err == nil {
		c.putHost(nil, wanted)
	}
	return err
}

// placeHost sets the superordinate domain of a host. That domain may be in redemption, because a
// later item of the undo can restore it.
func (c *itemChange) placeHost(h *registry.Host, change *store.Version) error {
	if err := c.requireSameParent(h.Name, change); err != nil {
		return err
	}
	h.Superordinate = ""
	above, isInside := domainAbove(&c.tx.ReadTx, h.Name)
	switch {
	case isInside && above.Sponsor != h.Sponsor:
		return staysError(registry.LeftTransferred)
	case isInside != (len(h.Addresses) > 0):
		return staysError(registry.LeftConflict)
	case !isInside:
		return nil
	}
	h.Superordinate = above.Name
	tld, err := c.RequireTLD(above.TLD)
	if err != nil {
		return err
	}
	return requireHostModel(tld, 1, 0)
}

func (c *itemChange) writeHost(old, next *registry.Host) {
	c.ServerUpdated(&next.Provenance)
	c.putHost(old, next)
	c.notifyChange(registry.KindHost, &next.Provenance, string(next.Name), nil)
	c.isChanged = true
}

// renameBack renames a host, updates the domains that use it, and reports whether it could. It
// cannot if the host's present name is needed for another host, or if the domains that use it are
// too many, are locked, or were linked to that name by somebody other than the actor.
func (c *itemChange) renameBack(old, next *registry.Host) bool {
	use := c.usageOfHost(old.Name)
	if c.hasDisplacedHost(old) || !c.isUsedByActorOnly(use) {
		return false
	}
	var users []*registry.Domain
	for _, name := range use.users {
		d, found := c.tx.Domain(name)
		if !found || d.Statuses.Has(registry.StatusServerUpdateProhibited) {
			return false
		}
		users = append(users, d)
	}
	c.writeHost(old, next)
	for _, d := range users {
		moved := *d
		moved.NameServers = slices.Clone(d.NameServers)
		moved.NameServers[slices.Index(moved.NameServers, old.Name)] = next.Name
		c.ServerUpdated(&moved.Provenance)
		c.putDomain(d, &moved)
		c.notifyChange(registry.KindDomain, &moved.Provenance, string(d.Name), nil)
	}
	c.bringsName = true
	return true
}

// hasDisplacedHost reports whether another host that once had the name of h has changed since the
// start of the undo's period.
func (c *itemChange) hasDisplacedHost(h *registry.Host) bool {
	holders := c.past.ROIDsOf(registry.KindHost, string(h.Name))
	return len(holders) > maxVersionsWalked || slices.ContainsFunc(holders, func(roid registry.ROID) bool {
		last := c.past.LastVersionOf(roid)
		return roid != h.ROID && last != nil && last.At.UnixMilli() >= c.action.GetUndo().GetSinceMs()
	})
}

func (c *itemChange) usageOfHost(name registry.DomainName) usage {
	return usage{users: c.tx.HostUsers(name, maxRenameUsers+1), roles: func(d *registry.Domain) []string {
		if slices.Contains(d.NameServers, name) {
			return []string{partNameServers}
		}
		return nil
	}}
}
