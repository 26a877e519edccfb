package epp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"

	"cadastre/epp/eppxml"
	"cadastre/epp/orders"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// maxTrialFrames bounds the memory of a trial. The console's longest order has 1000 names, and the
// hosts that they need.
const maxTrialFrames = 2000

// Try says what Exchange would answer to each of the frames if the person sent them one after the
// other. Each frame finds what the accepted ones before it have done, and nothing is kept. The error
// says that the trial could not run, which is no verdict on any frame.
//
// A trial takes only commands that change something. It compares no transfer code and tests no name
// servers, and it counts neither against the registrar's rate nor in any report or log.
//
// Commands of the log that build on the frames, each with its actor, may follow in the same trial.
// Their verdicts come last.
func (s *Server) Try(ctx context.Context, from *Person, frames [][]byte, after ...*fsmpb.Command) (verdicts []orders.Verdict, err error) {
	if len(frames)+len(after) > maxTrialFrames {
		return nil, fmt.Errorf("epp: a trial takes at most %d commands", maxTrialFrames)
	}
	person := *from
	person.Request, person.Seen = nil, nil
	err = s.cfg.Reader.View(ctx, func(tx *store.ReadTx) error {
		trial := fsm.NewTrial(tx, s.cfg.Now())
		session := s.over(trial).sessionOf(&person)
		for _, frame := range frames {
			verdict, err := session.try(ctx, frame)
			if err := cmp.Or(ctx.Err(), err); err != nil {
				return err
			}
			verdicts = append(verdicts, verdict)
		}
		for _, command := range after {
			refusal, _ := errors.AsType[*registry.Error](fsm.ResultError(trial.Apply(command)))
			verdicts = append(verdicts, orders.Verdict{Refusal: refusal})
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("try EPP commands: %w", err)
	}
	return verdicts, nil
}

// over returns a server whose registry is the trial. It has no prober, and shares no counter with s.
func (s *Server) over(trial *fsm.Trial) *Server {
	state := trialRegistry{trial, s.cfg.CheckLevel}
	log := slog.New(slog.DiscardHandler)
	return &Server{
		cfg: Config{Proposer: state, Reader: state, Viewer: trial, Logger: log, Now: s.cfg.Now, Limits: s.cfg.Limits},
		log: log, isTrial: true,
	}
}

// trialRegistry stands in for the cluster.
type trialRegistry struct {
	trial      *fsm.Trial
	checkLevel func(*fsmpb.Command) error
}

func (r trialRegistry) Propose(_ context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	if r.checkLevel != nil {
		if err := r.checkLevel(command); err != nil {
			return nil, err
		}
	}
	return r.trial.Apply(command), nil
}

func (r trialRegistry) View(_ context.Context, fn func(*store.ReadTx) error) error {
	return r.trial.View(fn)
}

// try takes a frame through the steps of answer that decide on it.
func (s *session) try(ctx context.Context, frame []byte) (orders.Verdict, error) {
	c := &call{server: s.server, registrar: s.registrar, person: s.person, changes: true}
	request, err := s.decoder.Decode(frame)
	if err != nil {
		a, _ := s.undecodable(c, err)
		return c.verdict(a, nil)
	}
	if request.Hello || rateKindOf(request.Command.Body) != rateTransforms {
		return orders.Verdict{}, errors.New("only a command that changes something can be tried")
	}
	c.clTRID, c.object = request.Command.ClTRID, objectOf(request.Command.Body)
	if denied := s.recheck(c); denied != nil {
		return c.verdict(denied, nil)
	}
	a, failed := s.execute(ctx, c, request.Command)
	if failed != nil {
		a = c.failure(failed)
	}
	return c.verdict(a, failed)
}

// verdict converts the answer to a command. failed is the error from which the answer was made, if
// any.
func (c *call) verdict(a *commandResult, failed error) (orders.Verdict, error) {
	switch {
	case a.code < codeUnknownCommand:
		return orders.Verdict{}, nil
	case a.code == codeInvalidAuthInfo && c.isCodeSkipped:
		return orders.Verdict{NeedsCode: true}, nil
	case a.code == codeCommandFailed || a.code == codeFailedClosing:
		return orders.Verdict{}, cmp.Or(a.cause, failed, errors.New(message(a.code)))
	}
	var told eppxml.ExtValue
	if len(a.extValues) > 0 {
		told = a.extValues[0]
	}
	refused := registry.Error{Code: registry.CodeParameterPolicy, Field: told.Value.Name, Value: told.Value.Text}
	if rule, isRule := errors.AsType[*registry.Error](failed); isRule {
		refused = *rule
		if rule.Value != told.Value.Text {
			refused.Value = "" // a trial tells no more than the answer would
		}
	}
	refused.Reason = cmp.Or(told.Reason, message(a.code))
	return orders.Verdict{Refusal: &refused}, nil
}
