package core

import (
	"strings"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// parkingStep is how many domains one tick looks at after the parking of a TLD has changed. With
// five ticks a second a million take under four minutes.
const parkingStep = 1000

// republishParked schedules all names without name servers for publication if a change of the TLD
// changes their parking records.
func (r *Context) republishParked(old, next *registry.TLD) {
	if policy.ChangesParking(old, next) {
		r.tx.PutTask(store.TaskParking, string(next.Name), "")
	}
}

// markParkedDirty marks a parked name and its www name for publication.
func (r *Context) markParkedDirty(d *registry.Domain) {
	r.MarkDirty(d.TLD, d.Name)
	r.MarkDirty(d.TLD, registry.ParkedWWW(d.Name))
}

// mayHaveParked reports whether the zone parks names, or may still hold some that it parked.
func (r *Context) mayHaveParked(name registry.DomainName) bool {
	if tld, found := r.tx.TLD(name); found && tld.Policy.Parking.IsOn() {
		return true
	}
	_, isChanging := r.tx.Task(store.TaskParking, string(name))
	return isChanging
}

// continueParking marks the next batch of names in one zone whose parking has changed. Like
// republish, it skips zones whose publisher is behind. The cursor holds the last name that was
// examined and the last name that was marked.
func (r *Context) continueParking() {
	for _, task := range r.tx.Tasks(store.TaskParking, maxWaitingZones) {
		tld := registry.DomainName(task.Subject)
		last, marked, _ := strings.Cut(task.Cursor, " ")
		if marked != "" && r.tx.IsDirty(tld, registry.DomainName(marked)) {
			continue
		}
		var parkable []*registry.Domain
		seen := 0
		r.tx.EachDomainAfter(last, func(d *registry.Domain) bool {
			if d.TLD == tld && d.IsParkable() {
				parkable = append(parkable, d)
			}
			seen++
			last = string(d.Name)
			return seen < r.Bound(parkingStep)
		})
		for _, d := range parkable {
			r.markParkedDirty(d)
			marked = string(d.Name)
		}
		if seen < r.Bound(parkingStep) {
			r.tx.EndTask(store.TaskParking, task.Subject)
		} else {
			r.tx.PutTask(store.TaskParking, task.Subject, last+" "+marked)
		}
		return
	}
}
