package publisher_test

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone/publisher"
)

// longTask answers ticks with more to do until the steps are used up.
type longTask struct {
	steps int
	stop  func()
}

func (l *longTask) Propose(context.Context, *fsmpb.Command) (*fsmpb.Result, error) {
	if l.steps--; l.steps == 0 {
		l.stop()
	}
	return &fsmpb.Result{Code: uint32(registry.CodeOK), MoreDue: l.steps > 0}, nil
}

// TestTicksFollowEachOtherWithoutAPause takes the 250 steps in which the holds of 50,000 names end.
func TestTicksFollowEachOtherWithoutAPause(t *testing.T) {
	state := newNode(t)
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		task, began := &longTask{steps: 250, stop: cancel}, time.Now()
		err := publisher.NewTicker(task, state, time.Now, slog.New(slog.DiscardHandler)).Run(ctx)
		if waited := time.Since(began); err != nil || waited > 0 {
			t.Errorf("the ticker waited for %v between the steps: %v", waited, err)
		}
	})
}
