package store

import (
	"context"
	"errors"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// fullDisk has no room for table files before a given time.
type fullDisk struct {
	vfs.FS
	until time.Time
}

func (d fullDisk) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if strings.HasSuffix(name, ".sst") && time.Now().Before(d.until) {
		time.Sleep(backgroundRetryPause) // on the test's clock
		return nil, syscall.ENOSPC
	}
	return d.FS.Create(name, category)
}

func TestCancelledMergeFinishes(t *testing.T) {
	for name, test := range map[string]struct {
		fullFor, cancelAfter time.Duration
		want                 error
		wantTook             time.Duration
	}{
		"cancelled before it begins":   {fullFor: 10 * time.Second, want: context.Canceled},
		"cancelled while it waits":     {fullFor: 10 * time.Second, cancelAfter: time.Second, wantTook: 10 * time.Second},
		"on a disk that stays full":    {fullFor: time.Hour, cancelAfter: time.Second, want: context.Canceled, wantTook: 61 * time.Second},
		"slow, and nobody has to wait": {fullFor: 2 * time.Minute, cancelAfter: time.Hour, wantTook: 2 * time.Minute},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				disk := fullDisk{FS: vfs.NewMem(), until: began.Add(test.fullFor)}
				db, err := pebble.Open("", &pebble.Options{FS: disk, Logger: quietLogger{faults: &faultReporter{}}})
				if err != nil {
					t.Fatal(err)
				}
				if err := db.Set([]byte("b"), []byte("row"), pebble.NoSync); err != nil {
					t.Fatal(err)
				}
				ctx, cancel := context.WithTimeoutCause(t.Context(), test.cancelAfter, context.Canceled)
				defer cancel()
				err = compact(ctx, db, []byte("a"), []byte("c"))
				if took := time.Since(began); !errors.Is(err, test.want) || took != test.wantTook {
					t.Errorf("the merge ends after %s with %v, want %s and %v", took, err, test.wantTook, test.want)
				}
				if err := db.Close(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}
