// Package publisher holds the leader's loops: one turns names whose publication is
// outdated into zone publications, the other lets time-driven work happen by ticks. Both
// go on from the replicated state, so a new leader needs nothing from the old one.
//
// Start with publisher.go.
package publisher

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

const (
	// minInterval spaces publications under load; an idle publisher publishes at once.
	minInterval = 50 * time.Millisecond
	// recheckInterval is how often dirty names are looked for without a signal.
	recheckInterval = time.Second
	// proposeTimeout bounds the wait for a publication to be applied.
	proposeTimeout = 10 * time.Second
)

// proposer puts a command into the log and waits for its result. Only the leader's can.
type proposer interface {
	Propose(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error)
}

// viewer opens a consistent view of this node's applied state.
type viewer interface {
	View(fn func(tx *store.ReadTx) error) error
}

// Publisher publishes what is dirty while its node leads.
type Publisher struct {
	proposer proposer
	viewer   viewer
	keys     keyring
	logger   *slog.Logger
	sweeps   *sweeps
	alarms   *Alarms
	panics   *panics.Guard
	// only is the one zone to publish, "" for all.
	only registry.DomainName
}

// New returns a publisher over this node's proposer, state and keys.
func New(p proposer, v viewer, keys keyring, logger *slog.Logger) *Publisher {
	return &Publisher{proposer: p, viewer: v, keys: keys, logger: logger, sweeps: newSweeps(), alarms: &Alarms{}, panics: panics.New(logger)}
}

// ReportTo has the publisher raise its alarms there.
func (p *Publisher) ReportTo(alarms *Alarms) { p.alarms = alarms }

// GuardWith has panics logged and counted there.
func (p *Publisher) GuardWith(guard *panics.Guard) { p.panics = guard }

// Run publishes until ctx is done; dirty signals that names became dirty.
func (p *Publisher) Run(ctx context.Context, dirty <-chan struct{}) error {
	recheck := time.NewTicker(recheckInterval)
	defer recheck.Stop()
	defer p.alarms.reset()
	for {
		started := time.Now()
		published, more, err := p.publishAll(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			p.logger.Warn("publication failed, trying again", "error", err)
		}
		if published || err != nil {
			if pause.For(ctx, minInterval-time.Since(started)) != nil {
				return nil
			}
		}
		if published || more && err == nil {
			continue // more may have become dirty meanwhile, or a sweep goes on
		}
		select {
		case <-ctx.Done():
			return nil
		case <-dirty:
		case <-recheck.C:
		}
	}
}

// Settle publishes until nothing is left to publish. It is for a caller that has the node to itself.
func (p *Publisher) Settle(ctx context.Context) error {
	for {
		published, more, err := p.publishAll(ctx)
		if err != nil || !published && !more {
			return err
		}
	}
}

// SettleZone is Settle for one zone.
func (p *Publisher) SettleZone(ctx context.Context, tld registry.DomainName) error {
	one := *p
	one.only = tld
	return one.Settle(ctx)
}

// publishAll makes one publication for every zone that has something to publish and says whether it did and
// whether more may follow at once.
func (p *Publisher) publishAll(ctx context.Context) (published, more bool, err error) {
	var commands []*fsmpb.ZonePublish
	var holds []*fsmpb.ZoneHold
	var errs []error // of one zone; the others go on
	err = p.viewer.View(func(tx *store.ReadTx) error {
		for _, tld := range tx.TLDs() {
			if p.only != "" && tld.Name != p.only {
				continue
			}
			c, again, err := p.publicationOf(ctx, tx, tld)
			more = more || again
			p.report(tld.Name, err)
			if c != nil { // beside an error, it keeps the last good content signed
				commands = append(commands, c)
			}
			if held, is := errors.AsType[*heldError](err); is {
				if held.hold != nil {
					holds = append(holds, held.hold)
				}
				continue // an operator has the word
			}
			if errors.Is(err, errNoKeyYet) {
				continue // it is on its way
			}
			if err != nil {
				errs = append(errs, fmt.Errorf("compute the publication of %s: %w", tld.Name, err))
			}
		}
		return nil
	})
	if err != nil {
		return false, false, fmt.Errorf("compute publications: %w", err)
	}
	for _, hold := range holds {
		errs = append(errs, p.hold(ctx, hold))
	}
	for _, c := range commands {
		errs = append(errs, p.proposePublication(ctx, c))
	}
	return len(commands) > 0, more, errors.Join(errs...)
}

// publicationOf makes the publication of a zone, nil if there is nothing to publish. Where its new content is held or cannot be
// published, the error says why, and the publication is one that has the present content signed for as long as that lasts.
func (p *Publisher) publicationOf(ctx context.Context, tx *store.ReadTx, tld *registry.TLD) (publication *fsmpb.ZonePublish, more bool, err error) {
	defer p.panics.Catch(&err, "tld", tld.Name)
	held := isHeld(tx, tld)
	keys, err := p.keys.Keys(tx, tld)
	if state := tx.ZoneState(tld.Name); errors.Is(err, errNoKeyYet) && state.Publications > 0 && state.SignedAs == "" {
		err = nil // served unsigned until now, it is so until there are keys
	}
	if err != nil {
		return nil, false, errors.Join(held, err)
	}
	if held == nil {
		before := p.sweeps.of[tld.Name].clone()
		publication, more, err = p.attempt(ctx, tx, tld, keys, false)
		if err == nil || ctx.Err() != nil {
			return publication, more, err
		}
		held = err
		if p.sweeps.of[tld.Name] = before; before == nil {
			delete(p.sweeps.of, tld.Name)
		}
	}
	if tx.ZoneState(tld.Name).Publications == 0 {
		return nil, false, held
	}
	kept, err := dnssec.AsPublished(tx, tld)
	if err == nil {
		publication, more, err = p.attempt(ctx, tx, kept, keys, true)
	}
	return publication, more, errors.Join(held, err)
}

// attempt is compute. A fault of the program that one zone meets keeps that zone from being published, not the others, nor does
// it end one leader after the other.
func (p *Publisher) attempt(ctx context.Context, tx *store.ReadTx, tld *registry.TLD, keys *dnssec.KeySet, keepContent bool) (
	publication *fsmpb.ZonePublish, more bool, err error,
) {
	defer p.panics.Catch(&err, "tld", tld.Name)
	publication, more, err = compute(ctx, tx, tld, keys, p.sweeps, keepContent)
	p.panics.Report(err, "tld", tld.Name)
	if err != nil && keys != nil { // which the lack of a signature may be due to
		err = errors.Join(append([]error{err}, keys.Away...)...)
	}
	return publication, more, err
}

// report raises or lowers the alarm of a zone.
func (p *Publisher) report(tld registry.DomainName, err error) {
	switch {
	case err == nil:
		if p.alarms.clear(tld) {
			p.logger.Info("the zone can be published again", "tld", tld)
		}
	case p.alarms.set(tld, err.Error(), time.Now()) && !errors.Is(err, errNoKeyYet):
		p.logger.Error("the zone is not published; the last publication stays in force", "tld", tld, "reason", err)
	}
}

// hold has the cluster stop publishing a zone.
func (p *Publisher) hold(ctx context.Context, hold *fsmpb.ZoneHold) error {
	result, err := p.send(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZoneHold{ZoneHold: hold}})
	if err == nil {
		err = fsm.ResultError(result)
	}
	if err != nil && !errors.Is(err, registry.CodeConflict) {
		return fmt.Errorf("hold the zone %s: %w", hold.GetTld(), err)
	}
	return nil
}

func (p *Publisher) send(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "publisher"}
	return p.proposer.Propose(ctx, command)
}

func (p *Publisher) proposePublication(ctx context.Context, c *fsmpb.ZonePublish) error {
	result, err := p.send(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZonePublish{ZonePublish: c}})
	if err != nil {
		delete(p.sweeps.of, registry.DomainName(c.GetTld())) // its steps may be lost: begin anew
		return fmt.Errorf("propose serial %d of %s: %w", c.GetSerial(), c.GetTld(), err)
	}
	err = fsm.ResultError(result)
	if err != nil {
		delete(p.sweeps.of, registry.DomainName(c.GetTld()))
	}
	if err != nil && !errors.Is(err, registry.CodeConflict) {
		return fmt.Errorf("publish serial %d of %s: %w", c.GetSerial(), c.GetTld(), err)
	}
	return nil // after a conflict the next round builds on the newer serial
}
