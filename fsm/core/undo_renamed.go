package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// The versions of a domain refer to hosts by name, and renaming a host rewrites only the domains
// that use it at that time. So an undo that gives a domain its former hosts must catch up on the
// renames that the domain has missed.

// PartRenamedHost is a part of an item that points to a host rename which the undo has followed, so
// that the plan can show the rename. In a remark, it says that a rename was not followed.
const PartRenamedHost = "renamed_host"

// RenameOfPart returns the two names of the host to which a PartRenamedHost points.
func RenameOfPart(tx *store.ReadTx, part *fsmpb.UndoPart) (from, to string) {
	tx.ChangesFrom(part.GetFirst().GetIndex(), func(_ uint64, changes []store.Change) bool {
		for i := range changes {
			if c := &changes[i]; c.Kind == registry.KindHost && c.InEntry == part.GetFirst().GetInEntry() {
				if v, found := VersionsOfPart(tx, itemOfChange(c), part); found && v.Before.Key != v.First.Key {
					from = v.Before.Key
					to = v.First.Key
				}
			}
		}
		return false
	})
	return from, to
}

// followRenames returns the present names of the hosts that a domain had before a change. It
// follows only renames by the domain's own registrar, since another registrar could point the
// domain anywhere (RFC 5732 section 3.2.5). In case of doubt, a server keeps its former name and a
// conflict is listed, so that the actor's servers are removed in any case.
func (u *domainUndo) followRenames(former []registry.DomainName, change *store.Version) (servers []registry.DomainName) {
	for _, server := range former {
		switch rename, isKnown := u.renameSince(server, change); {
		case !isKnown:
			u.hasDoubtfulHost = u.hasDoubtfulHost || !u.tx.HasHost(server)
		case rename == nil || rename.Key == string(server):
		case !slices.Contains(actorsOf(&rename.Cause), "registrar:"+string(u.old.Sponsor)),
			!u.tx.HasHost(registry.DomainName(rename.Key)), u.requireSameParent(server, change) != nil:
			u.hasDoubtfulHost = true
		default:
			server = registry.DomainName(rename.Key)
			u.renames = append(u.renames, &fsmpb.UndoPart{Part: PartRenamedHost, First: placeOfVersion(rename), Last: placeOfVersion(rename)})
		}
		if !slices.Contains(servers, server) {
			servers = append(servers, server)
		}
	}
	return servers
}

// renameSince finds the host that had the given name before change, and returns the latest version
// in which somebody other than the actor renamed it, or nil. The actor's own renames are undone by
// the host's item. isKnown is false if the host has too many versions to read.
func (c *itemChange) renameSince(name registry.DomainName, change *store.Version) (rename *store.Version, isKnown bool) {
	roid := hostAt(c.past, name, change.Place())
	if roid == "" {
		return nil, true
	}
	var newer *store.Version
	isKnown = c.walkBack(roid, func(v *store.Version) bool {
		if newer != nil && newer.Key != v.Key && newer.Plan != c.plan.Number && !c.isActors(roid, newer) {
			rename = newer
		}
		newer = v
		return rename == nil && !v.Place().Precedes(change.Place())
	})
	return rename, isKnown
}

// hostAt returns the host that had a name just before a place of the log, "" if it finds none.
func hostAt(tx *store.ReadTx, name registry.DomainName, at registry.LogPlace) (found registry.ROID) {
	holders := tx.ROIDsOf(registry.KindHost, string(name))
	for _, roid := range holders[max(0, len(holders)-maxVersionsWalked):] {
		tx.VersionsBack(roid, at.Index, at.InEntry, func(v *store.Version) bool {
			if !v.Deleted && v.Key == string(name) {
				found = roid
			}
			return false
		})
	}
	return found
}

// useRenamedHosts gives the domain the present names of its hosts. It runs after all parts have
// been restored, because the checks of DS records compare the host names as the history has them.
func (u *domainUndo) useRenamedHosts() {
	if findPart(u.undone, partNameServers) == nil {
		return
	}
	if u.hasDoubtfulHost {
		u.left = append(u.left, leftPart{PartRenamedHost, staysError(registry.LeftConflict)})
	}
	if len(u.renames) == 0 {
		return
	}
	u.next.NameServers = u.servers
	if sameNameServers(u.old, &u.next) {
		u.undone = slices.DeleteFunc(u.undone, func(part *fsmpb.UndoPart) bool { return part.GetPart() == partNameServers })
		return
	}
	u.undone = append(u.undone, u.renames...)
}
