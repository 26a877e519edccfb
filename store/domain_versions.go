package store

import (
	"iter"
	"slices"
	"time"

	"cadastre/registry"
)

// Life yields the versions of a domain, the oldest first, each with the time from which it held. A
// nil domain stands for the purge. A change that fell due holds from its due time, even if it was
// made a little later.
type Life = iter.Seq2[time.Time, *registry.Domain]

// EachDomainVersions calls fn with the Life of every domain of the TLD that existed at the instant
// of p or at any time since, until fn returns false. A Life leaves out versions that have no
// bearing on the time from that instant on. An empty tld stands for all TLDs.
func (p *Past) EachDomainVersions(tld registry.DomainName, fn func(Life) bool) {
	more := true
	p.tx.EachDomain(func(d *registry.Domain) bool {
		if tld != "" && d.TLD != tld {
			return true
		}
		if p.isOnlyVersion(d) {
			more = fn(func(yield func(time.Time, *registry.Domain) bool) { yield(time.Time{}, d) })
		} else {
			more = fn(p.domainVersions(d.ROID))
		}
		return more
	})
	for name, roid := range p.deletedDomains {
		if !more {
			return
		}
		if tld == "" || name.Parent() == tld {
			more = fn(p.domainVersions(roid))
		}
	}
}

func (p *Past) domainVersions(roid registry.ROID) Life {
	return func(yield func(time.Time, *registry.Domain) bool) {
		var since time.Time
		var d *registry.Domain
		p.tx.versionsFrom(roid, p.lastSettled(roid), func(v *Version) bool {
			at := v.At
			if d != nil && p.isLate(d, at) {
				at = d.FirstDueAt()
			}
			if at.After(since) { // an imported name may have been due before it came
				since = at
			}
			if v.Deleted {
				return yield(since, nil)
			}
			d = v.Domain()
			return yield(since, d)
		})
	}
}

// isOnlyVersion reports whether the life of a domain needs no version but the present one.
func (p *Past) isOnlyVersion(d *registry.Domain) bool {
	if p.isSettled(d) && p.isUnchanged(d.ROID) {
		return true
	}
	v, isPresent := p.version(d.ROID)
	return v == nil && isPresent // it never changed, and first versions are slow to find
}

// isSettled reports whether a domain is not being deleted, and its grace periods all end before the
// instant.
func (p *Past) isSettled(d *registry.Domain) bool {
	return d.Phase == registry.PhaseNone && !slices.ContainsFunc(d.Graces, func(g registry.Grace) bool { return !g.EndsAt.Before(p.before) })
}

// lastSettled returns the place of a domain's latest settled version from before the instant. It is
// zero if no version but the first can be such a version.
func (p *Past) lastSettled(roid registry.ROID) (at registry.LogPlace) {
	p.tx.HistoryBack(roid, func(v *Version) bool {
		if v.Deleted || !v.At.Before(p.before) || !p.isSettled(v.Domain()) {
			return true
		}
		at = v.Place()
		return false
	})
	return at
}
