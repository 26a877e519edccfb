package zone

import (
	"slices"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// tldAt returns the TLD served here that the zone delegates at owner, nil if there is none.
func tldAt(objects Objects, tld *registry.TLD, owner registry.DomainName) *registry.TLD {
	for _, other := range objects.TLDs() {
		if other.Name == owner && owner.Parent() == tld.Name {
			return other
		}
	}
	return nil
}

// liesInTLDBelow reports whether owner is a TLD served here, or lies in one, that the zone
// delegates.
func liesInTLDBelow(objects Objects, tld *registry.TLD, owner registry.DomainName) bool {
	return slices.ContainsFunc(objects.TLDs(), func(other *registry.TLD) bool {
		return other.Name.Parent() == tld.Name && (owner == other.Name || owner.IsBelow(other.Name))
	})
}

// tldDelegation returns the NS and DS records of a TLD in the zone above. Its DS records have no
// longer TTL than its keys wait for, nor than those of this zone.
func tldDelegation(objects Objects, tld, child *registry.TLD) []dns.RR {
	rrs := nsRecords(child.Name, serverNames(child), policy.TTLSeconds(tld, nil, registry.RecordNS))
	ttlSeconds := min(policy.TTLSeconds(tld, nil, registry.RecordDS), uint32(policy.DSTTL(child).Seconds()))
	keys := objects.KeysAtParent(child.Name)
	public := make([]registry.PublicKey, 0, len(keys))
	for i := range keys {
		const protocol = 3 // RFC 4034 section 2.1.2
		public = append(public, registry.PublicKey{Flags: keys[i].Flags(), Protocol: protocol, Algorithm: keys[i].Algorithm, Data: keys[i].PublicKey})
	}
	return append(rrs, dsRecords(child.Name, ordered(digestKeys(child.Name, public)), ttlSeconds)...)
}
