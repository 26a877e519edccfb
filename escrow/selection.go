package escrow

import (
	"maps"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/store"
)

// maxSelected limits the number of objects in a selection, which is held in memory. It is about the
// number of changes that ten million names see in a few days. If more objects have changed, all
// objects are read.
const maxSelected = 1_000_000

// selection holds the domains, hosts and contacts whose deposited form may differ between some
// midnights. Every other object is the same at each of these midnights as it is now.
type selection struct {
	// keys begin with domainKey, hostKey or contactKey.
	keys map[string]bool
	// sorted has the keys in order. usedByOthers has the keys of the selected hosts and contacts
	// that are used by a deposited domain which is not selected.
	sorted, usedByOthers []string
}

// narrow limits the two contents of a differential deposit to the objects that may differ, and
// starts their totals at the totals of all other objects. It derives these by subtracting the
// selected objects from the cached totals. If that is not possible, it reports false and leaves
// both contents complete.
func narrow(known *cachedTotals, before, now *content) bool {
	if known == nil || known.rules != before.rules() || known.rules != now.rules() || now.tx.HasRelinkedVariantsSince(before.watermark) {
		return false
	}
	then, err := newContent(now.ctx, now.tx, now.request, known.watermark)
	if err != nil {
		return false
	}
	defer then.close()
	contents := []*content{then, before, now}
	slices.SortFunc(contents, func(a, b *content) int { return a.watermark.Compare(b.watermark) })
	s, isBounded := selectObjects(known.timetable, slices.CompactFunc(contents, func(a, b *content) bool { return a.watermark.Equal(b.watermark) }))
	if !isBounded {
		return false
	}
	then.limit(s, newTotals())
	for k := range kindRegistrar {
		for range then.objects(k) { // only their totals are needed
		}
	}
	// The totals of then must be what they were when the cached totals were made. Two things can
	// change the past: the state forgets a freeze that delayed work that was due, and an erasure
	// removes a contact's right to skip manual review together with its evidence.
	hasChanged := then.past.LastLateEntry() > known.applied || (then.past.HasReadErased() && known.totals.notHeld[rightsToSkipReview] > 0)
	rest, isPart := known.totals.without(&then.totals)
	if then.err != nil || hasChanged || !isPart {
		return false
	}
	before.limit(s, rest.clone())
	now.limit(s, rest)
	now.timetable = known.timetable.without(s.keys, now.watermark)
	return true
}

// selectObjects selects the objects that may differ between the given contents, which are of
// midnights and sorted with the earliest first. It reports false if there are too many such
// objects, or if the state cannot tell which objects changed.
func selectObjects(times *timetable, contents []*content) (*selection, bool) {
	s := &selection{keys: map[string]bool{}}
	first := contents[0]
	last := contents[len(contents)-1]
	add := func(key string) bool {
		s.keys[key] = true
		return len(s.keys) <= maxSelected && last.canContinue()
	}
	isKnown := first.past.EachChanged(func(kind registry.ObjectKind, key string) bool {
		switch {
		case kind == registry.KindHost:
			return add(hostKey + key)
		case kind == registry.KindContact:
			return add(contactKey + key)
		case registry.DomainName(key).Parent() == last.tld.Name:
			return add(domainKey + key)
		default:
			return last.canContinue()
		}
	})
	if !isKnown {
		return nil, false
	}
	for key := range times.between(first.watermark, last.watermark) {
		if !add(key) {
			return nil, false
		}
	}
	for _, key := range slices.Collect(maps.Keys(s.keys)) {
		if name, isDomain := strings.CutPrefix(key, domainKey); isDomain && !eachChangedUse(registry.DomainName(name), contents, add) {
			return nil, false
		}
	}
	s.sorted = slices.Sorted(maps.Keys(s.keys))
	for _, key := range s.sorted {
		if s.isUsedByOthers(last, key) {
			s.usedByOthers = append(s.usedByOthers, key)
		}
	}
	return s, last.err == nil
}

// eachChangedUse calls fn for the hosts and contacts that a domain uses in some of the contents and
// not in all, and for the servers of its redirects. It reports false if fn or the context stopped it.
func eachChangedUse(name registry.DomainName, contents []*content, fn func(key string) bool) bool {
	usedIn := map[string]int{}
	for _, c := range contents {
		d, found := c.past.Domain(name)
		if !found || !c.takesPart(d.Sponsor) {
			continue
		}
		for _, key := range slices.Compact(slices.Sorted(keysUsedBy(c.shown(d)))) {
			if d.Redirect == nil || !strings.HasPrefix(key, hostKey) {
				usedIn[key]++
			} else if !fn(key) { // always selected, since a host of the same name replaces a stand-in
				return false
			}
		}
	}
	for key, count := range usedIn {
		if count < len(contents) && !fn(key) {
			return false
		}
	}
	return contents[len(contents)-1].canContinue()
}

// isUsedByOthers reports whether the host or contact is used by a deposited domain that is not
// selected. Such a domain has no redirect, so the store's indexes tell which objects its deposit
// refers to.
func (s *selection) isUsedByOthers(c *content, key string) (isUsed bool) {
	look := func(name registry.DomainName) bool {
		if name.Parent() == c.tld.Name && !s.keys[domainKey+string(name)] {
			d, found := c.tx.Domain(name)
			isUsed = found && c.takesPart(d.Sponsor)
		}
		return !isUsed && c.canContinue()
	}
	if name, isHost := strings.CutPrefix(key, hostKey); isHost {
		c.tx.EachHostUser(registry.DomainName(name), look)
	} else if id, isContact := strings.CutPrefix(key, contactKey); isContact {
		c.tx.EachContactUser(registry.ContactID(id), "", look)
	}
	return isUsed
}

// limit makes the content read only the selected objects. Its totals start at others, the totals of
// all other objects.
func (c *content) limit(s *selection, others totals) {
	c.register = selected{c.past, s.sorted}
	c.totals = others
	for _, key := range s.usedByOthers {
		if c.err == nil {
			c.err = c.used.add(key)
		}
	}
}

// selected is a past register whose Each methods visit only the objects with the given keys. The
// keys are sorted.
type selected struct {
	*store.Past
	keys []string
}

// EachDomain calls fn for the selected domains, by name, until it returns false.
func (s selected) EachDomain(fn func(*registry.Domain) bool) {
	eachSelected(s.keys, domainKey, s.Domain, fn)
}

// EachHost is EachDomain for hosts.
func (s selected) EachHost(fn func(*registry.Host) bool) { eachSelected(s.keys, hostKey, s.Host, fn) }

// EachContact is EachDomain for contacts.
func (s selected) EachContact(fn func(*registry.Contact) bool) {
	eachSelected(s.keys, contactKey, s.Contact, fn)
}

func eachSelected[Name ~string, T any](keys []string, prefix string, get func(Name) (*T, bool), fn func(*T) bool) {
	for _, key := range keys {
		if name, isOfKind := strings.CutPrefix(key, prefix); isOfKind {
			if object, found := get(Name(name)); found && !fn(object) {
				return
			}
		}
	}
}
