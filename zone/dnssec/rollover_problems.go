package dnssec

import (
	"fmt"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// RecoveryAdvice returns the advice for an operator who has lost a private key.
func RecoveryAdvice(tld *registry.TLD, keys []registry.ZoneKey, k *registry.ZoneKey) string {
	if k.State == registry.KeyActive {
		return fmt.Sprintf("cadastre key roll %s --emergency", tld.Name)
	}
	if entry := policy.EntryPointOf(keys, k); isDSSeen(entry) {
		k = entry
	}
	if old := slices.IndexFunc(keys, func(o registry.ZoneKey) bool { return o.ID == k.Replaces }); old >= 0 && !k.DSSeenAt.IsZero() {
		return fmt.Sprintf("have the parent point to key %d again (cadastre key ds %s), and confirm that (cadastre key ds-seen %s %d)", keys[old].Tag, tld.Name, tld.Name, keys[old].Tag)
	}
	return fmt.Sprintf("cadastre key retire %s %d", tld.Name, k.Tag)
}

// ConfirmationAdvice says what an operator does about restored keys.
func ConfirmationAdvice(tld registry.DomainName) string {
	return fmt.Sprintf("look up the DS record at the parent, once it has the last one that you sent, and run: cadastre key ds-seen %s TAG; if it has none: cadastre key ds-gone %[1]s", tld)
}

// takeOverTime is how long the voters may take to get the private part of a new key from each
// other.
const takeOverTime = time.Minute

// Problems returns the problems with a zone's keys that need an operator; each line names the
// command.
func Problems(s *RolloverInput) (problems []string) {
	if registry.AwaitConfirmation(s.Keys) {
		problems = append(problems, "a restore has published all keys that it found: "+ConfirmationAdvice(s.TLD.Name))
	}
	for i := range s.Keys {
		k := &s.Keys[i]
		switch {
		case k.State > registry.KeyActive || k.State == registry.KeyStandby && !k.Rolling:
		case s.isAway(k):
			if !s.leavesWithOther(k) {
				problems = append(problems, s.missingKeyProblem(k))
			}
		case !k.DSMissingAt.IsZero() && s.Parent != "":
			if k.State == registry.KeyReady { // an active one gets there by itself
				problems = append(problems, fmt.Sprintf("the zone %s points to the key that %s key %d is to replace, as an operator said: go on with cadastre key ds-seen %s %d, or give the key up: cadastre key retire %s %d",
					s.Parent, k.State, k.Tag, s.TLD.Name, k.Tag, s.TLD.Name, k.Tag))
			}
		case !k.DSMissingAt.IsZero():
			problems = append(problems, fmt.Sprintf("since %s the parent does not point to %s key %d, as it should: give it the DS record (cadastre key ds %s)",
				k.DSMissingAt.UTC().Format(time.RFC3339), k.State, k.Tag, s.TLD.Name))
		}
	}
	return problems
}

// CannotSign returns what an operator must do for the zone to be signed at all, or "" if it is
// signed.
func CannotSign(s *RolloverInput) string {
	for i := range s.Keys {
		if k := &s.Keys[i]; k.State == registry.KeyActive && k.Role.SignsZone() && s.AtHand != nil && !s.AtHand(k.ID) {
			return s.missingKeyProblem(k)
		}
	}
	return ""
}

func (s *RolloverInput) missingKeyProblem(k *registry.ZoneKey) string {
	return fmt.Sprintf("the private half of %s key %d is not on the leader: bring it back (cadastre key list %s), or if it is gone for good: %s",
		k.State, k.Tag, s.TLD.Name, RecoveryAdvice(s.TLD, s.Keys, k))
}

func (s *RolloverInput) isAway(k *registry.ZoneKey) bool {
	return s.AtHand != nil && !s.AtHand(k.ID) && s.Now.Sub(k.CreatedAt) >= takeOverTime
}

// leavesWithOther reports whether the key is of no use without another of a new algorithm that is out
// of reach too and that the parent points to: what to do about that one comes first.
func (s *RolloverInput) leavesWithOther(k *registry.ZoneKey) bool {
	return slices.ContainsFunc(s.Keys, func(o registry.ZoneKey) bool {
		return o.ID != k.ID && k.IsSuccessor() && o.IsSuccessor() && o.Algorithm == k.Algorithm && policy.IsNewAlgorithm(s.Keys, k.Algorithm) &&
			!o.DSSeenAt.IsZero() && s.isAway(&o)
	})
}
