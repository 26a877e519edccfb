package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// Preview carries out a command on trial, and returns its result and the state afterwards, which is
// valid for as long as tx is. It asks for no rights and no second person, so the caller decides
// what the viewer may learn from it.
func (rules *Rules) Preview(tx *store.ReadTx, c *fsmpb.Command) (*fsmpb.Result, *store.ReadTx, error) {
	command := rules.Lookup(c)
	if err := command.validate(tx.FeatureLevel()); err != nil {
		return nil, nil, err
	}
	trial := tx.Trial()
	result, err := rules.TrialContext(trial, trial.Now()).run(command)
	return result, &trial.ReadTx, err
}
