package registry

import "time"

// Lease gives work that only one node may do to that node, for as long as it keeps renewing it.
type Lease struct {
	Node string
	// Attempt is the index of the entry that gave the lease.
	Attempt uint64
	// Until is by the leaders' time.
	Until time.Time
}

// Bars reports whether another node has the lease at that time. A node may replace its own, as it
// does after a restart.
func (l Lease) Bars(node string, now time.Time) bool { return l.Node != node && now.Before(l.Until) }

// Lease returns the lease without the deposit that it is for.
func (l *EscrowLease) Lease() Lease { return Lease{Node: l.Node, Attempt: l.Attempt, Until: l.Until} }

// Outbox reports whether webhooks and mail may be sent.
type Outbox struct {
	// HeldAt is since when nothing is sent, by the leaders' time; zero while sending goes on.
	HeldAt time.Time
	// HeldBy is the operator who stopped it, or "" if a restore or a recovery did.
	HeldBy string
	// ResumedAt is when the last hold ended.
	ResumedAt time.Time
	// RepeatsUntil is set when sending goes on after a restore or a recovery. The lost part of the log
	// may have mailed the notices that are queued before it.
	RepeatsUntil time.Time
}

// IsHeld reports whether nothing may be sent.
func (o Outbox) IsHeld() bool { return !o.HeldAt.IsZero() }

// IsHeldByRestore reports whether a restore or a recovery has stopped the sending. The registry may
// then be a copy beside the real one, so its escrow deposits wait too.
func (o Outbox) IsHeldByRestore() bool { return o.IsHeld() && o.HeldBy == "" }
