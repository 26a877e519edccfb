package fsm

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// DryRun applies commands to a trial of the state, each as an entry of its own, and returns their
// results up to the first refusal. No tick runs between or after them. An error of stopped ends it.
func DryRun(tx *store.ReadTx, commands []*fsmpb.Command, stopped func() error) (results []*fsmpb.Result, _ error) {
	trial := tx.Trial()
	for _, command := range commands {
		if err := stopped(); err != nil {
			return nil, err
		}
		result := new(Machine).applyOnce(trial, command, trial.Now(), &core.Effects{})
		results = append(results, result)
		if !registry.Code(result.GetCode()).IsSuccess() {
			break
		}
		trial.BeginEntry(trial.At().Index+1, trial.At().Term)
	}
	return results, nil
}
