package core

import (
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

// What becomes of the hosts below a domain that ends follows RFC 9874: no delegation is left
// that points to a name which somebody else could register.

const (
	// purgeSubordinateLimit bounds the hosts that one step of a purge looks at; it is far above
	// what a domain of a name server operator has.
	purgeSubordinateLimit = 1000
	// releaseStep bounds the delegations of others that one step changes.
	releaseStep = 100
	// maxMovedHosts bounds the list of a domain's hosts that live on, which is kept below
	// registry.LevelHostReturnByOrder; further ones are deleted.
	maxMovedHosts = 1000
)

// purgeSoon has the next tick purge a deleted domain.
func (r *Context) purgeSoon(name registry.DomainName) {
	domain, found := r.tx.Domain(name)
	if !found {
		return
	}
	if r.Has(registry.LevelDrops) {
		r.tx.OrderPurge(domain)
	}
	next := *domain
	next.Phase, next.PhaseEndsAt, next.PausedAt = registry.PhasePendingDelete, r.now, time.Time{}
	r.putDomain(domain, &next)
}

// endPendingDelete purges a domain, over several ticks if many use the hosts below it. What an operator deleted, the history says so.
func (r *Context) endPendingDelete(tld *registry.TLD, d *registry.Domain, at time.Time) {
	if !r.Has(registry.LevelPurgeInSteps) {
		r.endPendingDeleteAtLevel4(tld, d, at)
		return
	}
	deletion := r.deletionOf(d)
	if deletion != nil && deletion.ActorKind == uint32(fsmpb.ActorKind_ACTOR_KIND_OPERATOR) {
		defer r.actAs(&deletion.Cause)()
	}
	if r.releaseHosts(tld, d) { // else the domain stays due for the rest
		r.notifyPurge(d, actionOfDeletion(deletion), at)
		r.releaseName(tld, d, at)
	}
}

// purgeDomain makes the name free again, together with the hosts below it.
func (r *Context) purgeDomain(domain *registry.Domain) {
	for _, name := range r.tx.SubordinateHosts(domain.Name, purgeSubordinateLimit) {
		if host, found := r.tx.Host(name); found {
			r.forgetHost(host)
		}
		r.MarkDirty(domain.TLD, name)
	}
	r.setDelegation(domain, nil)
}

// forgetHost deletes a host or, if it lives on under another name, this name of it.
func (r *Context) forgetHost(host *registry.Host) {
	if r.hasAnotherName(host) {
		r.removeHostName(host)
		return
	}
	r.putHost(host, nil)
}

// releaseHosts takes the name servers below a domain that is purged out of the delegations
// of others, or puts those under the TLD's sacrificial domain in their place, a bounded number
// with each call. It says whether nobody uses them any more.
func (r *Context) releaseHosts(tld *registry.TLD, d *registry.Domain) bool {
	users := r.usersBelow(d, releaseStep+1)
	done := len(users) <= releaseStep
	if !done {
		users = users[:releaseStep]
	}
	for _, user := range users {
		if domain, found := r.tx.Domain(user); found && r.HasVersion(domain.ROID) {
			r.isDeferred = true
			return false
		}
		r.releaseUser(tld, d, user)
		r.extraWork++
	}
	if hosts := r.tx.SubordinateHosts(d.Name, purgeSubordinateLimit); done && len(hosts) == purgeSubordinateLimit {
		for _, name := range hosts {
			if host, found := r.tx.Host(name); found {
				r.forgetHost(host)
			}
			r.MarkDirty(d.TLD, name)
		}
		r.extraWork += len(hosts)
		return false
	}
	return done
}

// usersBelow returns up to limit domains, other than d, with a name server in or below d.
func (r *Context) usersBelow(d *registry.Domain, limit int) []registry.DomainName {
	var users []registry.DomainName
	seen := map[registry.DomainName]bool{d.Name: true}
	add := func(user registry.DomainName) bool {
		if !seen[user] {
			seen[user], users = true, append(users, user)
		}
		return len(users) < limit
	}
	for _, host := range r.tx.SubordinateHosts(d.Name, purgeSubordinateLimit) {
		if r.tx.EachHostUser(host, add); len(users) == limit {
			return users
		}
	}
	if r.tx.EachAttributeUserBelow(d.Name, add); !r.Has(registry.LevelPurgeInSteps) {
		return users
	}
	if len(users) < limit && r.Has(registry.LevelGate) {
		r.tx.EachForeignAttributeUser(d.Name, add)
	}
	if len(users) < limit && r.Has(registry.LevelGate) {
		r.tx.EachExternalHostUser(d.Name, add)
	}
	for _, attribute := range d.HostAttributes { // domains of other TLDs are found by the name server
		if len(users) < limit && isInOrBelow(attribute.Name, d.Name) {
			r.tx.EachAttributeUser(attribute.Name, add)
		}
	}
	return users
}

func isInOrBelow(name, domain registry.DomainName) bool {
	return name == domain || name.IsBelow(domain)
}

// releaseUser takes the name servers below d out of another domain's delegation.
func (r *Context) releaseUser(tld *registry.TLD, d *registry.Domain, user registry.DomainName) {
	domain, found := r.tx.Domain(user)
	if !found {
		return
	}
	next := *domain
	next.NameServers, next.HostAttributes = nil, nil
	moved := false
	for _, ns := range domain.NameServers {
		if isInOrBelow(ns, d.Name) {
			if ns = r.sacrifice(tld, d, ns); ns == "" {
				continue
			}
			moved = true
		}
		next.NameServers = append(next.NameServers, ns)
	}
	for _, attribute := range domain.HostAttributes {
		if !isInOrBelow(attribute.Name, d.Name) {
			next.HostAttributes = append(next.HostAttributes, attribute)
		}
	}
	if moved {
		r.changeDelegation(domain, &next, registry.CauseServersMoved, d.Name, tld.Policy.SacrificialDomain)
	} else {
		r.changeDelegation(domain, &next, registry.CauseServersLeft, d.Name)
	}
}

// changeDelegation writes a domain whose name servers the registry changed by itself, and
// tells its sponsor.
func (r *Context) changeDelegation(old, next *registry.Domain, cause registry.ChangeCause, names ...registry.DomainName) {
	r.ServerUpdated(&next.Provenance)
	r.setDelegation(old, next)
	r.notifyRegistryChange(registry.KindDomain, &next.Provenance, string(next.Name), cause, names...)
}

// sacrifice returns the name under the TLD's sacrificial domain by which a host of a domain
// that is purged lives on, "" if it does not. The first to ask has the host moved.
func (r *Context) sacrifice(tld *registry.TLD, d *registry.Domain, name registry.DomainName) registry.DomainName {
	host, found := r.tx.Host(name)
	if tld.Policy.SacrificialDomain == "" || !found {
		return ""
	}
	if !r.hasAnotherName(host) {
		host = r.withInheritedSponsor(host)
	}
	return r.moveBelowSacrificial(tld, d.Name, host)
}

// hasAnotherName reports whether the host is on its way to another name, under which it stands too.
func (r *Context) hasAnotherName(host *registry.Host) bool {
	_, name, found := r.tx.ROID(host.ROID)
	return found && name != string(host.Name)
}

// moveBelowSacrificial is sacrifice for a host that stays with its registrar.
func (r *Context) moveBelowSacrificial(tld *registry.TLD, parent registry.DomainName, host *registry.Host) registry.DomainName {
	name := host.Name
	if tld.Policy.SacrificialDomain == "" {
		return ""
	}
	if _, now, known := r.tx.ROID(host.ROID); known && now != string(name) {
		return registry.DomainName(now) // moved by an earlier step
	}
	next := *host
	next.Name = sacrificialName(tld, host)
	isListed := !r.Has(registry.LevelHostReturnByOrder)
	if r.tx.HasHost(next.Name) || isListed && len(r.tx.MovedHosts(parent)) >= maxMovedHosts {
		return ""
	}
	next.Superordinate, next.FormerName = tld.Policy.SacrificialDomain, name
	next.WasLocked = host.Statuses.Has(registry.StatusServerUpdateProhibited)
	next.Statuses = host.Statuses.With(registry.StatusServerUpdateProhibited)
	r.ServerUpdated(&next.Provenance)
	r.addHostName(&next)
	if isListed {
		r.tx.AddMovedHost(parent, next.Name)
	}
	r.markHostDirty(next.Name)
	r.notifyRegistryChange(registry.KindHost, &next.Provenance, string(next.Name), registry.CauseHostMoved, parent, name, next.Name)
	return next.Name
}

// sacrificialName is a name that no other host ever has: the former one without its TLD, the
// ROID, and the sacrificial domain; without the former one where that would be too long.
func sacrificialName(tld *registry.TLD, host *registry.Host) registry.DomainName {
	id := strings.ReplaceAll(unicode15.Lower(string(host.ROID)), "_", "-")
	if len(id) > maxLabelChars {
		id = id[len(id)-maxLabelChars:]
	}
	base := registry.DomainName(strings.Trim(id, "-") + "." + string(tld.Policy.SacrificialDomain))
	full := registry.DomainName(strings.TrimSuffix(string(host.Name), string(tld.Name)) + string(base))
	if _, err := registry.ParseDomainName(string(full)); err != nil {
		return base
	}
	return full
}

// maxLabelChars is how long a label can be (RFC 1035 section 2.3.4).
const maxLabelChars = 63
