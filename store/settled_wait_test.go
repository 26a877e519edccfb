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
		st.settled.turn = make(chan struct{}, 1)
		st.settled.turn <- struct{}{} // an earlier view's sync has not returned
		began := time.Now()
		err := st.LongView(t.Context(), func(context.Context, *ReadTx) error { return errors.New("it shows a zone that is not on disk") })
		if took := time.Since(began); !errors.Is(err, registry.CodeUnavailable) || took != 6*time.Second {
			t.Errorf("the view ends after %s with %v", took, err)
		}
	})
	st.settled.turn = make(chan struct{}, 1)
	err = st.LongView(t.Context(), func(ctx context.Context, _ *ReadTx) error {
		if _, hasLimit := ctx.Deadline(); hasLimit || !st.settled.isOnDisk() {
			t.Errorf("the work has a limit: %t; the zone is on disk: %t", hasLimit, st.settled.isOnDisk())
		}
		return nil
	})
	if err != nil {
		t.Errorf("once the disk answers: %v", err)
	}
}
