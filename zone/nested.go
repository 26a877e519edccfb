package zone

import (
	"slices"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// tldAt returns the TLD that this registry serves and that the zone of tld delegates at owner, such
// as co.example in example. It returns nil if there is none.
func tldAt(objects Objects, tld *registry.TLD, owner registry.DomainName) *registry.TLD {
	for _, other := range objects.TLDs() {
		if other.Name == owner && owner.Parent() == tld.Name {
			return other
		}
	}
	return nil
}

// liesInTLDBelow reports whether owner is, or lies in, a TLD that this registry serves and that the
// zone of tld delegates.
func liesInTLDBelow(objects Objects, tld *registry.TLD, owner registry.DomainName) bool {
	return slices.ContainsFunc(objects.TLDs(), func(other *registry.TLD) bool {
		return other.Name.Parent() == tld.Name && (owner == other.Name || owner.IsBelow(other.Name))
	})
}

// tldDelegation returns the NS and DS records of the TLD child in the zone of its parent tld. The
// TTL of the DS records is no longer than the DS TTL that the child's keys wait for, and no longer
// than that of the parent zone's other DS records.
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
