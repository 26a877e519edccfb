package check

import (
	"cmp"
	"context"

	"cadastre/internal/panics"
	"cadastre/store"
)

// startHash starts verifying the state hash in the background, because that reads the whole
// database. finish waits for the result and reports it, and is run as PartHash. stop must be called
// before the view ends.
func (c *checker) startHash() (finish, stop func()) {
	ctx, cancel := context.WithCancel(c.ctx)
	tx := c.tx
	counts := make(chan uint64)
	var matches bool
	var fault, panicked error
	var uncounted uint64
	next := func() bool {
		if uncounted++; uncounted%progressRows != 0 {
			return true
		}
		select {
		case counts <- uncounted:
			uncounted = 0
		default: // an earlier part is still running
		}
		return ctx.Err() == nil
	}
	go func() {
		defer close(counts)
		defer panics.Return(&panicked)
		fault = store.CatchFault(func() {
			matches = true // rows that cannot be read are a problem of another kind
			matches = tx.MatchesStateHash(next)
			tx.VerifyArchive(next)
		})
	}()
	finish = func() {
		for rows := range counts {
			c.rows += rows
			c.progress()
		}
		c.rows, c.err = c.rows+uncounted, cmp.Or(c.ctx.Err(), panicked)
		if !matches {
			c.problem(WrongStateHash, "state", "the rows do not give the stored state hash")
		}
		c.stoppedBy(fault)
	}
	return finish, func() {
		cancel()
		for range counts {
			continue
		}
	}
}
