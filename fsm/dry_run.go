package fsm

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// DryRun applies commands to a trial transaction that is never committed, each as an entry of its
// own, and returns their results up to and including the first refusal. No tick runs between or
// after them. It calls stopped before each command, and gives up if that returns an error.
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
