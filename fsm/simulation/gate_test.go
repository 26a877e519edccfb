package simulation_test

import (
	"reflect"
	"slices"
	"strings"

	"cadastre/registry"
)

// gate holds the promises that do not depend on which command changes a name, or what it uses.
func (b *books) gate(e *event) {
	if e.tx.FeatureLevel() < registry.LevelWholeFreeze { // the other rules came with it
		return
	}
	b.grantedLabels(e)
	b.lockedZones(e)
	if e.by != "" {
		b.frozenApplications(e)
		b.frozenObjects(e)
	}
}

// grantedLabels sees that a registration that has waited meets the rules on labels when it is granted.
func (b *books) grantedLabels(e *event) {
	for _, c := range e.domains {
		if c.old != nil && c.next != nil && isLiving(c.next) &&
			c.old.Statuses.Has(registry.StatusPendingCreate) && !c.next.Statuses.Has(registry.StatusPendingCreate) {
			b.labelRules(e, c.next)
		}
	}
}

// lockedZones sees that a name's own zone gets past neither a lock of staff nor manual review.
func (b *books) lockedZones(e *event) {
	if !e.isAutomatic() {
		return
	}
	for _, t := range e.touched {
		if t.old == t.next || t.effects == 0 { // it only uses a host that has changed
			continue
		}
		p := e.was.policyOf(t.old.Name)
		b.require(e, !p.Approval.Needs(registry.NeedDelegation) || e.was.passesReview(t.old), review, "%s followed its zone without consent", t.old.Name)
		if !t.old.Statuses.Has(registry.StatusServerUpdateProhibited) ||
			allowed("zone overrides a lock", p.Automation.OverrideLocks) ||
			allowed("rollback", e.verb == "ds_rollback") {
			continue
		}
		b.require(e, e.verb != "servers_follow", locks, "%s is locked, and its name servers followed its zone", t.old.Name)
		b.require(e, t.next.IsSigned(), locks, "%s is locked, and its zone removed its DS records", t.old.Name)
	}
}

// frozenApplications sees that no registrar makes, changes or withdraws an application in a frozen
// TLD, or relays keys there.
func (b *books) frozenApplications(e *event) {
	for _, c := range changesOf(e.was.applications, e.is.applications, func(a *registry.Application) registry.ROID { return registry.ROID(a.ID) }) {
		a := c.old
		if a == nil {
			a = c.next
		}
		b.require(e, !e.was.isFrozen(a.Domain.TLD), freezes, "an application for %s changed in a freeze", a.Domain.Name)
	}
	if relay := e.executed.GetKeyrelayCreate(); relay != nil {
		b.require(e, !e.was.isFrozen(registry.DomainName(relay.GetName()).Parent()), freezes, "keys for %s were relayed in a freeze", relay.GetName())
	}
}

// frozenObjects sees that no command about a host, contact or organisation changes one that a frozen
// name uses.
func (b *books) frozenObjects(e *event) {
	family, _, _ := strings.Cut(e.does, "_")
	for _, d := range e.was.domains.rows {
		if !e.was.isFrozen(d.TLD) {
			continue
		}
		isChanged := false
		switch family {
		case "host":
			isChanged = slices.ContainsFunc(e.hosts, func(h change[registry.Host]) bool { return h.old != nil && slices.Contains(d.NameServers, h.old.Name) })
		case "contact":
			isChanged = slices.ContainsFunc(e.contacts, func(c change[registry.Contact]) bool { return c.old != nil && namesContact(d, c.old.ID) })
		case "org":
			isChanged = slices.ContainsFunc(d.Orgs, func(link registry.OrgLink) bool {
				return !reflect.DeepEqual(e.was.orgs.get(string(link.ID)), e.is.orgs.get(string(link.ID)))
			})
		}
		b.require(e, !isChanged, freezes, "%s is frozen, and its %s was changed", d.Name, family)
	}
}
