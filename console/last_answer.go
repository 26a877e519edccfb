package console

import (
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"
)

const (
	// slowNodeTimeout is how long a page waits for distant or dead nodes, if it has an earlier answer.
	slowNodeTimeout = 25 * time.Millisecond
	// askingTimeout limits how long the other nodes are asked. The asking continues after the page
	// is sent.
	askingTimeout = time.Minute
)

// lastAnswer caches what the other nodes last answered to one question, so that a page need not
// wait for them. The zero value has no answer.
type lastAnswer[T any] struct {
	asking singleflight.Group
	last   atomic.Pointer[datedAnswer[T]]
}

type datedAnswer[T any] struct {
	at    time.Time
	value T
}

// get returns the cached answer if it is younger than freshFor, and otherwise what await does for a
// page that somebody waits for.
func (l *lastAnswer[T]) get(ctx context.Context, freshFor, usableFor time.Duration, ask func() (T, error)) (T, error) {
	if last := l.last.Load(); last != nil && time.Since(last.at) < freshFor {
		return last.value, nil
	}
	value, _, err := l.await(ctx, slowNodeTimeout, usableFor, ask)
	return value, err
}

// await calls ask. If that takes longer than patience, await returns a cached answer that is younger
// than usableFor, if there is one, with its age. The call of ask continues even when ctx ends.
func (l *lastAnswer[T]) await(ctx context.Context, patience, usableFor time.Duration, ask func() (T, error)) (none T, age time.Duration, _ error) {
	last := l.last.Load()
	fresh := l.asking.DoChan("", func() (any, error) {
		value, err := ask()
		if err == nil {
			l.last.Store(&datedAnswer[T]{time.Now(), value})
		}
		return value, err
	})
	var isSlow <-chan time.Time
	if last != nil && time.Since(last.at) < usableFor {
		isSlow = time.After(patience)
	}
	select {
	case <-isSlow:
		return last.value, time.Since(last.at), nil
	case <-ctx.Done():
		return none, 0, ctx.Err()
	case result := <-fresh:
		return result.Val.(T), 0, result.Err
	}
}

// detached returns a function that calls ask with a copy of the request. The call may outlive the
// request.
func detached[T any](req *request, ask func(*request) (T, error)) func() (T, error) {
	copied := *req
	pattern := req.r.Pattern
	return func() (_ T, err error) {
		defer copied.server.cfg.Panics.Catch(&err, "route", pattern)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(copied.ctx), askingTimeout)
		defer cancel()
		copied.ctx = ctx
		return ask(&copied)
	}
}
