package rehearsal

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"cadastre/admin/calendar"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/dnswire"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone/caches"
)

// sampleOwners sets the size of a zone's sample: this many signed names, and this many records of
// its NSEC3 chain. Only the sample is re-signed as usual and shown to the model of caches. Up to as
// many again are added if each has a longer TTL than those before it.
const sampleOwners = 6

// changeBytes is the approximate size of what the log stores for an owner besides its records: its
// name, a time and lengths.
const changeBytes = 40

// zoneWatch holds what a run tracks about one TLD.
type zoneWatch struct {
	name    registry.DomainName
	figures *calendar.Zone
	// examples has, for each kind of event that happened to names today, one such name.
	examples map[string]registry.DomainName
	// unverifiedPurges counts, for each day, the purged names whose registrant was not verified in time.
	unverifiedPurges []int64

	sample     *caches.Zone
	longestTTL uint32 // of the signatures in the sample
	// model is nil until the stand-in keys have signed the zone.
	model  *caches.Model
	parent parent
	// keys has, by key id, how the report names each key.
	keys map[string]*knownKey
	// surveyed are the key tags of the DNSKEY set at the last survey of the whole zone. signatures
	// is the number of signatures that the zone had then, and signedBytes is what renewing them
	// writes to the log.
	surveyed                []uint16
	signatures, signedBytes int64
	resigned                float64
	// unsafeAt is when a signature by the real keys first comes too near its expiry. It is zero if
	// none does.
	unsafeAt time.Time
}

func (r *run) addZone(tld registry.DomainName) *zoneWatch {
	z := &zoneWatch{
		name: tld, figures: &calendar.Zone{TLD: string(tld)}, examples: map[string]registry.DomainName{},
		sample: caches.NewZone(string(tld) + "."), keys: map[string]*knownKey{},
	}
	for range r.report.Dates {
		z.beginDay()
	}
	r.zones = append(r.zones, z)
	r.report.Zones = append(r.report.Zones, z.figures)
	return z
}

// beginZones has the stand-in keys sign all zones, and then starts the models of caches.
func (r *run) beginZones() {
	r.view(func(tx *store.ReadTx) {
		for _, z := range r.zones {
			r.checkRealSignatures(tx, z)
			apex, _ := tx.Published(z.name, z.name)
			r.fail(z.sample.Put(z.sample.Apex, false, apex))
		}
	})
	r.replaceKeys()
	if r.err == nil {
		_ = r.publisher.Settle(r.ctx) // The publisher's errors show in its alarms.
	}
	r.logBytes = 0
	for _, z := range r.zones {
		r.startModel(z)
	}
}

func (r *run) startModel(z *zoneWatch) {
	z.model = caches.New(z.sample, r.now, func(f caches.Fault) { r.findFault(z, f) })
	r.view(func(tx *store.ReadTx) {
		tld, _ := tx.TLD(z.name)
		if len(z.sample.Owners) > 0 {
			z.model.Look(r.now, policy.Propagation(tld))
		}
		r.beginParent(tx, z, tld)
	})
}

// Propose applies a command of the publisher or the keeper.
func (r *run) Propose(_ context.Context, c *fsmpb.Command) (*fsmpb.Result, error) {
	p := c.GetZonePublish()
	z := r.zone(registry.DomainName(p.GetTld()))
	var sampled []*fsmpb.OwnerChange
	if z != nil {
		r.view(func(tx *store.ReadTx) { sampled = z.pick(tx, p) })
	}
	result, err := r.apply(c)
	if r.err != nil {
		return nil, r.err
	}
	if err == nil && len(sampled) > 0 {
		r.published(z, sampled)
	}
	return result, nil // A refusal is in the result.
}

// pick returns the changes of a publication that belong to the sample. It clears ResignAtMs in the
// other changes, which takes them out of the routine re-signing.
func (z *zoneWatch) pick(tx *store.ReadTx, p *fsmpb.ZonePublish) (sampled []*fsmpb.OwnerChange) {
	added := map[bool]int{}
	for _, change := range p.GetChanges() {
		c := withRecords(tx, z.name, change)
		owners := z.sample.Owners
		if c.GetNsec3() {
			owners = z.sample.Hashed
		}
		if owners[c.GetOwner()+"."] != nil || c.GetOwner() == string(z.name) {
			sampled = append(sampled, c)
			continue
		}
		ttl := uint32(0)
		isSigned := false
		caches.EachSignature(c.GetRrs(), func(_ uint16, signedTTL uint32) { ttl, isSigned = max(ttl, signedTTL), true })
		count := len(owners) + added[c.GetNsec3()]
		if isSigned && (count < sampleOwners || (ttl > z.longestTTL && count < 2*sampleOwners)) {
			sampled = append(sampled, c)
			z.longestTTL = max(z.longestTTL, ttl)
			added[c.GetNsec3()]++
			continue
		}
		change.ResignAtMs = 0
	}
	return sampled
}

// withRecords returns a change with the full records of its owner. The given change may carry only
// new signatures.
func withRecords(tx *store.ReadTx, tld registry.DomainName, c *fsmpb.OwnerChange) *fsmpb.OwnerChange {
	o := store.OwnerRecords{Owner: registry.DomainName(c.GetOwner()), ChainKey: c.GetChainKey(), NSEC3: c.GetNsec3()}
	if len(c.GetSignatures()) == 0 || !store.Resign(tx, tld, &o, c.GetSignatures()) {
		return c
	}
	return &fsmpb.OwnerChange{Owner: string(o.Owner), Rrs: o.RRs, Nsec3: o.NSEC3}
}

func (r *run) published(z *zoneWatch, sampled []*fsmpb.OwnerChange) {
	for _, c := range sampled {
		r.fail(z.sample.Put(c.GetOwner()+".", c.GetNsec3(), c.GetRrs()))
	}
	r.view(func(tx *store.ReadTx) {
		if tld, found := tx.TLD(z.name); found && z.model != nil {
			z.model.Look(r.now, policy.Propagation(tld))
		}
	})
}

// tend does for a zone what staff and the zone's parent would do now, and reports whether it did
// anything.
func (r *run) tend(z *zoneWatch) (moved bool) {
	var commands []*fsmpb.Command
	isHeld := false
	r.view(func(tx *store.ReadTx) {
		tld, found := tx.TLD(z.name)
		if !found {
			return
		}
		if guard := tx.ZoneGuard(z.name); !guard.HeldAt.IsZero() {
			isHeld = true
			commands = append(commands, &fsmpb.Command{Body: &fsmpb.Command_ZoneRelease{ZoneRelease: &fsmpb.ZoneRelease{Tld: string(z.name)}}})
		}
		r.listKeySteps(tx, z)
		if !slices.Equal(z.sample.KeyTags(), z.surveyed) {
			r.survey(tx, z)
		}
		moved = r.tendParent(tx, z, tld)
		commands = append(commands, r.confirmations(tx, z, tld)...)
	})
	if isHeld { // Read the status now, because the zone is released before the end of the day.
		r.readStatus()
	}
	for _, c := range commands {
		r.must(c)
	}
	return moved || len(commands) > 0
}

// survey counts the signatures of the whole zone, and finds owners that no published key has signed.
func (r *run) survey(tx *store.ReadTx, z *zoneWatch) {
	z.surveyed = z.sample.KeyTags()
	z.signatures = 0
	z.signedBytes = 0
	var orphans int64
	logsSignaturesOnly := tx.FeatureLevel() >= registry.LevelLargeZones
	count := func(rrs []byte) bool {
		before := z.signatures
		hasKey := false
		caches.EachSignature(rrs, func(tag uint16, _ uint32) {
			z.signatures++
			hasKey = hasKey || slices.Contains(z.surveyed, tag)
		})
		if z.signatures > before {
			size := len(rrs)
			if logsSignaturesOnly {
				size = len(dnswire.Signatures(rrs))
			}
			z.signedBytes += int64(size + changeBytes)
			if !hasKey {
				orphans++
			}
		}
		return r.goesOn()
	}
	tx.EachPublished(z.name, func(o store.OwnerRecords) bool { return count(o.RRs) })
	tx.EachNSEC3(z.name, count)
	if orphans > 0 && len(z.surveyed) > 0 {
		r.find("orphans", calendar.Date(r.now), calendar.KindValidation, string(z.name),
			fmt.Sprintf("validation fails: %s of the zone have signatures only of keys that are not published", counted(orphans, "name")), fixValidation)
	}
}

const fixValidation = `let the rollover take its time, and have the parent point to a key only once it is ready; see docs/operators/dnssec.md`

func (r *run) findFault(z *zoneWatch, f caches.Fault) {
	text := "validation fails: resolvers may have records of the zone and a DNSKEY set without the key that signed them"
	if f.IsEntry {
		text = "validation fails: resolvers may have a DS record of the parent that leads to no key of the DNSKEY set that they have"
	}
	date := calendar.Date(r.now)
	r.find(date+text, date, calendar.KindValidation, string(z.name), text, fixValidation)
}

// checkRealSignatures sets z.unsafeAt from the oldest signatures of the real keys. The signatures
// of the stand-in keys would not show the problem, because they are all new.
func (r *run) checkRealSignatures(tx *store.ReadTx, z *zoneWatch) {
	tld, _ := tx.TLD(z.name)
	owners, _ := tx.ResignDue(z.name, r.report.Until.AddDate(1, 0, 0), 2*sampleOwners)
	oldest := caches.NewZone(z.sample.Apex)
	for _, owner := range append(owners, z.name) {
		rrs, _ := tx.Published(z.name, owner)
		r.fail(oldest.Put(string(owner)+".", false, rrs))
	}
	z.unsafeAt = oldest.FirstUnsafe(r.now, policy.Propagation(tld), policy.SignatureRefresh(tld))
}

// checkSignatures adds a finding if signatures have come too near their expiry by now.
func (r *run) checkSignatures(z *zoneWatch) {
	r.view(func(tx *store.ReadTx) {
		tld, found := tx.TLD(z.name)
		if !found {
			return
		}
		at := z.sample.FirstUnsafe(r.now, policy.Propagation(tld), policy.SignatureRefresh(tld))
		if at.IsZero() {
			z.unsafeAt = time.Time{} // The policy has changed so that no signature comes too near its expiry.
			return
		}
		if !z.unsafeAt.IsZero() {
			at = earliest(at, z.unsafeAt)
		}
		if !at.After(r.now) {
			r.find("", calendar.Date(r.now), calendar.KindSignatures, string(z.name),
				fmt.Sprintf("signatures end while resolvers still have them: they are renewed %s before their end, which is less than their TTL and the propagation delay",
					formatSpan(policy.SignatureRefresh(tld))),
				"raise signing.refresh_days and signing.validity_days, or lower the TTLs")
		}
	})
}

// readAlarms turns what the publisher and the keeper would tell operators into findings.
func (r *run) readAlarms() {
	date := calendar.Date(r.now)
	for _, a := range r.alarms.List() {
		r.find("", date, calendar.KindPublication, string(a.TLD), "the zone cannot be published: "+r.withRealTags(a.TLD, strings.ReplaceAll(a.Reason, "\n", "; ")),
			fmt.Sprintf("look at cadastre zone status and cadastre key list %s", a.TLD))
	}
	for _, a := range r.keyAlarms.List() {
		for text := range strings.SplitSeq(r.withRealTags(a.TLD, a.Reason), "; ") {
			r.find(text, date, calendar.KindKey, string(a.TLD), text, fmt.Sprintf("look at cadastre key list %s", a.TLD))
		}
	}
}
