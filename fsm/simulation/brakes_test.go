package simulation_test

import (
	"slices"
	"strings"
	"time"

	"cadastre/registry"
)

// locks sees that neither a registrar nor an import changes a locked name, directly or through a
// host or contact. Renewal goes on.
func (b *books) locks(e *event, t *touch) {
	if t.old == nil || (e.by == "" && !e.isImport()) {
		return
	}
	forbidden := t.effects &^ when(allowed("renewal of a locked name", true), term)
	if !e.was.isLocked(t.old) {
		isMoved := allowed("contacts follow a transfer", t.effects.has(sponsor))
		forbidden &= when(t.old.Statuses.Has(registry.StatusServerUpdateProhibited) && e.by != "" && !isMoved, ownChanges)
	}
	b.require(e, forbidden == 0, locks, "%s is locked and was changed: %v", t.old.Name, forbidden)
}

// freezes sees that registrars change nothing under a frozen TLD, and that nothing falls due there.
func (b *books) freezes(e *event, t *touch) {
	d := t.domain()
	if !e.was.isTimeStopped(d.TLD) {
		return
	}
	if e.saleOf(d.Name) != nil && allowed("sale while periods are held", !e.was.isFrozen(d.TLD)) {
		return
	}
	if e.by != "" && e.was.isFrozen(d.TLD) { // the hold after a restore stops only time
		isRestore := t.old != nil && t.next != nil && t.old.Phase != t.next.Phase
		b.require(e, t.effects == 0 && !isRestore, freezes, "%s is frozen and was changed: %v", d.Name, t.effects)
	}
	isMoving := t.old != nil && t.old.Pending != nil && t.next == nil &&
		slices.ContainsFunc(b.moves, func(m move) bool { return m.from == d.Sponsor && (m.tld == "" || m.tld == d.TLD) })
	if e.verb == "tick" && !allowed("move ends a waiting registration", isMoving) &&
		!allowed("ordered purge in a freeze", b.names[d.ROID].isPurgeOrdered) {
		renewsItself := e.is.policyOf(d.Name).AutoRenew || e.isRenewedFree(d.Name)
		renewal := when(e.was.isOut && allowed("renewal after an outage", t.effects.has(term) && renewsItself), term)
		isWaiting := t.next != nil && t.next.Statuses.Has(registry.StatusPendingCreate)
		provisional := when(allowed("provisional expiry", e.was.isOut && isWaiting), term)
		hasWaitedATerm := e.was.isOut && t.old.Statuses.Has(registry.StatusPendingCreate) && !t.old.ExpiresAt.After(e.is.now)
		if t.next == nil && allowed("registration waits a whole term", hasWaitedATerm) {
			return
		}
		b.require(e, !t.effects.has((ends|term)&^(renewal|provisional)) && t.old.Phase == t.next.Phase, freezes, "%s is frozen and something fell due: %v", d.Name, t.effects)
	}
}

// passesReview reports whether the registrant of the domain was checked, where that is enough.
func (s *state) passesReview(d *registry.Domain) bool {
	c := s.contact(d.Registrant)
	return allowed("verified registrant skips review", s.policyOf(d.Name).Approval.VerifiedPasses && c != nil && c.Verified.Until.After(s.now))
}

// review sees that what a TLD's policy names happens only with the consent of enough of its staff.
func (b *books) review(e *event, t *touch) {
	d := t.next
	if d == nil || e.was.tldOf(d.Name) == nil {
		return
	}
	rules := &e.was.policyOf(d.Name).Approval
	if t.effects.has(sponsor) && b.isRequested(e, t.old, d) {
		r := b.names[d.ROID].request
		isFree := !rules.Needs(registry.NeedTransfer) || r.wasVerified || e.was.passesReview(t.old) ||
			allowed("imported transfer skips review", r.isImported)
		b.require(e, isFree || r.hasConsent, review, "%s went to %s without consent", d.Name, d.Sponsor)
	}
	if e.approver != "" && e.by != "" && t.old != nil && t.old.Pending != nil && d.Pending == nil && e.decided.State == registry.ProposalApproved {
		voices := slices.DeleteFunc(append(slices.Clone(t.old.Pending.ApprovedBy), e.approver), func(name string) bool {
			return !e.was.hasRole(name, registry.SupportRole, d.TLD)
		})
		slices.Sort(voices)
		b.require(e, len(slices.Compact(voices)) >= int(max(1, rules.People)), review, "too few of those who agreed about %s have the role: %v", d.Name, voices)
	}
	if e.by == "" || e.approver != "" || (e.was.passesReview(d) && !t.effects.has(holderName)) || t.effects.has(sponsor) {
		return
	}
	needed := when(rules.Needs(registry.NeedCreate) && d.Pending == nil, begins) |
		when(rules.Needs(registry.NeedDelegation) && !e.was.passesReview(d), delegation|glue) | when(rules.Needs(registry.NeedRegistrant), registrant|holderName)
	b.require(e, !t.effects.has(needed), review, "%s was changed without consent: %v", d.Name, t.effects&needed)
}

// counted is a change of a name that counts against a registrar's limit.
type counted struct {
	name registry.DomainName
	at   time.Time
}

// changeLimit sees how many names a registrar's credentials affect in any hour, without staff.
func (b *books) changeLimit(e *event, t *touch) {
	const limited = delegation | glue | registrant | holderName | code | contactsCode | clientHold | ends
	by := e.by
	switch {
	case t.old == nil:
		return
	case t.effects.has(sponsor):
		if !b.isRequested(e, t.old, t.next) ||
			allowed("approved transfer is not counted", b.names[t.old.ROID].request.hasConsent) {
			return
		}
		by = t.old.Sponsor
	case by == "" || e.approver != "" || !t.effects.has(limited):
		return
	}
	limit := e.was.registrar(by).ChangeLimit
	if limit == 0 {
		return
	}
	e.limited++
	if allowed("further names are not counted", e.by != "" && e.bound != 0 && e.limited > e.bound+1) {
		return
	}
	recent := slices.DeleteFunc(b.changes[by], func(c counted) bool { return c.name == t.old.Name || e.is.now.Sub(c.at) >= time.Hour })
	b.changes[by] = append(recent, counted{t.old.Name, e.is.now})
	// What earlier changes took beyond the limit has been blamed on those.
	if len(recent) >= int(limit) {
		b.require(e, false, changeLimit, "%s has the limit %d, and changed %s (%v) within an hour of %v", by, limit, t.old.Name, t.effects, recent)
		b.changes[by] = recent
	}
}

// pending sees that what waits for staff ends with its name or sponsor, and that its proposal
// knows.
func (b *books) pending(e *event, t *touch) {
	if t.old == nil || t.old.Pending == nil {
		return
	}
	number := t.old.Pending.Proposal
	if d := t.next; d != nil && d.Pending != nil && d.Pending.Proposal == number {
		// Another registrar's request for the name goes along when a registrar's names are moved.
		goesAlong := d.Pending.Need == registry.NeedTransfer && d.Transfer.IsPending() && !t.effects.has(ends)
		b.require(e, !t.effects.has(sponsor|ends) || goesAlong, pending, "what waits for %s has outlived its %v", d.Name, t.effects&(sponsor|ends))
		return
	}
	p, found := e.tx.Proposal(number)
	if !found { // an import brought it
		return
	}
	b.require(e, !p.IsOpen(), endings, "nothing waits for %s any more, and its proposal %v", t.old.Name, p.State)
	for _, m := range e.messages {
		if m.Kind == registry.PollDecision && m.Action == t.old.Pending.Action {
			b.require(e, m.IsRefused != (p.State == registry.ProposalApproved), endings, "the proposal for %s is %v; refused to its registrar: %v", t.old.Name, p.State, m.IsRefused)
		}
	}
}

// secrets sees that no message names a secret case or gives a reason of one.
func (b *books) secrets(e *event) {
	for _, m := range e.messages {
		if m.Change != nil {
			id, _ := strings.CutPrefix(m.Change.Reason, reasonOfCase(""))
			id, _, _ = strings.Cut(id, ",") // it may go on to quote a person
			b.require(e, !b.secret[id] && !b.secret[m.Change.Case.ID], secrets, "%s is told about %s: %+v", m.Registrar, m.Key, *m.Change)
		}
	}
	if c := e.executed.GetCaseAct(); b.secret[c.GetId()] && c.GetRenew() {
		isTold := slices.ContainsFunc(e.messages, func(m *registry.PollMessage) bool { return m.Kind == registry.PollAutoRenew })
		b.require(e, !isTold, secrets, "a registrar is told of a renewal for %s", c.GetId())
	}
}
