package fsm

import (
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

// From registry.LevelHostReturnByOrder on a host has its former name again only by the order of an operator. Whoever registers the
// domain above that name, at whichever registrar, would gain power over the delegations of others otherwise.

// examineStep bounds the users of a host that one command looks at before the host returns.
const examineStep = 1000

// returnOrder is the cursor of a return that has not begun: the domain that was meant, and up to where the users of
// the host have been looked at. No name begins with its mark.
func returnOrder(domain registry.ROID, after registry.DomainName) string {
	return "=" + string(domain) + "/" + string(after)
}

// examineReturn looks at further users of a host that is to return, and says whether all have been. The domains
// whose updates the registry has forbidden keep their name servers, as with other renames.
func (r *applier) examineReturn(task store.Task, host *registry.Host, domain *registry.Domain) (done bool, err error) {
	after, isMeant := strings.CutPrefix(task.Cursor, returnOrder(domain.ROID, ""))
	if !isMeant {
		return false, refuse(registry.CodeAssociationForbids, "name", string(domain.Name), "the domain was registered anew since the return was ordered")
	}
	users := r.tx.HostUsersAfter(host.Name, registry.DomainName(after), examineStep)
	for _, user := range users {
		if used, found := r.tx.Domain(user); found && used.Statuses.Has(registry.StatusServerUpdateProhibited) {
			return false, refuse(registry.CodeAssociationForbids, "name", string(host.Name), "the domain %s uses this host, and the registry has forbidden its updates", user)
		}
	}
	if len(users) < examineStep {
		return true, nil
	}
	r.tx.PutTask(store.TaskHostReturn, task.Subject, returnOrder(domain.ROID, users[len(users)-1]))
	return false, nil
}
