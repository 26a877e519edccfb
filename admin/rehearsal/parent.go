package rehearsal

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/admin/calendar"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone"
	"cadastre/zone/dnssec"
)

// parentAskedAfter is how soon the keeper asks a parent again while a key waits for that parent.
const parentAskedAfter = 10 * time.Minute

// parent simulates the zone above a TLD, and the people who run that zone.
type parent struct {
	// pointsTo are the ids of the keys for which the parent has had DS records since changedAt.
	pointsTo  []string
	changedAt time.Time
	// wanted are the ids of the keys that the parent should have pointed to instead since wantedAt.
	// It is nil if there is nothing to do.
	wanted    []string
	wantedAt  time.Time
	isStopped bool
}

// times returns when the parent next acts, and when its last change is noticed.
func (p *parent) times(delay, propagation time.Duration) []time.Time {
	return []time.Time{p.wantedAt.Add(delay), p.changedAt.Add(parentAskedAfter), p.changedAt.Add(propagation)}
}

// entryKeys returns the keys that the parent may point to and for which fits is true. It returns
// the ready keys if there are any, and otherwise the active keys, because a ready key takes the
// place of the active key.
func entryKeys(keys []registry.ZoneKey, fits func(*registry.ZoneKey) bool) (found []registry.ZoneKey) {
	for _, state := range []registry.KeyState{registry.KeyReady, registry.KeyActive} {
		for _, k := range keys {
			if k.Role.IsEntryPoint() && k.State == state && fits(&k) {
				found = append(found, k)
			}
		}
		if len(found) > 0 {
			break
		}
	}
	return found
}

func keyIDs(keys []registry.ZoneKey) (ids []string) {
	for i := range keys {
		ids = append(ids, keys[i].ID)
	}
	return ids
}

func (z *zoneWatch) describeKeys(ids []string) string {
	var names []string
	for _, id := range ids {
		names = append(names, z.keys[id].String())
	}
	return strings.Join(names, " and ")
}

// beginParent sets up the simulated parent with the DS records that the state says the real parent
// has.
func (r *run) beginParent(tx *store.ReadTx, z *zoneWatch, tld *registry.TLD) {
	if _, isServedHere := tx.TLDOf(z.name); isServedHere || !tx.ZoneGuard(z.name).DSGoneAt.IsZero() {
		return
	}
	r.pointTo(z, tld, entryKeys(tx.ZoneKeys(z.name), func(k *registry.ZoneKey) bool { return !k.DSSeenAt.IsZero() && k.DSMissingAt.IsZero() }))
	z.parent.changedAt = time.Time{}
}

// pointTo has the parent publish the DS records of the keys, and no others.
func (r *run) pointTo(z *zoneWatch, tld *registry.TLD, keys []registry.ZoneKey) {
	z.parent.pointsTo = keyIDs(keys)
	z.parent.changedAt = r.now
	z.parent.wanted = nil
	z.model.PutDS(dnssec.DSSet(tld, keys), r.now, policy.Propagation(tld))
}

// tendParent lets the parent act if its time has come, and reports whether it did.
func (r *run) tendParent(tx *store.ReadTx, z *zoneWatch, tld *registry.TLD) (acted bool) {
	p := &z.parent
	if above, isServedHere := tx.TLDOf(z.name); isServedHere {
		packed, _ := tx.Published(above.Name, z.name)
		rrs, err := zone.Unpack(packed)
		r.fail(err)
		z.model.PutDS(rrs, r.now, policy.Propagation(above))
		return false
	}
	if !tx.ZoneGuard(z.name).DSGoneAt.IsZero() || tld.Policy.Signing.Denial == registry.DenialNone {
		p.wanted = nil
		return false
	}
	wanted := entryKeys(tx.ZoneKeys(z.name), func(k *registry.ZoneKey) bool {
		return k.State == registry.KeyReady || k.Replaces != "" || k.IsAnnounced() || !k.DSSeenAt.IsZero() || tx.FeatureLevel() < registry.LevelKeyAnnouncement
	})
	ids := keyIDs(wanted)
	if len(ids) == 0 || slices.Equal(ids, p.pointsTo) {
		p.wanted = nil
		return false
	}
	if !slices.Equal(ids, p.wanted) {
		p.wanted = ids
		p.wantedAt = r.now
		r.event(r.now, calendar.KindParent, string(z.name), "the parent must act: give it the DS record of %s (cadastre key ds %s)", z.describeKeys(ids), z.name)
	}
	if p.isStopped || r.now.Before(p.wantedAt.Add(r.job.ParentDelay)) {
		return false
	}
	r.event(r.now, calendar.KindParent, string(z.name), "the parent points to %s", z.describeKeys(ids))
	r.pointTo(z, tld, wanted)
	return true
}

// confirmations returns the commands with which an operator confirms a key's DS record once all
// servers of the parent have it. They are needed only if the keeper does not ask the parent itself.
func (r *run) confirmations(tx *store.ReadTx, z *zoneWatch, tld *registry.TLD) (commands []*fsmpb.Command) {
	if tld.Policy.Signing.ParentServer != "" || r.now.Before(z.parent.changedAt.Add(policy.Propagation(tld))) {
		return nil
	}
	isUnconfirmed := func(k *registry.ZoneKey) bool {
		return slices.Contains(z.parent.pointsTo, k.ID) && (k.DSSeenAt.IsZero() || !k.DSMissingAt.IsZero())
	}
	for _, id := range keyIDs(entryKeys(tx.ZoneKeys(z.name), isUnconfirmed)) {
		commands = append(commands, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyDsSeen{ZoneKeyDsSeen: &fsmpb.ZoneKeyDSSeen{Tld: string(z.name), Id: id}}})
	}
	return commands
}

// askParent answers the keeper's question for the DS set, in place of the parent's server.
func (r *run) askParent(_ context.Context, _ string, tld *registry.TLD, _ []registry.ZoneKey) (ids []string, ttlSeconds uint32, err error) {
	return r.zone(tld.Name).parent.pointsTo, 0, nil
}

// steerParent carries out a script's action on the simulated parent of a zone.
func (r *run) steerParent(c *Change) (err error) {
	z := r.zone(c.TLD)
	if z == nil {
		return errNoTLD
	}
	r.view(func(tx *store.ReadTx) {
		tld, found := tx.TLD(c.TLD)
		if !found {
			err = errNoTLD
			return
		}
		if above, isServedHere := tx.TLDOf(c.TLD); isServedHere {
			if c.Action != actionDSGone {
				err = fmt.Errorf("its parent %s is served here, and follows the keys by itself", above.Name)
			}
			return
		}
		switch c.Action {
		case actionParentStop, actionParentResume:
			z.parent.isStopped = c.Action == actionParentStop
		case actionDSGone:
			r.pointTo(z, tld, nil)
		case actionParentDrop:
			if len(z.parent.pointsTo) > 0 {
				date := calendar.Date(r.now)
				r.find(date, date, calendar.KindParent, string(z.name),
					fmt.Sprintf("the parent drops the DS record of %s and has no other: resolvers treat the zone and all names in it as unsigned",
						z.describeKeys(z.parent.pointsTo)),
					fmt.Sprintf("have the parent keep a DS record until it publishes the next one; cadastre key ds %s shows which", z.name))
			}
			r.pointTo(z, tld, nil)
		case actionParentSwitch:
			coming := slices.DeleteFunc(tx.ZoneKeys(z.name), func(k registry.ZoneKey) bool { return !k.Role.IsEntryPoint() || !k.IsSuccessor() })
			if len(coming) == 0 {
				err = fmt.Errorf("no key is on its way to which the parent could point: put \"key roll %s\" before it", z.name)
				return
			}
			r.pointTo(z, tld, coming)
		}
	})
	return err
}

// endZones reports the keys that wait for a parent which never acts.
func (r *run) endZones() {
	for _, z := range r.zones {
		if p := &z.parent; p.isStopped && p.wanted != nil {
			r.find("waits", calendar.Date(p.wantedAt), calendar.KindParent, string(z.name),
				fmt.Sprintf("from this day on %s waits for a parent that never acts", z.describeKeys(p.wanted)),
				fmt.Sprintf("have the parent publish the DS record (cadastre key ds %s), or give the key up with cadastre key retire", z.name))
		}
	}
}
