package house

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// What is asked for on the site may end much later: an offer lapses, and an order or a registration
// waits for review. The house registrar gets a poll message, which nobody on the site reads. So those
// who asked get a mail.

// tellSiteOfReview passes on the end of the request that waited with d, if it came from the site.
func tellSiteOfReview(ctx *core.Context, d *registry.Domain) {
	if !ctx.Has(registry.LevelToldEnds) || ctx.Tx().PromptMailAt().IsZero() { // the site was never used
		return
	}
	p, found := ctx.Tx().Proposal(d.Pending.Proposal)
	if !found {
		return
	}
	command, end := core.ProposedCommand(p), outcomeOf(p.State)
	if create := command.GetDomainCreate(); create != nil {
		// registerApplied gives the reference of the application as the ROID.
		if request, found := ctx.Tx().PortalRequest(create.GetRoid()); found && request.Name == d.Name && request.State == registry.RequestApproved {
			endReviewedApplication(ctx, request, end)
		}
		return
	}
	if update, by := command.GetDomainUpdate(), registry.ContactID(command.GetActor().GetContact()); update != nil && by != "" {
		tellOfOutcome(ctx, d.Name, registry.SiteChange{Parts: updatedParts(update), By: by, Outcome: end}, by, d.Registrant, registry.ContactID(update.GetRegistrant()))
	}
}

func outcomeOf(state registry.ProposalState) registry.Outcome {
	switch state {
	case registry.ProposalApproved:
		return registry.OutcomeApproved
	case registry.ProposalRefused:
		return registry.OutcomeRefused
	case registry.ProposalLapsed:
		return registry.OutcomeLapsed
	default:
		return registry.OutcomeVoid
	}
}

// isUnderReview reports whether an application that is being approved must be kept until its registration is reviewed.
func isUnderReview(ctx *core.Context, request *registry.PortalRequest) bool {
	if !ctx.Has(registry.LevelToldEnds) || request.Kind != registry.RequestApplication || request.State != registry.RequestApproved {
		return false
	}
	d, found := ctx.Tx().Domain(request.Name)
	return found && core.IsUngranted(d)
}

// endReviewedApplication records what became of an application that staff approved, and so took for
// paid. If the name was not registered, the request stays until staff have settled it.
func endReviewedApplication(ctx *core.Context, old *registry.PortalRequest, end registry.Outcome) {
	next, kind := *old, registry.NoticeDecided
	next.EndsAt = ctx.Tx().LeaderNow().Add(registry.RequestMemory)
	if end != registry.OutcomeApproved {
		next.State, next.EndsAt, kind = registry.RequestRefundDue, time.Time{}, registry.NoticeOutcome
	}
	ctx.Tx().PutPortalRequest(old, &next)
	tellOfRequest(ctx, &next, kind)
}

// tellOfEndedOffer tells who made an offer that it has ended without being accepted or withdrawn.
func tellOfEndedOffer(ctx *core.Context, offer *registry.PortalRequest, end registry.Outcome) {
	if ctx.Has(registry.LevelToldEnds) {
		tellOfOutcome(ctx, offer.Name, registry.SiteChange{Parts: []string{"offer"}, By: offer.Contact, Outcome: end}, offer.Contact)
	}
}

func tellOfVoidOffer(ctx *core.Context, offer *registry.PortalRequest) {
	tellOfEndedOffer(ctx, offer, registry.OutcomeVoid)
}

// tellOfCancelledTransfer tells a customer of the house registrar that a restore has cancelled a transfer.
func tellOfCancelledTransfer(ctx *core.Context, d *registry.Domain) {
	if holder, found := ctx.Tx().Contact(d.Registrant); found && core.ActsFor(holder, d.Sponsor) && !ctx.Tx().PromptMailAt().IsZero() { // the site is in use
		tellOfOutcome(ctx, d.Name, registry.SiteChange{Parts: []string{"transfer"}, By: holder.ID, Outcome: registry.OutcomeVoid}, holder.ID)
	}
}

// tellOfOutcome queues a notice for each address of the contacts, unless the cause is a secret case.
func tellOfOutcome(ctx *core.Context, name registry.DomainName, change registry.SiteChange, contacts ...registry.ContactID) {
	if ctx.Tx().Cause().SecretCase != "" {
		return
	}
	change.Place = commandPlace(ctx) + "." + string(name)
	var told []registry.AddressKey
	for _, id := range contacts {
		if c, found := ctx.Tx().Contact(id); found && !slices.Contains(told, ctx.Tx().AddressKey(c)) {
			told = append(told, ctx.Tx().AddressKey(c))
			ctx.QueueNotice(&registry.Notice{Recipient: registry.ContactRecipient(id), Kind: registry.NoticeOutcome, Key: change.NoticeKey(), Subject: string(name)}, ctx.Tx().LeaderNow())
		}
	}
}
