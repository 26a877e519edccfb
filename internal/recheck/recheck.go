// Package recheck ends a long request whose caller loses the right to it meanwhile. Admin calls, the
// HTTP API and the console all use it.
//
// Start with recheck.go.
package recheck

import (
	"cmp"
	"context"
	"io"
	"sync/atomic"
	"time"
)

// interval is how long a stream or a download goes on at most after the right to it has ended.
const interval = time.Second

type watchKey struct{}

// watch is the state of one Run.
type watch struct {
	refusal atomic.Pointer[error]
	isOver  atomic.Bool
}

// Run calls work, and meanwhile calls check every second. When check fails, the context of work ends,
// and Run returns the error of check. check runs on another goroutine, so that work may keep a view of
// the state open. Work that waits for news calls check itself once more before it answers.
func Run(ctx context.Context, check func() error, work func(context.Context) error) error {
	w := &watch{}
	ctx, cancel := context.WithCancel(context.WithValue(ctx, watchKey{}, w))
	defer cancel()
	var again func()
	again = func() {
		if w.isOver.Load() {
			return
		}
		if err := check(); err != nil {
			w.refusal.Store(&err)
			cancel()
			return
		}
		time.AfterFunc(interval, again)
	}
	defer time.AfterFunc(interval, again).Stop()
	defer w.isOver.Store(true)
	if err := work(ctx); err != nil {
		return cmp.Or(Err(ctx), err)
	}
	return nil
}

// Err returns the error with which the check of Run failed for the request of ctx, or nil if the
// check has not failed.
func Err(ctx context.Context) error {
	if w, found := ctx.Value(watchKey{}).(*watch); found {
		if refusal := w.refusal.Load(); refusal != nil {
			return *refusal
		}
	}
	return nil
}

// Writer returns a writer that fails once the right to the request of the context has ended.
func Writer(ctx context.Context, to io.Writer) io.Writer { return &writer{ctx: ctx, to: to} }

type writer struct {
	ctx context.Context
	to  io.Writer
}

func (w *writer) Write(p []byte) (int, error) {
	if err := Err(w.ctx); err != nil {
		return 0, err
	}
	return w.to.Write(p)
}
