package publisher

import (
	"context"
	"fmt"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone"
	"cadastre/zone/dnssec"
)

const (
	// parentInterval is the time between two queries to the parent. They never end, because parents
	// lose DS records too.
	parentInterval = 10 * time.Minute
	// parentFresh is how recent an answer of the parent must be for a key to be removed on the
	// strength of it.
	parentFresh = time.Minute
)

// parentAnswer is the parent's latest answer about a zone.
type parentAnswer struct {
	// when the parent was asked, by this node's clock and by the cluster's, which may be set by
	// hand
	queriedAt, at time.Time
	ids           []string // the keys that the parent points to; "" stands for unknown keys
	known         bool     // the parent answered
	pending       bool     // the parent is served here, and its next publication may say something else
	serial        uint32   // the serial of the parent's zone, if it is served here
}

// isOlder reports whether the parent was asked at least span ago, by either clock.
func (a *parentAnswer) isOlder(span time.Duration, now time.Time) bool {
	return time.Since(a.queriedAt) >= span || now.Sub(a.at) >= span
}

// asksParent reports whether the parent can be asked.
func (k *Keeper) asksParent(zone *dnssec.RolloverInput) bool {
	return zone.Parent != "" || (zone.TLD.Policy.Signing.ParentServer != "" && k.ParentTags != nil)
}

// readParent reads the DS set from the parent's zone, if this registry serves that zone too.
func (k *Keeper) readParent(tx *store.ReadTx, of *dnssec.RolloverInput) error {
	if of.Parent == "" {
		return nil
	}
	packed, _ := tx.Published(of.Parent, of.TLD.Name)
	rrs, err := zone.Unpack(packed)
	if err != nil {
		return fmt.Errorf("published records at %s in the zone %s: %w", of.TLD.Name, of.Parent, err)
	}
	k.parents[of.TLD.Name] = parentAnswer{
		queriedAt: time.Now(), at: of.Now, ids: dnssec.PointedTo(of.TLD, of.Keys, rrs), known: true, pending: tx.IsDirty(of.Parent, of.TLD.Name),
		serial: tx.ZoneState(of.Parent).Serial,
	}
	return nil
}

// confirmed reports whether the parent said just now that it points to the key.
func (k *Keeper) confirmed(zone *dnssec.RolloverInput, id string) bool {
	answer := k.parents[zone.TLD.Name]
	return answer.known && !answer.isOlder(parentFresh, zone.Now) && slices.Contains(answer.ids, id) && !keepsAlgorithm(zone.Keys, id, answer.ids)
}

// askParent asks the parent for the DS set when that is due, and records any changes in the state.
// news reports whether the plan may have changed.
func (k *Keeper) askParent(ctx context.Context, zone *dnssec.RolloverInput, plan *dnssec.Plan) (news bool, err error) {
	if !k.asksParent(zone) || registry.AwaitConfirmation(zone.Keys) {
		return false, nil
	}
	if zone.Parent != "" {
		answer := k.parents[zone.TLD.Name]
		if answer.pending || !zone.Guard.DSGoneAt.IsZero() {
			return false, nil
		}
		isUrgent := slices.ContainsFunc(zone.Keys, func(key registry.ZoneKey) bool { return key.Emergency && key.IsSuccessor() })
		if len(plan.AskParent) > 0 && !isUrgent && k.lagging(ctx, subject{zone.Parent, zone.TLD.Name}, fmt.Sprint(answer.ids), answer.serial) != "" {
			return false, nil
		}
		return k.recordParent(ctx, zone, answer.ids)
	}
	last := k.parents[zone.TLD.Name]
	interval := parentInterval
	if plan.Confirm {
		interval = parentFresh
	}
	if !last.isOlder(interval, zone.Now) {
		return false, nil
	}
	server := zone.TLD.Policy.Signing.ParentServer
	ids, ttlSeconds, err := k.ParentTags(ctx, server, zone.TLD, zone.Keys)
	if err == nil {
		err = k.recordTTL(ctx, zone, ttlSeconds) // no key goes on the strength of an answer whose TTL is not recorded
	}
	k.parents[zone.TLD.Name] = parentAnswer{queriedAt: time.Now(), at: zone.Now, ids: ids, known: err == nil}
	if err != nil {
		return false, fmt.Errorf("ask %s for the DS set: %w", server, err)
	}
	recorded, err := k.recordParent(ctx, zone, ids)
	return recorded || plan.Confirm, err
}

// recordTTL records the TTL of the parent's DS set if it is longer than any before.
func (k *Keeper) recordTTL(ctx context.Context, zone *dnssec.RolloverInput, seconds uint32) error {
	seconds = min(seconds, policy.MaxDSTTLSeconds)
	if seconds <= zone.Guard.SeenDSTTLSeconds || zone.Level < registry.LevelSeenDSTTL {
		return nil
	}
	seen := &fsmpb.ZoneDSTTLSeen{Tld: string(zone.TLD.Name), TtlSeconds: seconds}
	return k.proposeForKeys(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZoneDsTtlSeen{ZoneDsTtlSeen: seen}})
}

// recordParent records in the state where seen, the keys that the parent points to, differs from
// what the state says.
func (k *Keeper) recordParent(ctx context.Context, zone *dnssec.RolloverInput, seen []string) (recorded bool, err error) {
	isGone := !zone.Guard.DSGoneAt.IsZero()
	if isGone && len(seen) == 0 && zone.Level >= registry.LevelDSMissing {
		return false, k.proposeForKeys(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZoneDsMissing{ZoneDsMissing: &fsmpb.ZoneDSMissing{Tld: string(zone.TLD.Name)}}})
	}
	if isGone && slices.Contains(seen, "") {
		k.Logger.Warn("the parent was said to have no DS record of the zone, but has one of a key that is not known here", "tld", zone.TLD.Name)
	}
	for i := range zone.Keys {
		key := &zone.Keys[i]
		isSeen := slices.Contains(seen, key.ID)
		missing := &fsmpb.Command_ZoneDsMissing{ZoneDsMissing: &fsmpb.ZoneDSMissing{Tld: string(zone.TLD.Name), Id: key.ID}}
		switch {
		case key.AwaitsDSRemoval && !isSeen:
			err = k.proposeForKeys(ctx, &fsmpb.Command{Body: missing})
		case !key.Role.IsEntryPoint() || (key.State != registry.KeyReady && key.State != registry.KeyActive):
			continue
		case isSeen && key.Emergency && key.IsSuccessor() && slices.Contains(seen, key.Replaces):
			// the key would take over at once, while caches have only the old DS record, so an
			// operator says when
			continue
		case isSeen && (key.DSSeenAt.IsZero() || (isGone && zone.Level >= registry.LevelDSMissing)):
			if keepsAlgorithm(zone.Keys, key.ID, seen) {
				continue
			}
			err = k.proposeForKeys(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyDsSeen{ZoneKeyDsSeen: &fsmpb.ZoneKeyDSSeen{Tld: string(zone.TLD.Name), Id: key.ID}}})
			k.Logger.Info("the parent points to a key of a zone", "tld", zone.TLD.Name, "key", key.ID, "tag", key.Tag, "error", err)
		case !isSeen && !isGone && isMissed(zone, key, seen) && zone.Level >= registry.LevelDSMissing:
			err = k.proposeForKeys(ctx, &fsmpb.Command{Body: missing})
		default:
			continue
		}
		if err != nil {
			return recorded, err
		}
		recorded = true
	}
	return recorded, nil
}

// isMissed reports whether the parent once pointed to the key and still ought to, because it does
// not point to the key's successor instead.
func isMissed(zone *dnssec.RolloverInput, key *registry.ZoneKey, seen []string) bool {
	return !key.DSSeenAt.IsZero() && !slices.ContainsFunc(zone.Keys, func(k registry.ZoneKey) bool {
		return k.IsSuccessor() && k.Replaces == key.ID && slices.Contains(seen, k.ID)
	})
}

// keepsAlgorithm reports whether the key with the id replaces a key of another algorithm to which
// the parent still points. While the parent does, the zone must be signed with that algorithm too
// (RFC 4035 section 2.2).
func keepsAlgorithm(keys []registry.ZoneKey, id string, seen []string) bool {
	at := slices.IndexFunc(keys, func(k registry.ZoneKey) bool { return k.ID == id })
	return slices.ContainsFunc(keys, func(old registry.ZoneKey) bool {
		return old.ID == keys[at].Replaces && old.Algorithm != keys[at].Algorithm && slices.Contains(seen, old.ID)
	})
}
