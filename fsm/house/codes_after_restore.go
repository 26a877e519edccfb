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
	var names []registry.DomainName
	most := ctx.Bound(core.SecretStep)
	ctx.Tx().EachNameOf(registry.RegistrarID(task.Subject), task.Cursor, func(place string, name registry.DomainName) bool {
		names, task.Cursor = append(names, name), place
		return len(names) < most
	})
	for _, name := range names {
		if d, found := ctx.Tx().Domain(name); found {
			if d.Transfer.IsPending() {
				d = ctx.FailDomainTransfer(ctx.WithStoppedTime(d), registry.TransferServerCancelled, ctx.Now())
				tellOfCancelledTransfer(ctx, d)
			}
			ctx.RemoveCodesThatOpen(d)
		}
	}
	if len(names) < most {
		ctx.Tx().EndTask(store.TaskRestoredCodes, task.Subject)
		return
	}
	ctx.Tx().PutTask(store.TaskRestoredCodes, task.Subject, task.Cursor)
}
