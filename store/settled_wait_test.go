package store

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"cadastre/registry"
)

func TestLongViewGivesUpOnADiskThatHangs(t *testing.T) {
	st, err := Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := st.Close(); err != nil {
			t.Error(err)
		}
	}()
	st.settled.committed.Store(st.settled.started.Add(1)) // a zone has changed
	synctest.Test(t, func(t *testing.T) {
		st.settled.syncing.Store(&zoneSync{done: make(chan struct{})}) // it never returns
		began := time.Now()
		err := st.LongView(t.Context(), func(context.Context, *ReadTx) error { return errors.New("it shows a zone that is not on disk") })
		if took := time.Since(began); !errors.Is(err, registry.CodeUnavailable) || took != 6*time.Second {
			t.Errorf("the view ends after %s with %v", took, err)
		}
	})
	synctest.Test(t, func(t *testing.T) { // two slow syncs in a row are no disk that hangs
		first := &zoneSync{done: make(chan struct{})}
		second := &zoneSync{done: make(chan struct{})}
		st.settled.syncing.Store(first)
		time.AfterFunc(5*time.Second, func() {
			st.settled.syncing.Store(second)
			close(first.done)
		})
		time.AfterFunc(10*time.Second, func() { close(second.done) })
		began := time.Now()
		err := st.LongView(t.Context(), func(context.Context, *ReadTx) error { return nil })
		if took := time.Since(began); err != nil || took != 10*time.Second {
			t.Errorf("on a slow disk, the view ends after %s with %v", took, err)
		}
	})
	st.settled.syncing.Store(nil)
	err = st.LongView(t.Context(), func(ctx context.Context, _ *ReadTx) error {
		isOnDisk := st.settled.synced.Load() == st.settled.started.Load()
		if _, hasLimit := ctx.Deadline(); hasLimit || !isOnDisk {
			t.Errorf("the work has a limit: %t; the zone is on disk: %t", hasLimit, isOnDisk)
		}
		return nil
	})
	if err != nil {
		t.Errorf("once the disk answers: %v", err)
	}
}
