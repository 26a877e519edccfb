package publisher

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/zone/dnssec"
)

// keyNeed is a key that a zone should have.
type keyNeed struct {
	role      registry.KeyRole
	algorithm uint8
	replaces  string
	emergency bool
}

// needed lists the keys that have to be made. Each need follows from the keys that the zone has
// now, so it does not matter which leader made the other keys, or when.
func needed(zone *dnssec.RolloverInput) []keyNeed {
	needs := firstKeys(zone)
	if len(needs) == 0 {
		needs = companions(zone.Keys)
	}
	if len(needs) == 0 {
		needs = agedZSKs(zone)
	}
	return needs
}

// firstKeys lists the roles of the zone's layout that have no key in use or on its way into use.
func firstKeys(zone *dnssec.RolloverInput) (needs []keyNeed) {
	algorithm := policy.ZoneAlgorithm(zone.TLD)
	for i := range zone.Keys {
		if k := &zone.Keys[i]; (isLive(k) && k.Replaces == "") || k.State == registry.KeyActive {
			algorithm = k.Algorithm // keys of a zone are of one algorithm
		}
	}
	for _, role := range zone.TLD.Policy.Signing.Layout.Roles() {
		if !slices.ContainsFunc(zone.Keys, func(k registry.ZoneKey) bool { return k.Role == role && isLive(&k) }) {
			needs = append(needs, keyNeed{role: role, algorithm: algorithm})
		}
	}
	return needs
}

// isLive reports whether the key is in use or on its way there.
func isLive(k *registry.ZoneKey) bool {
	return k.State == registry.KeyActive || (k.State < registry.KeyActive && k.Rolling)
}

// companions lists the keys that still have to be made for a change of algorithm, which needs a
// successor for every active key.
func companions(keys []registry.ZoneKey) (needs []keyNeed) {
	for i := range keys {
		coming := &keys[i]
		if !coming.IsSuccessor() || !policy.IsNewAlgorithm(keys, coming.Algorithm) {
			continue
		}
		for j := range keys {
			old := &keys[j]
			if old.State == registry.KeyActive && !slices.ContainsFunc(keys, func(k registry.ZoneKey) bool { return k.IsSuccessor() && k.Role == old.Role }) {
				needs = append(needs, keyNeed{role: old.Role, algorithm: coming.Algorithm, replaces: old.ID, emergency: coming.Emergency})
			}
		}
		return needs
	}
	return nil
}

// agedZSKs lists successors for the ZSKs that have reached the end of their lifetime. A KSK that
// waits for the parent does not hold them up.
func agedZSKs(zone *dnssec.RolloverInput) (needs []keyNeed) {
	days := zone.TLD.Policy.Signing.ZSKLifetimeDays
	if days == 0 || registry.AwaitConfirmation(zone.Keys) ||
		slices.ContainsFunc(zone.Keys, func(k registry.ZoneKey) bool { return k.Role == registry.KeyZSK && rolls(&k) }) {
		return nil
	}
	for i := range zone.Keys {
		k := &zone.Keys[i]
		if k.Role == registry.KeyZSK && k.State == registry.KeyActive && !zone.Now.Before(policy.AddDays(k.StateAt, days)) {
			needs = append(needs, keyNeed{role: k.Role, algorithm: k.Algorithm, replaces: k.ID})
		}
	}
	return needs
}

// rolls reports whether the key is on its way into use or out of it.
func rolls(k *registry.ZoneKey) bool {
	return (k.Rolling && k.State < registry.KeyActive) || k.State == registry.KeyRetiring || k.State == registry.KeyWithdrawn
}
