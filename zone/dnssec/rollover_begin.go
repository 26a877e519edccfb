package dnssec

import (
	"fmt"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// Succession describes the replacement of an active key.
type Succession struct {
	Old       registry.ZoneKey
	Algorithm uint8
	// Takes is the successor if it exists already: either a standby key, or a key whose rollover is
	// under way and now becomes urgent. It is nil if a new key has to be made.
	Takes *registry.ZoneKey
	// GivesUp is a successor whose rollover is under way, and that is given up in favour of another
	// key. It is nil if there is none.
	GivesUp *registry.ZoneKey
}

// BeginRollover plans the replacement of the keys of a role. Role 0 means the keys that sign the
// zone or, in an emergency, the keys whose private halves are lost. An algorithm other than the
// zone's means that all keys are replaced, and algorithm 0 keeps the algorithm. Any refusal comes
// before a key is made.
func BeginRollover(s *RolloverInput, role registry.KeyRole, algorithm uint8, emergency bool) ([]Succession, error) {
	p := &planner{RolloverInput: s}
	old, err := p.toReplace(role, algorithm, emergency)
	if err != nil {
		return nil, err
	}
	var out []Succession
	for _, k := range old {
		if p.stopsValidator(&k) {
			return nil, refuse(registry.CodeStatusProhibits, "tld", string(s.TLD.Name), p.validatorAdvice())
		}
		next := Succession{Old: k, Algorithm: k.Algorithm}
		if algorithm != 0 {
			next.Algorithm = algorithm
		}
		successor := p.find(func(o *registry.ZoneKey) bool { return o.IsSuccessor() && o.Role == k.Role })
		switch {
		case successor == nil:
		case !emergency || s.Level < registry.LevelEmergencyRollover:
			return nil, refuse(registry.CodeStatusProhibits, "id", successor.ID,
				fmt.Sprintf("key %d is on its way to replace key %d; wait for it, or give it up: %s", successor.Tag, k.Tag, RecoveryAdvice(s.TLD, s.Keys, successor)))
		// In an emergency, a successor that is not lost is used if it has the wanted algorithm, if
		// the parent already points to it, or if the old key is lost, no algorithm was asked for
		// and the parent was offered the successor's algorithm.
		case !p.isLost(successor) &&
			(successor.Algorithm == next.Algorithm || isDSSeen(p.gate(successor)) || (algorithm == 0 && p.isLost(&k) && p.isOffered(successor.Algorithm))):
			next.Takes = successor
			next.Algorithm = successor.Algorithm
		case isDSSeen(p.gate(successor)) && !p.isLost(&k):
			return nil, refuse(registry.CodeStatusProhibits, "id", successor.ID,
				fmt.Sprintf("the parent points to key %d, and the private half of key %d is gone: %s",
					p.gate(successor).Tag, successor.Tag, RecoveryAdvice(s.TLD, s.Keys, p.gate(successor))))
		case !p.isLost(successor) && p.gate(successor) != nil && p.gate(successor).State == registry.KeyReady:
			tag := p.gate(successor).Tag
			return nil, refuse(registry.CodeStatusProhibits, "id", successor.ID,
				fmt.Sprintf("the parent was given the DS record of key %d and may point to it by now: if it does, confirm that (cadastre key ds-seen %s %d), else give the key up (cadastre key retire %s %d); then roll again",
					tag, s.TLD.Name, tag, s.TLD.Name, tag))
		default:
			next.GivesUp = successor
		}
		for _, standby := range p.standbys(k.Role) {
			if next.Takes == nil && standby.Algorithm == next.Algorithm {
				next.Takes = standby
			}
		}
		if emergency {
			if err := p.requireOneChoice(&next); err != nil {
				return nil, err
			}
		}
		out = append(out, next)
	}
	return out, nil
}

// stopsValidator reports whether a second key beside k would make a validator refuse the zone. Knot DNS
// 3.2 lets a key with the SEP flag sign ordinary records only while it is the zone's only DNSKEY
// (policy_from_zone and kasp_zone_keys_from_rr in its source), and has no setting for that.
func (p *planner) stopsValidator(k *registry.ZoneKey) bool {
	return p.Validator != "" && k.Role == registry.KeyCSK
}

func (p *planner) validatorAdvice() string {
	return fmt.Sprintf("Knot DNS 3.2 takes no update while a zone has two CSKs, so first switch validation off on %s "+
		`and remove its role from the nodes' settings; see docs/operators/dnssec.md, "Roll a CSK behind a validator"`,
		p.Validator)
}

// standbys returns the standby keys of a role that are not lost. The key whose DS record was
// confirmed last comes first.
func (p *planner) standbys(role registry.KeyRole) (keys []*registry.ZoneKey) {
	for i := range p.Keys {
		if k := &p.Keys[i]; k.State == registry.KeyStandby && !k.Rolling && k.Role == role && !p.isLost(k) {
			keys = append(keys, k)
		}
	}
	slices.SortStableFunc(keys, func(a, b *registry.ZoneKey) int { return b.DSSeenAt.Compare(a.DSSeenAt) })
	return keys
}

// requireOneChoice refuses to replace a lost KSK or CSK in a way that would leave a standby key
// unused. The successor takes over at once, and only the operator knows which key's DS record the
// parent has.
func (p *planner) requireOneChoice(next *Succession) error {
	if !next.Old.Role.IsEntryPoint() || !p.isLost(&next.Old) || isDSSeen(next.Takes) {
		return nil
	}
	for _, k := range p.standbys(next.Old.Role) {
		switch {
		case next.Takes == nil:
			return refuse(registry.CodeStatusProhibits, "id", k.ID,
				fmt.Sprintf("standby key %d has algorithm %d and cannot replace a lost key of algorithm %d: "+
					"give it up (cadastre key retire %s %d) and make another (cadastre key generate %s --role %s)",
					k.Tag, k.Algorithm, next.Algorithm, p.TLD.Name, k.Tag, p.TLD.Name, strings.ToLower(k.Role.String())))
		case next.Takes.ID != k.ID:
			return refuse(registry.CodeStatusProhibits, "id", k.ID,
				fmt.Sprintf("key %d would replace the lost key at once, and standby key %d would stay unused: "+
					"give up the one whose DS record the parent does not have (cadastre key retire %s TAG), then roll again",
					next.Takes.Tag, k.Tag, p.TLD.Name))
		}
	}
	return nil
}

// gate returns the key through which resolvers reach the successor k: k itself if it is a KSK or
// CSK, or else the new KSK of k's new algorithm. It returns nil if there is none.
func (p *planner) gate(k *registry.ZoneKey) *registry.ZoneKey { return policy.EntryPointOf(p.Keys, k) }

func isDSSeen(k *registry.ZoneKey) bool { return k != nil && !k.DSSeenAt.IsZero() }

// isOffered reports whether the parent was given an incoming key of the algorithm, and may point to
// it by now. If the old key is lost, that key is the quickest replacement, because its signatures
// are in the zone already.
func (p *planner) isOffered(algorithm uint8) bool {
	offered := false
	for i := range p.Keys {
		if k := &p.Keys[i]; k.IsSuccessor() && k.Algorithm == algorithm {
			if p.isLost(k) {
				return false
			}
			offered = offered || (k.State == registry.KeyReady && k.Role.IsEntryPoint())
		}
	}
	return offered
}

// toReplace returns the active keys that a rollover replaces. See BeginRollover for the parameters.
func (p *planner) toReplace(role registry.KeyRole, algorithm uint8, emergency bool) ([]registry.ZoneKey, error) {
	active := slices.DeleteFunc(slices.Clone(p.Keys), func(k registry.ZoneKey) bool { return k.State != registry.KeyActive })
	if len(active) == 0 {
		return nil, refuse(registry.CodeStatusProhibits, "tld", string(p.TLD.Name), "the zone has no active keys: switch on DNSSEC in its policy")
	}
	lost := slices.DeleteFunc(slices.Clone(active), func(k registry.ZoneKey) bool { return !p.isLost(&k) })
	if algorithm != 0 && policy.IsNewAlgorithm(p.Keys, algorithm) {
		if role != 0 {
			return nil, refuse(registry.CodeParameterPolicy, "role", role.String(), "a new algorithm replaces all keys of the zone: leave out the role")
		}
		if len(lost) > 0 {
			return nil, refuse(registry.CodeStatusProhibits, "algorithm", fmt.Sprint(algorithm),
				fmt.Sprintf("the private half of key %d is gone: first replace it by a key of its own algorithm: %s", lost[0].Tag, RecoveryAdvice(p.TLD, p.Keys, &lost[0])))
		}
		return active, nil
	}
	if role == 0 && emergency && len(lost) > 0 {
		return lost, nil
	}
	if role == 0 {
		roles := p.TLD.Policy.Signing.Layout.Roles()
		role = roles[len(roles)-1]
	}
	old := slices.DeleteFunc(active, func(k registry.ZoneKey) bool { return k.Role != role })
	if len(old) == 0 {
		return nil, refuse(registry.CodeObjectDoesNotExist, "role", role.String(), "the zone has no active key of that role")
	}
	return old, nil
}

func refuse(code registry.Code, field, value, reason string) error {
	return &registry.Error{Code: code, Field: field, Value: value, Reason: reason}
}
