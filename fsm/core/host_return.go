package core

import (
	"slices"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// returnStep bounds the delegations that one tick gives a returning host to.
const returnStep = 200

// hostReturn has the following ticks give a host under a sacrificial domain its former name. An operator decides that, and
// nobody gets the host by registering the domain: he would control the delegations of others.
func (r *Context) hostReturn(c *fsmpb.HostReturn) (*fsmpb.Result, error) {
	host, found := r.tx.Host(registry.DomainName(c.GetName()))
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "name", c.GetName(), "there is no such host")
	}
	domain, err := r.requireReturnable(host)
	if err != nil {
		return nil, err
	}
	order := store.Task{Subject: c.GetName()}
	if r.Has(registry.LevelHostReturnByOrder) {
		order.Cursor = returnOrder(domain.ROID, "")
		if _, err := r.examineReturn(order, host, domain); err != nil {
			return nil, err
		}
	}
	r.tx.PutTask(store.TaskHostReturn, order.Subject, order.Cursor)
	return OK(), nil
}

// requireReturnable says whether a host can have its former name again: only below a domain
// of its own sponsor. It returns that domain.
func (r *Context) requireReturnable(host *registry.Host) (*registry.Domain, error) {
	if host.FormerName == "" {
		return nil, Refuse(registry.CodeParameterPolicy, "name", string(host.Name), "the host is not under a sacrificial domain")
	}
	name := formerSuperordinate(host)
	domain, found := r.tx.Domain(name)
	switch {
	case !found:
		return nil, Refuse(registry.CodeObjectDoesNotExist, "name", string(name), "the domain is not registered")
	case domain.Sponsor != host.Sponsor:
		return nil, Refuse(registry.CodeAssociationForbids, "name", string(name), "the domain is sponsored by %s by now, not by %s as the host", domain.Sponsor, host.Sponsor)
	case domain.Phase != registry.PhaseNone:
		return nil, Refuse(registry.CodeStatusProhibits, "name", string(name), "the domain is being deleted")
	case r.tx.HasHost(host.FormerName):
		return nil, Refuse(registry.CodeObjectExists, "name", string(host.FormerName), "there is another host of the former name by now")
	}
	return domain, r.requireGranted("name", name)
}

// formerSuperordinate is the domain that a moved host was below. The sacrificial domain has
// as many labels.
func formerSuperordinate(host *registry.Host) registry.DomainName {
	return host.FormerName.AncestorWithLabels(host.Superordinate.Labels())
}

// carryOnReturn carries on with the first host that returns.
func (r *Context) carryOnReturn() {
	task, found := r.tx.FirstTask(store.TaskHostReturn)
	if !found {
		return
	}
	host, found := r.tx.Host(registry.DomainName(task.Subject))
	if !found { // deleted meanwhile
		r.tx.EndTask(store.TaskHostReturn, task.Subject)
		return
	}
	if task.Cursor != string(host.FormerName) {
		domain, err := r.requireReturnable(host)
		if err == nil && r.Has(registry.LevelHostReturnByOrder) {
			var done bool
			if done, err = r.examineReturn(task, host, domain); err == nil && !done {
				return // the next tick carries on
			}
		}
		if err != nil { // the conditions have changed since
			r.tx.EndTask(store.TaskHostReturn, task.Subject)
			return
		}
		r.beginReturn(host, domain)
		r.tx.PutTask(store.TaskHostReturn, task.Subject, string(host.FormerName))
	}
	users := r.tx.HostUsers(host.Name, r.Bound(returnStep))
	for _, user := range users {
		if domain, found := r.tx.Domain(user); found && r.HasVersion(domain.ROID) {
			return // the next tick carries on
		}
		r.returnUser(host, user)
	}
	if len(users) < r.Bound(returnStep) {
		r.removeHostName(host)
		r.tx.DropMovedHost(formerSuperordinate(host), host.Name)
		r.markHostDirty(host.Name)
		r.tx.EndTask(store.TaskHostReturn, task.Subject)
	}
}

// beginReturn makes the host stand under its former name too.
func (r *Context) beginReturn(host *registry.Host, domain *registry.Domain) {
	next := *host
	next.Name, next.Superordinate = host.FormerName, domain.Name
	if !host.WasLocked {
		next.Statuses = host.Statuses.Without(registry.StatusServerUpdateProhibited)
	}
	next.FormerName, next.WasLocked = "", false
	r.ServerUpdated(&next.Provenance)
	r.addHostName(&next)
	r.markHostDirty(next.Name)
	r.notifyRegistryChange(registry.KindHost, &next.Provenance, string(next.Name), registry.CauseHostReturned, domain.Name)
}

// returnUser puts the former name of a host in the place of the present one.
func (r *Context) returnUser(host *registry.Host, user registry.DomainName) {
	domain, found := r.tx.Domain(user)
	if !found {
		return
	}
	next := *domain
	next.NameServers = slices.Clone(domain.NameServers)
	at := slices.Index(next.NameServers, host.Name)
	if slices.Contains(next.NameServers, host.FormerName) { // its registrar was faster
		next.NameServers = slices.Delete(next.NameServers, at, at+1)
	} else {
		next.NameServers[at] = host.FormerName
	}
	r.changeDelegation(domain, &next, registry.CauseFormerName, host.Name, host.FormerName)
}

// From registry.LevelHostReturnByOrder on a host has its former name again only by the order of an operator. Whoever registers the
// domain above that name, at whichever registrar, would gain power over the delegations of others otherwise.

// examineStep bounds the users of a host that one command looks at before the host returns.
const examineStep = 1000

// returnOrder is the cursor of a return that has not begun: the domain that was meant, and up to
// where the users of the host have been looked at. No name begins with its mark.
func returnOrder(domain registry.ROID, after registry.DomainName) string {
	return "=" + string(domain) + "/" + string(after)
}

// examineReturn looks at further users of a host that is to return, and reports whether all have
// been. The domains whose updates the registry has forbidden keep their name servers, as with other
// renames.
func (r *Context) examineReturn(task store.Task, host *registry.Host, domain *registry.Domain) (done bool, err error) {
	after, matches := strings.CutPrefix(task.Cursor, returnOrder(domain.ROID, ""))
	if !matches {
		return false, Refuse(registry.CodeAssociationForbids, "name", string(domain.Name), "the domain has been registered again since the return was ordered")
	}
	users := r.tx.HostUsersAfter(host.Name, registry.DomainName(after), r.Bound(examineStep))
	for _, user := range users {
		if used, found := r.tx.Domain(user); found && used.Statuses.Has(registry.StatusServerUpdateProhibited) {
			return false, Refuse(registry.CodeAssociationForbids, "name", string(host.Name), "the domain %s uses this host, and the registry has forbidden its updates", user)
		}
	}
	if len(users) < r.Bound(examineStep) {
		return true, nil
	}
	r.tx.PutTask(store.TaskHostReturn, task.Subject, returnOrder(domain.ROID, users[len(users)-1]))
	return false, nil
}
