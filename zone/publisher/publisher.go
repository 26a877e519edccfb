// Package publisher holds the leader's loops: one turns names whose publication is outdated into
// zone publications, the other lets time-driven work happen by ticks. Both go on from the
// replicated state, so a new leader needs nothing from the old one.
//
// While registrars send changes, the leader times its ticks, spreads each over as many entries as
// one budget for all jobs requires, and rests between them (tick_budget.go). The entries name their
// part, so Apply reads no clock.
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
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// proposeTimeout bounds the wait for a publication to be applied.
const proposeTimeout = 10 * time.Second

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
	// bytesPerSecond is the budget of each zone; 0: DefaultBudget.
	bytesPerSecond int64
}

// New returns a publisher over this node's proposer, state and keys.
func New(p proposer, v viewer, keys keyring, logger *slog.Logger) *Publisher {
	return &Publisher{proposer: p, viewer: v, keys: keys, logger: logger, sweeps: newSweeps(), alarms: &Alarms{}, panics: panics.New(logger)}
}

// ReportTo has the publisher raise its alarms there.
func (p *Publisher) ReportTo(alarms *Alarms) { p.alarms = alarms }

// GuardWith has panics logged and counted there.
func (p *Publisher) GuardWith(guard *panics.Guard) { p.panics = guard }

// PaceAt gives Run another budget than DefaultBudget. Settle has none.
func (p *Publisher) PaceAt(bytesPerSecond int64) { p.bytesPerSecond = bytesPerSecond }

// SignBy has signatures begin by the machine's clock where registry time is ahead of it.
func (p *Publisher) SignBy(machineClock func() time.Time) { p.sweeps.machineClock = machineClock }

// Settle publishes until nothing is left to publish, one zone after the other. It is for a caller
// that has the node to itself. An error of one zone does not stop the others.
func (p *Publisher) Settle(ctx context.Context) error {
	var names []registry.DomainName
	err := p.viewer.View(func(tx *store.ReadTx) error {
		p.alarms.forgetRemoved(tx)
		for _, tld := range tx.TLDs() {
			names = append(names, tld.Name)
		}
		return nil
	})
	for _, name := range names {
		err = errors.Join(err, p.SettleZone(ctx, name))
	}
	return err
}

// SettleZone is Settle for one zone.
func (p *Publisher) SettleZone(ctx context.Context, tld registry.DomainName) error {
	picks := func(name registry.DomainName) bool { return name == tld }
	for {
		var steps []*step
		err := p.prepare(ctx, picks, func(s *step) { steps = append(steps, s) })
		again := false
		for _, s := range steps {
			p.propose(ctx, s)
			err = errors.Join(err, p.conclude(s))
			again = again || s.more || s.publication != nil
		}
		if err != nil || !again {
			return err
		}
	}
}

// step is what is done for one zone at a time.
type step struct {
	tld         registry.DomainName
	hold        *fsmpb.Command     // begins or ends a pause; nil: none
	publication *fsmpb.ZonePublish // nil: none; beside a hold or an error, it keeps the last good content signed
	more        bool               // another step may be needed at once
	isBehind    bool               // so many names wait that the next step follows without a pause

	// Set by propose.
	isLost bool // the publication is not known to be in force
	err    error
}

// prepare computes a step for each zone that is picked and has something to do. An error of one
// zone does not stop the others.
func (p *Publisher) prepare(ctx context.Context, picks func(registry.DomainName) bool, each func(*step)) error {
	var errs []error
	err := p.viewer.View(func(tx *store.ReadTx) error {
		p.alarms.forgetRemoved(tx)
		for _, tld := range tx.TLDs() {
			if !picks(tld.Name) {
				continue
			}
			publication, more, err := p.publicationOf(ctx, tx, tld)
			if ctx.Err() == nil && !tx.IsBeingRemoved(tld.Name) { // or else the node stops or leads no more, or the TLD goes: nothing is wrong with the zone
				p.report(tld.Name, err)
			}
			s := &step{tld: tld.Name, hold: pauseCommand(tx, tld), publication: publication, more: more}
			s.isBehind = len(publication.GetCleaned()) > 0 && (tx.HasBacklog(tld.Name) || len(tx.Dirty(tld.Name, 2*maxOwners)) == 2*maxOwners)
			if held, is := errors.AsType[*heldError](err); is {
				s.hold = held.hold // an operator decides
			} else if err != nil && !errors.Is(err, errNoKeyYet) { // a key is on its way
				errs = append(errs, fmt.Errorf("compute the publication of %s: %w", tld.Name, err))
				s.more = false
			}
			if s.hold != nil || s.publication != nil || s.more {
				each(s)
			}
		}
		return nil
	})
	if err != nil {
		errs = append(errs, fmt.Errorf("compute publications: %w", err))
	}
	return errors.Join(errs...)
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

// hold has the cluster begin or end the pause of a zone.
func (p *Publisher) hold(ctx context.Context, s *step) error {
	result, err := p.send(ctx, s.hold)
	if err == nil {
		err = fsm.ResultError(result)
	}
	if err != nil && !errors.Is(err, registry.CodeConflict) {
		return fmt.Errorf("begin or end the pause of %s: %w", s.tld, err)
	}
	return nil
}

func (p *Publisher) send(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, proposeTimeout)
	defer cancel()
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "publisher"}
	return p.proposer.Propose(ctx, command)
}

// propose has the commands of a step applied and records the outcome in it. Steps of different
// zones may be proposed at the same time.
func (p *Publisher) propose(ctx context.Context, s *step) {
	defer p.panics.Catch(&s.err, "tld", s.tld)
	s.isLost = s.publication != nil
	if s.hold != nil {
		s.err = p.hold(ctx, s)
	}
	if s.publication == nil {
		return
	}
	result, err := p.send(ctx, &fsmpb.Command{Body: &fsmpb.Command_ZonePublish{ZonePublish: s.publication}})
	if err == nil {
		err = fsm.ResultError(result)
	}
	s.isLost = err != nil
	if err != nil && !errors.Is(err, registry.CodeConflict) { // after a conflict the next step builds on the newer serial
		s.err = errors.Join(s.err, fmt.Errorf("publish serial %d of %s: %w", s.publication.GetSerial(), s.tld, err))
	}
}

// conclude takes in the outcome of a step that was proposed.
func (p *Publisher) conclude(s *step) error {
	if s.isLost {
		delete(p.sweeps.of, s.tld) // the sweep has passed names that may not be signed: begin anew
		delete(p.sweeps.future, s.tld)
	}
	return s.err
}
