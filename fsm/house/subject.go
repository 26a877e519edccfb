package house

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Subject is what this package adds to the state machine.
func Subject() core.Subject {
	return core.Subject{
		Commands: commands,
		Jobs: []core.Job{
			{
				Name: "carry_over", Title: "moving the money of direct customers to their accounts after an upgrade",
				After: "thaw", Since: registry.LevelCustomers, Tasks: core.Tasks(store.TaskCarryOver),
				PrecedesDue: true, InEveryPart: true, Run: core.Exclusive(continueCarryOver),
			},
			{
				Name: "account_checks", Title: "checking what the money of direct customers buys after an upgrade",
				After: "thaw", Since: registry.LevelPaidIsBought, Tasks: core.Tasks(store.TaskAccountChecks),
				PrecedesDue: true, InEveryPart: true, Run: core.Exclusive(continueAccountChecks),
			},
			{
				Name: "direct_sales", Title: "carrying out the orders that direct customers have paid for",
				After: "thaw", Since: registry.LevelDirectSales, Pending: hasRequestToCheck,
				PrecedesDue: true, InEveryPart: true, Run: core.Exclusive(runSales),
			},
			{
				Name: "restored_codes", Title: "ending the transfer codes of the house registrar's names after a restore",
				After: "person_codes", Since: registry.LevelRestoreEndsCodes, Tasks: core.Tasks(store.TaskRestoredCodes),
				Run: core.Step(continueRestoredCodes),
			},
			{
				Name:  "direct_invoices",
				Title: "issuing the invoices of direct customers that had to wait, or removing the buyers from old ones",
				After: "deadline_index", Since: registry.LevelDirectSales, Pending: hasInvoiceWork,
				Run: core.Batch(continueDirectInvoices),
			},
			{
				Name: "due_names", Title: "making payment requests for the names that are due",
				After: "contact_address_index", Since: registry.LevelCustomers, Tasks: core.Tasks(store.TaskDueNames),
				Pending: isDueNamesScanDue, Run: core.Batch(continueDueNamesScan),
			},
			{
				Name: "details_reminders", Title: "asking holders to check their data",
				After: "contact_address_index", Since: registry.LevelDetailsReminders,
				Tasks: core.Tasks(store.TaskDetailsReminders), Pending: areDetailsRemindersDue, Run: core.Step(continueDetailsReminders),
			},
			{
				Name: "portal", Routine: "the sessions and requests of the site last for much longer",
				After: "address_keys", Since: registry.LevelPortal, Run: core.Batch(expirePortal),
			},
		},
		Hooks: core.Hooks{
			TLDChanging:       checkTLDChange,
			TLDChanged:        onTLDChanged,
			RegistrarChanging: requireDirectSalesClosed,
			DomainChanged:     onDomainChanged,
			ContactWritten:    linkContact,
			ContactChanged:    onContactChanged,
			LevelRaised:       onLevelRaised,
			ReviewEnded:       endReview,
			OfferEnded:        tellOfVoidOffer,
			Restored:          endAccess,
			KeepName:          keepBilledName,
			ContactOrder:      siteOrderOf,
		},
	}
}

// checkTLDChange refuses a change of a TLD that would leave a sale without its name or its invoice. next is nil if
// the TLD is removed.
func checkTLDChange(ctx *core.Context, old, next *registry.TLD) error {
	if next == nil {
		return requireNothingPaidFor(ctx, old)
	}
	return requireBooksForDirect(ctx, old, next)
}

// onTLDChanged starts the scans that the TLD's new policy needs. next is nil if the TLD was removed.
func onTLDChanged(ctx *core.Context, _, next *registry.TLD) {
	beginDetailsReminders(ctx, next)
	if ctx.Has(registry.LevelCustomers) && next != nil && next.Policy.DirectEnabled {
		lookForDueNames(ctx)
	}
}

// onLevelRaised starts the work that brings old data up to a new feature level.
func onLevelRaised(ctx *core.Context, formerLevel uint32) {
	beginCarryOver(ctx, formerLevel)
	beginAccountChecks(ctx, formerLevel)
	if formerLevel < registry.LevelNoHolderWaits && ctx.Has(registry.LevelNoHolderWaits) {
		lookForDueNames(ctx) // the scan also finds the names without a holder
	}
}

// endReview passes the result of a name's review on to the site and to the name's payment request.
func endReview(ctx *core.Context, d *registry.Domain, isGranted bool) {
	tellSiteOfReview(ctx, d)
	endReviewOfSale(ctx, d, isGranted)
}

// endAccess ends the sessions, links, offers and transfer codes that a restored backup may have brought back.
func endAccess(ctx *core.Context) {
	endPortalAccess(ctx)
	endHouseCodes(ctx)
}

// Customers does for the packages billing, mail and privacy what concerns the house registrar's customers.
type Customers struct{}
