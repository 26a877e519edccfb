package node

import (
	"context"
	"time"

	"cadastre/internal/pause"
)

// partRetryMin and partRetryMax bound the wait, doubled each time, before a part of the leader's
// work starts over after a fault of the program: what it met there is in the state, and every
// leader would meet it.
const (
	partRetryMin = time.Second
	partRetryMax = time.Minute
)

// keepAt does a part of the leader's work until ctx is done.
func (n *node) keepAt(ctx context.Context, part string, do func(ctx context.Context)) {
	attempt := func() (err error) {
		defer n.panics.Catch(&err, "part", part)
		do(ctx)
		return nil
	}
	for retry := partRetryMin; ; retry = min(2*retry, partRetryMax) {
		start := time.Now()
		if attempt() == nil {
			return
		}
		if time.Since(start) > partRetryMax {
			retry = partRetryMin
		}
		if pause.For(ctx, retry) != nil {
			return
		}
	}
}
