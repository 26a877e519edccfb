package dnssec

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// Replacing a lost or stolen key takes several steps, and a step that comes too early makes the
// whole zone fail validation. An operator is therefore only ever told the next step, which is
// derived from the state of the keys.

// step is what an operator does next. Its name becomes part of a Problem's ID.
type step struct{ name, text string }

func newStep(name, format string, args ...any) step {
	return step{name: name, text: fmt.Sprintf(format, args...)}
}

// about returns a Problem of the key k, with the formatted text and with s as its next step.
func (s step) about(k *registry.ZoneKey, format string, args ...any) Problem {
	return Problem{ID: fmt.Sprintf("%d/%s", k.Tag, s.name), Text: fmt.Sprintf(format, args...), Step: s.text}
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// after returns next once the time until has come. Before that, it returns a step that tells the
// operator to wait for what.
func (p *planner) after(until time.Time, what string, next step) step {
	if !p.Now.Before(until) {
		return next
	}
	return newStep("wait-to-"+next.name, "wait until %s for %s; the next step is shown then",
		timeText(until.Add(time.Second-1)), what) // rounded up
}

// activeEntry returns the active KSK or CSK, or nil.
func (p *planner) activeEntry() *registry.ZoneKey {
	return p.find(func(k *registry.ZoneKey) bool { return k.State == registry.KeyActive && k.Role.IsEntryPoint() })
}

// dsCached returns until when caches may have a DS set that the parent replaced at the given time.
func (p *planner) dsCached(replaced time.Time) time.Time {
	return policy.CachedUntil(p.TLD, replaced, policy.LongestDSTTL(p.TLD, p.Guard.SeenDSTTLSeconds), p.Guard.DSUntil)
}

// stepForLostKey returns the next step for a zone that lacks the private half of an active key.
func (p *planner) stepForLostKey() step {
	roll := newStep("roll", "cadastre key roll %s --emergency", p.TLD.Name)
	entry := p.activeEntry()
	switch {
	case entry == nil || p.AtHand(entry.ID):
		return roll
	case p.stopsValidator(entry):
		return newStep("validator", "%s", p.validatorAdvice())
	case p.Guard.DSGoneAt.IsZero() && p.Parent == "":
		return p.stepToPrepareParent(entry, roll)
	case p.Guard.DSGoneAt.IsZero():
		return newStep("ds-gone", "leave the zone unvalidated for a while: cadastre key ds-gone %s", p.TLD.Name)
	case p.IsSecureAtParent:
		return newStep("wait-for-parent", "wait for the zone %s to be published without the DS record", p.Parent)
	default:
		roll.text = fmt.Sprintf("see that the parent has no DS record (if it has that of key %d, confirm it with "+
			"ds-seen instead), and run: %s", entry.Tag, roll.text)
		return p.after(p.dsCached(p.Guard.DSGoneAt), "the DS record to leave caches", roll)
	}
}

// stepToPrepareParent returns the next step towards having resolvers learn the DS record of a new
// key before that key replaces a lost one. roll is the step that follows once they have.
func (p *planner) stepToPrepareParent(lost *registry.ZoneKey, roll step) step {
	next := p.replacementOf(lost)
	switch {
	case next == nil:
		return newStep("generate", "cadastre key generate %s --role %s", p.TLD.Name, strings.ToLower(lost.Role.String()))
	case next.Emergency && next.Algorithm == lost.Algorithm:
		return newStep("wait-for-key", "wait for key %d to take over, once most voters have it", next.Tag)
	case isDSSeen(next):
		until := p.dsCached(next.DSSeenAt)
		if !p.FirstExpiry.IsZero() && p.FirstExpiry.Before(until) { // from then on, waiting does more harm
			until = p.FirstExpiry
		}
		roll.text = fmt.Sprintf("see that the parent still points to key %d, and run: %s", next.Tag, roll.text)
		return p.after(until, fmt.Sprintf("resolvers to learn the DS record of key %d", next.Tag), roll)
	case next.State == registry.KeyReady:
		return p.stepToGiveDS(next)
	case next.Rolling:
		return newStep("retire", "end the rollover that is under way: cadastre key retire %s %d", p.TLD.Name, next.Tag)
	case p.Level < registry.LevelKeyEmergencySteps:
		return p.stepsAtLevel8(next, roll.text)
	default:
		return newStep("add-ds", "%s; when all its servers have it: cadastre key ds-seen %s %d",
			p.addDS(next), p.TLD.Name, next.Tag)
	}
}

// replacementOf returns the key that an emergency rollover would put in the place of old, or nil.
func (p *planner) replacementOf(old *registry.ZoneKey) *registry.ZoneKey {
	coming := p.find(func(k *registry.ZoneKey) bool { return k.IsSuccessor() && k.Role == old.Role && !p.isLost(k) })
	if coming != nil {
		return coming
	}
	for _, k := range p.standbys(old.Role) {
		if k.Algorithm == old.Algorithm {
			return k
		}
	}
	return nil
}

// addDS returns the words that ask the operator to have the parent add the key's DS record.
func (p *planner) addDS(k *registry.ZoneKey) string {
	record := strings.Join(strings.Fields(DelegationSigner(p.TLD, k).String()), " ")
	return fmt.Sprintf("have the parent add %q beside the old DS record", record)
}

// dsCacheHours returns for how many hours, rounded up, caches may have a DS set that the parent
// replaces now.
func (p *planner) dsCacheHours() int {
	return int((p.dsCached(p.Now).Sub(p.Now) + time.Hour - 1) / time.Hour)
}

func (p *planner) stepToGiveDS(k *registry.ZoneKey) step {
	return newStep("give-ds", "give the parent the DS record (cadastre key ds %s); when all its servers have it: "+
		"cadastre key ds-seen %[1]s %d", p.TLD.Name, k.Tag)
}

// stepForStolenKey returns the next step for the successor in an emergency rollover. The successor
// takes over as soon as its DS record is confirmed, so the operator has to wait for caches before
// confirming it.
func (p *planner) stepForStolenKey(next *registry.ZoneKey) step {
	if policy.IsNewAlgorithm(p.Keys, next.Algorithm) { // the two DS records cannot stay side by side
		return p.stepToGiveDS(next)
	}
	confirm := fmt.Sprintf("cadastre key ds-seen %s %d", p.TLD.Name, next.Tag)
	if p.Level < registry.LevelKeyEmergencySteps {
		return p.stepsAtLevel8(next, confirm)
	}
	return newStep("add-ds", "%s; when all its servers have had it for %d h: %s",
		p.addDS(next), p.dsCacheHours(), confirm)
}

// oldDSProblem returns the problem that asks for the last step of an emergency rollover, the
// removal of the old key's DS record. It reports false until the parent points to the key that has
// taken over.
func (p *planner) oldDSProblem(old *registry.ZoneKey) (Problem, bool) {
	entry := p.activeEntry()
	if !isDSSeen(entry) {
		return Problem{}, false
	}
	ttl := time.Duration(policy.DNSKEYTTLSeconds(p.TLD)) * time.Second
	remove := newStep("remove-ds", "have the parent remove the DS record of key %d; when none of its servers has it: "+
		"cadastre key ds-removed %s %[1]d", old.Tag, p.TLD.Name)
	next := p.after(policy.CachedUntil(p.TLD, entry.StateAt, ttl, p.Guard.KeySetUntil),
		"the old DNSKEY set to leave caches", remove)
	if !p.inKeySet(entry) {
		next = newStep("wait-for-signing", "wait for the zone to be published with key %d", entry.Tag)
	}
	return next.about(old, "the parent may still point to key %d, which was replaced in an emergency", old.Tag), true
}

// stepBackToValidation returns the next step for a key that took over while the parent had no DS
// record.
func (p *planner) stepBackToValidation(k *registry.ZoneKey) step {
	stillSigns := func(o registry.ZoneKey) bool { return o.State == registry.KeyRetiring && o.ObservedAt.IsZero() }
	if !p.inKeySet(k) || slices.ContainsFunc(p.Keys, stillSigns) {
		return newStep("wait-for-signing", "wait for the whole zone to be signed again; the next step is shown then")
	}
	until := p.recordsCached(&registry.ZoneKey{ObservedAt: k.StateAt})
	for i := range p.Keys {
		if old := &p.Keys[i]; old.State == registry.KeyRetiring && p.recordsCached(old).After(until) {
			until = p.recordsCached(old)
		}
	}
	next := p.stepToGiveDS(k)
	if p.Parent != "" {
		next = newStep("ds-seen", "cadastre key ds-seen %s %d", p.TLD.Name, k.Tag)
	}
	return p.after(until, "the old keys and signatures to leave caches", next)
}
