package publisher

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// tickCheckInterval is how often the leader looks whether something is due.
	tickCheckInterval = 200 * time.Millisecond
	// tickInterval is the longest time between ticks, and that between those which carry the
	// state hash.
	tickInterval = 5 * time.Second
)

// Ticker proposes ticks while its node leads.
type Ticker struct {
	proposer proposer
	viewer   viewer
	now      func() time.Time
	logger   *slog.Logger
	confirm  HashConfirmer
	meter    *TickMeter
	// refuses reports whether the leader turns all changes of registrars away.
	refuses func() bool
	// level is the cluster's feature level, and parts over how many entries the next tick is spread
	// if it has to yield.
	level uint32
	parts uint32
	// isAfterSkip is set while each tick is tried first, as a whole.
	isAfterSkip bool
}

// HashConfirmer says whether the other nodes may be held to this node's state hash at the index.
type HashConfirmer func(ctx context.Context, index uint64, hash []byte) bool

// NewTicker returns a ticker; now is the node's clock.
func NewTicker(p proposer, v viewer, now func() time.Time, logger *slog.Logger) *Ticker {
	return &Ticker{proposer: p, viewer: v, now: now, logger: logger, meter: &TickMeter{}, refuses: func() bool { return false }}
}

// ConfirmHashes has every state hash confirmed before a tick carries it; to be called before Run.
func (t *Ticker) ConfirmHashes(confirm HashConfirmer) { t.confirm = confirm }

// YieldWith makes ticks yield to the registrars that the meter sees; to be called before Run.
func (t *Ticker) YieldWith(meter *TickMeter) { t.meter = meter }

// CloseWhile makes it an outage when refuses reports true; to be called before Run.
func (t *Ticker) CloseWhile(refuses func() bool) { t.refuses = refuses }

// Run ticks until ctx is done: at once while work is due, else every tickInterval.
func (t *Ticker) Run(ctx context.Context) error {
	check := time.NewTicker(tickCheckInterval)
	defer check.Stop()
	var compared time.Time
	more := false
	for {
		due, tick, err := t.prepare(more)
		more = false
		compares := t.now().Sub(compared) >= tickInterval
		if err == nil && (due || compares) {
			if compares {
				compared = t.now()
			}
			if !compares || t.confirm != nil && !t.confirm(ctx, tick.GetHashIndex(), tick.GetHash()) {
				tick.HashIndex, tick.Hash = 0, nil
			}
			if due && !t.isAfterSkip && t.meter.hasRegistrars() {
				more, err = t.proposeYielding(ctx, tick)
			} else {
				more, err = t.proposeTick(ctx, tick)
			}
		}
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			t.logger.Warn("tick failed, trying again", "error", err)
		}
		if more {
			continue
		}
		select {
		case <-ctx.Done():
			return nil
		case <-check.C:
		}
	}
}

// prepare says whether anything is due, unless that is known, and makes the tick that would do it.
func (t *Ticker) prepare(isDue bool) (due bool, tick *fsmpb.Tick, err error) {
	err = t.viewer.View(func(tx *store.ReadTx) error {
		index, _ := tx.Applied()
		hold, _ := tx.PeriodHold()
		t.level, t.isAfterSkip = tx.FeatureLevel(), hold.SkippedEntry != 0
		tick = &fsmpb.Tick{HashIndex: index, Hash: tx.StateHash(), IsClosed: t.level >= registry.LevelOutages && t.refuses()}
		if t.isAfterSkip && !tick.GetIsClosed() {
			tick.FailedJob, tick.IsClosed = fsm.Rules().TryTick(tx, t.now())
		}
		if due = tick.GetFailedJob() != ""; !tick.GetIsClosed() {
			due = isDue || fsm.Rules().HasWork(tx) || tx.ClockMode() == registry.ClockSystem && len(tx.DueUntil(t.now(), 1)) > 0
		}
		return nil
	})
	if err != nil {
		return false, nil, fmt.Errorf("look for due work: %w", err)
	}
	return due, tick, nil
}

func (t *Ticker) proposeTick(ctx context.Context, tick *fsmpb.Tick) (more bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	tick.IsRegular = t.level >= registry.LevelOutages
	result, err := t.proposer.Propose(ctx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"},
		Body:  &fsmpb.Command_Tick{Tick: tick},
	})
	if err != nil {
		return false, fmt.Errorf("propose a tick: %w", err)
	}
	if err := fsm.ResultError(result); err != nil {
		return false, errors.Join(errors.New("a tick was refused"), err)
	}
	return result.GetMoreDue(), nil
}
