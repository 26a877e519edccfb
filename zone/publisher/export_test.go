package publisher

import (
	"context"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Compute makes the next publication of a zone without proposing it.
func (p *Publisher) Compute(ctx context.Context, tx *store.ReadTx, tld *registry.TLD) (*fsmpb.ZonePublish, error) {
	publication, _, err := p.publicationOf(ctx, tx, tld)
	return publication, err
}

// BoundSweeps makes the steps of sweeps smaller, so that a small zone takes many.
func (p *Publisher) BoundSweeps(owners, rows, waiting int) {
	p.sweeps.bounds = sweepBounds{owners: owners, rows: rows, links: rows, waiting: waiting, ordered: waiting}
}

// Pace gives Settle a budget, with a clock of the test's.
func (p *Publisher) Pace(bytesPerSecond int64, now func() time.Time) {
	p.sweeps.budget = newBudget(bytesPerSecond, now)
}
