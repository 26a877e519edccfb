package store

import (
	"errors"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// failedOpenWait is how long openDatabase waits, after a write has failed, for Pebble's own error
// about why the database cannot be opened.
const failedOpenWait = time.Second

// openDatabase opens the database, and gives up when a write fails, for example on a full disk.
// Pebble itself would retry for ever. The abandoned call of pebble.Open ends with the process.
func openDatabase(s *Store, dir string, opts *pebble.Options) (*pebble.DB, error) {
	if s.faults.report.Load() != nil { // the store's owner is told of a fault and ends the process
		return pebble.Open(dir, opts)
	}
	type opened struct {
		db  *pebble.DB
		err error
	}
	failed := make(chan error, 1)
	done := make(chan opened, 1)
	s.OnFault(func(err error) {
		select {
		case failed <- err:
		default: // one is enough
		}
	})
	go func() {
		db, err := pebble.Open(dir, opts)
		done <- opened{db: db, err: err}
	}()
	select {
	case o := <-done:
		s.faults.report.Store(nil)
		return o.db, o.err
	case err := <-failed:
		select {
		case o := <-done:
			if o.err != nil {
				return nil, o.err
			}
			return nil, errors.Join(err, o.db.Close())
		case <-time.After(failedOpenWait):
			return nil, err
		}
	}
}
