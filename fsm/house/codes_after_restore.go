package house

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// A holder may have ended a transfer code, or rejected a transfer, after the backup was made. Registrars
// repeat their lost changes, but the house registrar's customers do not know of the loss. So restoring a
// backup ends all transfer codes and pending transfers of the house registrar's names.

// endHouseCodes starts the task that ends the transfer codes and pending transfers of the house registrar's names.
func endHouseCodes(ctx *core.Context) {
	if house, found := ctx.Tx().HouseRegistrar(); found && ctx.Has(registry.LevelRestoreEndsCodes) {
		ctx.Tx().PutTask(store.TaskRestoredCodes, string(house.ID), "")
	}
}

// continueRestoredCodes ends the transfer codes and pending transfers of the next batch of names.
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
		d, found := ctx.Tx().Domain(name)
		if !found {
			return true
		}
		if d.Transfer.IsPending() {
			d = ctx.FailDomainTransfer(ctx.WithStoppedTime(d), registry.TransferServerCancelled, ctx.Now())
			tellOfCancelledTransfer(ctx, d)
		}
		ctx.RemoveCodesThatOpen(d)
		return true
	})
}
