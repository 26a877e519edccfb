package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// PreviewClosing closes a month on trial, by the same steps as the ticks. It returns the state
// afterwards, which is good for as long as tx is. The closing is unfinished there if it would wait.
// An error of stopped ends the trial.
func PreviewClosing(tx *store.ReadTx, c *fsmpb.BillingClose, stopped func() error) (*store.ReadTx, error) {
	trial := tx.Trial()
	step := func() *applier {
		trial.Keep()
		trial.BeginEntry(trial.At().Index+1, trial.At().Term)
		return &applier{tx: trial, now: trial.Now(), level: trial.FeatureLevel(), effects: &Effects{}, party: byRegistry}
	}
	if closing := tx.Books().Closing; closing == nil || closing.Month.String() != c.GetMonth() {
		if _, err := step().billingClose(c); err != nil {
			return nil, err
		}
	}
	for books := trial.Books(); books.CanCarryOn() && stopped() == nil; books = trial.Books() {
		step().carryOnClosing()
	}
	return &trial.ReadTx, stopped()
}
