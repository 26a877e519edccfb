package dnssec

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Move takes a key to a state; From and To are the same where the zone has come to show the state.
type Move struct {
	ID       string
	Tag      uint16
	From, To registry.KeyState
	// Announce lets the parent point to the key, which stays in its state.
	Announce bool
}

// Wait is what a key waits for.
type Wait struct {
	ID  string
	Tag uint16
	// Until is when the wait is over; zero where that is not a matter of time alone.
	Until time.Time
	For   string
}

// Plan is what is to happen to the keys of a zone.
type Plan struct {
	// Moves are to be made now, all or none.
	Moves []Move
	Waits []Wait
	// AskParent are the keys for which the parent's DS set matters now.
	AskParent []string
	// Confirm says that a key leaves as soon as the parent, asked again, points to its successor.
	Confirm bool
}

// RolloverInput is what a plan is made from.
type RolloverInput struct {
	TLD   *registry.TLD
	Keys  []registry.ZoneKey
	Shown Shown
	Now   time.Time
	// Foreign are the keys of other signers that the zone publishes.
	Foreign []registry.ZoneKey
	// Guard tells what caches may have from before a change of policy.
	Guard store.ZoneGuard
	// Parent is the TLD served here whose zone delegates this one, "" if there is none: what its DS set says follows from the keys.
	Parent registry.DomainName
	// Level is the feature level.
	Level uint32
	// Held says whether enough voters have the private half of a key; nil: they have.
	Held func(id string) bool
	// AtHand says whether the leader has it; nil: it has.
	AtHand func(id string) bool
	// Lost says whether no voter has the private half of a key; nil: none is lost.
	Lost func(id string) bool
	// Confirmed says whether the parent, asked just now, points to a key and not to one of another algorithm that it
	// replaces; nil: the parent cannot be asked.
	Confirmed func(id string) bool
	// Serial is that of the published zone. Lagging returns a validator that does not serve what the zone
	// shows, or ""; nil: there is none.
	Serial  uint32
	Lagging func() string
	// Validator names a secondary that validates the zone, or is "".
	Validator string
	// IsSecureAtParent reports whether the published zone of Parent has a DS record of this one.
	IsSecureAtParent bool
	// FirstExpiry is when the first signature of the zone ends. It is read only while a key that the
	// parent points to waits for its turn.
	FirstExpiry time.Time
}

// ReadRolloverInput reads it from the state.
func ReadRolloverInput(tx *store.ReadTx, tld *registry.TLD) (RolloverInput, error) {
	shown, err := ReadShown(tx, tld.Name, tx.ZoneState(tld.Name).SignedAs)
	s := RolloverInput{TLD: tld, Keys: tx.ZoneKeys(tld.Name), Shown: shown, Now: tx.Now(), Guard: tx.ZoneGuard(tld.Name), Level: tx.FeatureLevel()}
	s.Foreign, s.Serial = tx.ForeignKeys(tld.Name), tx.ZoneState(tld.Name).Serial
	if parent, found := tx.TLDOf(tld.Name); found {
		s.Parent = parent.Name
		delegation, _ := tx.Published(parent.Name, tld.Name)
		s.IsSecureAtParent = store.IsSecure(delegation)
	}
	if slices.ContainsFunc(s.Keys, func(k registry.ZoneKey) bool { return k.State < registry.KeyActive && isDSSeen(&k) }) {
		s.FirstExpiry = tx.FirstExpiry(tld.Name)
	}
	return s, err
}

// toPointTo says what a key waits for that its parent does not point to yet.
func (s *RolloverInput) toPointTo(key string) string {
	if s.Parent != "" {
		return fmt.Sprintf("the zone %s to be published with the DS record of %s", s.Parent, key)
	}
	return fmt.Sprintf("the parent to point to %s: give it the DS record (cadastre key ds)", key)
}

// PlanKeys says what is to happen to the keys of a zone, after RFC 7583: a ZSK is published before it signs, a KSK or
// CSK signs the DNSKEY set beside the old one until the parent points to it, and a new algorithm signs all of the zone
// before its keys are published (RFC 6781 section 4.1.4).
func PlanKeys(s *RolloverInput) Plan {
	p := &planner{RolloverInput: s}
	for i := range s.Keys {
		before := len(p.plan.Moves)
		p.key(&s.Keys[i])
		if len(p.plan.Moves) > before {
			return p.plan // one step at a time: the next is planned from what it leads to
		}
	}
	return p.plan
}

type planner struct {
	*RolloverInput
	plan Plan
}

func (p *planner) move(k *registry.ZoneKey, to registry.KeyState) {
	p.plan.Moves = append(p.plan.Moves, Move{ID: k.ID, Tag: k.Tag, From: k.State, To: to})
}

func (p *planner) wait(k *registry.ZoneKey, until time.Time, what string) {
	p.plan.Waits = append(p.plan.Waits, Wait{ID: k.ID, Tag: k.Tag, Until: until, For: what})
}

func (p *planner) key(k *registry.ZoneKey) {
	if p.replacesLost(k) {
		p.takeOverAlone(k)
		return
	}
	if k.AwaitsDSRemoval {
		p.plan.AskParent = append(p.plan.AskParent, k.ID)
	}
	switch k.State {
	case registry.KeyStandby:
		p.standby(k)
	case registry.KeySigning:
		if p.observed(k, p.signs(k), "all of the zone to be signed by it") && p.over(k, p.recordsCached(k), "sets without its signatures to leave caches") {
			p.publishAlgorithm(k)
		}
	case registry.KeyPublished:
		p.published(k)
	case registry.KeyReady:
		p.ready(k)
	case registry.KeyActive:
		if k.Role.IsEntryPoint() && k.DSSeenAt.IsZero() && p.announced(k) {
			p.plan.AskParent = append(p.plan.AskParent, k.ID)
		}
	case registry.KeyRetiring:
		if successor := p.successor(k); successor != nil && k.Role.IsEntryPoint() {
			p.plan.AskParent = append(p.plan.AskParent, successor.ID) // it may go back
		}
		if p.observed(k, p.signsNoMore(k), "all of the zone to be signed by its successor") &&
			p.over(k, p.recordsCached(k), "its signatures to leave caches") && p.parentFollowed(k) {
			p.move(k, registry.KeyRemoved)
		}
	case registry.KeyWithdrawn:
		if p.observed(k, !p.inKeySet(k), "the DNSKEY set without it to be published") && p.over(k, p.keySetCached(k), "the DNSKEY set with it to leave caches") {
			p.move(k, registry.KeyRemoved)
		}
	case registry.KeyRestored:
		p.restored(k)
	}
}

// restored lets a key go that the parent does not point to, once no cache can have its DS record or its signatures alone.
// A parent that is served here points to it until it is observed, so that waits until caches have the active key.
func (p *planner) restored(k *registry.ZoneKey) {
	dsLeftAt, keySetUntil := k.DSLeftAt, time.Time{}
	if p.Parent != "" {
		dsLeftAt = k.ObservedAt
		keySetUntil = policy.CachedUntil(p.TLD, k.DSLeftAt, time.Duration(policy.DNSKEYTTLSeconds(p.TLD))*time.Second, p.Guard.KeySetUntil)
	}
	until := policy.CachedUntil(p.TLD, dsLeftAt, policy.LongestDSTTL(p.TLD, p.Guard.SeenDSTTLSeconds), p.Guard.DSUntil)
	switch {
	case k.AwaitsConfirmation():
		p.wait(k, time.Time{}, "an operator to confirm the parent's DS record")
	case !p.over(k, keySetUntil, "DNSKEY sets without the active key to leave caches"):
	case !p.observed(k, p.isSignedByActive(), "all of the zone to be signed by the active key"):
	case !p.over(k, until, "its DS record to leave caches") || !p.over(k, p.recordsCached(k), "its signatures to leave caches"):
	case signsZone(p.Keys, k):
		p.move(k, registry.KeyWithdrawn)
	default:
		p.move(k, registry.KeyRemoved)
	}
}

func isWhole(signedAs string) bool { return signedAs != "" && signedAs != "in part" }

// announced says whether the parent may point to an active key. Where the zone was served without signatures, caches have
// sets without them for a while, and that there is no DNSKEY record (RFC 6781 section 4.3.4.1).
func (p *planner) announced(k *registry.ZoneKey) bool {
	if p.Level < registry.LevelKeyAnnouncement || k.IsAnnounced() {
		return true
	}
	if !p.observed(k, isWhole(p.Shown.SignedAs) && p.inKeySet(k), "all of the zone to be signed") ||
		!p.over(k, p.recordsCached(k), "the zone's unsigned records to leave caches: give the parent the DS record then, not before") {
		return false
	}
	p.plan.Moves = append(p.plan.Moves, Move{ID: k.ID, Tag: k.Tag, From: k.State, To: k.State, Announce: true})
	return false
}

// standby puts a key that is to come into use on its way.
func (p *planner) standby(k *registry.ZoneKey) {
	switch {
	case !k.Rolling || !p.held(k):
	case k.Replaces == "":
		p.move(k, registry.KeyActive)
	case !policy.IsNewAlgorithm(p.Keys, k.Algorithm):
		p.move(k, registry.KeyPublished)
	case k.Role.SignsZone():
		p.move(k, registry.KeySigning)
	case p.comingZSK(k.Algorithm) == nil: // a KSK of a new algorithm comes with the ZSK
		p.wait(k, time.Time{}, "all of the zone to be signed by the ZSK of its algorithm")
	default:
		p.move(k, registry.KeyPublished)
	}
}

// publishAlgorithm puts the keys of a new algorithm into the DNSKEY set. With separate keys they go at once, since the
// set itself is to be signed with each algorithm in it (RFC 4035 section 2.2).
func (p *planner) publishAlgorithm(k *registry.ZoneKey) {
	if k.Role == registry.KeyZSK {
		ksk := p.find(func(o *registry.ZoneKey) bool {
			return o.Role == registry.KeyKSK && o.Algorithm == k.Algorithm && o.IsSuccessor()
		})
		if ksk == nil {
			p.wait(k, time.Time{}, "the KSK of its algorithm to be made")
			return
		}
		if !p.held(ksk) {
			return
		}
		if ksk.State == registry.KeyStandby {
			p.move(ksk, registry.KeyPublished)
		}
	}
	p.move(k, registry.KeyPublished)
}

// comingZSK returns the ZSK of a new algorithm that is in the DNSKEY set.
func (p *planner) comingZSK(algorithm uint8) *registry.ZoneKey {
	return p.find(func(o *registry.ZoneKey) bool {
		return o.Algorithm == algorithm && o.Role == registry.KeyZSK && o.State == registry.KeyPublished
	})
}

func (p *planner) published(k *registry.ZoneKey) {
	// A restored key of a new algorithm has not been in the state signing, so it waits for that here.
	skippedSigning := k.SignsAll && policy.IsNewAlgorithm(p.Keys, k.Algorithm)
	if !p.observed(k, p.inKeySet(k) && (!skippedSigning || isWhole(p.Shown.SignedAs)), "the DNSKEY set with it to be published") ||
		!p.over(k, p.keySetCached(k), "the DNSKEY set without it to leave caches") ||
		(skippedSigning && !p.over(k, p.recordsCached(k), "sets without its signatures to leave caches")) || !p.held(k) {
		return
	}
	switch {
	case k.Role.IsEntryPoint():
		if p.mayBeFirst(k) {
			p.move(k, registry.KeyReady)
		}
	case policy.IsNewAlgorithm(p.Keys, k.Algorithm):
		p.wait(k, time.Time{}, "the KSK of its algorithm")
	default:
		p.move(k, registry.KeyActive)
		if old := p.replaced(k); old != nil {
			p.move(old, registry.KeyRetiring)
		}
	}
}

// mayBeFirst says whether the parent may point to the successor of a key to which it may not point yet, because caches have the zone
// without signatures. Of a lost key nobody says when that is over.
func (p *planner) mayBeFirst(k *registry.ZoneKey) bool {
	old := p.replaced(k)
	switch {
	case p.Level < registry.LevelKeyAnnouncement || old == nil || old.State != registry.KeyActive || old.IsAnnounced():
		return true
	case !old.DSSeenAt.IsZero(): // the parent did not wait, as when the zone came signed from elsewhere: the key is never announced
		return true
	case p.isLost(old):
		return p.over(k, p.recordsCached(k), "the zone's unsigned records to leave caches")
	default:
		p.wait(k, time.Time{}, "the zone's unsigned records to leave caches, as the key before it does")
		return false
	}
}

// ready waits for the parent and then lets the key take over.
func (p *planner) ready(k *registry.ZoneKey) {
	p.plan.AskParent = append(p.plan.AskParent, k.ID) // also once it points to the key: it may go back
	if k.DSSeenAt.IsZero() {
		p.wait(k, time.Time{}, p.toPointTo("it"))
		return
	}
	until := k.DSSeenAt
	if p.Parent != "" && k.StateAt.After(until) { // it has pointed to a restored key and to its predecessor until now
		until = k.StateAt
	}
	if !k.Emergency {
		until = policy.CachedUntil(p.TLD, until, policy.LongestDSTTL(p.TLD, p.Guard.SeenDSTTLSeconds), p.Guard.DSUntil)
	}
	if p.Now.Before(until) {
		p.wait(k, until, "the DS record of its predecessor to leave caches")
		return
	}
	newAlgorithm := policy.IsNewAlgorithm(p.Keys, k.Algorithm)
	var zsk *registry.ZoneKey
	if newAlgorithm && k.Role == registry.KeyKSK {
		if zsk = p.comingZSK(k.Algorithm); zsk == nil {
			p.wait(k, time.Time{}, "the ZSK of its algorithm to be in the DNSKEY set")
			return
		}
	}
	if !p.held(k) || (zsk != nil && !p.held(zsk)) || !p.confirmed(k, k) {
		return
	}
	p.takeOver(k, newAlgorithm)
	if zsk != nil {
		p.takeOver(zsk, newAlgorithm)
	}
}

// takeOver makes a key active in place of another.
func (p *planner) takeOver(k *registry.ZoneKey, newAlgorithm bool) {
	old := p.replaced(k)
	p.move(k, registry.KeyActive)
	switch {
	case old == nil:
	case old.Role == registry.KeyKSK:
		p.move(old, registry.KeyRemoved)
	case newAlgorithm:
		p.move(old, registry.KeyWithdrawn)
	default:
		p.move(old, registry.KeyRetiring)
	}
	for i := range p.Keys { // an algorithm leaves the DNSKEY set with all its keys
		if o := &p.Keys[i]; newAlgorithm && old != nil && old.Role.SignsZone() && o.State == registry.KeyRestored && !o.AwaitsConfirmation() && o.Algorithm == old.Algorithm {
			p.move(o, registry.KeyWithdrawn)
		}
	}
}

// replacesLost says whether the key replaces one in an emergency whose private half is gone: what the zone would have to
// be signed with while it waits.
func (p *planner) replacesLost(k *registry.ZoneKey) bool {
	if !k.Emergency || !k.IsSuccessor() || (p.Level < registry.LevelEmergencyRollover && k.State != registry.KeyStandby) {
		return false
	}
	old := p.replaced(k)
	return old != nil && old.Algorithm == k.Algorithm && p.isLost(old) && p.held(k)
}

// takeOverAlone has the key sign the zone from now on: even the DNSKEY set cannot be published without a new signature of the SOA.
// The old one stays in that set, and its signatures beside the new ones.
func (p *planner) takeOverAlone(k *registry.ZoneKey) { p.takeOver(k, false) }

// held says whether enough voters have the private half for the key to go on.
func (p *planner) held(k *registry.ZoneKey) bool {
	if p.Held == nil || p.Held(k.ID) {
		return true
	}
	p.wait(k, time.Time{}, fmt.Sprintf("its private half to be on a majority of the voters; if it is gone for good: %s", RecoveryAdvice(p.TLD, p.Keys, k)))
	return false
}

func (p *planner) isLost(k *registry.ZoneKey) bool { return p.Lost != nil && p.Lost(k.ID) }

// confirmed says whether the parent still points to a key, which another waits for.
func (p *planner) confirmed(waiting, k *registry.ZoneKey) bool {
	if p.Confirmed == nil || p.Confirmed(k.ID) {
		return true
	}
	if p.Parent != "" {
		p.wait(waiting, time.Time{}, p.toPointTo(fmt.Sprintf("key %d", k.Tag)))
		return false
	}
	p.plan.Confirm = true
	p.wait(waiting, time.Time{}, fmt.Sprintf("%s to confirm once more that the parent points to key %d", p.TLD.Policy.Signing.ParentServer, k.Tag))
	return false
}

// parentFollowed says whether the parent points to the successor of a key that is to leave, and has for so long that no cache knows the
// key by an older DS record: the parent may have gone back for a while.
func (p *planner) parentFollowed(k *registry.ZoneKey) bool {
	successor := p.successor(k)
	if !k.Role.IsEntryPoint() || successor == nil {
		return true
	}
	if p.Level >= registry.LevelSuccessorDSWait && !p.hurries(k) {
		if successor.DSSeenAt.IsZero() {
			p.wait(k, time.Time{}, p.toPointTo(fmt.Sprintf("key %d", successor.Tag)))
			return false
		}
		ttl := policy.LongestDSTTL(p.TLD, p.Guard.SeenDSTTLSeconds)
		if !p.over(k, policy.CachedUntil(p.TLD, successor.DSSeenAt, ttl, p.Guard.DSUntil), "its DS record to leave caches") {
			return false
		}
	}
	next := p.find(func(o *registry.ZoneKey) bool {
		return o.IsSuccessor() && o.Replaces == successor.ID && !o.DSSeenAt.IsZero()
	})
	return p.confirmed(k, cmp.Or(next, successor)) // the parent may be one key further by now
}

// observed reports whether the zone shows the key's state, and all validators serve that. Each wait for
// caches begins then, so it is noted first.
func (p *planner) observed(k *registry.ZoneKey, shown bool, what string) bool {
	if !k.ObservedAt.IsZero() {
		return true
	}
	if shown && p.Lagging != nil && !p.hurries(k) {
		if validator := p.Lagging(); validator != "" {
			shown, what = false, "the validator "+validator+" to serve the present zone"
		}
	}
	if shown {
		p.move(k, k.State)
	} else {
		p.wait(k, time.Time{}, what)
	}
	return false
}

// over says whether what the key waits for has left caches.
func (p *planner) over(k *registry.ZoneKey, until time.Time, what string) bool {
	if p.hurries(k) {
		return true
	}
	if p.Now.Before(until) {
		p.wait(k, until, what)
		return false
	}
	return true
}

// hurries says whether the key waits for no cache: it replaces another in an emergency, or is replaced so. One that is
// lost, and not stolen, stays for what it has signed.
func (p *planner) hurries(k *registry.ZoneKey) bool {
	if k.State < registry.KeyActive {
		return k.Emergency
	}
	successor := p.successor(k)
	return successor != nil && successor.Emergency && !p.isLost(k)
}

// successor returns the key that took over from k.
func (p *planner) successor(k *registry.ZoneKey) *registry.ZoneKey {
	return p.find(func(o *registry.ZoneKey) bool { return o.Replaces == k.ID && o.State == registry.KeyActive })
}

// keySetCached is until when caches may have a DNSKEY set from before the zone showed the key's state.
func (p *planner) keySetCached(k *registry.ZoneKey) time.Time {
	return policy.CachedUntil(p.TLD, k.ObservedAt, time.Duration(policy.DNSKEYTTLSeconds(p.TLD))*time.Second, p.Guard.KeySetUntil)
}

// recordsCached is the same for all other records of the zone.
func (p *planner) recordsCached(k *registry.ZoneKey) time.Time {
	longest := max(policy.MaxZoneTTL(p.TLD), time.Duration(p.Guard.LongestTTLSeconds)*time.Second)
	return policy.CachedUntil(p.TLD, k.ObservedAt, longest, time.Time{})
}

func (p *planner) signs(k *registry.ZoneKey) bool {
	return isWhole(p.Shown.SignedAs) && SignsAs(p.Shown.SignedAs, Record(p.TLD, k))
}

// signsNoMore reports whether an active key has signed all of the zone in place of k. That the fingerprint
// lacks k is not enough: a key that was replaced before it had signed everything never appears there.
func (p *planner) signsNoMore(k *registry.ZoneKey) bool { return !p.signs(k) && p.isSignedByActive() }

func (p *planner) isSignedByActive() bool {
	return p.find(func(o *registry.ZoneKey) bool {
		return o.State == registry.KeyActive && o.Role.SignsZone() && p.signs(o)
	}) != nil
}

func (p *planner) inKeySet(k *registry.ZoneKey) bool { return slices.Contains(p.Shown.Tags, k.Tag) }

// replaced returns the active key that k takes over from.
func (p *planner) replaced(k *registry.ZoneKey) *registry.ZoneKey {
	return p.find(func(o *registry.ZoneKey) bool { return o.ID == k.Replaces && o.State == registry.KeyActive })
}

func (p *planner) find(is func(*registry.ZoneKey) bool) *registry.ZoneKey {
	for i := range p.Keys {
		if is(&p.Keys[i]) {
			return &p.Keys[i]
		}
	}
	return nil
}
