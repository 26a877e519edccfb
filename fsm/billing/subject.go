package billing

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Subject is what this package adds to the state machine.
func Subject(customers Customers) core.Subject {
	return core.Subject{
		Commands: commands(customers),
		Jobs: []core.Job{
			{
				Name:        "month_closing",
				Title:       "closing a month of the books",
				After:       "deadline_index",
				Since:       registry.LevelBilling,
				Pending:     (*store.ReadTx).IsClosingDue,
				InEveryPart: true,
				Run:         core.Batch(continueClosing),
			},
		},
		Hooks: core.Hooks{RegistrarChanged: updateAccount, Restored: stopInvoices, LevelRaised: levelRaised},
	}
}

// levelRaised adapts the stored books to the rules of a new feature level.
func levelRaised(ctx *core.Context, formerLevel uint32) {
	beginAccruedTax(ctx, formerLevel)
	giveBalancesAnAccount(ctx)
}
