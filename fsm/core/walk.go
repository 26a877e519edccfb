package core

import (
	"cadastre/registry"
	"cadastre/store"
)

// List is the source of items for Walk. It calls fn, in order, for the items after the cursor
// after, until fn returns false. place is the cursor of an item. A List need not supply more than
// most items.
type List[T any] func(after string, most int, fn func(place string, item T) bool)

// Walk does one step of a task that goes through a list: it visits the next items after the task's
// cursor, up to most. If visit reports false, the next step begins with that item. The task ends
// with the list.
func Walk[T any](r *Context, kind store.TaskKind, task store.Task, most int, list List[T], visit func(T) (isDone bool)) {
	var places []string
	var items []T
	list(task.Cursor, most, func(place string, item T) bool { // visit may change the list
		places = append(places, place)
		items = append(items, item)
		return len(items) < most
	})
	done := 0
	for ; done < len(items) && visit(items[done]); done++ {
		task.Cursor = places[done]
	}
	if done == len(items) && done < most {
		r.tx.EndTask(kind, task.Subject)
		return
	}
	r.tx.PutTask(kind, task.Subject, task.Cursor)
}

// continueWalk calls Walk for a kind of task that exists at most once. It does nothing if there is
// no such task.
func continueWalk[T any](r *Context, kind store.TaskKind, most int, list List[T], visit func(T) (isDone bool)) {
	if cursor, found := r.tx.Task(kind, ""); found {
		Walk(r, kind, store.Task{Cursor: cursor}, most, list, visit)
	}
}

func (r *Context) allDomains(after string, _ int, fn func(string, *registry.Domain) bool) {
	r.tx.EachDomainAfter(after, func(d *registry.Domain) bool { return fn(string(d.Name), d) })
}

func (r *Context) allHosts(after string, most int, fn func(string, *registry.Host) bool) {
	for _, host := range r.tx.HostsAfter(registry.DomainName(after), most) {
		fn(string(host.Name), host)
	}
}

// listOfNames is a List for a table that returns its names in pages.
func listOfNames(page func(after registry.DomainName, most int) []registry.DomainName) List[registry.DomainName] {
	return func(after string, most int, fn func(string, registry.DomainName) bool) {
		for _, name := range page(registry.DomainName(after), most) {
			fn(string(name), name)
		}
	}
}
