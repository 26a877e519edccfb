package check

import (
	"bytes"
	"slices"

	"cadastre/internal/dnswire"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone"
)

// These are the types of the records that are derived from objects (IANA registry). The signer adds
// the other types.
const (
	typeA    = 1
	typeNS   = 2
	typeMX   = 15
	typeTXT  = 16
	typeAAAA = 28
	typeSRV  = 33
	typeDS   = 43
)

// zoneCheck compares what is published with what the objects say.
type zoneCheck struct {
	*checker
	awaitsPublication func(tld, owner registry.DomainName) bool
	// skipsAddresses is set while address records may be as an earlier feature level left them.
	skipsAddresses bool
	// isParking holds the TLDs whose names are being parked, or parked in another way.
	isParking map[registry.DomainName]bool
}

func (c *checker) zones() {
	z := &zoneCheck{
		checker: c, isParking: map[registry.DomainName]bool{}, awaitsPublication: c.tx.AwaitingPublication(),
		skipsAddresses: c.level < registry.LevelGlueOfOtherTLDs || c.hasTask(store.TaskHostsPublish, ""),
	}
	for _, tld := range c.tx.TLDs() {
		z.isParking[tld.Name] = c.hasTask(store.TaskParking, tld.Name)
		z.published(tld)
		z.requirePublished(tld, tld.Name)
		z.requirePublishedAbove(tld.Name)
		for _, server := range tld.Policy.ApexServers {
			z.requirePublishedAbove(server.Name)
		}
		for _, name := range zone.OwnNames(tld) {
			z.requirePublished(tld, name)
		}
	}
	c.tx.WalkDomains(func(d *registry.Domain) bool {
		if d.IsDelegated() {
			z.requirePublishedAbove(d.Name)
		}
		if tld, found := c.tx.TLD(d.TLD); found && policy.IsParked(tld, d) {
			z.requirePublished(tld, d.Name)
			z.requirePublished(tld, registry.ParkedWWW(d.Name))
		}
		for i := range d.HostAttributes {
			if server := &d.HostAttributes[i]; len(server.Addresses) > 0 && (server.Name != d.Name || !d.IsDelegated()) {
				z.requirePublishedAbove(server.Name)
			}
		}
		return c.next()
	})
	c.tx.EachHost(func(h *registry.Host) bool {
		if len(h.Addresses) > 0 {
			z.requirePublishedAbove(h.Name)
		}
		return c.next()
	})
}

// published checks every owner name that the zone has. Names of a held zone await publication like
// any others.
func (z *zoneCheck) published(tld *registry.TLD) {
	cursor, isRepublishing := z.tx.Task(store.TaskRepublish, string(tld.Name))
	var delegations uint64
	z.tx.EachPublished(tld.Name, func(o store.OwnerRecords) bool {
		if o.Owner != tld.Name && store.IsDelegation(o.RRs) {
			delegations++
		}
		if !isRepublishing || string(o.Owner) <= cursor {
			z.compare(tld, o.Owner, o.RRs)
		}
		return z.next()
	})
	if guard := z.tx.ZoneGuard(tld.Name); guard.IsCounted && guard.Delegations != delegations {
		z.problem(WrongCounter, "count of delegations in ."+string(tld.Name), "it is %d, but there are %d", guard.Delegations, delegations)
	}
	if z.tx.ZoneGuard(tld.Name).Walk.IsLive() && !z.tx.MayBeLive(tld) {
		z.problem(WrongCounter, "state of the zone ."+string(tld.Name), "it is live, although its parent is not watched or it follows another registry")
	}
}

func (z *zoneCheck) requirePublishedAbove(owner registry.DomainName) {
	if tld, inside := z.tx.TLDOf(owner); inside {
		z.requirePublished(tld, owner)
	}
}

// requirePublished checks that an owner name which the zone lacks has no records to publish.
func (z *zoneCheck) requirePublished(tld *registry.TLD, owner registry.DomainName) {
	if _, found := z.tx.Published(tld.Name, owner); !found {
		z.compare(tld, owner, nil)
	}
}

func (z *zoneCheck) compare(tld *registry.TLD, owner registry.DomainName, published []byte) {
	if z.tx.IsBeingRemoved(tld.Name) { // its zone stays as it was while its objects go
		return
	}
	if z.awaitsPublication(tld.Name, owner) || z.awaitsParking(tld, owner) {
		return
	}
	object := string(owner) + " in the zone ." + string(tld.Name)
	expected, err := zone.Records(z.tx, tld, owner, 0)
	if err != nil {
		z.problem(WrongZone, object, "its records cannot be made: %v", err)
		return
	}
	want, _ := z.content(expected) // they were packed just now
	have, err := z.content(published)
	switch {
	case err != nil:
		z.problem(WrongZone, object, "its published records cannot be parsed: %v", err)
	case slices.EqualFunc(have, want, bytes.Equal):
	case len(have) == 0:
		z.outdated(object, owner, "it is not published, and does not await publication")
	case len(want) == 0:
		z.outdated(object, owner, "it is published, although nothing in the registry calls for it")
	default:
		z.outdated(object, owner, "its published records differ from the registry's data, and it does not await publication")
	}
}

// awaitsParking reports whether a change of the TLD's parking has yet to reach the name.
func (z *zoneCheck) awaitsParking(tld *registry.TLD, owner registry.DomainName) bool {
	if !z.isParking[tld.Name] {
		return false
	}
	d, found := z.tx.Domain(owner.AncestorWithLabels(tld.Name.Labels() + 1))
	return found && d.IsParkable()
}

// outdated reports wrong records. They count as repairable for a host, and for a name whose
// redirect has a malformed DS record, because the repair publishes those again.
func (z *zoneCheck) outdated(object string, owner registry.DomainName, message string) {
	isMalformed := func(ds registry.DelegationSigner) bool { return !ds.IsWellFormed() }
	d, found := z.tx.Domain(owner)
	if z.tx.HasHost(owner) || (found && d.Redirect != nil && slices.ContainsFunc(d.Redirect.DS, isMalformed)) {
		z.repairable(WrongZone, object, "%s", message)
		return
	}
	z.problem(WrongZone, object, "%s", message)
}

// content returns those records in rrs that are derived from objects, sorted.
func (z *zoneCheck) content(rrs []byte) ([][]byte, error) {
	var records [][]byte
	for len(rrs) > 0 {
		record, rest, err := dnswire.CutRecord(rrs)
		if err != nil {
			return nil, err
		}
		rrs = rest
		switch record.Type {
		case typeA, typeAAAA:
			if !z.skipsAddresses {
				records = append(records, record.Octets)
			}
		case typeNS, typeDS, typeMX, typeTXT, typeSRV, zone.TypeDSYNC:
			records = append(records, record.Octets)
		}
	}
	slices.SortFunc(records, bytes.Compare)
	return records, nil
}
