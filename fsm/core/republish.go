package core

import (
	"cadastre/registry"
	"cadastre/store"
)

// republishStep is how many owner names one tick has computed anew. With five ticks a second
// a million take two minutes, which leaves publications time for what registrars do.
const republishStep = 2000

// maxWaitingZones bounds the zones that one tick passes over because their publications are behind.
const maxWaitingZones = 1000

// republish carries on with a zone whose records all may have changed, such as by another
// TTL. A zone waits while its publisher is behind, so that the queue of dirty names does not grow
// with it; one that is held must not keep others waiting, as it did below registry.LevelRepublishFairly.
func (r *Context) republish() {
	limit := maxWaitingZones
	if !r.Has(registry.LevelRepublishFairly) {
		limit = 1
	}
	for _, task := range r.tx.Tasks(store.TaskRepublish, limit) {
		if !r.tx.IsDirty(registry.DomainName(task.Subject), registry.DomainName(task.Cursor)) {
			r.republishMore(task)
			return
		}
	}
}

// republishMore has further owner names of a zone computed anew. Only what is published can be outdated.
func (r *Context) republishMore(task store.Task) {
	tld := registry.DomainName(task.Subject)
	owners := listOfNames(func(after registry.DomainName, most int) []registry.DomainName {
		return r.tx.PublishedAfter(tld, string(after), most)
	})
	Walk(r, store.TaskRepublish, task, republishStep, owners, func(owner registry.DomainName) bool {
		r.MarkDirty(tld, owner)
		return true
	})
}
