package courier

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/icann"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// renewInterval is how often the lease is renewed. It is short enough that some renewals may be
	// lost.
	renewInterval = policy.EscrowLease / 4
	// maxAttemptTime ends an attempt whose recipient accepts data very slowly, early enough that
	// the other recipients can still be served that day. Ten million names need about an hour.
	maxAttemptTime = 4 * time.Hour
)

var errTakenAway = errors.New("the deposit went to another node, or an operator changed it")

// failure is an error together with the problem code that the replicated state records for it.
type failure struct {
	problem registry.DepositProblem
	error
}

func (f *failure) Unwrap() error { return f.error }

// failed wraps err in a failure with the problem, unless err is nil or already has one.
func failed(problem registry.DepositProblem, err error) error {
	if _, has := errors.AsType[*failure](err); has || err == nil {
		return err
	}
	return &failure{problem, err}
}

// attempt is the work on a deposit under one lease.
type attempt struct {
	*Courier
	log    *slog.Logger
	key    registry.DepositKey
	number uint64
	// abort ends the attempt and the renewals of its lease.
	abort context.CancelCauseFunc

	// These hold what the state had after the last step.
	deposit   *registry.Deposit
	tld       *registry.TLD
	recipient *registry.EscrowRecipient
}

func (a *attempt) claim(ctx context.Context) (err error) {
	if a.number, err = a.commitStep(ctx, &fsmpb.EscrowStep{Kind: fsmpb.EscrowStep_CLAIM}); err != nil {
		return err
	}
	return a.load(ctx)
}

// commitStep commits a step and returns its index.
func (a *attempt) commitStep(ctx context.Context, step *fsmpb.EscrowStep) (uint64, error) {
	step.Tld, step.To, step.Thin, step.DayMs = string(a.key.TLD), a.key.To, a.key.IsThin, a.key.Day.UnixMilli()
	step.Node = a.NodeID
	step.Attempt = a.number
	result, err := a.Cluster.Propose(ctx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "escrow"}, Body: &fsmpb.Command_EscrowStep{EscrowStep: step},
	})
	if err != nil {
		return 0, fmt.Errorf("note the deposit's progress: %w", err)
	}
	if err := fsm.ResultError(result); err != nil {
		return 0, fmt.Errorf("%w: %w", errTakenAway, err)
	}
	return result.GetIndex(), nil
}

func (a *attempt) load(ctx context.Context) error {
	if err := a.Cluster.Linearizable(ctx); err != nil {
		return fmt.Errorf("read the deposit's progress: %w", err)
	}
	return a.Store.View(func(tx *store.ReadTx) error {
		if lease, isHeld := tx.EscrowLease(); !isHeld || lease.Attempt != a.number {
			return errTakenAway
		}
		// All three exist, since the lease ends when any of them is removed.
		a.deposit, _ = tx.Deposit(a.key)
		a.tld, _ = tx.TLD(a.key.TLD)
		a.recipient, _ = policy.RecipientOf(a.tld, a.key)
		return nil
	})
}

// run does the remaining work on the deposit, and records the outcome in the log.
func (a *attempt) run(ctx context.Context) {
	isReported, err := a.work(ctx)
	step := &fsmpb.EscrowStep{Kind: fsmpb.EscrowStep_DONE, Reported: isReported}
	if err != nil {
		fault, isFault := errors.AsType[*failure](err)
		if !isFault || ctx.Err() != nil {
			a.log.Warn("deposit interrupted, a node will carry on", "error", err)
			return
		}
		a.log.Error("deposit failed", "error", err, "again_after", policy.EscrowRetry(a.deposit.Failures+1))
		step = &fsmpb.EscrowStep{Kind: fsmpb.EscrowStep_FAILED, Problem: uint32(fault.problem), Anew: fault.problem == registry.ProblemName}
		if refusal, isRefused := errors.AsType[*icann.Refusal](err); isRefused {
			step.IcannCode = refusal.Code
			step.Full = refusal.Code == icann.CodeFullDue && a.deposit.Type == escrow.Diff
			step.Anew = step.GetFull()
		}
	}
	if _, err := a.commitStep(ctx, step); err != nil {
		a.log.Warn("deposit interrupted, a node will carry on", "error", err)
	}
}

// work delivers the deposit and reports it to ICANN, and renews the lease while it does so.
func (a *attempt) work(ctx context.Context) (isReported bool, err error) {
	var renewing sync.WaitGroup
	defer renewing.Wait()
	ctx, cancel := context.WithTimeoutCause(ctx, maxAttemptTime, failed(registry.ProblemStall, fmt.Errorf("the attempt took more than %s", maxAttemptTime)))
	defer cancel()
	ctx, a.abort = context.WithCancelCause(ctx)
	renewing.Go(func() {
		for pause.For(ctx, renewInterval) == nil {
			if _, err := a.commitStep(ctx, &fsmpb.EscrowStep{Kind: fsmpb.EscrowStep_RENEW}); errors.Is(err, errTakenAway) {
				a.abort(err)
			}
		}
	})
	if a.deposit.Stage != registry.DepositArrived {
		err = a.deliver(ctx)
	}
	if err == nil {
		isReported, err = a.report(ctx)
	}
	if err != nil && ctx.Err() != nil {
		return false, context.Cause(ctx)
	}
	return isReported, err
}

// report reports the deposit to ICANN, if the TLD is set up for that.
func (a *attempt) report(ctx context.Context) (isReported bool, _ error) {
	if a.ICANN == nil || !policy.IsReported(a.tld, a.key) {
		return false, nil
	}
	id, report := escrow.ICANNReport(a.deposit)
	watch := a.watch(registry.ProblemICANN)
	defer watch.Stop()
	err := a.ICANN.Put(ctx, icann.Escrow, a.key.TLD, id, report)
	_, isRefused := errors.AsType[*icann.Refusal](err)
	switch {
	case errors.Is(err, icann.ErrNoPassword) && a.deposit.AllRegistrars:
		// a ccTLD in a registry that also has gTLDs needs no report
		return false, nil
	case errors.Is(err, icann.ErrNoPassword), errors.Is(err, icann.ErrLogin):
		return false, failed(registry.ProblemICANNLogin, err)
	case isRefused:
		return false, failed(registry.ProblemICANNRefusal, err)
	default:
		return err == nil, failed(registry.ProblemICANN, err)
	}
}
