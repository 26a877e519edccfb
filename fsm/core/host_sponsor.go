package core

import (
	"cadastre/registry"
	"cadastre/store"
)

// From registry.LevelHostsFollow on, the hosts below a domain follow it to its new sponsor (RFC
// 5732 section 2) in steps, because a hosting company may have any number of them. Meanwhile, the
// rights to a host are those to the domain above it.

// hostSponsorStep bounds the hosts that one command gives to the sponsor of the domain above them.
const hostSponsorStep = 100

// passSponsorToHosts gives the hosts below the domain to its sponsor, beginning with the host that
// follows after. If there are too many for one command, the next ticks do the rest.
func (r *Context) passSponsorToHosts(d *registry.Domain, after registry.DomainName) {
	hosts := listOfNames(func(after registry.DomainName, most int) []registry.DomainName {
		return r.tx.SubordinateHostsAfter(d.Name, after, most)
	})
	Walk(r, store.TaskHostsFollow, store.Task{Subject: string(d.Name), Cursor: string(after)},
		r.Bound(hostSponsorStep), hosts, func(name registry.DomainName) bool {
			if host, found := r.tx.Host(name); found {
				r.inheritSponsor(d, host)
				if len(host.Addresses) > 0 && r.Has(registry.LevelDerivedPublication) {
					r.markHostDirty(name) // if it was imported before its domain, it had no glue until now
				}
			}
			r.extraWork++
			return true
		})
}

// inheritSponsor gives a host to the sponsor of the domain above it, and returns it as it is then.
func (r *Context) inheritSponsor(d *registry.Domain, host *registry.Host) *registry.Host {
	if host.Sponsor == d.Sponsor {
		return host
	}
	next := *host
	next.Sponsor, next.TransferredAt, next.Orgs = d.Sponsor, d.TransferredAt, r.orgsOf(host.Orgs, d.Sponsor)
	if next.TransferredAt.IsZero() { // the domain was registered above a host that was there
		next.TransferredAt = d.CreatedAt
	}
	if r.isMirroring || (r.party == ByImport && r.Has(registry.LevelImportCorrection) && (&importer{tx: &r.tx.ReadTx}).isUntouched(host.ROID)) {
		next.TransferredAt = host.TransferredAt // the files disagreed, and nothing was transferred
	} else if next.TransferredAt.After(next.UpdatedAt) {
		next.UpdatedAt = next.TransferredAt
	}
	defer r.asSideEffect()()
	r.putHost(host, &next)
	return &next
}

// withInheritedSponsor returns the host with the sponsor of the domain above it. If the host has
// not followed its domain yet, it is written now.
func (r *Context) withInheritedSponsor(host *registry.Host) *registry.Host {
	if host.Superordinate == "" || !r.Has(registry.LevelHostsFollow) {
		return host
	}
	if d, found := r.tx.Domain(host.Superordinate); found && (!IsUngranted(d) || !r.Has(registry.LevelGate)) {
		return r.inheritSponsor(d, host)
	}
	return host
}

// continueHostSponsors carries on with the hosts of one domain.
func (r *Context) continueHostSponsors() {
	task, found := r.tx.FirstTask(store.TaskHostsFollow)
	if !found {
		return
	}
	d, found := r.tx.Domain(registry.DomainName(task.Subject))
	if !found { // its hosts went with it
		r.tx.EndTask(store.TaskHostsFollow, task.Subject)
		return
	}
	defer r.actAs(r.causeOfSponsor(d))()
	r.passSponsorToHosts(d, registry.DomainName(task.Cursor))
}
