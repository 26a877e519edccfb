package house

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
)

// What is asked for on the site may end much later: an offer lapses, and an order or a registration
// waits for review. The house registrar gets a poll message, which nobody on the site reads. So the
// people who asked get a mail.

// tellSiteOfReview mails the result of the review that d has waited for, if the order came from the site.
func tellSiteOfReview(ctx *core.Context, d *registry.Domain) {
	if !ctx.Has(registry.LevelToldEnds) || !wasSiteUsed(ctx) {
		return
	}
	p, found := ctx.Tx().Proposal(d.Pending.Proposal)
	if !found {
		return
	}
	command := core.ProposedCommand(p)
	end := outcomeOf(p.State)
	if create := command.GetDomainCreate(); create != nil {
		// registerApplied gives the reference of the application as the ROID.
		request, found := ctx.Tx().PortalRequest(create.GetRoid())
		if found && request.Name == d.Name && request.State == registry.RequestApproved {
			endReviewedApplication(ctx, request, end)
		}
		return
	}
	update := command.GetDomainUpdate()
	by := registry.ContactID(command.GetActor().GetContact())
	if update != nil && by != "" {
		change := registry.SiteChange{Parts: updatedParts(update), By: by, Outcome: end}
		tellOfOutcome(ctx, d.Name, change, by, d.Registrant, registry.ContactID(update.GetRegistrant()))
	}
}

// wasSiteUsed reports whether anybody has ever used the site. Every use begins with a mail that somebody waits for.
func wasSiteUsed(ctx *core.Context) bool { return !ctx.Tx().PromptMailAt().IsZero() }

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
	isApproved := request.Kind == registry.RequestApplication && request.State == registry.RequestApproved
	if !ctx.Has(registry.LevelToldEnds) || !isApproved {
		return false
	}
	d, found := ctx.Tx().Domain(request.Name)
	return found && core.IsUngranted(d)
}

// endReviewedApplication records the result of the review for an approved application, which counts as paid. If the
// name was not registered, the application stays until staff have paid the money back.
func endReviewedApplication(ctx *core.Context, old *registry.PortalRequest, end registry.Outcome) {
	next := *old
	kind := registry.NoticeDecided
	next.EndsAt = ctx.Tx().LeaderNow().Add(registry.RequestMemory)
	if end != registry.OutcomeApproved {
		next.State = registry.RequestRefundDue
		next.EndsAt = time.Time{}
		kind = registry.NoticeOutcome
	}
	ctx.Tx().PutPortalRequest(old, &next)
	tellOfRequest(ctx, &next, kind)
}

// tellOfEndedOffer tells the contact who made an offer that the offer has ended without being accepted or withdrawn.
func tellOfEndedOffer(ctx *core.Context, offer *registry.PortalRequest, end registry.Outcome) {
	if ctx.Has(registry.LevelToldEnds) {
		change := registry.SiteChange{Parts: []string{"offer"}, By: offer.Contact, Outcome: end}
		tellOfOutcome(ctx, offer.Name, change, offer.Contact)
	}
}

func tellOfVoidOffer(ctx *core.Context, offer *registry.PortalRequest) {
	tellOfEndedOffer(ctx, offer, registry.OutcomeVoid)
}

// tellOfCancelledTransfer tells a customer of the house registrar that the restore of a backup has cancelled a transfer.
func tellOfCancelledTransfer(ctx *core.Context, d *registry.Domain) {
	holder, found := ctx.Tx().Contact(d.Registrant)
	if found && core.ActsFor(holder, d.Sponsor) && wasSiteUsed(ctx) {
		change := registry.SiteChange{Parts: []string{"transfer"}, By: holder.ID, Outcome: registry.OutcomeVoid}
		tellOfOutcome(ctx, d.Name, change, holder.ID)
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
		c, found := ctx.Tx().Contact(id)
		if !found || slices.Contains(told, ctx.Tx().AddressKey(c)) {
			continue
		}
		told = append(told, ctx.Tx().AddressKey(c))
		ctx.QueueNotice(&registry.Notice{
			Recipient: registry.ContactRecipient(id),
			Kind:      registry.NoticeOutcome,
			Key:       change.NoticeKey(),
			Subject:   string(name),
		}, ctx.Tx().LeaderNow())
	}
}
