package publisher

import (
	"cmp"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
	"cadastre/zone/dnssec"
)

// sweeps are those under way, by TLD.
type sweeps struct {
	of     map[registry.DomainName]*sweep
	bounds sweepBounds
	// budget paces them and renewals while Run runs.
	budget *budget
	// repaired are the zones that are known to hold no record that other name servers cannot read.
	repaired map[registry.DomainName]bool
	// backlogs are those that are published in the order of the chain.
	backlogs map[registry.DomainName]backlog
	tables   dnssec.Tables
	// future has the searches for signatures that begin after machineClock, which is nil where registry time is the only one.
	future       map[registry.DomainName]futureSearch
	machineClock func() time.Time
}

// sweepBounds bound the steps of a sweep.
type sweepBounds struct {
	// owners are the names that one publication signs: each brings some 700 octets.
	owners int
	// rows are what is looked at in one go to find them.
	rows int
	// links are the records of an NSEC3 chain that are looked at in one go, each of which takes some 10 µs.
	links int
	// waiting are the names that are gathered, some 100 octets each.
	waiting int
	// ordered are the names of a backlog that are gathered.
	ordered int
}

func newSweeps() *sweeps {
	return &sweeps{
		of: make(map[registry.DomainName]*sweep), repaired: make(map[registry.DomainName]bool), backlogs: make(map[registry.DomainName]backlog),
		future: make(map[registry.DomainName]futureSearch),
		bounds: sweepBounds{owners: 250, rows: 50_000, links: 5000, waiting: 250_000, ordered: maxOrdered},
	}
}

// sweep walks a whole zone to have all of it signed in another way. A new leader begins anew; what is right already
// costs it little.
//
// Names are gathered first and then signed in the order of the denial chain: a name that enters the chain changes the
// record before it, which would have to be signed again for nearly every name if they came in another order.
type sweep struct {
	goal     string
	begun    bool
	owner    registry.DomainName // the next of the zone proper to be looked at
	owners   bool                // all owners have been looked at
	waiting  []placed            // those to be signed; in the order of the chain once isSorted
	isSorted bool
	// kind is the chain whose rows are looked at once the owners are done, and chainKey the next one. With isDrop all of them go, and
	// the owners need no look.
	kind     registry.Denial
	isDrop   bool
	chainKey []byte
}

func newSweep(p *signingPlan) *sweep {
	if p.drops != registry.DenialNone {
		return &sweep{goal: p.goal, owners: true, kind: p.drops, isDrop: true, chainKey: []byte{byte(p.drops)}}
	}
	return &sweep{goal: p.goal, kind: registry.DenialNSEC3, chainKey: []byte{byte(registry.DenialNSEC3)}}
}

// placed is a name with its place in the denial chain.
type placed struct {
	key   string
	owner registry.DomainName
}

// clone returns a copy, so that a step can be taken back; nil for none.
func (s *sweep) clone() *sweep {
	if s == nil {
		return nil
	}
	c := *s
	return &c
}

// step adds the next names of the sweep to the request and says whether they are the last.
func (s *sweep) step(c *computation, bounds *sweepBounds) (done bool) {
	if !s.begun {
		s.begun = true
		c.requestApex()
	}
	if !s.owners && !s.isSorted {
		s.gather(c, bounds)
		return false
	}
	if len(s.waiting) > 0 {
		next := s.waiting[:min(bounds.owners, len(s.waiting))]
		for i := range next {
			c.request.Owners = append(c.request.Owners, next[i].owner)
		}
		if s.waiting = s.waiting[len(next):]; len(s.waiting) == 0 {
			s.waiting, s.isSorted = nil, false
		}
		return false
	}
	return s.links(c, bounds)
}

// links asks for the rows of a chain that goes, or for those NSEC3 records to be made anew that the names have left: names that are
// gone, or that the chain may leave out, were not looked at. NSEC records are made with their names.
func (s *sweep) links(c *computation, bounds *sweepBounds) (done bool) {
	var last, lastRow []byte // its successor is not known yet
	seen, room := 0, len(c.request.ChainKeys)+bounds.owners
	done = true
	c.tx.EachChainRow(c.tld.Name, s.chainKey, func(key, row []byte) bool {
		if key[0] != byte(s.kind) {
			return false
		}
		if last != nil && (s.isDrop || !c.request.KeepsNSEC3(last, lastRow, key)) {
			c.request.ChainKeys = append(c.request.ChainKeys, last)
		}
		if seen == bounds.links || len(c.request.ChainKeys) == room {
			s.chainKey, done = slices.Clone(key), false
			return false
		}
		seen++
		last, lastRow = key, row
		return true
	})
	if done && last != nil {
		c.request.ChainKeys = append(c.request.ChainKeys, last)
	}
	return done
}

// requestApex has the apex and the TLD's own name servers signed.
func (c *computation) requestApex() {
	c.request.Apex = true
	for _, server := range c.tld.Policy.ApexServers {
		if server.Name.IsBelow(c.tld.Name) {
			c.request.Owners = append(c.request.Owners, server.Name)
			c.request.Owners = append(c.request.Owners, zone.Ancestors(c.tld.Name, server.Name)...)
		}
	}
}

// gather looks at the next owners and, once there are enough that may want to be signed or no more, puts them in order.
func (s *sweep) gather(c *computation, bounds *sweepBounds) {
	unsigned := c.request.Keys == nil
	optOut := dnssec.WayOf(&c.tld.Policy.Signing).OptOut && c.request.Beside.Denial == registry.DenialNone
	denial := cmp.Or(c.request.Beside.Denial, c.request.Primary.Denial, c.tld.Policy.Signing.Denial)
	seen := 0
	s.owners = true
	c.tx.EachPublishedFrom(c.tld.Name, s.owner, func(o store.OwnerRecords) bool {
		if seen == bounds.rows || len(s.waiting) == bounds.waiting {
			s.owner, s.owners = o.Owner, false
			return false
		}
		seen++
		if dnssec.MaySign(c.tx, c.tld.Name, o.Owner, o.RRs, unsigned, optOut) {
			s.waiting = append(s.waiting, placed{key: string(dnssec.ChainKey(denial, o.Owner)), owner: o.Owner})
		}
		return true
	})
	if s.owners || len(s.waiting) == bounds.waiting {
		s.waiting = slices.Clone(s.waiting) // a clone of the sweep may share it
		slices.SortFunc(s.waiting, func(a, b placed) int { return cmp.Compare(a.key, b.key) })
		s.isSorted = len(s.waiting) > 0
	}
}
