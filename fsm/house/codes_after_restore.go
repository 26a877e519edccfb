package house

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// A holder may have ended a transfer code, or rejected a transfer, after the backup was made. Registrars
// repeat their lost changes, but the house registrar's customers do not know of the loss, so all their
// codes and pending transfers end.

func endHouseCodes(ctx *core.Context) {
	if house, found := ctx.Tx().HouseRegistrar(); found && ctx.Has(registry.LevelRestoreEndsCodes) {
		ctx.Tx().PutTask(store.TaskRestoredCodes, string(house.ID), "")
	}
}

func continueRestoredCodes(ctx *core.Context) {
	task, found := ctx.Tx().FirstTask(store.TaskRestoredCodes)
	if !found {
		return
	}
	defer ctx.As(core.ByRegistry)()
	names := func(after string, _ int, fn func(string, registry.DomainName) bool) {
		ctx.Tx().EachNameOf(registry.RegistrarID(task.Subject), after, fn)
	}
	core.Walk(ctx, store.TaskRestoredCodes, task, ctx.Bound(core.SecretStep), names, func(name registry.DomainName) bool {
		if d, found := ctx.Tx().Domain(name); found {
			if d.Transfer.IsPending() {
				d = ctx.FailDomainTransfer(ctx.WithStoppedTime(d), registry.TransferServerCancelled, ctx.Now())
				tellOfCancelledTransfer(ctx, d)
			}
			ctx.RemoveCodesThatOpen(d)
		}
		return true
	})
}
