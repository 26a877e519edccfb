package core

import (
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// noteShorterTTLs remembers how long resolvers may keep what was published under longer TTLs, since rollovers of keys wait
// for them.
func (r *Context) noteShorterTTLs(old, next *registry.TLD) {
	if !r.Has(registry.LevelParkingTTL) {
		old, next = withoutParking(*old), withoutParking(*next)
	}
	guard, changed := r.tx.ZoneGuard(next.Name), false
	extend := func(until *time.Time, was, is time.Duration) {
		if end := r.now.Add(was); is < was && end.After(*until) {
			*until, changed = end, true
		}
	}
	seconds := func(n uint32) time.Duration { return time.Duration(n) * time.Second }
	extend(&guard.KeySetUntil, seconds(policy.DNSKEYTTLSeconds(old)), seconds(policy.DNSKEYTTLSeconds(next)))
	extend(&guard.DSUntil, policy.DSTTL(old), policy.DSTTL(next))
	longest := uint32(policy.MaxZoneTTL(old).Seconds())
	if policy.MaxZoneTTL(next) < policy.MaxZoneTTL(old) && longest > guard.LongestTTLSeconds {
		guard.LongestTTLSeconds, changed = longest, true
	}
	if changed {
		r.tx.PutZoneGuard(next.Name, &guard)
	}
}
