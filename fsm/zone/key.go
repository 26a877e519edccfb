package zone

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// zoneKeyAdd stores the public half of a new key, or brings a known standby key into use. Repeating
// the command changes nothing.
func zoneKeyAdd(ctx *core.Context, c *fsmpb.ZoneKeyAdd) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if standby, exists := ctx.Tx().ZoneKey(tld.Name, c.GetId()); exists {
		return useStandby(ctx, tld, standby, c)
	}
	k := &registry.ZoneKey{
		TLD: tld.Name, ID: c.GetId(), Role: registry.KeyRole(c.GetRole()), Algorithm: uint8(c.GetAlgorithm()), PublicKey: c.GetPublicKey(),
		State: registry.KeyStandby, Rolling: c.GetRolling(), Replaces: c.GetReplaces(), Emergency: c.GetEmergency(), CreatedAt: ctx.Now(), StateAt: ctx.Now(),
	}
	k.Tag = registry.KeyTag(k.Flags(), k.Algorithm, k.PublicKey)
	keys := forgetRemoved(ctx, tld)
	if len(keys) >= maxZoneKeys {
		return nil, core.Refuse(registry.CodeParameterRange, "tld", c.GetTld(), "a zone has at most %d keys; those removed are forgotten after a month", maxZoneKeys)
	}
	keys = append(keys, ctx.Tx().ForeignKeys(tld.Name)...)
	for i := range keys {
		if keys[i].Tag == k.Tag { // The algorithm does not matter, because validators may look at the tag first.
			return nil, core.Refuse(registry.CodeKeyTagTaken, "tag", fmt.Sprint(k.Tag), "key %s of the zone has the same tag; make another key", keys[i].ID)
		}
	}
	makeWay(ctx, tld, k)
	if err := checkReplaces(ctx, ctx.Tx().ZoneKeys(tld.Name), k); err != nil {
		return nil, err
	}
	ctx.Tx().PutZoneKey(k)
	ctx.Effects().Dirty = true
	return core.OK(), nil
}

// checkReplaces checks a key that is to come into use. There may be only one rollover for each role
// at a time. A key that replaces none is refused if its role already has an active key.
func checkReplaces(ctx *core.Context, keys []registry.ZoneKey, k *registry.ZoneKey) error {
	if !k.Rolling {
		return nil
	}
	for i := range keys {
		other := &keys[i]
		if other.State == registry.KeyRemoved {
			continue
		}
		if other.Rolling && other.State < registry.KeyActive && other.Role == k.Role && ctx.Has(registry.LevelEmergencyRollover) {
			return core.Refuse(registry.CodeStatusProhibits, "id", other.ID,
				"key %d of the zone is on its way into use; wait for it, or give it up: cadastre key retire %s %d", other.Tag, k.TLD, other.Tag)
		}
		if other.Rolling && other.State < registry.KeyActive && other.Role == k.Role {
			return core.Refuse(registry.CodeStatusProhibits, "id", other.ID,
				"key %d of the zone is on its way to replace another; wait for it, or give it up: cadastre key retire", other.Tag)
		}
		if k.Replaces == "" && other.State == registry.KeyActive && other.Role == k.Role {
			return core.Refuse(registry.CodeObjectExists, "id", other.ID, "the zone has a %s; roll it", k.Role)
		}
	}
	if k.Replaces == "" {
		return nil
	}
	old, found := ctx.Tx().ZoneKey(k.TLD, k.Replaces)
	if !found || old.State != registry.KeyActive || old.Role != k.Role {
		return core.Refuse(registry.CodeParameterPolicy, "replaces", k.Replaces, "only an active key of the same role is replaced")
	}
	return nil
}

// useStandby handles zoneKeyAdd for a key that is already stored. It starts the rollover to a
// standby key, or turns a running rollover into an emergency.
func useStandby(ctx *core.Context, tld *registry.TLD, k *registry.ZoneKey, c *fsmpb.ZoneKeyAdd) (*fsmpb.Result, error) {
	if ctx.Has(registry.LevelEmergencyRollover) && k.IsSuccessor() && c.GetEmergency() && !k.Emergency {
		k.Emergency = true // a rollover that is under way becomes urgent
		ctx.Tx().PutZoneKey(k)
		return core.OK(), nil
	}
	if k.State != registry.KeyStandby || k.Rolling || !c.GetRolling() {
		return core.OK(), nil
	}
	k.Rolling = true
	k.Replaces = c.GetReplaces()
	k.Emergency = c.GetEmergency()
	makeWay(ctx, tld, k)
	if err := checkReplaces(ctx, ctx.Tx().ZoneKeys(k.TLD), k); err != nil {
		return nil, err
	}
	ctx.Tx().PutZoneKey(k)
	return core.OK(), nil
}

// forgetRemoved deletes the keys that were removed more than policy.RemovedKeyLifetime ago, and
// returns the zone's other keys.
func forgetRemoved(ctx *core.Context, tld *registry.TLD) []registry.ZoneKey {
	return slices.DeleteFunc(ctx.Tx().ZoneKeys(tld.Name), func(k registry.ZoneKey) bool {
		gone := k.State == registry.KeyRemoved && !k.AwaitsDSRemoval && ctx.Now().Sub(k.StateAt) > policy.RemovedKeyLifetime
		if gone {
			ctx.Tx().DeleteZoneKey(tld.Name, k.ID)
		}
		return gone
	})
}

// zoneKeyDSSeen notes that the parent points to a key.
func zoneKeyDSSeen(ctx *core.Context, c *fsmpb.ZoneKeyDSSeen) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	k, found := ctx.Tx().ZoneKey(tld.Name, c.GetId())
	switch {
	case !found:
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "the zone has no such key")
	case !k.Role.IsEntryPoint():
		return nil, core.Refuse(registry.CodeParameterPolicy, "id", c.GetId(), "the parent does not point to a %s", k.Role)
	case k.State == registry.KeyRestored:
		if err := rollToRestored(ctx, tld, k); err != nil {
			return nil, err
		}
	case mayHaveSpareDS(ctx, k):
		noteSpareDS(ctx, k)
		return core.OK(), nil
	case k.State != registry.KeyReady && k.State != registry.KeyActive:
		return nil, core.Refuse(registry.CodeStatusProhibits, "id", c.GetId(),
			"the key is %s; its DS record belongs at the parent once it is ready, not before", k.State)
	case !ctx.Has(registry.LevelDSMissing) && !k.DSSeenAt.IsZero():
		return core.OK(), nil
	}
	if forgetDSGone(ctx, tld) || k.DSSeenAt.IsZero() {
		k.DSSeenAt = ctx.Now()
	}
	k.DSMissingAt = time.Time{}
	ctx.Tx().PutZoneKey(k)
	if ctx.Has(registry.LevelDSMissing) && ctx.Actor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
		parentWentBack(ctx, tld, k)
		letRestoredGo(ctx, tld, anyKey)
	}
	ctx.MarkDirty(tld.Name, tld.Name) // the CDS and CDNSKEY records go
	return core.OK(), nil
}

// parentWentBack is called when an operator confirms that the parent points to the old key. It
// makes the successor of that key wait for the parent again. If this registry serves the parent
// zone, the parent points to the old key from then on.
func parentWentBack(ctx *core.Context, tld *registry.TLD, old *registry.ZoneKey) {
	if old.State != registry.KeyActive {
		return
	}
	_, isDelegated := ctx.Tx().TLDOf(tld.Name)
	keys := ctx.Tx().ZoneKeys(tld.Name)
	for i := range keys {
		if k := &keys[i]; k.IsSuccessor() && k.Replaces == old.ID && parentPointsTo(ctx, k) {
			startDSWait(ctx, k)
			k.DSSeenAt = time.Time{}
			if isDelegated {
				k.DSMissingAt = ctx.Now()
			}
			ctx.Tx().PutZoneKey(k)
		}
	}
}

func checkZoneKeyImport(k *core.Checker, c *fsmpb.ZoneKeyImport) {
	k.Name("tld", c.GetTld())
	keys := slices.Concat(c.GetKeys(), c.GetForeign())
	k.Count("keys", len(keys), registry.MaxImportedKeys)
	for _, key := range keys {
		checkZoneKeyID(k, "id", key.GetId())
		checkPublicHalf(k, key)
	}
}

// zoneKeyImport imports the keys of a zone that moves to this registry. The zone is either signed
// with the keys that it had, or publishes them as foreign keys beside its own. Repeating the
// command changes nothing.
func zoneKeyImport(ctx *core.Context, c *fsmpb.ZoneKeyImport) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	var keys []registry.ZoneKey
	for _, imported := range c.GetKeys() {
		keys = append(keys, importedKey(ctx, tld, imported, registry.KeyStandby))
	}
	present := presentKeys(ctx, tld)
	if slices.ContainsFunc(keys, func(k registry.ZoneKey) bool { return !slices.ContainsFunc(present, k.SameAs) }) {
		if err := takeOverKeys(ctx, tld, keys, c.GetReplace()); err != nil {
			return nil, err
		}
	}
	for _, imported := range c.GetForeign() {
		if err := publishForeignKey(ctx, tld, new(importedKey(ctx, tld, imported, registry.KeyForeign))); err != nil {
			return nil, err
		}
	}
	ctx.MarkDirty(tld.Name, tld.Name)
	return core.OK(), nil
}

func importedKey(ctx *core.Context, tld *registry.TLD, c *fsmpb.ImportedKey, state registry.KeyState) registry.ZoneKey {
	k := registry.ZoneKey{
		TLD: tld.Name, ID: c.GetId(), Role: registry.KeyRole(c.GetRole()), Algorithm: uint8(c.GetAlgorithm()), PublicKey: c.GetPublicKey(),
		State: state, CreatedAt: ctx.Now(), StateAt: ctx.Now(),
	}
	k.Tag = registry.KeyTag(k.Flags(), k.Algorithm, k.PublicKey)
	return k
}

// presentKeys returns the zone's own keys that are not removed.
func presentKeys(ctx *core.Context, tld *registry.TLD) []registry.ZoneKey {
	return slices.DeleteFunc(ctx.Tx().ZoneKeys(tld.Name), func(k registry.ZoneKey) bool { return k.State == registry.KeyRemoved })
}

// takeOverKeys makes the imported keys the first keys of the zone. Like any other keys, they begin
// to sign once a majority of the voters has them.
func takeOverKeys(ctx *core.Context, tld *registry.TLD, keys []registry.ZoneKey, replace bool) error {
	if err := adoptLayout(ctx, tld, keys); err != nil {
		return err
	}
	if len(forgetRemoved(ctx, tld))+len(keys) > maxZoneKeys {
		return core.Refuse(registry.CodeParameterRange, "tld", string(tld.Name), "a zone has at most %d keys; those removed are forgotten after a month", maxZoneKeys)
	}
	if err := giveUpKeys(ctx, tld, replace); err != nil {
		return err
	}
	forgetDSGone(ctx, tld)
	for i := range keys {
		k := &keys[i]
		dropForeignKeys(ctx, tld, k.SameAs)
		if err := requireFreeTag(ctx, tld, k); err != nil {
			return err
		}
		k.Rolling = true
		if k.Role.IsEntryPoint() {
			k.DSSeenAt, k.AnnouncedAt = ctx.Now(), ctx.Now()
		}
		ctx.Tx().PutZoneKey(k)
	}
	return nil
}

// adoptLayout sets the key layout in the TLD's policy to that of the imported keys. They must be a
// complete set for signing the zone, because a further key that was made here would be unknown to
// caches.
func adoptLayout(ctx *core.Context, tld *registry.TLD, keys []registry.ZoneKey) error {
	var roles []registry.KeyRole
	for i := range keys {
		roles = append(roles, keys[i].Role)
		if keys[i].Algorithm != keys[0].Algorithm {
			return core.Refuse(registry.CodeParameterPolicy, "algorithm", fmt.Sprint(keys[i].Algorithm),
				"the keys are of two algorithms: let the old signer finish its rollover first")
		}
	}
	slices.Sort(roles)
	layout := registry.LayoutCSK
	if len(roles) > 1 {
		layout = registry.LayoutSplit
	}
	if !slices.Equal(roles, layout.Roles()) {
		return core.Refuse(registry.CodeParameterPolicy, "keys", fmt.Sprint(roles),
			"give a KSK and a ZSK, or one key for both where signing.layout is csk; others are imported with --public")
	}
	if layout == tld.Policy.Signing.Layout {
		return nil
	}
	next := *tld
	next.Policy.Signing.Layout, next.Revision, next.UpdatedAt = layout, tld.Revision+1, ctx.Now()
	ctx.Tx().PutTLD(&next)
	return policy.CheckPolicy(next.Name, &next.Policy)
}

// keepImportedLayout refuses a change of the key layout while imported keys are waiting to sign.
// The change would cause new keys to be made, to which the parent does not point.
func keepImportedLayout(ctx *core.Context, old, next *registry.TLD) error {
	was := old.Policy.Signing.Layout
	is := next.Policy.Signing.Layout
	if was != is && slices.ContainsFunc(presentKeys(ctx, old), func(k registry.ZoneKey) bool { return k.State == registry.KeyStandby && !k.DSSeenAt.IsZero() }) {
		return core.Refuse(registry.CodeParameterPolicy, "signing.layout", is.String(),
			"the imported keys of the zone are of the layout %s: keep it, or give them up with cadastre key retire", was)
	}
	return nil
}

// giveUpKeys removes the zone's own keys, unless resolvers may rely on them.
func giveUpKeys(ctx *core.Context, tld *registry.TLD, replace bool) error {
	keys := presentKeys(ctx, tld)
	if len(keys) == 0 {
		return nil
	}
	if slices.ContainsFunc(keys, func(k registry.ZoneKey) bool { return k.State != registry.KeyStandby }) {
		if err := ctx.RequireUnsignedAbove(tld); err != nil {
			return err
		}
	}
	if !replace {
		return core.Refuse(registry.CodeObjectExists, "tld", string(tld.Name), "the zone has keys already; if no resolver relies on them, --replace deletes them")
	}
	for i := range keys {
		k := &keys[i]
		k.State, k.StateAt, k.ObservedAt, k.DSSeenAt = registry.KeyRemoved, ctx.Now(), time.Time{}, time.Time{}
		ctx.Tx().PutZoneKey(k)
	}
	return nil
}

func requireFreeTag(ctx *core.Context, tld *registry.TLD, k *registry.ZoneKey) error {
	for _, other := range slices.Concat(presentKeys(ctx, tld), ctx.Tx().ForeignKeys(tld.Name)) {
		if other.Tag == k.Tag || other.ID == k.ID {
			return core.Refuse(registry.CodeKeyTagTaken, "tag", fmt.Sprint(k.Tag), "key %s of the zone has the same tag: roll one of the two first", other.ID)
		}
	}
	return nil
}

func publishForeignKey(ctx *core.Context, tld *registry.TLD, k *registry.ZoneKey) error {
	own := presentKeys(ctx, tld)
	foreign := ctx.Tx().ForeignKeys(tld.Name)
	if slices.ContainsFunc(slices.Concat(own, foreign), k.SameAs) { // the other side's DNSKEY set may hold ours by now
		return nil
	}
	if algorithm := policy.SigningAlgorithm(tld, own); k.Algorithm != algorithm {
		return core.Refuse(registry.CodeParameterPolicy, "algorithm", fmt.Sprint(k.Algorithm),
			"the zone is signed with algorithm %d here, and both signers must use the same (RFC 4035 section 2.2): see signing.algorithm and cadastre key roll --algorithm", algorithm)
	}
	if len(foreign) >= registry.MaxImportedKeys {
		return core.Refuse(registry.CodeParameterRange, "tld", string(tld.Name),
			"a zone publishes at most %d keys of others; see: cadastre key retire", registry.MaxImportedKeys)
	}
	if err := requireFreeTag(ctx, tld, k); err != nil {
		return err
	}
	ctx.Tx().PutForeignKey(k)
	return nil
}

// dropForeignKeys takes keys of other signers out of the DNSKEY set and reports whether there were
// any.
func dropForeignKeys(ctx *core.Context, tld *registry.TLD, goes func(registry.ZoneKey) bool) (dropped bool) {
	for _, k := range ctx.Tx().ForeignKeys(tld.Name) {
		if goes(k) {
			ctx.Tx().DeleteForeignKey(&k)
			ctx.MarkDirty(tld.Name, tld.Name)
			dropped = true
		}
	}
	return dropped
}

// zoneKeyRetire gives up a key that stands by or is on its way to replace another.
func zoneKeyRetire(ctx *core.Context, c *fsmpb.ZoneKeyRetire) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if dropForeignKeys(ctx, tld, func(k registry.ZoneKey) bool { return k.ID == c.GetId() }) {
		return core.OK(), nil
	}
	k, found := ctx.Tx().ZoneKey(tld.Name, c.GetId())
	switch {
	case !found:
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "the zone has no such key")
	case !ctx.Has(registry.LevelEmergencyRollover):
		return retireAtLevel4(ctx, tld, k, c)
	case k.State == registry.KeyRestored:
		letRestoredGo(ctx, tld, func(o *registry.ZoneKey) bool { return o.ID == k.ID })
		return core.OK(), nil
	}
	return giveUp(ctx, tld, k)
}

// giveUp cancels the rollover to a key, in whatever state the rollover is. The keys of a new
// algorithm are only useful together, so they are given up together.
func giveUp(ctx *core.Context, tld *registry.TLD, k *registry.ZoneKey) (*fsmpb.Result, error) {
	keys := ctx.Tx().ZoneKeys(tld.Name)
	entry := k
	what := "the key"
	if ksk := policy.EntryPointOf(keys, k); ksk != nil && ksk.ID != k.ID && ctx.Has(registry.LevelDSLeft) {
		entry, what = ksk, fmt.Sprintf("key %d, which needs this key of its algorithm", ksk.Tag)
	}
	switch {
	case k.State > registry.KeyActive:
		return core.OK(), nil // it is on its way out, or gone
	case k.State == registry.KeyActive:
		return nil, core.Refuse(registry.CodeStatusProhibits, "id", k.ID,
			"the zone depends on the key; roll it: cadastre key roll %s; if its private half is gone, follow cadastre status", tld.Name)
	case parentPointsTo(ctx, entry) && ctx.Tx().ZoneGuard(tld.Name).DSGoneAt.IsZero():
		old := keyWithID(keys, entry.Replaces)
		if old == nil {
			break
		}
		return nil, core.Refuse(registry.CodeStatusProhibits, "id", k.ID,
			"the parent points to %s: have it point to key %d again, then run cadastre key ds-seen %s %d", what, old.Tag, tld.Name, old.Tag)
	}
	for _, o := range abandonedWith(ctx, keys, k) {
		if err := requireDSExpired(ctx, tld, o); err != nil {
			return nil, err
		}
	}
	abandon(ctx, tld, k)
	return core.OK(), nil
}

// abandonedWith returns a key and the successors that are of no use without it.
func abandonedWith(ctx *core.Context, keys []registry.ZoneKey, k *registry.ZoneKey) (abandoned []*registry.ZoneKey) {
	isNew := policy.IsNewAlgorithm(keys, k.Algorithm)
	for i := range keys {
		if o := &keys[i]; o.ID == k.ID || (isNew && k.IsSuccessor() && o.IsSuccessor() && o.Algorithm == k.Algorithm && !parentPointsTo(ctx, o)) {
			abandoned = append(abandoned, o)
		}
	}
	return abandoned
}

// abandon takes a successor key out of the zone, together with the successors that are of no use
// without it.
func abandon(ctx *core.Context, tld *registry.TLD, k *registry.ZoneKey) {
	keys := ctx.Tx().ZoneKeys(tld.Name)
	isNew := policy.IsNewAlgorithm(keys, k.Algorithm)
	for _, o := range abandonedWith(ctx, keys, k) {
		to := registry.KeyRemoved
		if isNew && o.Role.SignsZone() && o.State >= registry.KeyPublished {
			to = registry.KeyWithdrawn // caches have a DNSKEY set with its algorithm: it signs until they forget (RFC 4035 section 2.2)
		}
		o.State, o.StateAt, o.ObservedAt = to, ctx.Now(), time.Time{}
		ctx.Tx().PutZoneKey(o)
	}
	ctx.MarkDirty(tld.Name, tld.Name)
}

// makeWay abandons the rollovers of the same role that are under way, if k replaces a key in an
// emergency. Their successors were of no use, and the zone may have no key that signs it.
func makeWay(ctx *core.Context, tld *registry.TLD, k *registry.ZoneKey) {
	if !ctx.Has(registry.LevelEmergencyRollover) || !k.Emergency || k.Replaces == "" {
		return
	}
	for _, other := range ctx.Tx().ZoneKeys(tld.Name) {
		if other.ID != k.ID && other.Role == k.Role && other.IsSuccessor() {
			abandon(ctx, tld, &other)
		}
	}
}

// zoneKeyStep moves keys to their next states, either all of them or none. It trusts the leader
// that the waiting times are over, but checks itself that the zone keeps a chain of trust.
func zoneKeyStep(ctx *core.Context, c *fsmpb.ZoneKeyStep) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	keys := ctx.Tx().ZoneKeys(tld.Name)
	before := append([]registry.ZoneKey{}, keys...)
	moved := make([]*registry.ZoneKey, 0, len(c.GetMoves()))
	for _, move := range c.GetMoves() {
		k := keyWithID(keys, move.GetId())
		from := registry.KeyState(move.GetFrom())
		to := registry.KeyState(move.GetTo())
		switch {
		case k == nil:
			return nil, core.Refuse(registry.CodeObjectDoesNotExist, "id", move.GetId(), "the zone has no such key")
		case k.State != from:
			return nil, core.Refuse(registry.CodeConflict, "id", move.GetId(), "the key is %s by now, not %s", k.State, from)
		case move.GetAnnounce() && k.AnnouncedAt.IsZero(): // from level 5 on
			k.AnnouncedAt = ctx.Now()
		case move.GetAnnounce():
			continue
		case from == to && k.ObservedAt.IsZero():
			k.ObservedAt = ctx.Now()
		case from == to:
			continue
		case !policy.MayMoveKey(k, to) && (!ctx.Has(registry.LevelEmergencyRollover) || to != registry.KeyActive || !policy.MayTakeOver(k)):
			return nil, core.Refuse(registry.CodeStatusProhibits, "id", move.GetId(), "a %s does not go from %s to %s", k.Role, from, to)
		default:
			k.State, k.StateAt, k.ObservedAt = to, ctx.Now(), time.Time{}
			k.SignsAll = k.SignsAll && to != registry.KeyActive
			if ctx.Has(registry.LevelKeyEmergencySteps) && from == registry.KeyStandby && to != registry.KeyActive {
				k.DSSeenAt = time.Time{} // the old key still signs, so there is time to look at the parent again
			}
			noteActive(ctx, k)
		}
		moved = append(moved, k)
	}
	if reason := policy.CheckKeys(before, keys); reason != "" {
		return nil, core.Refuse(registry.CodeStatusProhibits, "tld", string(tld.Name), "%s", reason)
	}
	awaitDSRemovals(ctx, moved)
	for _, k := range moved {
		ctx.Tx().PutZoneKey(k)
	}
	if len(moved) > 0 {
		ctx.MarkDirty(tld.Name, tld.Name)
	}
	return core.OK(), nil
}

// noteActive handles a KSK or CSK that became active before the parent pointed to it. It records
// whether the parent should point to the key right away.
func noteActive(ctx *core.Context, k *registry.ZoneKey) {
	if !ctx.Has(registry.LevelKeyAnnouncement) || k.State != registry.KeyActive || !k.Role.IsEntryPoint() || !k.DSSeenAt.IsZero() {
		return
	}
	if k.Replaces != "" {
		k.DSMissingAt = ctx.Now()
	} else if ctx.Tx().ZoneState(k.TLD).Publications == 0 { // nobody has the zone without signatures
		k.AnnouncedAt = ctx.Now()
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
