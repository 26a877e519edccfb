package fsm

import (
	"cadastre/fsm/billing"
	"cadastre/fsm/core"
	"cadastre/fsm/escrow"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/fsm/mail"
	"cadastre/fsm/privacy"
	"cadastre/fsm/zone"
)

// allRules has the subjects in the order in which their hooks and jobs run. That order is part of
// the state machine.
var allRules = core.NewRules(
	house.Subject(),
	privacy.Subject(house.Customers{}),
	billing.Subject(house.Customers{}),
	mail.Subject(house.Customers{}),
	escrow.Subject(),
	zone.Subject(),
)

// Rules returns the core with all subjects. Front ends ask it what they need to know of commands
// and jobs.
func Rules() *core.Rules { return allRules }

// Lookup returns a command with what the state machine knows about its kind.
func Lookup(command *fsmpb.Command) core.Command { return allRules.Lookup(command) }
