package zone

import "cadastre/fsm/core"

// Subject is what this package adds to the state machine.
func Subject() core.Subject {
	return core.Subject{
		Commands: commands,
		Hooks:    core.Hooks{PolicyChanging: checkSigningChange, TLDChanged: changeSigning, LevelRaised: keepAnnounced},
	}
}
