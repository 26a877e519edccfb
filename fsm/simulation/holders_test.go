package simulation_test

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// holders sees that names begin, change hands, change and end only as their holders and the rules
// have it.
func (b *books) holders(e *event, t *touch) {
	old, d := t.old, t.next
	switch {
	case old == d:
		return
	case old == nil:
		b.begun(e, d)
		return
	case d == nil:
		b.gone(e, old)
		return
	}
	r := b.names[d.ROID]
	if e.does == "domain_transfer_approve" && e.by == old.Sponsor && r.request != nil {
		r.request.isAnswered = true
	}
	if e.approver != "" && old.Pending != nil && d.Pending == nil && r.request != nil {
		r.request.hasConsent = true
	}
	switch {
	case t.effects.has(sponsor):
		b.handedOver(e, old, d)
	case t.effects.has(askedFor):
		b.askedFor(e, old, d)
	case isAskedFor(old) && !isAskedFor(d):
		b.transferFailed(e, old, d)
	}
	b.changed(e, t)
	if t.effects.has(ends) {
		b.left(e, old, d)
	}
	if t.effects.has(returns) {
		isRestored := (e.does == "domain_restore_report" && e.by == old.Sponsor) || e.does == "domain_server_restore"
		if (e.does == "domain_renew" && e.by == old.Sponsor) || e.does == "domain_server_renew" {
			isRestored = old.Phase == registry.PhaseRedemption && r.isSavedByRenewal(e.was.policyOf(d.Name).RenewalRestores)
		}
		if sold := e.saleOf(d.Name); sold != nil {
			isRestored = r.hasLapsed || r.isSavedByRenewal(e.was.policyOf(d.Name).RenewalRestores) || b.requests[sold.Request]
		}
		b.require(e, isRestored, holders, "%s came back", d.Name)
		r.cameExpired = false
	}
}

// isSavedByRenewal reports whether a plain renewal restores the deleted name. An import does not say why a name was
// deleted, so one that had expired counts as deleted by expiry.
func (r *registration) isSavedByRenewal(renewalRestores bool) bool {
	return renewalRestores && (r.hasLapsed || r.cameExpired)
}

// begun writes down a new registration, if it could be made.
func (b *books) begun(e *event, d *registry.Domain) {
	r := &registration{paidUntil: d.ExpiresAt}
	isOpened := false
	switch body := e.executed.GetBody().(type) {
	case *fsmpb.Command_DomainCreate:
		b.require(e, e.by == d.Sponsor && body.DomainCreate.GetName() == string(d.Name), holders, "%s came to %s by a command of %s", d.Name, d.Sponsor, e.by)
		isAppliedFor := slices.ContainsFunc(e.was.applications.rows, func(a *registry.Application) bool { return a.Domain.Name == d.Name })
		b.require(e, !isAppliedFor, holders, "%s was sold while an application waits for it", d.Name)
		r.agree(e.is, d.Name)
		r.paidUntil = e.is.now
		token, found := e.tx.AllocationToken(body.DomainCreate.GetAllocationTokenSha256())
		isOpened = found && token.UnlocksReserved
	case *fsmpb.Command_LaunchApplicationDecide:
		a := e.was.applications.get(body.LaunchApplicationDecide.GetApplicationId())
		b.require(e, a.Domain.Sponsor == d.Sponsor && a.Domain.Name == d.Name, holders, "%s was allocated to %s, which did not apply for it", d.Name, d.Sponsor)
		r, isOpened = b.applied[a.ID], a.OpensReserved || body.LaunchApplicationDecide.GetOpensReserved()
		r.paidUntil = e.is.now
	case *fsmpb.Command_DomainImport, *fsmpb.Command_ObjectImport:
		r.importedAt, isOpened = e.is.now, e.does == "object_import"
		r.cameExpired = d.Phase == registry.PhaseRedemption && !d.ExpiresAt.After(e.is.now)
		r.isOnlyImported = isOpened || e.tx.FeatureLevel() >= registry.LevelOneImport
		if d.PriceClass != "" {
			r.agree(e.is, d.Name)
		}
		if isAskedFor(d) {
			r.request = &request{isImported: true}
		}
	default:
		b.require(e, e.saleOf(d.Name) != nil, holders, "%s was registered", d.Name)
		r.agree(e.is, d.Name)
	}
	b.names[d.ROID] = r
	former := e.was.domain(d.Name)
	b.require(e, former == nil || e.isFreeFromNow(former), holders, "%s was registered anew while somebody had it", d.Name)
	b.require(e, !e.was.isInCase(d.Name, func(*openCase) bool { return true }) || e.isImport(), holders, "%s was registered, which a case reserves", d.Name)
	isOpened = allowed("token opens a reserved name", isOpened && d.Name != e.is.policyOf(d.Name).SacrificialDomain)
	isTakenOver := allowed("import of a kept name", e.does == "object_import")
	b.require(e, !e.is.isKept(d.Name) || isOpened || isTakenOver, holders, "%s was registered, which the registry keeps", d.Name)
	b.require(e, e.is.mayHold(d.Sponsor, d.TLD) || e.isImport(), rights, "%s was registered for %s, which may not register there", d.Name, d.Sponsor)
}

// isFreeFromNow reports whether a deleted name's last period ends at this instant, from which a
// create need not wait for a tick.
func (e *event) isFreeFromNow(d *registry.Domain) bool {
	isLast := d.Phase == registry.PhasePendingDelete || (d.Phase == registry.PhaseRedemption && e.is.policyOf(d.Name).PendingDeleteDays == 0)
	return isLast && d.PhaseEndsAt.Equal(e.is.now)
}

// gone sees why a name is free again.
func (b *books) gone(e *event, old *registry.Domain) {
	byHolder := e.does == "domain_delete" && e.by == old.Sponsor
	byTime := e.verb == "tick" && old.Phase == registry.PhasePendingDelete && !old.PhaseEndsAt.After(e.is.now)
	byCreate := e.does == "domain_create" && e.is.domain(old.Name) != nil && e.isFreeFromNow(old)
	wasNeverGranted := old.Statuses.Has(registry.StatusPendingCreate) && (e.by == "" || e.by == old.Sponsor)
	b.require(e, byHolder || byTime || byCreate || wasNeverGranted || e.does == "domain_server_delete", holders, "%s of %s is gone", old.Name, old.Sponsor)
}

// changed sees who changed what the registrar of a name sets.
func (b *books) changed(e *event, t *touch) {
	old, d := t.old, t.next
	if t.effects.has(code) {
		days := cmp.Or(e.is.policyOf(d.Name).AuthInfoDays, 30)
		isGiven := e.by == old.Sponsor && bytes.Equal(e.executed.GetDomainUpdate().GetAuthInfo().GetHash(), d.AuthInfo.Hash)
		b.require(e, isGiven, codes, "%s of %s has a code from %q", d.Name, old.Sponsor, e.by)
		b.require(e, d.AuthInfo.ExpiresAt.Equal(e.is.now.Add(time.Duration(days)*day)), codes, "the code of %s lasts until %s", d.Name, d.AuthInfo.ExpiresAt)
	}
	own := t.effects & (ownChanges &^ delegation) // others can move name servers
	switch {
	case own == 0, e.does == "domain_server_set", e.isImport(), e.isAutomatic():
	case t.effects.has(sponsor) && !own.has(code|clientHold): // its contacts follow the policy or the decision; organisations stay behind
	case e.verb == "tick" && !own.has(code|clientHold) && isThinned(old, d) && e.is.isThin(d.Name, d.Sponsor):
	case e.verb == "tick" && own == settings && len(d.Orgs) < len(old.Orgs) && len(b.moves) > 0:
	case own == settings && e.givesRolesToNewHolder(d):
	default:
		b.require(e, e.does == "domain_update" && e.by == old.Sponsor, holders, "%q changed %s of %s: %v", e.by, d.Name, old.Sponsor, own)
	}
	isSameSecurity := sameElements(old.DS, d.DS) && sameElements(old.Keys, d.Keys)
	b.require(e, isSameSecurity || e.isAutomatic() || e.by == old.Sponsor || e.staff != "", holders, "%q changed the DS records of %s of %s", e.by, d.Name, old.Sponsor)
}

// givesRolesToNewHolder reports whether the registrant has taken all roles of a name of the house registrar,
// with an update of her contact that is no correction, or in a tick that finishes such an update.
func (e *event) givesRolesToNewHolder(d *registry.Domain) bool {
	houseRegistrar, found := e.tx.HouseRegistrar()
	if !found || houseRegistrar.ID != d.Sponsor || e.tx.FeatureLevel() < registry.LevelWholeHandover {
		return false
	}
	for _, link := range d.Contacts {
		if link.ID.Key() != d.Registrant.Key() {
			return false
		}
	}
	update := e.executed.GetContactUpdate()
	isRewritten := registry.ContactID(update.GetId()).Key() == d.Registrant.Key() && !update.GetIsCorrection()
	return len(d.Contacts) > 0 && ((isRewritten && e.by == d.Sponsor) || e.verb == "tick")
}

// isThinned reports whether the name has lost its contacts, but for a registrant who has a deadline
// for verification to meet.
func isThinned(old, d *registry.Domain) bool {
	return len(d.Contacts) == 0 && (d.Registrant == "" || (d.Registrant == old.Registrant && d.Verification != nil))
}

func isProven(stored registry.AuthInfo, proof *fsmpb.AuthProof, now time.Time) bool {
	return len(stored.Hash) > 0 && now.Before(stored.ExpiresAt) && bytes.Equal(stored.Hash, proof.GetHash())
}

// askedFor writes down that a registrar asked for a name, if it could.
func (b *books) askedFor(e *event, old, d *registry.Domain) {
	proof, stored := e.executed.GetDomainTransferRequest().GetAuthProof(), old.AuthInfo
	contactsOpen := e.was.tlds.get(string(old.TLD)).Policy.TransferCodes != registry.OwnCodeOnly
	for _, c := range e.was.contacts.rows {
		if contactsOpen && string(c.ROID) == proof.GetRoid() && namesContact(old, c.ID) && c.Sponsor == old.Sponsor {
			stored = c.AuthInfo
		}
	}
	b.require(e, isProven(stored, proof, e.is.timeOfCodes()) && d.Transfer.Requester == e.by, codes, "%s asks for %s without its code", d.Transfer.Requester, d.Name)
	isForbidden := old.Statuses.Has(registry.StatusClientTransferProhibited, registry.StatusServerTransferProhibited, registry.StatusPendingDelete, registry.StatusPendingCreate)
	b.require(e, !isForbidden, holders, "%s asks for %s, which is %v", e.by, d.Name, old.Statuses)
	b.require(e, e.is.mayHold(e.by, d.TLD), rights, "%s asks for %s and may not register there", e.by, d.Name)
	b.names[d.ROID].request = &request{wasVerified: e.was.passesReview(d)}
}

// transferFailed sees who ended a transfer that left the name where it is.
func (b *books) transferFailed(e *event, old, d *registry.Domain) {
	requester := old.Transfer.Requester
	byParty := (e.does == "domain_transfer_reject" && e.by == old.Sponsor) || (e.does == "domain_transfer_cancel" && e.by == requester)
	byStaff := e.sender() != "" || (len(b.moves) > 0 && e.by == old.Sponsor)
	byTime := (e.verb == "tick" && (!e.is.mayHold(requester, d.TLD) || old.Pending != nil || e.is.isLocked(d) || len(b.moves) > 0)) || isDeletedUnverified(e, old)
	twin := e.is.twin(d)
	isTwinLocked := twin != nil && (twin.Statuses.Has(registry.StatusServerTransferProhibited) || twin.Statuses.Has(registry.StatusClientTransferProhibited))
	byVariant := allowed("locked variant cancels a transfer", e.verb == "tick" && isTwinLocked)
	isCancelled := e.verb == "tick" && d.Transfer != nil && d.Transfer.Status == registry.TransferServerCancelled
	byRestore := allowed("restore cancels a transfer", isCancelled && !old.Transfer.RequestedAt.After(b.houseRestored[old.Sponsor]))
	b.require(e, byParty || byStaff || byTime || byVariant || byRestore, holders, "the transfer of %s to %s ended", d.Name, requester)
}

// isRequested reports whether the name changes hands because the new registrar asked for it.
func (b *books) isRequested(e *event, old, d *registry.Domain) bool {
	// The term alone does not tell a transfer from a move: its year can replace that of an automatic renewal.
	isCharged := slices.ContainsFunc(e.rows, func(row store.LedgerRow) bool {
		return row.Kind == store.LedgerTransfer && row.Object == string(d.Name)
	})
	return isAskedFor(old) && !isAskedFor(d) && d.Transfer.RequestedAt.Equal(old.Transfer.RequestedAt) && e.does != "domain_server_transfer" &&
		(old.Transfer.Requester == d.Sponsor || b.isMoved(old.Transfer.Requester, d.Sponsor, d.TLD)) &&
		(e.verb != "tick" || !b.isMoved(old.Sponsor, d.Sponsor, d.TLD) || !d.ExpiresAt.Equal(old.ExpiresAt) || isCharged)
}

// handedOver sees that a name goes only to whoever may have it, and asked for it or was given it.
// That the losing registrar had its time to answer is seen with the periods.
func (b *books) handedOver(e *event, old, d *registry.Domain) {
	b.require(e, len(d.AuthInfo.Hash) == 0, codes, "%s went to %s and kept its code", d.Name, d.Sponsor)
	if !b.isRequested(e, old, d) {
		isGiven := e.executed.GetDomainServerTransfer().GetTo() == string(d.Sponsor) || b.goesAlong(e, old, d)
		b.require(e, isGiven || (e.verb == "tick" && b.isMoved(old.Sponsor, d.Sponsor, d.TLD)), holders, "%s went from %s to %s, which had not asked for it", d.Name, old.Sponsor, d.Sponsor)
		isBack := allowed("name goes back to a disabled registrar", e.givesBack(d))
		b.require(e, !isGiven || isBack || e.is.mayHold(d.Sponsor, d.TLD), rights, "%s went to %s, which may not register there", d.Name, d.Sponsor)
		return
	}
	b.require(e, e.is.mayHold(d.Sponsor, d.TLD), rights, "%s went to %s, which may not register there any more", d.Name, d.Sponsor)
	b.require(e, !old.Statuses.Has(registry.StatusServerTransferProhibited), locks, "%s went to %s though the registry had forbidden that", d.Name, d.Sponsor)
}

// givesBack reports whether staff return a name, or the variant that it goes along with, to an accredited registrar that had it before.
func (e *event) givesBack(d *registry.Domain) (hadIt bool) {
	named := e.was.domain(registry.DomainName(e.executed.GetDomainServerTransfer().GetName()))
	if named == nil || !slices.Contains(e.is.registrar(d.Sponsor).TLDs, d.TLD) {
		return false
	}
	e.tx.History(named.ROID, func(v *store.Version) bool {
		hadIt = v.Index < e.result.GetIndex() && v.Domain().Sponsor == d.Sponsor
		return !hadIt
	})
	return hadIt
}

// left sees why a name is on its way out: it was deleted, or its term ended.
func (b *books) left(e *event, old, d *registry.Domain) {
	if e.does == "domain_server_delete" || isDeletedUnverified(e, old) {
		return
	}
	b.require(e, !isAskedFor(old), holders, "%s was lost while its transfer was pending", old.Name)
	if e.does == "domain_delete" && e.by == old.Sponsor {
		isForbidden := old.Statuses.Has(registry.StatusClientDeleteProhibited, registry.StatusServerDeleteProhibited)
		b.require(e, !isForbidden, locks, "%s was deleted, which is %v", old.Name, old.Statuses)
		return
	}
	if old.Statuses.Has(registry.StatusPendingCreate) { // it was never granted
		return
	}
	p := e.was.policyOf(d.Name)
	b.require(e, e.verb == "tick" && (!old.ExpiryGraceEndsAt.IsZero() || (!p.AutoRenew && p.ExpiryGraceDays == 0)), holders, "%s of %s was deleted", old.Name, old.Sponsor)
	b.require(e, !old.ExpiresAt.After(e.is.now), terms, "%s is paid until %s and was deleted", old.Name, old.ExpiresAt.Format(time.DateOnly))
}

// owners sees that only their sponsors change contacts and hosts, and that contacts go only to
// whoever asked for them.
func (b *books) owners(e *event) {
	for _, c := range e.contacts {
		switch old, next := c.old, c.next; {
		case old == nil:
		case next == nil:
			isLeftCopy := allowed("unused copy is deleted", old.IsCopy && !e.tx.ContactIsLinked(old.ID))
			b.require(e, (e.does == "contact_delete" && e.by == old.Sponsor) || isLeftCopy || e.retires(old), holders, "the contact %s is gone", old.ID)
		case e.does == "erasure_repeat":
			b.require(e, string(old.ROID) == e.executed.GetErasureRepeat().GetErasure().GetRoid(), erasures, "the contact %s was erased in place of another", old.ID)
		case e.does == "object_import":
			b.require(e, isOnlyImported(e.tx, old.ROID), imports, "the contact %s was corrected, which others had changed", old.ID)
		case next.Sponsor != old.Sponsor:
			b.contactHandedOver(e, old, next)
		case !old.Transfer.IsPending() && next.Transfer.IsPending():
			isProven := isProven(old.AuthInfo, e.executed.GetContactTransferRequest().GetAuthProof(), e.is.timeOfCodes())
			b.require(e, isProven && next.Transfer.Requester == e.by, codes, "%s asks for the contact %s without its code", e.by, old.ID)
		case next.Email != old.Email || next.Postal[0].Name != old.Postal[0].Name || isNewCode(old.AuthInfo, next.AuthInfo):
			b.require(e, e.does == "contact_update" && e.by == old.Sponsor, holders, "%q changed the contact %s of %s", e.by, old.ID, old.Sponsor)
			b.require(e, !old.Statuses.Has(registry.StatusServerUpdateProhibited), locks, "the contact %s was changed, which the registry has locked", old.ID)
		}
	}
	for _, c := range e.hosts {
		if old := c.old; old != nil && (e.does == "host_update" || e.does == "host_delete") {
			above := e.was.above(old.Name) // whose sponsor has the host, even before a tick has handed it over
			b.require(e, e.by == old.Sponsor || (above != nil && e.by == above.Sponsor), holders, "%s changed the host %s of %s", e.by, old.Name, old.Sponsor)
		}
	}
}

func (b *books) contactHandedOver(e *event, old, next *registry.Contact) {
	b.require(e, len(next.AuthInfo.Hash) == 0, codes, "the contact %s went to %s and kept its code", old.ID, next.Sponsor)
	if e.verb == "tick" && b.isMoved(old.Sponsor, next.Sponsor, "") {
		return
	}
	isAsked := old.Transfer.IsPending() && (old.Transfer.Requester == next.Sponsor || b.isMoved(old.Transfer.Requester, next.Sponsor, ""))
	isApproved := (e.does == "contact_transfer_approve" && e.by == old.Sponsor) || (e.verb == "tick" && isAsked && !old.Transfer.ActAt.After(e.is.now))
	b.require(e, isAsked && isApproved, holders, "the contact %s went to %s", old.ID, next.Sponsor)
	b.require(e, e.is.registrar(next.Sponsor).State == registry.RegistrarActive, rights, "the contact %s went to %s, which is not active", old.ID, next.Sponsor)
	for _, t := range e.touched {
		b.require(e, t.old == nil || !namesContact(t.old, old.ID) || !e.was.isLocked(t.old), locks, "the contact %s of a locked name went to %s", old.ID, next.Sponsor)
	}
}
