package fsm

import (
	"cadastre/registry"
	"cadastre/store"
)

// hostsStep is how many hosts one tick has published anew. With five ticks a second a million take seven minutes.
const hostsStep = 500

// carryOnHosts has the addresses of further hosts published anew.
func (r *applier) carryOnHosts() {
	cursor, found := r.tx.Task(store.TaskHostsPublish, "")
	if !found {
		return
	}
	hosts := r.tx.HostsAfter(registry.DomainName(cursor), hostsStep)
	for _, host := range hosts {
		if len(host.Addresses) > 0 {
			r.markHostDirty(host.Name)
		}
	}
	if len(hosts) < hostsStep {
		r.tx.EndTask(store.TaskHostsPublish, "")
		return
	}
	r.tx.PutTask(store.TaskHostsPublish, "", string(hosts[len(hosts)-1].Name))
}
