package node

import (
	"context"

	"github.com/coreos/go-systemd/v22/daemon"
)

// StayDownError is a reason why a node must not be restarted before an operator has acted.
type StayDownError struct{ Reason error }

func (e *StayDownError) Error() string { return e.Reason.Error() }

// Unwrap returns the reason.
func (e *StayDownError) Unwrap() error { return e.Reason }

// notifySystemd sends the node's state to the service manager. A failure is only logged.
func (n *node) notifySystemd(state string) {
	if _, err := daemon.SdNotify(false, state); err != nil {
		n.logger.Warn("could not report the node's status to the service manager", "state", state, "error", err)
	}
}

// serveSystemd tells the service manager when the node serves, and reloads the configuration when
// it asks.
func (n *node) serveSystemd(ctx context.Context) error {
	if !n.awaitServing(ctx) {
		return nil
	}
	n.notifySystemd(daemon.SdNotifyReady)
	running := *n.cfg
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-n.hangups:
			n.notifySystemd(daemon.SdNotifyReloading)
			n.reload(&running)
			n.notifySystemd(daemon.SdNotifyReady)
		}
	}
}

// awaitServing returns once the node answers resolvers and has regained the state that it had
// before it was stopped. It does not wait for a leader, because when all nodes of a cluster are
// started, there is none until the others are up. It reports false if ctx has ended.
func (n *node) awaitServing(ctx context.Context) bool {
	if n.dns != nil {
		select {
		case <-ctx.Done():
			return false
		case <-n.dns.Loaded():
		}
	}
	waiting, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	_ = n.raft.CaughtUp(waiting) // the services say so themselves if they begin with older data
	return ctx.Err() == nil
}
