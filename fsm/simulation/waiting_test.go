package simulation_test

import (
	"bytes"
	"slices"

	"cadastre/registry"
)

// waiting has the promises of docs/reference/approvals.md about what an approval is for, and about what
// one member of staff can do alone. It looks at what happened to names, not at the fields of commands.
func (b *books) waiting(e *event) {
	if !e.isDone() {
		return
	}
	for i := range e.touched {
		t := &e.touched[i]
		if e.approver != "" && t.next != nil {
			b.gainsWhatWasSeen(e, t, b.proposedFor[e.proposal.Number])
		}
		if !e.isApproved() && t.old != nil && !e.isImport() {
			b.aloneInDNS(e, t)
		}
	}
	if !e.isApproved() && !e.isImport() {
		b.aloneMeetsDeadline(e)
	}
}

// gainsWhatWasSeen holds the contacts and name servers that an approval gives a name against those
// that had their names when it began to wait.
func (b *books) gainsWhatWasSeen(e *event, t *touch, seen *state) {
	had := t.old
	if had == nil || had.Statuses.Has(registry.StatusPendingCreate) {
		if had = seen.domain(t.next.Name); had == nil || e.does != "domain_create" || b.wasImportedWaiting(t) {
			return
		}
		had = &registry.Domain{}
	}
	for i, link := range append([]registry.DomainContact{{ID: t.next.Registrant}}, t.next.Contacts...) {
		then, now := seen.contact(link.ID), e.was.contact(link.ID)
		isGained := (i == 0 && had.Registrant != link.ID) || (i > 0 && !slices.Contains(had.Contacts, link))
		if !isGained || then == nil || now == nil || !namesInCommand(e, string(link.ID)) {
			continue
		}
		b.require(e, then.ROID == now.ROID, versions, "%s got another contact than the %s that was proposed", t.next.Name, link.ID)
		b.require(e, i > 0 || then.Postal[0].Name == now.Postal[0].Name, versions, "%s got another holder than was proposed", t.next.Name)
		if seen.rules.Asks(registry.ApproveNames) && seen.registrar(then.Sponsor).House {
			isAsSeen := then.AddressKey() == now.AddressKey() && bytes.Equal(then.AuthInfo.Hash, now.AuthInfo.Hash)
			b.require(e, isAsSeen, twoPeople, "%s is opened by an address or a code of %s that no second person saw", t.next.Name, link.ID)
		}
	}
	for _, server := range t.next.NameServerNames() {
		if slices.Contains(had.NameServerNames(), server) || !namesInCommand(e, string(server)) {
			continue
		}
		// A TLD with host attributes delegates to names, whichever host objects of other TLDs have them.
		if then, now := seen.host(server), e.was.host(server); then != nil && now != nil && !e.is.policyOf(t.next.Name).HostAttributes {
			b.require(e, then.ROID == now.ROID && slices.Equal(then.Addresses, now.Addresses), versions, "%s leads elsewhere than was proposed", server)
		}
		if then, now := seen.above(server), e.was.above(server); then != nil && now != nil {
			b.require(e, then.ROID == now.ROID, versions, "%s lies below another registration than was proposed", server)
		}
	}
}

// wasImportedWaiting reports whether the request came with an import, so that nobody here has seen it begin.
func (b *books) wasImportedWaiting(t *touch) bool { return !b.names[t.next.ROID].importedAt.IsZero() }

// namesInCommand reports whether the name is anywhere in the approved command. A transfer also gives a
// name contacts that nobody named, which are copies of those that it had.
func namesInCommand(e *event, name string) bool {
	return bytes.Contains(bytes.ToLower(e.proposal.Command), bytes.ToLower([]byte(name)))
}

// aloneInDNS sees that one member of staff neither takes a name out of the DNS nor lifts a hold of the
// registry, whether as the registry or by an order.
func (b *books) aloneInDNS(e *event, t *touch) {
	orderer := e.executed.GetActor().GetStaff()
	isUrgent := e.isUrgent()
	if (orderer == "" && e.staff == "") || e.does == "approval_decide" ||
		allowed("order that restores or transfers", orderer != "" && t.effects.has(sponsor|returns)) {
		return
	}
	resolves := func(s *state, d *registry.Domain) bool {
		return d != nil && (d.IsDelegated() || (d.IsParkable() && len(s.policyOf(d.Name).Parking.Addresses) > 0))
	}
	if e.was.rules.Asks(registry.ApproveHold) && !allowed("urgent command", isUrgent) {
		b.require(e, !resolves(e.was, t.old) || resolves(e.was, t.next), twoPeople, "%s%s alone took %s out of the DNS", orderer, e.staff, t.old.Name)
	}
	if e.was.rules.Asks(registry.ApproveUnlock) && t.next != nil {
		b.require(e, !isUnmet(t.old, e.was.contact(t.old.Registrant)) || t.next.Verification != nil,
			twoPeople, "%s%s alone ended the deadline of %s", orderer, e.staff, t.old.Name)
	}
}

// aloneMeetsDeadline sees that one member of staff does not give a registrant the checks that a
// deadline waits for. That decides it, although the name may learn of it only in a later step.
func (b *books) aloneMeetsDeadline(e *event) {
	staff := e.executed.GetActor().GetStaff() + e.staff
	if staff == "" || e.does == "approval_decide" || !e.was.rules.Asks(registry.ApproveUnlock) {
		return
	}
	for _, c := range e.contacts {
		for _, d := range e.was.domains.rows {
			if c.old != nil && c.next != nil && d.Registrant.Key() == c.old.ID.Key() {
				b.require(e, !isUnmet(d, c.old) || isUnmet(d, c.next), twoPeople, "%s alone met the deadline of %s", staff, d.Name)
			}
		}
	}
}

// isUnmet reports whether the name has a deadline that its registrant, who may be nil, has not met.
func isUnmet(d *registry.Domain, registrant *registry.Contact) bool {
	return d.Verification != nil && (registrant == nil || slices.ContainsFunc(d.Verification.Fields, func(field registry.CheckedField) bool {
		return lacksCheck(d, registrant, field)
	}))
}
