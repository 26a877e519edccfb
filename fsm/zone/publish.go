package zone

import (
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// zonePublish applies a publication, which is one update of a zone, if it builds on the current
// serial.
func zonePublish(ctx *core.Context, c *fsmpb.ZonePublish) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	current := ctx.Tx().ZoneState(tld.Name)
	if c.GetBaseSerial() != current.Serial {
		return nil, core.Refuse(registry.CodeConflict, "base_serial", fmt.Sprint(c.GetBaseSerial()), "the zone is at serial %d already", current.Serial)
	}
	if len(c.GetChanges()) == 0 { // what was dirty turned out to be published already
		cleanDirty(ctx, tld, c)
		result := core.OK()
		result.Serial = current.Serial
		return result, nil
	}
	if current.Publications > 0 && current.Beyond == 0 && c.GetSerial() != current.Serial+1 {
		return nil, core.Refuse(registry.CodeParameterRange, "serial", fmt.Sprint(c.GetSerial()), "the serial grows by one per publication, from %d", current.Serial)
	}
	if current.Beyond != 0 && c.GetSerial() != current.NextSerial(c.GetSerial()) { // from level 5 on
		return nil, core.Refuse(registry.CodeParameterRange, "serial", fmt.Sprint(c.GetSerial()), "the next serial must be greater than %d", current.Beyond)
	}
	owners := make([]store.OwnerRecords, 0, len(c.GetChanges()))
	for _, change := range c.GetChanges() {
		records, err := ownerRecords(ctx, tld.Name, change)
		if err != nil {
			return nil, err
		}
		owners = append(owners, records)
	}
	noteDSLeft(ctx, tld, owners)
	if err := publishWithin(ctx, tld, c, current.Publications == 0, owners); err != nil {
		return nil, err
	}
	cleanDirty(ctx, tld, c)
	ctx.Effects().Published = true
	result := core.OK()
	result.Serial = c.GetSerial()
	return result, nil
}

// keepsContent reports whether a publication leaves the registry's data in the zone unchanged, and
// touches only the zone's keys, signatures and denial records.
func keepsContent(ctx *core.Context, tld *registry.TLD, c *fsmpb.ZonePublish, owners []store.OwnerRecords) bool {
	for i := range owners {
		o := &owners[i]
		published, _ := ctx.Tx().Published(tld.Name, o.Owner)
		if !o.NSEC3 && !store.SameContent(published, o.RRs) {
			return false
		}
	}
	return len(c.GetCleaned()) == 0
}

// publishWithin applies a publication and counts the zone's delegations. It refuses a publication
// with new content if the zone is paused in a way that keeps its content. first says that the zone
// has never been published.
func publishWithin(ctx *core.Context, tld *registry.TLD, c *fsmpb.ZonePublish, first bool, owners []store.OwnerRecords) error {
	guard := ctx.Tx().ZoneGuard(tld.Name)
	if guard.KeepsContent() && !keepsContent(ctx, tld, c, owners) {
		return core.Refuse(registry.CodeZoneHeld, "tld", string(tld.Name), "the zone is held since %s: %s", guard.HeldAt.Format(time.RFC3339), guard.Limit)
	}
	before := guard
	added, removed := ctx.Tx().Publish(tld.Name, c.GetSerial(), c.GetSignedAs(), owners)
	switch {
	case guard.IsCounted:
	case first:
		guard.IsCounted = true
	case c.Delegations != nil:
		guard.IsCounted = true
		guard.Delegations = c.GetDelegations()
	default:
		return nil // counted with the next publication by a newer leader
	}
	if added == 0 && removed == 0 && before.IsCounted {
		return nil
	}
	if ctx.Has(registry.LevelWithheldRemovals) {
		guard.Delegations += added - min(removed, guard.Delegations+added)
	} else if limit := CountRemovals(&guard, tld, ctx.Tx().FeatureLevel(), ctx.Now(), added, removed); limit != "" {
		return core.Refuse(registry.CodeZoneHeld, "tld", string(tld.Name), "%s", limit)
	}
	ctx.Tx().PutZoneGuard(tld.Name, &guard)
	return nil
}

// ownerRecords returns what a change publishes.
func ownerRecords(ctx *core.Context, tld registry.DomainName, change *fsmpb.OwnerChange) (records store.OwnerRecords, err error) {
	records = store.OwnerRecords{
		Owner: registry.DomainName(change.GetOwner()), RRs: change.GetRrs(), ChainKey: change.GetChainKey(), NSEC3: change.GetNsec3(), Unchain: change.GetUnchain(),
	}
	if len(change.GetSignatures()) > 0 && !store.Resign(ctx.Tx(), tld, &records, change.GetSignatures()) {
		return records, core.Refuse(registry.CodeParameterPolicy, "signatures",
			string(records.Owner), "the signatures do not fit the records that are published there")
	}
	if records.Owner != tld && !records.Owner.IsBelow(tld) {
		return records, core.Refuse(registry.CodeParameterPolicy, "owner", change.GetOwner(), "the name lies outside the zone %s", tld)
	}
	if records.NSEC3 && len(records.ChainKey) == 0 {
		return records, core.Refuse(registry.CodeParameterPolicy, "chain_key", "", "the NSEC3 record at %s has no place in the chain", records.Owner)
	}
	if change.GetResignAtMs() != 0 {
		records.ResignAt = time.UnixMilli(change.GetResignAtMs()).UTC()
	}
	return records, nil
}

func cleanDirty(ctx *core.Context, tld *registry.TLD, c *fsmpb.ZonePublish) {
	for _, owner := range c.GetCleaned() {
		ctx.Tx().Clean(tld.Name, registry.DomainName(owner), c.GetReadIndex())
	}
	forgetUnneededRemovals(ctx, tld)
}

func checkZonePublish(k *core.Checker, c *fsmpb.ZonePublish) {
	k.Name("tld", c.GetTld())
	k.Count("changes", len(c.GetChanges()), maxPublicationOwners)
	for _, change := range c.GetChanges() {
		if !change.GetNsec3() || len(change.GetSignatures()) == 0 {
			k.Owner("owner", change.GetOwner())
		}
		k.Count("chain_key", len(change.GetChainKey()), maxChainKeyOctets)
	}
}

// maxPublicationOwners bounds the names of one publication.
const maxPublicationOwners = 10000

// maxChainKeyOctets bounds the key that gives a record its position in the NSEC or NSEC3 chain: one
// octet, and a name or a hash.
const maxChainKeyOctets = 256
