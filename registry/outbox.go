package registry

import "time"

// Lease assigns to one node a job that only one node may do, for as long as that node keeps
// renewing the lease.
type Lease struct {
	Node string
	// Attempt is the index of the log entry that granted the lease.
	Attempt uint64
	// Until is by the leaders' time.
	Until time.Time
}

// Bars reports whether the lease keeps node from the job, because another node has it at the time
// now. A node may replace its own lease, as it does after a restart.
func (l Lease) Bars(node string, now time.Time) bool { return l.Node != node && now.Before(l.Until) }

// Lease returns the lease without the deposit that it is for.
func (l *EscrowLease) Lease() Lease { return Lease{Node: l.Node, Attempt: l.Attempt, Until: l.Until} }

// Outbox is the state that says whether webhooks and mail may be sent.
type Outbox struct {
	// HeldAt is since when nothing is sent, by the leaders' time; zero while sending goes on.
	HeldAt time.Time
	// HeldBy is the operator who stopped the sending, or "" if a restore or a recovery did.
	HeldBy string
	// ResumedAt is when the last hold ended.
	ResumedAt time.Time
	// RepeatsUntil is set when sending resumes after a restore or a recovery. Notices that were
	// queued before this time may already have been mailed, in the part of the log that was lost.
	RepeatsUntil time.Time
}

// IsHeld reports whether nothing may be sent.
func (o Outbox) IsHeld() bool { return !o.HeldAt.IsZero() }

// IsHeldByRestore reports whether a restore or a recovery has stopped the sending. The registry may
// then be a copy beside the real one, so its escrow deposits wait too.
func (o Outbox) IsHeldByRestore() bool { return o.IsHeld() && o.HeldBy == "" }
