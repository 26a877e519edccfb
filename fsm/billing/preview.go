package billing

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// PreviewClosing closes a month on trial, by the same steps as the ticks. It returns the state
// afterwards, which is good for as long as tx is. The closing is unfinished there if it would wait.
// An error of stopped ends the trial.
func PreviewClosing(rules *core.Rules, tx *store.ReadTx, c *fsmpb.BillingClose, stopped func() error) (*store.ReadTx, error) {
	trial := tx.Trial()
	step := func() *core.Context {
		trial.Keep()
		trial.BeginEntry(trial.At().Index+1, trial.At().Term)
		return rules.TrialContext(trial, trial.Now())
	}
	if closing := tx.Books().Closing; closing == nil || closing.Month.String() != c.GetMonth() {
		if _, err := billingClose(step(), c); err != nil {
			return nil, err
		}
	}
	for books := trial.Books(); books.CanContinue() && stopped() == nil; books = trial.Books() {
		continueClosing(step())
	}
	return &trial.ReadTx, stopped()
}
