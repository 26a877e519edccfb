package node

import (
	"context"
	"time"
)

// catchUpTimeout is how long the public lookup services wait for a restarted node to regain the
// state that it had before. It covers an election and some seconds of work. After that time without
// a leader, old answers are better than none.
const catchUpTimeout = 10 * time.Second

// afterCatchingUp wraps a service so that it starts only when the node has regained the state that
// it had before its restart. After a crash, the state on disk is older than the state that clients
// have seen. The port is already open, so clients wait instead of being refused.
func (n *node) afterCatchingUp(service string, run func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		waiting, cancel := context.WithTimeout(ctx, catchUpTimeout)
		defer cancel()
		if err := n.raft.CaughtUp(waiting); err != nil && ctx.Err() == nil {
			n.logger.Warn("the service starts before the node has caught up, and may serve stale data", "service", service, "waited", catchUpTimeout, "error", err)
		}
		return run(ctx)
	}
}
