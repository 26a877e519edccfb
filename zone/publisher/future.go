package publisher

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// Registry time never goes back, so it stays ahead for a while after wrong clocks were corrected.
// Resolvers reject the signatures that were made meanwhile, because those begin in the future.

// futureSearch is a walk through a zone in search of such signatures.
type futureSearch struct {
	// signedUntil is the latest time at which the zone may have been signed, or zero for a new leader.
	signedUntil time.Time
	// owner is the next owner to look at. Once all were seen, chainKey is the next NSEC3 record.
	owner    registry.DomainName
	chainKey []byte
	// isOpen is set while the walk goes on.
	isOpen bool
}

// signingTime returns the earlier of registry time and the machine's clock. A manual clock stands for both.
func signingTime(tx *store.ReadTx, machineClock func() time.Time) time.Time {
	if machineClock == nil || tx.ClockMode() == registry.ClockManual {
		return tx.Now()
	}
	now := machineClock().Round(0)
	if tx.Now().Before(now) {
		return tx.Now()
	}
	return now
}

// advance asks for the next signatures that have not begun, and returns the search as it is afterwards.
func (s futureSearch) advance(c *computation, bounds *sweepBounds) futureSearch {
	now := c.request.SignedAt
	if s.signedUntil.IsZero() {
		s.signedUntil = c.tx.Now()
	}
	if c.keys != nil && s.signedUntil.Sub(now) > dnssec.InceptionMargin {
		s = futureSearch{isOpen: true}
	}
	if now.After(s.signedUntil) {
		s.signedUntil = now
	}
	switch {
	case !s.isOpen:
	case s.chainKey == nil:
		s.searchOwners(c, bounds)
	default:
		s.searchChain(c, bounds)
	}
	return s
}

func (s *futureSearch) searchOwners(c *computation, bounds *sweepBounds) {
	seen := 0
	found := 0
	s.chainKey = []byte{byte(registry.DenialNSEC3)}
	c.tx.EachPublishedFrom(c.tld.Name, s.owner, func(o store.OwnerRecords) bool {
		if seen == bounds.rows || found == bounds.owners {
			s.owner = o.Owner
			s.chainKey = nil
			return false
		}
		seen++
		if dnssec.BeginsAfter(o.RRs, c.request.SignedAt) {
			found++
			c.request.Owners = append(c.request.Owners, o.Owner)
			c.request.Apex = c.request.Apex || o.Owner == c.tld.Name
		}
		return true
	})
}

func (s *futureSearch) searchChain(c *computation, bounds *sweepBounds) {
	seen := 0
	found := 0
	s.isOpen = false
	c.tx.EachChainRow(c.tld.Name, s.chainKey, func(key, row []byte) bool {
		if key[0] != byte(registry.DenialNSEC3) {
			return false
		}
		if seen == bounds.rows || found == bounds.owners {
			s.chainKey = slices.Clone(key)
			s.isOpen = true
			return false
		}
		seen++
		if dnssec.BeginsAfter(row, c.request.SignedAt) {
			found++
			c.request.ChainKeys = append(c.request.ChainKeys, slices.Clone(key))
		}
		return true
	})
}
