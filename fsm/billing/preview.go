package billing

import (
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// PreviewClosing closes a month on trial, by the same steps as the ticks. It returns the state
// afterwards, which is valid for as long as tx is. If the real closing would have to wait, the closing in
// that state is unfinished. The trial ends early when stopped returns an error.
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
