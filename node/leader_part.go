package node

import (
	"context"
	"time"

	"cadastre/internal/pause"
)

// partRetryMin and partRetryMax bound the wait before keepAt restarts work that has panicked. The
// wait doubles each time, because the cause is in the state, and every leader would run into it.
const (
	partRetryMin = time.Second
	partRetryMax = time.Minute
)

// keepAt runs do, a long-running part of the node's work, and restarts it after a panic until ctx
// is done. part names the work in the log.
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
