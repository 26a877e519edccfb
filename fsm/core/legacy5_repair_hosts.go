package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

func (r *Context) repairHosts(cursor string) (string, bool) {
	hosts := r.tx.HostsAfter(registry.DomainName(cursor), repairStep)
	budget := releaseStep // the number of delegations that this tick may still change
	for _, host := range hosts {
		r.tx.ForgetFormerParents(host)
		r.tx.IndexExternalHost(host)
		if !r.repairHost(host, &budget) {
			return cursor, false
		}
		cursor = string(host.Name)
	}
	return cursor, len(hosts) < repairStep
}

// repairHost deals with a host that was left below a name whose registration was refused. It
// reports whether it is done with the host.
func (r *Context) repairHost(host *registry.Host, budget *int) bool {
	if host.Superordinate == "" || host.FormerName != "" {
		return true
	}
	_, isBelowTLD := r.tx.TLD(host.Superordinate)
	if _, waits := r.tx.Task(store.TaskHostsWait, string(host.Superordinate)); waits || isBelowTLD {
		return true
	}
	parent, found := r.tx.Domain(host.Superordinate)
	isMoving := r.hasAnotherName(host) // moving since an earlier step, or since its parent's purge
	switch {
	case found && isMoving && parent.Phase == registry.PhasePendingDelete:
		return true
	case found && !isMoving && (parent.Sponsor == host.Sponsor || r.tx.HostMayLag(host, parent)):
		return true
	case r.HasVersion(host.ROID):
		return false
	case found && !isMoving && (host.CreatedAt.After(parent.CreatedAt) || slices.Contains(parent.NameServers, host.Name)):
		r.inheritSponsor(parent, host) // the host was created under this registration, or the holder uses it
		return true
	}
	tld, inside := r.tx.TLDOf(host.Name)
	if !inside { // its TLD was removed, so it is an external host now
		next := *host
		next.Superordinate = ""
		next.Addresses = nil
		next.TTLs = nil
		r.putHost(host, &next)
		return true
	}
	return r.purgeHost(tld, host, budget)
}

// purgeHost does to one host what the purge of its parent would have done, and reports whether it
// has finished. Other hosts below the same name stay, because they may belong to its present
// holder.
func (r *Context) purgeHost(tld *registry.TLD, host *registry.Host, budget *int) bool {
	for _, user := range r.tx.HostUsers(host.Name, *budget+1) {
		old, found := r.tx.Domain(user)
		if !found {
			continue
		}
		if *budget == 0 || r.HasVersion(old.ROID) {
			return false
		}
		*budget--
		next := *old
		next.NameServers = slices.DeleteFunc(slices.Clone(old.NameServers), func(name registry.DomainName) bool { return name == host.Name })
		moved := r.moveBelowSacrificial(tld, host.Superordinate, host)
		if moved == "" {
			r.changeDelegation(old, &next, registry.CauseServersLeft, host.Superordinate)
			continue
		}
		if !slices.Contains(next.NameServers, moved) {
			next.NameServers = append(next.NameServers, moved)
		}
		r.changeDelegation(old, &next, registry.CauseServersMoved, host.Superordinate, tld.Policy.SacrificialDomain)
	}
	r.forgetHost(host)
	r.markHostDirty(host.Name)
	return true
}
