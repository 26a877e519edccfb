package check

import (
	"fmt"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// domains checks all domains. It reads them again only if some contact or host may be missing.
func (o *objectCheck) domains() {
	references := store.NewReferenceCheck()
	defer func() { // Deferred, so that the domains before an unreadable one are checked too.
		if !references.Resolve(o.tx, o.next) {
			o.tx.WalkDomains(func(d *registry.Domain) bool { o.references(d, references); return o.next() })
		}
	}()
	o.tx.WalkDomains(func(d *registry.Domain) bool { references.Add(d); o.domain(d); return o.next() })
}

func (o *objectCheck) references(d *registry.Domain, references *store.ReferenceCheck) {
	object := domainObject(d.Name)
	if references.DoubtsContact(d.Registrant) {
		o.requireContact(object, "registrant", d.Registrant)
	}
	for _, contact := range d.Contacts {
		if references.DoubtsContact(contact.ID) {
			o.requireContact(object, string(contact.Role), contact.ID)
		}
	}
	for _, server := range d.NameServers {
		if references.DoubtsHost(server) && !o.tx.HasHost(server) {
			o.problem(MissingReference, object, "its name server %s does not exist", server)
		}
	}
}

func (o *objectCheck) domain(d *registry.Domain) {
	object := domainObject(d.Name)
	o.requireTLD(object, d.TLD)
	o.requireRegistrar(object, d.Sponsor)
	o.requireOrgs(object, d.Orgs)
	o.checkWaitingName(d)
	for i := range d.DS {
		if !d.DS[i].IsWellFormed() {
			o.problem(InvalidDS, object, "%s", describeInvalidDS(&d.DS[i]))
		}
	}
	o.term(object, d)
	o.variants(object, d)
	o.transfer(object, d.Sponsor, d.Statuses, d.Transfer)
	if d.Transfer.IsPending() {
		o.reservation(object, d.Transfer.ReservedRow, d.Name, d.Transfer.Requester)
	}
	o.pending(object, d)
	o.measures(object, d)
	o.deadline(object, d)
}

// term checks that the name ends when it should, and no sooner.
func (o *objectCheck) term(object string, d *registry.Domain) {
	isDeleted := d.Phase != registry.PhaseNone
	o.requireStatus(object, d.Statuses, registry.StatusPendingDelete, isDeleted)
	switch isPaused := !d.PausedAt.IsZero(); {
	case isPaused && !d.IsLockInForce():
		o.problem(WrongStatus, object, "its periods stand still although nothing locks it")
	case !isPaused && !d.WaitsForRegistrar && d.NextDueAt().IsZero():
		o.problem(WrongStatus, object, "it has no date at which its term or its deletion ends")
	}
	if isDeleted && d.Transfer.IsPending() {
		o.problem(WrongStatus, object, "a transfer is pending although it is being deleted")
	}
	if d.HasStaleExpiry(o.tx.Now()) {
		o.repairable(StaleExpiry, object, "it is paid for until %s, but counts as expired and will be deleted", d.ExpiresAt.Format(time.DateOnly))
	}
	for _, g := range d.Graces {
		if row := max(g.ChargeRow, g.DropFeeRow); row > o.tx.LedgerLength() {
			o.problem(MissingReference, object, "a grace period would refund the ledger row %d, which does not exist", row)
		}
	}
}

// pending checks the change that waits for staff, if there is one.
func (o *objectCheck) pending(object string, d *registry.Domain) {
	p := d.Pending
	o.requireStatus(object, d.Statuses, registry.StatusPendingCreate, p != nil && p.Need == registry.NeedCreate)
	o.requireStatus(object, d.Statuses, registry.StatusPendingUpdate, p.IsUpdate())
	if p == nil {
		return
	}
	o.awaited[p.Proposal] = true
	o.reservation(object, p.ReservedRow, d.Name, d.Sponsor)
	proposal, found := o.tx.Proposal(p.Proposal)
	switch {
	case d.Phase != registry.PhaseNone:
		o.repairable(StalePendingChange, object, "it is being deleted, but a change still waits for staff (proposal %d)", p.Proposal)
	case p.Need == registry.NeedTransfer && !d.Transfer.IsPending():
		o.repairable(StalePendingChange, object, "a transfer that has ended still waits for staff (proposal %d)", p.Proposal)
	case !found || proposal.State != registry.ProposalWaits:
		o.repairable(MissingProposal, object, "a change waits for staff, but its proposal %d is gone or decided", p.Proposal)
	case p.IsUpdate() && proposal.Author != string(d.Sponsor):
		o.repairable(StalePendingChange, object, "an update by its former registrar %s still waits for staff (proposal %d)", proposal.Author, p.Proposal)
	}
}

func (o *objectCheck) proposal(p *registry.Proposal) {
	if p.Group == registry.ApproveRegistration && p.State == registry.ProposalWaits && !o.awaited[p.Number] {
		o.repairable(StaleProposal, fmt.Sprint("proposal ", p.Number), "it waits for staff, but the change that %s asked for has ended", p.Author)
	}
}
