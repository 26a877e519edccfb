package node

import (
	"context"
	"time"
)

// catchUpTimeout is how long services that tell the public of registrations wait for a node to have
// what it had before it was restarted: an election and some seconds of work. Without a leader,
// older answers are better than none after that.
const catchUpTimeout = 10 * time.Second

// afterCatchingUp runs a service once the node has what it had before it was restarted: after a
// crash the state on disk is older than the one that was shown. The port is open already, so that
// clients wait instead of being refused.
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
