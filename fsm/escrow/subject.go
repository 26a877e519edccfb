package escrow

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Subject is what this package adds to the state machine.
func Subject() core.Subject {
	return core.Subject{
		Commands: commands,
		Jobs: []core.Job{
			{
				Name: "deposits", Routine: "a deposit has hours to be sent",
				After: "followed_objects", Since: registry.LevelTickTasks, Tasks: core.Tasks(store.TaskEscrowDay), Run: core.Batch(orderDeposits),
			},
		},
		Hooks: core.Hooks{TLDChanging: changeRecipients, TLDChanged: stopDeposits},
	}
}

var commands = map[protoreflect.Name]core.Row{
	"escrow_send": {
		Title: "Deposit ordered", Since: 5, From: core.FromOperator,
		Target:  core.About(registry.KindTLD, (*fsmpb.EscrowSend).GetTld),
		Second:  core.Never(core.ChangesNoObject),
		Handler: core.Handle(checkEscrowSend, escrowSend),
	},
	"escrow_step": {
		Title: "Deposit under way", Since: 5, From: core.FromCluster, Relay: core.OwnNode((*fsmpb.EscrowStep).GetNode),
		Target:  core.About(registry.KindTLD, (*fsmpb.EscrowStep).GetTld),
		Handler: core.Handle(checkEscrowStep, escrowStep),
	},
}
