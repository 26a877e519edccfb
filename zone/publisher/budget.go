package publisher

import (
	"cmp"
	"slices"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/zone/dnssec"
)

const (
	// DefaultBudget is how many bytes of records per second are signed again in one zone. That is
	// about 400 signatures, twenty times what ten million names need for their renewals.
	DefaultBudget = 128 << 10
	// budgetBurst is for how long an unused budget is saved up.
	budgetBurst = 10 * time.Second
	// The budget delays a renewal by at most maxRenewalDelay, and by at most 1/renewalDelayShare of
	// the validity that the signature has left when it is due.
	maxRenewalDelay   = 6 * time.Hour
	renewalDelayShare = 16
)

// budget paces the renewals of signatures and the sweeps of each zone, so that replicas and
// secondaries behind slow links keep up. Changes by registrars never wait for the budget. A nil
// budget paces nothing.
type budget struct {
	bytesPerSecond int64
	now            func() time.Time
	// paidAt is when the budget will have paid for what a zone has published.
	paidAt map[registry.DomainName]time.Time
}

func newBudget(bytesPerSecond int64, now func() time.Time) *budget {
	return &budget{bytesPerSecond: cmp.Or(bytesPerSecond, DefaultBudget), now: now, paidAt: make(map[registry.DomainName]time.Time)}
}

// isSpent reports whether the zone has to wait.
func (b *budget) isSpent(tld registry.DomainName) bool {
	return b != nil && b.now().Before(b.paidAt[tld])
}

// spend notes bytes that the zone publishes.
func (b *budget) spend(tld registry.DomainName, bytes int) {
	if b == nil || bytes == 0 {
		return
	}
	from := b.now().Add(-budgetBurst)
	if paid := b.paidAt[tld]; paid.After(from) {
		from = paid
	}
	b.paidAt[tld] = from.Add(time.Duration(bytes) * time.Second / time.Duration(b.bytesPerSecond))
}

// renewUntil returns the time by which a signature must have fallen due to be renewed now. While
// the budget is spent, that time lies in the past.
func (c *computation) renewUntil(b *budget) time.Time {
	if !b.isSpent(c.tld.Name) {
		return c.tx.Now()
	}
	return c.tx.Now().Add(-min(maxRenewalDelay, policy.SignatureRefresh(c.tld)/renewalDelayShare))
}

// mayWait reports whether a sweep may wait for the budget. It may if the zone validates meanwhile:
// a published key of each algorithm has signed the whole zone, and no key is distrusted or out of
// reach.
func (c *computation) mayWait() bool {
	current := c.current.SignedAs
	if !isWhole(current) || c.keys == nil || len(c.keys.Away) > 0 || dnssec.LacksSignatures(current) {
		return false
	}
	for _, key := range c.keys.Published { // signatures by keys that are not published do no harm
		if !slices.ContainsFunc(c.keys.Published, func(k *dns.DNSKEY) bool { return k.Algorithm == key.Algorithm && dnssec.SignsAs(current, k) }) {
			return false
		}
	}
	keys := c.tx.ZoneKeys(c.tld.Name)
	return !slices.ContainsFunc(keys, func(k registry.ZoneKey) bool {
		return k.Emergency && k.State != registry.KeyRemoved && slices.ContainsFunc(keys, func(old registry.ZoneKey) bool {
			return old.ID == k.Replaces && old.State != registry.KeyRemoved
		})
	})
}

// pacedBytes returns how many bytes of the changes are charged to the budget. That is the share of
// the owners that renewals, and sweeps that may wait, have asked for.
func (c *computation) pacedBytes(changes []dnssec.Change) int {
	if c.paced == 0 {
		return 0
	}
	bytes := 0
	for i := range changes {
		bytes += len(changes[i].RRs)
	}
	return bytes * c.paced / c.requested()
}

// requested counts the owners that the publication is to look at.
func (c *computation) requested() int { return len(c.request.Owners) + len(c.request.ChainKeys) }
