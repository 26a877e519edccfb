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
		return fmt.Sprintf("follow the steps of cadastre zone status %s", tld.Name)
	}
	if entry := policy.EntryPointOf(keys, k); isDSSeen(entry) {
		k = entry
	}
	if old := slices.IndexFunc(keys, func(o registry.ZoneKey) bool { return o.ID == k.Replaces }); old >= 0 && !k.DSSeenAt.IsZero() {
		return fmt.Sprintf("have the parent point to key %d again (cadastre key ds %s), and confirm that (cadastre key ds-seen %s %d)",
			keys[old].Tag, tld.Name, tld.Name, keys[old].Tag)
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

// Problem is something about a zone's keys that needs an operator.
type Problem struct {
	// ID names the key and the step. It does not depend on the wording of Text and Step.
	ID string
	// Text says what is wrong, and Step what to do next.
	Text, Step string
	// CanWait is set if only a routine rollover is held up.
	CanWait bool
}

func (p Problem) String() string { return p.Text + "; " + p.Step }

// Problems returns the problems with a zone's keys.
func Problems(s *RolloverInput) (problems []Problem) {
	if registry.AwaitConfirmation(s.Keys) {
		problems = append(problems, Problem{
			ID: "restored", Text: "a restore has published all keys that it found", Step: ConfirmationAdvice(s.TLD.Name),
		})
	}
	p := &planner{RolloverInput: s}
	if entry := p.activeEntry(); entry != nil && s.isAway(entry) { // no other key can be replaced without it
		problem := p.missingKeyProblem(entry)
		if CannotSign(s) != "" {
			problem.Text = "the zone does not change, since no key can sign it, and " + problem.Text
		}
		return append(problems, problem)
	}
	for i := range s.Keys {
		if problem, found := p.problemOf(&s.Keys[i]); found {
			problems = append(problems, problem)
		}
	}
	return problems
}

func (p *planner) problemOf(k *registry.ZoneKey) (Problem, bool) {
	switch {
	case k.AwaitsDSRemoval:
		return p.oldDSProblem(k)
	case k.State > registry.KeyActive || (k.State == registry.KeyStandby && !k.Rolling):
	case p.isAway(k):
		return p.missingKeyProblem(k), !p.leavesWithOther(k)
	case !k.DSMissingAt.IsZero() && k.State == registry.KeyActive && !p.Guard.DSGoneAt.IsZero():
		return p.stepBackToValidation(k).about(k, "the zone is not validated since key %d took over", k.Tag), true
	case !k.DSMissingAt.IsZero() && p.Parent != "":
		next := newStep("decide", "go on with cadastre key ds-seen %s %d, or give the key up: cadastre key retire %[1]s %[2]d",
			p.TLD.Name, k.Tag)
		problem := next.about(k, "the zone %s points to the key that %s key %d is to replace, as an operator said",
			p.Parent, k.State, k.Tag)
		problem.CanWait = !k.Emergency
		return problem, k.State == registry.KeyReady // an active one gets there by itself
	case !k.DSMissingAt.IsZero():
		problem := p.stepToGiveDS(k).about(k, "since %s the parent does not point to %s key %d, as it should",
			timeText(k.DSMissingAt), k.State, k.Tag)
		problem.CanWait = k.State != registry.KeyActive && !k.Emergency
		return problem, true
	case k.Emergency && k.State == registry.KeyReady && !isDSSeen(k) && p.Parent == "":
		return p.stepForStolenKey(k).about(k, "the key that key %d is to replace in an emergency is still active", k.Tag), true
	}
	return Problem{}, false
}

// CannotSign returns what an operator must do for the zone to be signed at all, or "" if it is
// signed.
func CannotSign(s *RolloverInput) string {
	p := &planner{RolloverInput: s}
	for i := range s.Keys {
		if k := &s.Keys[i]; k.State == registry.KeyActive && k.Role.SignsZone() && s.AtHand != nil && !s.AtHand(k.ID) {
			return p.missingKeyProblem(k).String()
		}
	}
	return ""
}

func (p *planner) missingKeyProblem(k *registry.ZoneKey) Problem {
	if p.Lost != nil && !p.Lost(k.ID) {
		next := newStep("transfer-leader", "find a voter that has it (cadastre key list %s), and run: cadastre cluster transfer-leader NODE", p.TLD.Name)
		return next.about(k, "the private half of %s key %d is not on the leader", k.State, k.Tag)
	}
	next := newStep("give-up", "%s", RecoveryAdvice(p.TLD, p.Keys, k))
	if k.State == registry.KeyActive {
		next = p.stepForLostKey()
	}
	next.text = "if it is gone for good: " + next.text
	return next.about(k, "the private half of %s key %d is not on the leader; bring it back if a voter (cadastre key list %s) "+
		"or your copy has it", k.State, k.Tag, p.TLD.Name)
}

// isAway reports whether the leader lacks the private half of the key, although the key is older
// than takeOverTime.
func (s *RolloverInput) isAway(k *registry.ZoneKey) bool {
	return s.AtHand != nil && !s.AtHand(k.ID) && s.Now.Sub(k.CreatedAt) >= takeOverTime
}

// leavesWithOther reports whether k is a successor of a new algorithm that is useless without
// another successor of that algorithm, which is also missing from the leader and to which the
// parent points. The problem of that other key has to be dealt with first.
func (s *RolloverInput) leavesWithOther(k *registry.ZoneKey) bool {
	return slices.ContainsFunc(s.Keys, func(o registry.ZoneKey) bool {
		return o.ID != k.ID && k.IsSuccessor() && o.IsSuccessor() && o.Algorithm == k.Algorithm && policy.IsNewAlgorithm(s.Keys, k.Algorithm) &&
			!o.DSSeenAt.IsZero() && s.isAway(&o)
	})
}
