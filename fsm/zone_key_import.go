package fsm

import (
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func (k *checker) zoneKeyImport(c *fsmpb.ZoneKeyImport) {
	k.name("tld", c.GetTld())
	keys := slices.Concat(c.GetKeys(), c.GetForeign())
	k.count("keys", len(keys), registry.MaxImportedKeys)
	for _, key := range keys {
		k.zoneKeyID("id", key.GetId())
		k.publicHalf(key)
	}
}

// zoneKeyImport has a zone that moves here signed with the keys that it had, or publishes them beside its own. Repeating it changes nothing.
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

// takeOverKeys makes the keys the first ones of the zone. As others, they sign once a majority of the voters has them.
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

// adoptLayout gives the policy the layout of the keys, which must be all that the zone is signed with: one that was made here beside them
// would be unknown to caches.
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

// keepImportedLayout refuses another layout while imported keys wait to sign: others would be made, to which the parent does not point.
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
	algorithm := policy.ZoneAlgorithm(tld)
	for i := range own {
		if own[i].State == registry.KeyActive || own[i].State == registry.KeyStandby && own[i].Rolling && own[i].Replaces == "" {
			algorithm = own[i].Algorithm
		}
	}
	if k.Algorithm != algorithm {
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

// dropForeignKeys takes keys of other signers out of the DNSKEY set and says whether there were any.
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
