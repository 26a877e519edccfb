package store

import (
	"iter"
	"time"

	"cadastre/registry"
)

// Life yields the versions of a domain, the oldest first, each with the time from which on it held;
// nil is its purge. What fell due holds from then on, even if it was done later.
type Life = iter.Seq2[time.Time, *registry.Domain]

// EachDomainVersions calls fn, until it returns false, for every domain of the TLD that was there
// at the instant or at any time since.
func (p *Past) EachDomainVersions(tld registry.DomainName, fn func(Life) bool) {
	more := true
	p.tx.EachDomain(func(d *registry.Domain) bool {
		if d.TLD != tld {
			return true
		}
		if v, isPresent := p.version(d.ROID); v == nil && isPresent { // it never changed, and first versions are slow to find
			more = fn(func(yield func(time.Time, *registry.Domain) bool) { yield(time.Time{}, d) })
		} else {
			more = fn(p.tx.domainVersions(d.ROID))
		}
		return more
	})
	for name, roid := range p.deletedDomains {
		if !more {
			return
		}
		if name.Parent() == tld {
			more = fn(p.tx.domainVersions(roid))
		}
	}
}

func (tx *ReadTx) domainVersions(roid registry.ROID) Life {
	return func(yield func(time.Time, *registry.Domain) bool) {
		var since, due time.Time
		tx.History(roid, func(v *Version) bool {
			at := v.At
			if !due.IsZero() && due.Before(at) {
				at = due
			}
			if at.After(since) { // an imported name may have been due before it came
				since = at
			}
			if v.Deleted {
				return yield(since, nil)
			}
			d := v.Domain()
			due = d.FirstDueAt()
			return yield(since, d)
		})
	}
}
