// Package courier sends the deposits that the replicated state says are due, from any node that has
// the keys.
//
// A deposit arrives once and whole, at whichever point its node dies. The node takes the cluster's
// lease, writes, checks and packs the deposit, and uploads it under provisional names that carry
// the number of its attempt. Then a log entry declares this upload the valid one, and only after
// that do the files get their final names. If the node dies before that entry, a successor starts
// again. If it dies after the entry, the successor renames the remaining files.
//
// Start with courier.go.
package courier

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/icann"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// pollInterval is how often the state is asked for work. It also keeps reports as far apart as
	// ICANN wants them.
	pollInterval = time.Second
	// othersFirst is how much longer a node waits before it retries its own failed attempt. Other
	// nodes get to try first, since the fault may lie with this node. It is longer than the time
	// between two ticks.
	othersFirst = 6 * time.Second
	// stallTimeout is how long an upload may make no progress.
	stallTimeout = time.Minute
	// turnTime is how long a node keeps starting further deposits within one turn (see
	// Courier.InTurn), so that small deposits share a turn.
	turnTime = time.Minute
)

// Cluster gives access to the replicated log from any node.
type Cluster interface {
	Propose(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error)
	// Linearizable returns when the node's state has all that was committed.
	Linearizable(ctx context.Context) error
}

// Courier sends deposits from one node. It reads the key files anew for each deposit, so that they
// can be replaced while it runs.
type Courier struct {
	Packer
	NodeID  string
	Cluster Cluster
	// SSHKeyFile is "" on a node that serves no recipient over SFTP.
	SSHKeyFile string
	// ICANN is nil on a node that sends no reports to ICANN.
	ICANN *icann.Client
	// Stall is how long an upload may make no progress; 0 means stallTimeout.
	Stall time.Duration
	Log   *slog.Logger
	// InTurn calls fn when the node may do heavy work. Only Run needs it.
	InTurn func(ctx context.Context, what string, fn func(context.Context) error) error

	cache escrow.Cache
}

// Run sends deposits until ctx ends.
func (c *Courier) Run(ctx context.Context) {
	for pause.For(ctx, pollInterval) == nil {
		if c.due() == nil {
			continue
		}
		if err := c.InTurn(ctx, "escrow deposits", c.sendDue); err != nil && ctx.Err() == nil {
			c.Log.Warn("deposits could not get their turn", "error", err)
		}
	}
}

// sendDue makes attempts until none is due, or for turnTime.
func (c *Courier) sendDue(ctx context.Context) (err error) {
	for began := time.Now(); err == nil && time.Since(began) < turnTime && c.due() != nil; err = pause.For(ctx, pollInterval) {
		c.SendNext(ctx)
	}
	return err
}

// due returns the deposit that this node should try now, or nil.
func (c *Courier) due() (next *registry.Deposit) {
	_ = c.Store.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
		next = c.next(tx)
		return nil
	})
	return next
}

// SendNext makes one attempt at the deposit whose turn it is, if there is one.
func (c *Courier) SendNext(ctx context.Context) {
	next := c.due()
	if next == nil {
		return
	}
	a := &attempt{Courier: c, key: next.DepositKey, log: c.Log.With("tld", string(next.TLD), "date", next.Day.Format(time.DateOnly), "to", next.To)}
	if err := a.claim(ctx); err != nil {
		a.log.Debug("deposit left to another node", "error", err)
		return
	}
	a.run(ctx)
}

// next picks the deposit to try next, or nil. It prefers the deposits that have failed least often,
// then the TLD with the fewest names, then the oldest day.
func (c *Courier) next(tx *store.ReadTx) *registry.Deposit {
	if tx.Outbox().IsHeldByRestore() {
		return nil
	}
	if lease, _ := tx.EscrowLease(); lease.Lease().Bars(c.NodeID, tx.LeaderNow()) {
		return nil
	}
	var ready []*registry.Deposit
	names := map[registry.DomainName]uint64{}
	for _, tld := range tx.TLDs() {
		if len(tld.Policy.Escrow) == 0 {
			continue
		}
		open := slices.DeleteFunc(tx.OpenDeposits(tld.Name), func(d *registry.Deposit) bool { return !c.canTake(tx, d) })
		if len(open) > 0 {
			ready = append(ready, open...)
			names[tld.Name] = tx.NamesUnder(tld.Name)
		}
	}
	if len(ready) == 0 {
		return nil
	}
	return slices.MinFunc(ready, func(a, b *registry.Deposit) int {
		return cmp.Or(cmp.Compare(a.Failures, b.Failures), cmp.Compare(names[a.TLD], names[b.TLD]), a.Day.Compare(b.Day))
	})
}

func (c *Courier) canTake(tx *store.ReadTx, d *registry.Deposit) bool {
	from := d.RetryAt
	if d.Node == c.NodeID {
		from = from.Add(othersFirst)
	}
	if tx.LeaderNow().Before(from) {
		return false
	}
	if d.Stage == registry.DepositArrived { // a node that reports nothing must not close what another failed to report
		return c.ICANN != nil || d.Node == c.NodeID || d.Failures == 0 || d.Problem == registry.ProblemNodeLost
	}
	address, _ := policy.ParseEscrowAddress(d.To) // the policy was checked
	isSettled := len(tx.DueUntil(d.Day.Add(-time.Millisecond), 1)) == 0
	return isSettled && (address.HostPort == "" || c.SSHKeyFile != "")
}
