package store

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// Life yields the versions of a domain, the oldest first, each with the time from which it held. A
// nil domain stands for the purge. A change that fell due holds from its due time, even if it was
// made a little later.
type Life = iter.Seq2[time.Time, *registry.Domain]

// maxSortedLives bounds the domains that wait for their histories to be read, to some ten megabytes.
const maxSortedLives = 1 << 17

// EachDomainVersions calls fn with the Life of every domain of the TLD that existed at the instant
// of p or at any time since, in no order, until fn returns false. A Life leaves out versions that
// have no bearing on the time from that instant on. An empty tld stands for all TLDs.
func (p *Past) EachDomainVersions(tld registry.DomainName, fn func(Life) bool) {
	type unread struct {
		roid registry.ROID
		name registry.DomainName
	}
	// Histories are read in the order in which they are stored. In that of the names, each would
	// cost a block of the archive.
	var waiting []unread
	readWaiting := func() bool {
		slices.SortFunc(waiting, func(a, b unread) int { return cmp.Compare(a.roid, b.roid) })
		isStopped := slices.ContainsFunc(waiting, func(d unread) bool { return !fn(p.lifeOf(d.roid, d.name)) })
		waiting = waiting[:0]
		return !isStopped
	}
	wait := func(roid registry.ROID, name registry.DomainName) bool {
		// The texts of a domain are parts of its row, which is not to be kept.
		waiting = append(waiting, unread{registry.ROID(strings.Clone(string(roid))), registry.DomainName(strings.Clone(string(name)))})
		return len(waiting) < maxSortedLives || readWaiting()
	}
	more := true
	p.tx.EachDomain(func(d *registry.Domain) bool {
		switch {
		case tld != "" && d.TLD != tld:
		case p.isSettled(d) && p.isUnchanged(d.ROID):
			more = fn(onlyVersion(d))
		default:
			more = wait(d.ROID, d.Name)
		}
		return more
	})
	for name, roid := range p.deletedDomains {
		if !more {
			return
		}
		if tld == "" || name.Parent() == tld {
			more = wait(roid, name)
		}
	}
	if more {
		readWaiting()
	}
}

func onlyVersion(d *registry.Domain) Life {
	return func(yield func(time.Time, *registry.Domain) bool) { yield(time.Time{}, d) }
}

func (p *Past) lifeOf(roid registry.ROID, name registry.DomainName) Life {
	from, hasChanged := p.lastSettled(roid)
	if index, _, isPlace := placeOf(roid); !hasChanged && isPlace && index <= p.sure { // first versions are slow to find
		if d, found := p.tx.Domain(name); found && d.ROID == roid {
			return onlyVersion(d)
		}
	}
	return func(yield func(time.Time, *registry.Domain) bool) {
		var since time.Time
		var d *registry.Domain
		p.tx.versionsFrom(roid, from, func(v *Version) bool {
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

// isSettled reports whether a domain is not being deleted, and its grace periods all end before the
// instant.
func (p *Past) isSettled(d *registry.Domain) bool {
	return d.Phase == registry.PhaseNone && !slices.ContainsFunc(d.Graces, func(g registry.Grace) bool { return !g.EndsAt.Before(p.before) })
}

// lastSettled returns the place of a domain's latest settled version from before the instant. It is
// zero if no version but the first can be such a version. hasChanged is false if the domain has no
// version but one that is kept with its entry.
func (p *Past) lastSettled(roid registry.ROID) (at registry.LogPlace, hasChanged bool) {
	p.tx.HistoryBack(roid, func(v *Version) bool {
		hasChanged = true
		if v.Deleted || !v.At.Before(p.before) || !p.isSettled(v.Domain()) {
			return true
		}
		at = v.Place()
		return false
	})
	return at, hasChanged
}
