package mail

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// Subject is what this package adds to the state machine.
func Subject(customers Payers) core.Subject {
	return core.Subject{
		Commands: commands,
		Jobs: []core.Job{
			{
				Name: "old_mail", Routine: "it looks only once an hour",
				After: "deadline_index", Since: core.EveryLevel, Run: core.Batch(sweepNotices),
			},
		},
		Hooks: core.Hooks{
			Polled: func(ctx *core.Context, m *registry.PollMessage, d *registry.Domain) {
				passOnMessage(ctx, customers, m, d)
			},
			TellHolder:     tellOfEvent,
			ContactChanged: tellNewAddress,
			Restored:       stopOutbox,
		},
	}
}

// Payers are the holders who pay the registry themselves. They get a request to pay in place of a
// notice of expiry.
type Payers interface {
	// IsPayable reports whether the holder of the name can pay to keep it.
	IsPayable(tx *store.ReadTx, name registry.DomainName) bool
	// Remind asks the holder of the name to pay.
	Remind(ctx *core.Context, name registry.DomainName)
}
