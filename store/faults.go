package store

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// faultReporter tells the owner of the store about failures wherever they are met: by a
// reader, by Pebble's own goroutines, or in files that it checks.
type faultReporter struct {
	report atomic.Pointer[func(error)]
	// failsInBackground is set once a flush or a merge has failed.
	failsInBackground atomic.Bool
}

// backgroundRetryPause spaces the attempts of a flush or merge that fails. Pebble repeats them
// without a pause, and would take a processor from the name server of a failed node.
const backgroundRetryPause = time.Second

// pauseAfterFailure is called before Pebble creates a file.
func (r *faultReporter) pauseAfterFailure() {
	if r.failsInBackground.Load() {
		time.Sleep(backgroundRetryPause)
	}
}

// OnFault has fn called with each storage failure, from any goroutine; fn must return. The
// store must not be written to again: Pebble goes on after a failed flush as if it had not been.
func (s *Store) OnFault(fn func(error)) { s.faults.report.Store(&fn) }

// noted reports err if it is a failure of the storage, and returns it.
func (r *faultReporter) noted(err error) error {
	if f, ok := errors.AsType[*Fault](err); ok && !errors.Is(f, errClosed) {
		if report := r.report.Load(); report != nil {
			(*report)(f)
		}
	}
	return err
}

// newListener hears what Pebble otherwise only logs.
func newListener(r *faultReporter) *pebble.EventListener {
	return &pebble.EventListener{
		BackgroundError: func(err error) {
			if errors.Is(err, context.Canceled) || errors.Is(err, pebble.ErrCancelledCompaction) || errors.Is(err, pebble.ErrClosed) {
				return // it is being closed
			}
			r.failsInBackground.Store(true)
			_ = r.noted(fault("write in the background", err)) // reported
		},
		DataCorruption: func(info pebble.DataCorruptionInfo) {
			_ = r.noted(fault("read "+info.Path, info.Details)) // reported
		},
	}
}

// quietLogger drops Pebble's narration; its errors come back from the calls.
type quietLogger struct{ faults *faultReporter }

func (quietLogger) Infof(string, ...any)  {}
func (quietLogger) Errorf(string, ...any) {}

// halted returns nil if err is nil. Else it reports the failure and does not return, since whoever called would go
// on as if nothing had happened, or crash; only while nobody listens, as when the state is opened, it returns the *Fault.
func (r *faultReporter) halted(what string, err error) error {
	if err == nil {
		return nil
	}
	err = r.noted(fault(what, err))
	if r.report.Load() != nil {
		select {} // the owner ends the process, with a message and in order
	}
	return err
}

// Fatalf is called by Pebble when it cannot go on, such as after a failed WAL write. It may
// not return.
func (l quietLogger) Fatalf(format string, args ...any) {
	panic(l.faults.halted("pebble", fmt.Errorf(format, args...)))
}
