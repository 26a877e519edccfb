package fsm

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// zoneKeyAdd makes the public half of a new key known, or has one that stands by come into use. Repeating it changes
// nothing.
func (r *applier) zoneKeyAdd(c *fsmpb.ZoneKeyAdd) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if standby, exists := r.tx.ZoneKey(tld.Name, c.GetId()); exists {
		return r.useStandby(tld, standby, c)
	}
	k := &registry.ZoneKey{
		TLD: tld.Name, ID: c.GetId(), Role: registry.KeyRole(c.GetRole()), Algorithm: uint8(c.GetAlgorithm()), PublicKey: c.GetPublicKey(),
		State: registry.KeyStandby, Rolling: c.GetRolling(), Replaces: c.GetReplaces(), Emergency: c.GetEmergency(), CreatedAt: r.now, StateAt: r.now,
	}
	k.Tag = registry.KeyTag(k.Flags(), k.Algorithm, k.PublicKey)
	keys := r.forgetRemoved(tld)
	if len(keys) >= maxZoneKeys {
		return nil, refuse(registry.CodeParameterRange, "tld", c.GetTld(), "a zone has at most %d keys; those removed are forgotten after a month", maxZoneKeys)
	}
	keys = append(keys, r.tx.ForeignKeys(tld.Name)...)
	for i := range keys {
		if keys[i].Tag == k.Tag { // of whatever algorithm: validators may look at the tag first
			return nil, refuse(registry.CodeKeyTagTaken, "tag", fmt.Sprint(k.Tag), "key %s of the zone has the same tag; make another key", keys[i].ID)
		}
	}
	r.makeWay(tld, k)
	if err := r.checkReplaces(r.tx.ZoneKeys(tld.Name), k); err != nil {
		return nil, err
	}
	r.tx.PutZoneKey(k)
	r.effects.Dirty = true
	return ok(), nil
}

// checkReplaces sees that there is at most one rollover of a key at a time, and no first key beside another.
func (r *applier) checkReplaces(keys []registry.ZoneKey, k *registry.ZoneKey) error {
	if !k.Rolling {
		return nil
	}
	for i := range keys {
		other := &keys[i]
		if other.State == registry.KeyRemoved {
			continue
		}
		if other.Rolling && other.State < registry.KeyActive && other.Role == k.Role && r.has(registry.LevelEmergencyRollover) {
			return refuse(registry.CodeStatusProhibits, "id", other.ID,
				"key %d of the zone is on its way into use; wait for it, or give it up: cadastre key retire %s %d", other.Tag, k.TLD, other.Tag)
		}
		if other.Rolling && other.State < registry.KeyActive && other.Role == k.Role {
			return refuse(registry.CodeStatusProhibits, "id", other.ID, "key %d of the zone is on its way to replace another; wait for it, or give it up: cadastre key retire", other.Tag)
		}
		if k.Replaces == "" && other.State == registry.KeyActive && other.Role == k.Role {
			return refuse(registry.CodeObjectExists, "id", other.ID, "the zone has a %s; roll it", k.Role)
		}
	}
	if k.Replaces == "" {
		return nil
	}
	old, found := r.tx.ZoneKey(k.TLD, k.Replaces)
	if !found || old.State != registry.KeyActive || old.Role != k.Role {
		return refuse(registry.CodeParameterPolicy, "replaces", k.Replaces, "only an active key of the same role is replaced")
	}
	return nil
}

// useStandby asks for a key that is known to come into use.
func (r *applier) useStandby(tld *registry.TLD, k *registry.ZoneKey, c *fsmpb.ZoneKeyAdd) (*fsmpb.Result, error) {
	if r.has(registry.LevelEmergencyRollover) && k.IsSuccessor() && c.GetEmergency() && !k.Emergency {
		k.Emergency = true // a rollover that is under way becomes urgent
		r.tx.PutZoneKey(k)
		return ok(), nil
	}
	if k.State != registry.KeyStandby || k.Rolling || !c.GetRolling() {
		return ok(), nil
	}
	k.Rolling, k.Replaces, k.Emergency = true, c.GetReplaces(), c.GetEmergency()
	r.makeWay(tld, k)
	if err := r.checkReplaces(r.tx.ZoneKeys(k.TLD), k); err != nil {
		return nil, err
	}
	r.tx.PutZoneKey(k)
	return ok(), nil
}

// forgetRemoved drops the keys that have been gone for long and returns the others.
func (r *applier) forgetRemoved(tld *registry.TLD) []registry.ZoneKey {
	return slices.DeleteFunc(r.tx.ZoneKeys(tld.Name), func(k registry.ZoneKey) bool {
		gone := k.State == registry.KeyRemoved && r.now.Sub(k.StateAt) > policy.RemovedKeyLifetime
		if gone {
			r.tx.DeleteZoneKey(tld.Name, k.ID)
		}
		return gone
	})
}

// zoneKeyDSSeen notes that the parent points to a key.
func (r *applier) zoneKeyDSSeen(c *fsmpb.ZoneKeyDSSeen) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	k, found := r.tx.ZoneKey(tld.Name, c.GetId())
	switch {
	case !found:
		return nil, refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "the zone has no such key")
	case !k.Role.IsEntryPoint():
		return nil, refuse(registry.CodeParameterPolicy, "id", c.GetId(), "the parent does not point to a %s", k.Role)
	case k.State != registry.KeyReady && k.State != registry.KeyActive:
		return nil, refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the key is %s; its DS record belongs at the parent once it is ready, not before", k.State)
	case !r.has(registry.LevelDSMissing) && !k.DSSeenAt.IsZero():
		return ok(), nil
	}
	if r.forgetDSGone(tld) || k.DSSeenAt.IsZero() {
		k.DSSeenAt = r.now
	}
	k.DSMissingAt = time.Time{}
	r.tx.PutZoneKey(k)
	if r.has(registry.LevelDSMissing) && r.actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
		r.parentWentBack(tld, k)
	}
	r.markDirty(tld.Name, tld.Name) // the CDS and CDNSKEY records go
	return ok(), nil
}

// parentWentBack has the successor of a key wait for the parent again: an operator says that it points to the old key. A parent that is
// served here does so from then on.
func (r *applier) parentWentBack(tld *registry.TLD, old *registry.ZoneKey) {
	if old.State != registry.KeyActive {
		return
	}
	_, isDelegated := r.tx.TLDOf(tld.Name)
	keys := r.tx.ZoneKeys(tld.Name)
	for i := range keys {
		if k := &keys[i]; k.IsSuccessor() && k.Replaces == old.ID && r.parentPointsTo(k) {
			r.startDSWait(k)
			k.DSSeenAt = time.Time{}
			if isDelegated {
				k.DSMissingAt = r.now
			}
			r.tx.PutZoneKey(k)
		}
	}
}

func (k *checker) zoneKeyImport(c *fsmpb.ZoneKeyImport) {
	k.name("tld", c.GetTld())
	keys := slices.Concat(c.GetKeys(), c.GetForeign())
	k.count("keys", len(keys), registry.MaxImportedKeys)
	for _, key := range keys {
		k.zoneKeyID("id", key.GetId())
		k.publicHalf(key)
	}
}

// zoneKeyImport has a zone that moves here signed with the keys that it had, or publishes them
// beside its own. Repeating it changes nothing.
func (r *applier) zoneKeyImport(c *fsmpb.ZoneKeyImport) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	var keys []registry.ZoneKey
	for _, imported := range c.GetKeys() {
		keys = append(keys, r.importedKey(tld, imported, registry.KeyStandby))
	}
	present := r.presentKeys(tld)
	if slices.ContainsFunc(keys, func(k registry.ZoneKey) bool { return !slices.ContainsFunc(present, k.SameAs) }) {
		if err := r.takeOverKeys(tld, keys, c.GetReplace()); err != nil {
			return nil, err
		}
	}
	for _, imported := range c.GetForeign() {
		if err := r.publishForeignKey(tld, new(r.importedKey(tld, imported, registry.KeyForeign))); err != nil {
			return nil, err
		}
	}
	r.markDirty(tld.Name, tld.Name)
	return ok(), nil
}

func (r *applier) importedKey(tld *registry.TLD, c *fsmpb.ImportedKey, state registry.KeyState) registry.ZoneKey {
	k := registry.ZoneKey{
		TLD: tld.Name, ID: c.GetId(), Role: registry.KeyRole(c.GetRole()), Algorithm: uint8(c.GetAlgorithm()), PublicKey: c.GetPublicKey(),
		State: state, CreatedAt: r.now, StateAt: r.now,
	}
	k.Tag = registry.KeyTag(k.Flags(), k.Algorithm, k.PublicKey)
	return k
}

// presentKeys returns the zone's own keys that are not removed.
func (r *applier) presentKeys(tld *registry.TLD) []registry.ZoneKey {
	return slices.DeleteFunc(r.tx.ZoneKeys(tld.Name), func(k registry.ZoneKey) bool { return k.State == registry.KeyRemoved })
}

// takeOverKeys makes the keys the first ones of the zone. As others, they sign once a majority of
// the voters has them.
func (r *applier) takeOverKeys(tld *registry.TLD, keys []registry.ZoneKey, replace bool) error {
	if err := r.adoptLayout(tld, keys); err != nil {
		return err
	}
	if len(r.forgetRemoved(tld))+len(keys) > maxZoneKeys {
		return refuse(registry.CodeParameterRange, "tld", string(tld.Name), "a zone has at most %d keys; those removed are forgotten after a month", maxZoneKeys)
	}
	if err := r.giveUpKeys(tld, replace); err != nil {
		return err
	}
	r.forgetDSGone(tld)
	for i := range keys {
		k := &keys[i]
		r.dropForeignKeys(tld, k.SameAs)
		if err := r.requireFreeTag(tld, k); err != nil {
			return err
		}
		k.Rolling = true
		if k.Role.IsEntryPoint() {
			k.DSSeenAt, k.AnnouncedAt = r.now, r.now
		}
		r.tx.PutZoneKey(k)
	}
	return nil
}

// adoptLayout gives the policy the layout of the keys, which must be all that the zone is signed
// with: one that was made here beside them would be unknown to caches.
func (r *applier) adoptLayout(tld *registry.TLD, keys []registry.ZoneKey) error {
	var roles []registry.KeyRole
	for i := range keys {
		roles = append(roles, keys[i].Role)
		if keys[i].Algorithm != keys[0].Algorithm {
			return refuse(registry.CodeParameterPolicy, "algorithm", fmt.Sprint(keys[i].Algorithm), "the keys are of two algorithms: let the old signer finish its rollover first")
		}
	}
	slices.Sort(roles)
	layout := registry.LayoutCSK
	if len(roles) > 1 {
		layout = registry.LayoutSplit
	}
	if !slices.Equal(roles, layout.Roles()) {
		return refuse(registry.CodeParameterPolicy, "keys", fmt.Sprint(roles), "give a KSK and a ZSK, or one key for both where signing.layout is csk; others are imported with --public")
	}
	if layout == tld.Policy.Signing.Layout {
		return nil
	}
	next := *tld
	next.Policy.Signing.Layout, next.Revision, next.UpdatedAt = layout, tld.Revision+1, r.now
	r.tx.PutTLD(&next)
	return policy.CheckPolicy(next.Name, &next.Policy)
}

// keepImportedLayout refuses another layout while imported keys wait to sign: others would be made,
// to which the parent does not point.
func (r *applier) keepImportedLayout(old, next *registry.TLD) error {
	was, is := old.Policy.Signing.Layout, next.Policy.Signing.Layout
	if was != is && slices.ContainsFunc(r.presentKeys(old), func(k registry.ZoneKey) bool { return k.State == registry.KeyStandby && !k.DSSeenAt.IsZero() }) {
		return refuse(registry.CodeParameterPolicy, "signing.layout", is.String(), "the imported keys of the zone are of the layout %s: keep it, or give them up with cadastre key retire", was)
	}
	return nil
}

// giveUpKeys removes the zone's own keys, unless resolvers may rely on them.
func (r *applier) giveUpKeys(tld *registry.TLD, replace bool) error {
	keys := r.presentKeys(tld)
	if len(keys) == 0 {
		return nil
	}
	if slices.ContainsFunc(keys, func(k registry.ZoneKey) bool { return k.State != registry.KeyStandby }) {
		if err := r.requireUnsignedAbove(tld); err != nil {
			return err
		}
	}
	if !replace {
		return refuse(registry.CodeObjectExists, "tld", string(tld.Name), "the zone has keys already; if no resolver relies on them, --replace deletes them")
	}
	for i := range keys {
		k := &keys[i]
		k.State, k.StateAt, k.ObservedAt, k.DSSeenAt = registry.KeyRemoved, r.now, time.Time{}, time.Time{}
		r.tx.PutZoneKey(k)
	}
	return nil
}

func (r *applier) requireFreeTag(tld *registry.TLD, k *registry.ZoneKey) error {
	for _, other := range slices.Concat(r.presentKeys(tld), r.tx.ForeignKeys(tld.Name)) {
		if other.Tag == k.Tag || other.ID == k.ID {
			return refuse(registry.CodeKeyTagTaken, "tag", fmt.Sprint(k.Tag), "key %s of the zone has the same tag: roll one of the two first", other.ID)
		}
	}
	return nil
}

func (r *applier) publishForeignKey(tld *registry.TLD, k *registry.ZoneKey) error {
	own, foreign := r.presentKeys(tld), r.tx.ForeignKeys(tld.Name)
	if slices.ContainsFunc(slices.Concat(own, foreign), k.SameAs) { // the other side's DNSKEY set may hold ours by now
		return nil
	}
	if algorithm := policy.SigningAlgorithm(tld, own); k.Algorithm != algorithm {
		return refuse(registry.CodeParameterPolicy, "algorithm", fmt.Sprint(k.Algorithm),
			"the zone is signed with algorithm %d here, and both signers must use the same (RFC 4035 section 2.2): see signing.algorithm and cadastre key roll --algorithm", algorithm)
	}
	if len(foreign) >= registry.MaxImportedKeys {
		return refuse(registry.CodeParameterRange, "tld", string(tld.Name), "a zone publishes at most %d keys of others; see: cadastre key retire", registry.MaxImportedKeys)
	}
	if err := r.requireFreeTag(tld, k); err != nil {
		return err
	}
	r.tx.PutForeignKey(k)
	return nil
}

// dropForeignKeys takes keys of other signers out of the DNSKEY set and reports whether there were
// any.
func (r *applier) dropForeignKeys(tld *registry.TLD, goes func(registry.ZoneKey) bool) (dropped bool) {
	for _, k := range r.tx.ForeignKeys(tld.Name) {
		if goes(k) {
			r.tx.DeleteForeignKey(&k)
			r.markDirty(tld.Name, tld.Name)
			dropped = true
		}
	}
	return dropped
}

// zoneKeyRetire gives up a key that stands by or is on its way to replace another.
func (r *applier) zoneKeyRetire(c *fsmpb.ZoneKeyRetire) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if r.dropForeignKeys(tld, func(k registry.ZoneKey) bool { return k.ID == c.GetId() }) {
		return ok(), nil
	}
	k, found := r.tx.ZoneKey(tld.Name, c.GetId())
	switch {
	case !found:
		return nil, refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "the zone has no such key")
	case r.has(registry.LevelEmergencyRollover):
		return r.giveUp(tld, k)
	case k.State == registry.KeyStandby, k.State == registry.KeyPublished && !policy.IsNewAlgorithm(r.tx.ZoneKeys(tld.Name), k.Algorithm):
	case k.State == registry.KeyActive:
		return nil, refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the zone rests on the key; roll it: cadastre key roll")
	default:
		return nil, refuse(registry.CodeStatusProhibits, "id", c.GetId(), "the key is %s; its rollover goes on by itself", k.State)
	}
	k.State, k.StateAt, k.ObservedAt = registry.KeyRemoved, r.now, time.Time{}
	r.tx.PutZoneKey(k)
	r.markDirty(tld.Name, tld.Name)
	return ok(), nil
}

// giveUp ends the rollover to a key in whatever state it is. Keys of a new algorithm are of use together only, and go
// together.
func (r *applier) giveUp(tld *registry.TLD, k *registry.ZoneKey) (*fsmpb.Result, error) {
	keys := r.tx.ZoneKeys(tld.Name)
	entry, what := k, "the key"
	if ksk := policy.EntryPointOf(keys, k); ksk != nil && ksk.ID != k.ID && r.has(registry.LevelDSLeft) {
		entry, what = ksk, fmt.Sprintf("key %d, which needs this key of its algorithm", ksk.Tag)
	}
	switch {
	case k.State > registry.KeyActive:
		return ok(), nil // it is on its way out, or gone
	case k.State == registry.KeyActive:
		return nil, refuse(registry.CodeStatusProhibits, "id", k.ID,
			"the zone depends on the key; roll it: cadastre key roll %s, with --emergency if its private half is gone", tld.Name)
	case r.parentPointsTo(entry) && r.tx.ZoneGuard(tld.Name).DSGoneAt.IsZero():
		old := keyWithID(keys, entry.Replaces)
		if old == nil {
			break
		}
		return nil, refuse(registry.CodeStatusProhibits, "id", k.ID,
			"the parent points to %s: have it point to key %d again, then run cadastre key ds-seen %s %d", what, old.Tag, tld.Name, old.Tag)
	}
	for _, o := range r.abandonedWith(keys, k) {
		if err := r.requireDSExpired(tld, o); err != nil {
			return nil, err
		}
	}
	r.abandon(tld, k)
	return ok(), nil
}

// abandonedWith returns a key and the successors that are of no use without it.
func (r *applier) abandonedWith(keys []registry.ZoneKey, k *registry.ZoneKey) (abandoned []*registry.ZoneKey) {
	isNew := policy.IsNewAlgorithm(keys, k.Algorithm)
	for i := range keys {
		if o := &keys[i]; o.ID == k.ID || isNew && k.IsSuccessor() && o.IsSuccessor() && o.Algorithm == k.Algorithm && !r.parentPointsTo(o) {
			abandoned = append(abandoned, o)
		}
	}
	return abandoned
}

// abandon takes a successor out of the zone, with those that are of no use without it.
func (r *applier) abandon(tld *registry.TLD, k *registry.ZoneKey) {
	keys := r.tx.ZoneKeys(tld.Name)
	isNew := policy.IsNewAlgorithm(keys, k.Algorithm)
	for _, o := range r.abandonedWith(keys, k) {
		to := registry.KeyRemoved
		if isNew && o.Role.SignsZone() && o.State >= registry.KeyPublished {
			to = registry.KeyWithdrawn // caches have a DNSKEY set with its algorithm: it signs until they forget (RFC 4035 section 2.2)
		}
		o.State, o.StateAt, o.ObservedAt = to, r.now, time.Time{}
		r.tx.PutZoneKey(o)
	}
	r.markDirty(tld.Name, tld.Name)
}

// makeWay gives up the successors on their way when another replaces the same key in an emergency: they were of no use, and
// the zone may have no key that signs it.
func (r *applier) makeWay(tld *registry.TLD, k *registry.ZoneKey) {
	if !r.has(registry.LevelEmergencyRollover) || !k.Emergency || k.Replaces == "" {
		return
	}
	for _, other := range r.tx.ZoneKeys(tld.Name) {
		if other.ID != k.ID && other.Role == k.Role && other.IsSuccessor() {
			r.abandon(tld, &other)
		}
	}
}

// zoneKeyStep takes keys one step further, all or none. That the waits are over is the leader's word; that the zone
// keeps a chain of trust is seen to here.
func (r *applier) zoneKeyStep(c *fsmpb.ZoneKeyStep) (*fsmpb.Result, error) {
	tld, err := r.requireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	keys := r.tx.ZoneKeys(tld.Name)
	before := append([]registry.ZoneKey{}, keys...)
	moved := make([]*registry.ZoneKey, 0, len(c.GetMoves()))
	for _, move := range c.GetMoves() {
		k := keyWithID(keys, move.GetId())
		from, to := registry.KeyState(move.GetFrom()), registry.KeyState(move.GetTo())
		switch {
		case k == nil:
			return nil, refuse(registry.CodeObjectDoesNotExist, "id", move.GetId(), "the zone has no such key")
		case k.State != from:
			return nil, refuse(registry.CodeConflict, "id", move.GetId(), "the key is %s by now, not %s", k.State, from)
		case move.GetAnnounce() && k.AnnouncedAt.IsZero(): // from level 5 on
			k.AnnouncedAt = r.now
		case move.GetAnnounce():
			continue
		case from == to && k.ObservedAt.IsZero():
			k.ObservedAt = r.now
		case from == to:
			continue
		case !policy.MayMoveKey(k, to) && (!r.has(registry.LevelEmergencyRollover) || to != registry.KeyActive || !policy.MayTakeOver(k)):
			return nil, refuse(registry.CodeStatusProhibits, "id", move.GetId(), "a %s does not go from %s to %s", k.Role, from, to)
		default:
			k.State, k.StateAt, k.ObservedAt = to, r.now, time.Time{}
			r.noteActive(k)
		}
		moved = append(moved, k)
	}
	if reason := policy.CheckKeys(before, keys); reason != "" {
		return nil, refuse(registry.CodeStatusProhibits, "tld", string(tld.Name), "%s", reason)
	}
	for _, k := range moved {
		r.tx.PutZoneKey(k)
	}
	if len(moved) > 0 {
		r.markDirty(tld.Name, tld.Name)
	}
	return ok(), nil
}

// noteActive notes of a key that became active before the parent pointed to it whether the parent should do so now.
func (r *applier) noteActive(k *registry.ZoneKey) {
	if !r.has(registry.LevelKeyAnnouncement) || k.State != registry.KeyActive || !k.Role.IsEntryPoint() || !k.DSSeenAt.IsZero() {
		return
	}
	if k.Replaces != "" {
		k.DSMissingAt = r.now
	} else if r.tx.ZoneState(k.TLD).Publications == 0 { // nobody has the zone without signatures
		k.AnnouncedAt = r.now
	}
}

// keepAnnounced notes of keys that parents were told of before feature level 5 that they may point to them.
func (r *applier) keepAnnounced() {
	for _, tld := range r.tx.TLDs() {
		for _, k := range r.tx.ZoneKeys(tld.Name) {
			if k.State == registry.KeyActive && k.Role.IsEntryPoint() {
				k.AnnouncedAt = k.StateAt
				r.tx.PutZoneKey(&k)
			}
		}
	}
}

func keyWithID(keys []registry.ZoneKey, id string) *registry.ZoneKey {
	for i := range keys {
		if keys[i].ID == id {
			return &keys[i]
		}
	}
	return nil
}
