package store

import (
	"bytes"
	"iter"
	"slices"
	"time"

	"cadastre/registry"
)

// Past reads the objects of the register as they were just before an instant, in the order and with
// the content that a view at that instant would have had. Work that was due before the instant and
// was done a little later counts as done, unless it had to wait for the end of a freeze or the
// like.
type Past struct {
	tx     *ReadTx
	before time.Time
	// sure is the index of an entry up to which everything happened before the instant.
	sure uint64
	// changed is a bitmap, indexed by a hash of the ROID, that marks each object that was made or
	// changed since the instant. It is nil until it is needed, and is valid only if knowsChanged is
	// true.
	changed      []uint64
	knowsChanged bool
	// removed are the TLDs that existed at the instant and have been removed since.
	removed []*registry.TLD
	// These fields describe what was read so far. See LastLateEntry and HasReadErased.
	lastLateEntry uint64
	hasReadErased bool
}

// Before returns a reader of the objects as they were just before the instant at.
func (tx *ReadTx) Before(at time.Time) *Past {
	p := &Past{tx: tx, before: at}
	applied, _ := tx.Applied()
	for from, to := uint64(1), applied+1; from <= to; {
		middle := from + (to-from)/2
		if p.createdBefore(middle) {
			p.sure = middle
			from = middle + 1
		} else {
			to = middle - 1
		}
	}
	tx.scan(taskKey(taskRemovedTLD, ""), nil, func(roid, _ []byte) bool {
		if v, _ := p.version(registry.ROID(roid)); v != nil {
			p.removed = append(p.removed, v.TLD())
		}
		return true
	})
	return p
}

// createdBefore reports whether an entry at or after the index made objects, and that the first
// such entry did so before the instant.
func (p *Past) createdBefore(index uint64) bool {
	isBefore := false
	p.tx.scan(tableVersions.key(), tableVersions.key().uint(index), func(_, value []byte) bool {
		isBefore = true
		eachFirstVersion(value, func(_ registry.ROID, v *Version) bool {
			isBefore = isBefore && v.At.Before(p.before)
			return true
		})
		return false
	})
	return isBefore
}

// version returns the version of the object that was in force at the instant, or nil if there was
// none. isPresent reports that this version is still in force. Its content is then that of the
// object's present row, and v may be nil.
func (p *Past) version(roid registry.ROID) (v *Version, isPresent bool) {
	var next *Version // the version after v
	isLast := true    // nothing came after next
	p.tx.HistoryBack(roid, func(older *Version) bool {
		if older.At.Before(p.before) {
			v = older
			return false
		}
		isLast = next == nil
		next = older
		return true
	})
	if v == nil {
		index, _, isPlace := placeOf(roid)
		if isPlace && index <= p.sure && next == nil {
			return nil, true
		}
		if v = p.tx.firstVersion(roid); v == nil || !v.At.Before(p.before) {
			return nil, false
		}
	}
	if next != nil && v.Kind == registry.KindDomain && !v.Deleted {
		if d := v.Domain(); p.isLate(d, next.At) && d.FirstDueAt().Before(p.before) {
			p.lastLateEntry = max(p.lastLateEntry, next.Index)
			return next.unlessDeleted(), isLast && !next.Deleted
		}
	}
	return v.unlessDeleted(), next == nil && !v.Deleted
}

// isLate reports whether the version that follows d, which was written at nextAt, counts as written
// when d fell due. It does not if the TLD's time stood still in between: deposits and reports do
// not wait for a parked name, so they have shown the name as it was.
func (p *Past) isLate(d *registry.Domain, nextAt time.Time) bool {
	due := d.FirstDueAt()
	if due.IsZero() || !due.Before(nextAt) {
		return false
	}
	if tld, found := p.tx.TLD(d.TLD); found && (tld.IsFollowing() || !due.After(tld.FollowedUntil)) {
		return false
	}
	return !slices.ContainsFunc(p.tx.Freezes(), func(f Freeze) bool {
		return (f.TLD == "" || f.TLD == d.TLD) && f.From.Before(nextAt) && (f.Until.IsZero() || f.Until.After(due))
	})
}

func (v *Version) unlessDeleted() *Version {
	if v.Deleted {
		return nil
	}
	return v
}

// EachDomain calls fn for the domains, by name, until it returns false.
func (p *Past) EachDomain(fn func(*registry.Domain) bool) {
	next, stop := iter.Pull2(p.deletedDomains)
	defer stop()
	name, roid, more := next()
	keepGoing := true
	var emitted registry.ROID // a following TLD can lose a domain and get it back, even several times
	// until calls fn for the deleted domains that existed at the instant, up to the name last, or
	// for all that remain if last is empty.
	until := func(last registry.DomainName) {
		for ; keepGoing && more && (last == "" || name <= last); name, roid, more = next() {
			if v, _ := p.version(roid); v != nil && roid != emitted {
				keepGoing = fn(v.Domain())
				emitted = roid
			}
		}
	}
	p.tx.EachDomain(func(d *registry.Domain) bool {
		until(d.Name)
		if !keepGoing || d.ROID == emitted {
			return keepGoing
		}
		if p.isUnchanged(d.ROID) {
			keepGoing = fn(d)
			return keepGoing
		}
		v, isPresent := p.version(d.ROID)
		switch {
		case isPresent:
			keepGoing = fn(d)
		case v != nil:
			keepGoing = fn(v.Domain())
		}
		return keepGoing
	})
	until("")
}

// deletedDomains yields, by name, the domains that may have been deleted since the instant.
func (p *Past) deletedDomains(yield func(registry.DomainName, registry.ROID) bool) {
	if ended, isKnown := p.endedNames(registry.KindDomain); isKnown {
		for _, h := range ended {
			if !yield(registry.DomainName(h.name), h.roid) {
				return
			}
		}
		return
	}
	p.eachNamed(registry.KindDomain, func(name string, index uint64, roid registry.ROID) bool {
		return index <= p.sure || yield(registry.DomainName(name), roid)
	})
}

// eachNamed calls fn for each time that an object of the kind got a name, and for each time that a
// domain lost its name, ordered by name and then by time.
func (p *Past) eachNamed(kind registry.ObjectKind, fn func(name string, index uint64, roid registry.ROID) bool) {
	p.tx.scan(tableNameROID.key().bytes([]byte{byte(kind)}), nil, func(rest, value []byte) bool {
		end := bytes.IndexByte(rest, separator)
		if end < 0 || len(rest) != end+1+12 {
			corrupt("name", errRow)
		}
		return fn(string(rest[:end]), decodeUint("name", rest[end+1:end+9]), registry.ROID(value))
	})
}

// Domain returns the domain that had the name.
func (p *Past) Domain(name registry.DomainName) (*registry.Domain, bool) {
	for _, roid := range p.tx.ROIDsOf(registry.KindDomain, string(name)) {
		v, isPresent := p.version(roid)
		if isPresent {
			return p.tx.Domain(name)
		}
		if v != nil {
			return v.Domain(), true
		}
	}
	return nil, false
}

// EachHost calls fn for the host objects, by name, until it returns false.
func (p *Past) EachHost(fn func(*registry.Host) bool) {
	p.eachHolder(registry.KindHost, func(name string, roid registry.ROID) bool {
		h, found := p.hostNamed(name, roid)
		return !found || fn(h)
	})
}

// EachContact calls fn for the contacts, by the keys of their ids, until it returns false.
func (p *Past) EachContact(fn func(*registry.Contact) bool) {
	next, stop := iter.Pull(func(yield func(*registry.Contact) bool) { p.tx.EachContactFrom("", "", yield) })
	defer stop()
	present, more := next()
	p.eachHolder(registry.KindContact, func(id string, roid registry.ROID) bool {
		for more && present.ID.Key() < id {
			present, more = next()
		}
		isThere := more && present.ROID == roid
		if isThere && p.isUnchanged(roid) {
			return fn(present)
		}
		v, isPresent := p.version(roid)
		if v != nil {
			return fn(v.Contact())
		}
		return !isPresent || !isThere || fn(present)
	})
}

// eachHolder calls fn once for each host or contact that may have had a name at the instant,
// ordered by name.
func (p *Past) eachHolder(kind registry.ObjectKind, fn func(name string, roid registry.ROID) bool) {
	last := ""
	seen := []registry.ROID(nil)
	p.eachPossibleHolder(kind, func(name string, roid registry.ROID) bool {
		if name != last {
			last, seen = name, seen[:0]
		}
		if slices.Contains(seen, roid) {
			return true
		}
		seen = append(seen, roid)
		return fn(name, roid)
	})
}

// TLD returns the TLD that had the name.
func (p *Past) TLD(name registry.DomainName) (*registry.TLD, bool) {
	if at := slices.IndexFunc(p.removed, func(tld *registry.TLD) bool { return tld.Name == name }); at >= 0 {
		return p.removed[at], true
	}
	return p.remainingTLD(name)
}

func (p *Past) remainingTLD(name registry.DomainName) (*registry.TLD, bool) {
	present, found := p.tx.TLD(name)
	if !found {
		return nil, false
	}
	v, isPresent := p.version(present.ROID)
	if isPresent {
		return present, true
	}
	if v == nil {
		return nil, false
	}
	return v.TLD(), true
}

// TLDs returns the TLDs that existed at the instant: first those that still exist, by name, and
// then those that were removed since.
func (p *Past) TLDs() (all []*registry.TLD) {
	for _, present := range p.tx.TLDs() {
		if tld, found := p.remainingTLD(present.Name); found {
			all = append(all, tld)
		}
	}
	return append(all, p.removed...)
}

// Registrars returns the registrars, by id.
func (p *Past) Registrars() (all []*registry.Registrar) {
	for _, present := range p.tx.Registrars() {
		if v, isPresent := p.version(present.ROID); isPresent {
			all = append(all, present)
		} else if v != nil {
			all = append(all, v.Registrar())
		}
	}
	return all
}
