package fsm

import (
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Trial applies commands to a transaction that is never committed, each as an entry of its own. No
// tick runs between or after them. It is valid for as long as the view from which it starts.
type Trial struct{ tx *store.Tx }

// NewTrial starts a trial from the view. The registry's clock moves on to now, as it would with the
// next entry of the log. The zero time leaves the clock as it is.
func NewTrial(tx *store.ReadTx, now time.Time) *Trial {
	trial := tx.Trial()
	core.AdvanceClock(trial, now.UnixMilli())
	return &Trial{trial}
}

// Apply returns the result that the command would have after those before it. A refused command
// leaves nothing behind.
func (t *Trial) Apply(command *fsmpb.Command) *fsmpb.Result {
	result := new(Machine).applyOnce(t.tx, command, t.tx.Now(), &core.Effects{})
	t.tx.BeginEntry(t.tx.At().Index+1, t.tx.At().Term)
	return result
}

// View calls fn with the state after the commands so far.
func (t *Trial) View(fn func(*store.ReadTx) error) error { return fn(&t.tx.ReadTx) }

// DryRun applies commands in one Trial, and returns their results up to and including the first
// refusal. It calls stopped before each command, and gives up if that returns an error.
func DryRun(tx *store.ReadTx, commands []*fsmpb.Command, stopped func() error) (results []*fsmpb.Result, _ error) {
	trial := NewTrial(tx, time.Time{})
	for _, command := range commands {
		if err := stopped(); err != nil {
			return nil, err
		}
		result := trial.Apply(command)
		results = append(results, result)
		if !registry.Code(result.GetCode()).IsSuccess() {
			break
		}
	}
	return results, nil
}
