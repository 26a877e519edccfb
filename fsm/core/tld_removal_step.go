package core

import (
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

const (
	// removalStep bounds the objects that one tick deletes, like tickDueLimit.
	removalStep = 200
	// removalScan limits the names, of all TLDs, that one tick reads to find the objects to delete.
	removalScan = 5000
)

// These are the stages of a removal. The cursor of its task is the stage followed by the last name
// that was handled. The values are stored.
const (
	removingDomains = "domains "
	removingHosts   = "hosts "
	removingRest    = "rest "
)

// continueRemoval takes one step, and reports whether the next one can follow at once.
func (r *Context) continueRemoval() (more bool) {
	task, found := r.tx.FirstTask(store.TaskRemoveTLD)
	if !found {
		return false
	}
	tld, found := r.tx.TLD(registry.DomainName(task.Subject))
	// wait, because a returning host has two names
	if _, isReturning := r.tx.FirstTask(store.TaskHostReturn); isReturning || !found {
		return false
	}
	var cursor string
	if after, is := strings.CutPrefix(task.Cursor, removingDomains); is {
		cursor = removingHosts
		if last, isDone := r.removeSome(tld, after, r.tx.EachDomainFrom, r.removeDomain); !isDone {
			cursor = removingDomains + last
		}
	} else if after, is := strings.CutPrefix(task.Cursor, removingHosts); is {
		cursor = removingRest
		if last, isDone := r.removeSome(tld, after, r.tx.EachHostFrom, r.removeHost); !isDone {
			cursor = removingHosts + last
		}
	} else {
		r.finishRemoval(tld)
		return true
	}
	r.tx.PutTask(store.TaskRemoveTLD, task.Subject, cursor)
	return true
}

// removeSome calls remove for the next names that lie in the TLD, and returns the last name that it is
// done with. remove reports false if its object has to wait for the next tick.
func (r *Context) removeSome(
	tld *registry.TLD, after string, each func(prefix, after string, fn func(registry.DomainName) bool), remove func(registry.DomainName) bool,
) (last string, isDone bool) {
	var names []registry.DomainName
	read := 0
	isDone = true
	each("", after, func(name registry.DomainName) bool {
		if above, inside := r.tx.TLDOf(name); inside && above.Name == tld.Name {
			names = append(names, name)
		}
		read = read + 1
		last = string(name)
		isDone = read < r.Bound(removalScan) && len(names) < r.Bound(removalStep)
		return isDone
	})
	for _, name := range names {
		if !remove(name) {
			return after, false
		}
		after = string(name)
	}
	return last, isDone
}

// removeDomain gives back what was set aside for the domain and deletes it. Unlike endName it refunds
// nothing and touches no other delegation, because the name may live on at another registry.
func (r *Context) removeDomain(name registry.DomainName) bool {
	d, found := r.tx.Domain(name)
	if !found {
		return true
	}
	if r.HasVersion(d.ROID) {
		return false
	}
	if d.Transfer.IsPending() {
		d = r.failTransfer(d, registry.TransferServerCancelled, r.now, leaveNoWeek)
	}
	if d.Pending != nil {
		d = r.closeRequest(d, registry.ProposalVoid, registry.CodeObjectDoesNotExist)
	}
	if r.tx.IsPurgeOrdered(d) {
		r.tx.ForgetPurgeOrder(d)
	}
	r.putDomainOn(OnTLDRemoval, d, nil)
	return true
}

// removeHost deletes a host, or makes it an external one if names of other TLDs use it.
func (r *Context) removeHost(name registry.DomainName) bool {
	host, found := r.tx.Host(name)
	if !found || host.Superordinate == "" {
		return true
	}
	if r.HasVersion(host.ROID) {
		return false
	}
	r.tx.EndTask(store.TaskHostsWait, string(host.Superordinate))
	next := *host
	if host.FormerName != "" {
		r.tx.DropMovedHost(formerSuperordinate(host), host.Name)
		if !host.WasLocked {
			next.Statuses = host.Statuses.Without(registry.StatusServerUpdateProhibited)
		}
	}
	if len(r.tx.HostUsers(name, 1)) == 0 {
		r.putHost(host, nil)
		return true
	}
	next.Superordinate = ""
	next.Addresses = nil
	next.TTLs = nil
	next.FormerName = ""
	next.WasLocked = false
	r.ServerUpdated(&next.Provenance)
	r.putHost(host, &next)
	return true
}

// finishRemoval deletes a batch of the TLD's records of released names. When none are left, it
// deletes the TLD and ends its freeze.
func (r *Context) finishRemoval(tld *registry.TLD) {
	var released []*registry.ReleasedName
	r.tx.EachReleasedName(tld.Name, "", func(n *registry.ReleasedName) bool {
		released = append(released, n)
		return len(released) < r.Bound(removalStep)
	})
	for _, n := range released {
		r.tx.DeleteReleasedName(n)
	}
	if len(released) > 0 {
		return
	}
	r.tx.EndTask(store.TaskRemoveTLD, string(tld.Name))
	r.dropTLD(tld)
	r.tx.PutFrozen(slices.DeleteFunc(slices.Clone(r.tx.Frozen()), func(name registry.DomainName) bool { return name == tld.Name }))
	r.endFreeze(func(f store.Freeze) bool { return f.TLD == tld.Name && !f.IsAutomatic })
	if _, isNested := r.tx.TLDOf(tld.Name); isNested { // the hosts that stay lie in the TLD above now
		r.tx.PutTask(store.TaskHostsAdopt, "", "")
	}
}
