package publisher

import (
	"encoding/binary"
	"slices"

	"cadastre/registry"
	"cadastre/zone"
)

const (
	// maxOrdered bounds the names of a backlog that are sorted at a time. Each takes some 30 bytes.
	maxOrdered = 2_000_000
	// A step of a backlog looks at up to backlogRows names, or reads up to backlogDomains domains.
	backlogRows    = 50_000
	backlogDomains = 5000
	// hashSpace is the number of values that the first four bytes of a hash can have.
	hashSpace = 1 << 32
)

// backlog picks the next names to publish from a large backlog, such as an import's, in a zone with
// NSEC3.
//
// A name that enters the NSEC3 chain changes the record before it. If names were published in
// alphabetical order, that record would have to be looked up and signed again for nearly every
// name. In the order of the chain, the record belongs to the same publication. A round therefore
// first publishes the names that opt-out leaves out of the chain, in alphabetical order, in which
// they are cheapest to read and write. Then it publishes the other names, one range of hashes after
// the other.
//
// A backlog holds only hints: a name that it misses, or whose publication is lost, comes in the
// next round. A step works on a copy of the backlog, which is kept if the step succeeds.
type backlog struct {
	phase backlogPhase
	// next is the name at which the walk through the backlog continues.
	next registry.DomainName
	// low and high are the range of hashes that is gathered or published.
	low, high uint64
	// ahead counts the names that the walk has seen with a hash beyond the range. Names that have
	// arrived meanwhile with a hash before the range wait for the next round. If they counted too,
	// the ranges would shrink without end.
	ahead uint64
	// places has one number for each name: its chainPlace in the upper 32 bits, and its offset in
	// names in the lower 32 bits. In names, each name is preceded by its length.
	places []uint64
	names  []byte
}

type backlogPhase uint8

const (
	publishLeftOut backlogPhase = iota
	gatherRange
	publishRange
)

// peek returns up to limit names to publish next. It may return none although some names wait.
func (b *backlog) peek(c *computation, limit, maxNames int) (owners []registry.DomainName) {
	if b.phase == publishLeftOut {
		owners = b.peekLeftOut(c, limit)
		if b.phase == publishLeftOut {
			return owners
		}
	}
	if b.phase == gatherRange {
		b.gather(c, maxNames)
		if b.phase == gatherRange {
			return nil
		}
	}
	for _, place := range b.places[:min(limit, len(b.places))] {
		owners = append(owners, registry.DomainName(b.nameAt(place)))
	}
	return owners
}

func (b *backlog) nameAt(place uint64) []byte {
	name := b.names[uint32(place):]
	return name[1 : 1+int(name[0])]
}

// peekLeftOut returns the next names that do not touch the chain, and ends the phase when there are no more.
func (b *backlog) peekLeftOut(c *computation, limit int) (owners []registry.DomainName) {
	seen := 0
	isEnd := true
	if c.tld.Policy.Signing.OptOut {
		c.tx.EachDomainInBacklog(c.tld.Name, b.next, func(owner registry.DomainName, domain *registry.Domain) bool {
			if len(owners) == 0 {
				b.next = owner
			}
			if isEnd = seen < backlogDomains && len(owners) < limit; !isEnd {
				return false
			}
			seen++
			if c.isLeftOut(domain) {
				c.tx.keep(owner, domain)
				owners = append(owners, owner)
			}
			return true
		})
	}
	if isEnd && len(owners) == 0 {
		b.phase = gatherRange
		b.next = ""
	}
	return owners
}

// gather collects, from the next names of the backlog, those whose hashes lie in the range. At the
// end of the backlog, it sorts them.
func (b *backlog) gather(c *computation, maxNames int) {
	if b.next == "" {
		if b.low == 0 {
			b.ahead = c.tx.CountBacklog(c.tld.Name)
		}
		ranges := b.ahead/uint64(maxNames-maxNames/16) + 1 // hashes are evenly spread
		b.high = b.low + (hashSpace-b.low+ranges-1)/ranges
		b.ahead = 0
	}
	seen := 0
	isEnd := true
	c.tx.EachInBacklog(c.tld.Name, b.next, func(name []byte) bool {
		if seen++; seen > backlogRows {
			b.next = registry.DomainName(name)
			isEnd = false
			return false
		}
		hash := chainPlace(c.tld.Name, registry.DomainName(name))
		switch {
		case hash >= b.high:
			b.ahead++
		case hash >= b.low && len(b.places) < maxNames:
			b.places = append(b.places, hash<<32|uint64(len(b.names)))
			b.names = append(append(b.names, byte(len(name))), name...)
		}
		return true
	})
	if isEnd {
		// cloned, because the backlog from which this one was copied shares the slice
		b.phase, b.places = publishRange, slices.Clone(b.places)
		slices.Sort(b.places)
	}
}

// chainPlace returns the first four bytes of the hash of the owner's domain. A name server takes the
// place of the domain above it, because publishing its glue publishes that domain too.
func chainPlace(tld, owner registry.DomainName) uint64 {
	if owner.Parent().IsBelow(tld) {
		owner = owner.AncestorWithLabels(tld.Labels() + 1)
	}
	return uint64(binary.BigEndian.Uint32(zone.NSEC3Hash(owner)))
}

// pass advances past the peeked names, up to the first one that was not taken. Once a range is
// published, it begins the next range or the next round.
func (b *backlog) pass(peeked, taken []registry.DomainName) {
	isTaken := make(map[registry.DomainName]bool, len(taken))
	for _, owner := range taken {
		isTaken[owner] = true
	}
	for _, owner := range peeked {
		if !isTaken[owner] {
			break
		}
		if b.phase == publishLeftOut {
			b.next = owner + "\x00"
		} else {
			b.places = b.places[1:]
		}
	}
	switch {
	case b.phase != publishRange || len(b.places) > 0:
	case b.high < hashSpace:
		*b = backlog{phase: gatherRange, low: b.high, ahead: b.ahead}
	default:
		*b = backlog{}
	}
}
