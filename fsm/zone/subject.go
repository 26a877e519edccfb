package zone

import (
	"cadastre/fsm/core"
	"cadastre/registry"
)

// Subject is what this package adds to the state machine.
func Subject() core.Subject {
	return core.Subject{
		Commands: commands,
		Hooks: core.Hooks{
			PolicyChanging: checkSigningChange, TLDChanging: forgetWalksBelowNew, TLDChanged: onTLDChanged, LevelRaised: keepAnnounced,
		},
	}
}

func onTLDChanged(ctx *core.Context, old, next *registry.TLD) {
	changeSigning(ctx, old, next)
	forgetUnwatched(ctx, old, next)
}
