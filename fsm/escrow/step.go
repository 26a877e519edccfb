package escrow

import (
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// maxDepositCounts is above the number of kinds of objects in a deposit.
const maxDepositCounts = 16

func checkEscrowStep(k *core.Checker, c *fsmpb.EscrowStep) {
	k.Name("tld", c.GetTld())
	k.Text("to", c.GetTo())
	k.TimeInRange("date", c.GetDayMs())
	k.Text("node", c.GetNode())
	k.Require(c.GetNode() != "", "node", "", "only a node can report a step of a delivery")
	k.Count("counts", len(c.GetCounts()), maxDepositCounts)
	for _, count := range c.GetCounts() {
		k.Text("counts", count.GetUri())
	}
	k.Require(c.GetKind() != fsmpb.EscrowStep_UPLOADED || (c.GetParts() >= 1 && c.GetParts() <= policy.MaxDepositParts),
		"parts", fmt.Sprint(c.GetParts()), "a deposit has 1 to %d parts", policy.MaxDepositParts)
	k.Require(c.GetKind() != fsmpb.EscrowStep_FAILED ||
		(c.GetProblem() >= 1 && c.GetProblem() < uint32(registry.ProblemNodeLost)) || c.GetProblem() == uint32(registry.ProblemNoNames),
		"problem", fmt.Sprint(c.GetProblem()), "there is no such problem")
}

// escrowStep records a node's progress with a deposit. It accepts steps only from the attempt that
// holds the lease, so that a node which was taken for dead cannot deliver at the same time as its
// successor.
func escrowStep(ctx *core.Context, c *fsmpb.EscrowStep) (*fsmpb.Result, error) {
	d, found := ctx.Tx().Deposit(registry.DepositKey{TLD: registry.DomainName(c.GetTld()), To: c.GetTo(), IsThin: c.GetThin(), Day: time.UnixMilli(c.GetDayMs())})
	if !found || !d.IsOpen() {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "tld", c.GetTld(), "no such deposit is waiting to be sent")
	}
	if c.GetKind() == fsmpb.EscrowStep_CLAIM {
		return claimDeposit(ctx, d, c.GetNode())
	}
	if c.GetKind() == fsmpb.EscrowStep_FAILED && c.GetProblem() == uint32(registry.ProblemNoNames) && !ctx.Has(registry.LevelWholeDeposits) {
		return nil, core.Refuse(registry.CodeParameterSyntax, "problem", fmt.Sprint(c.GetProblem()), "there is no such problem")
	}
	lease, found := ctx.Tx().EscrowLease()
	if !found || !lease.Is(d.DepositKey) || lease.Node != c.GetNode() || lease.Attempt != c.GetAttempt() {
		return nil, core.Refuse(registry.CodeStatusProhibits, "node", c.GetNode(), "another attempt has taken over the deposit")
	}
	lease.Until = ctx.Tx().LeaderNow().Add(policy.EscrowLease)
	ctx.Tx().PutEscrowLease(&lease)
	if err := advanceDeposit(ctx, d, c); err != nil {
		return nil, err
	}
	ctx.Tx().PutDeposit(d)
	return core.OK(), nil
}

func advanceDeposit(ctx *core.Context, d *registry.Deposit, c *fsmpb.EscrowStep) error {
	switch kind := c.GetKind(); {
	case kind == fsmpb.EscrowStep_RENEW:
	case kind == fsmpb.EscrowStep_UPLOADED && d.Stage == registry.DepositWaiting:
		d.Stage = registry.DepositUploaded
		d.Upload = registry.DepositUpload{Attempt: c.GetAttempt(), At: ctx.Now(), Parts: c.GetParts(), Octets: c.GetOctets(), Omitted: c.GetOmitted()}
		for _, count := range c.GetCounts() {
			d.Upload.Counts = append(d.Upload.Counts, registry.DepositCount{URI: count.GetUri(), Objects: count.GetObjects()})
		}
	case kind == fsmpb.EscrowStep_ARRIVED && d.Stage == registry.DepositUploaded:
		d.Stage, d.ArrivedAt, d.Failures, d.Problem = registry.DepositArrived, ctx.Now(), 0, 0
	case kind == fsmpb.EscrowStep_DONE && d.Stage == registry.DepositArrived:
		d.Stage = registry.DepositDone
		d.Failures = 0
		d.Problem = 0
		d.ICANNCode = 0
		if c.GetReported() {
			d.ReportedAt = ctx.Now()
		}
		ctx.Tx().EndEscrowLease()
	case kind == fsmpb.EscrowStep_FAILED:
		failDeposit(ctx, d, registry.DepositProblem(c.GetProblem()), c.GetIcannCode())
		ctx.Tx().EndEscrowLease()
		if c.GetFull() && d.Type == registry.DepositDiff && c.GetAnew() {
			d.Type = registry.DepositFull
		}
		if c.GetAnew() {
			return restartDeposit(ctx, d)
		}
	default:
		return core.Refuse(registry.CodeStatusProhibits, "step", fmt.Sprint(int32(kind)), "this is not the deposit's next step")
	}
	return nil
}

func failDeposit(ctx *core.Context, d *registry.Deposit, problem registry.DepositProblem, icannCode uint32) {
	d.Failures = d.Failures + 1
	d.Problem = problem
	d.ICANNCode = icannCode
	d.RetryAt = ctx.Tx().LeaderNow().Add(policy.EscrowRetry(d.Failures))
}

// claimDeposit gives the lease to a node if the lease is free, or if the same node held it before a
// restart.
func claimDeposit(ctx *core.Context, d *registry.Deposit, node string) (*fsmpb.Result, error) {
	now := ctx.Tx().LeaderNow()
	old, isHeld := ctx.Tx().EscrowLease()
	if old.Lease().Bars(node, now) || now.Before(d.RetryAt) {
		return nil, core.Refuse(registry.CodeStatusProhibits, "node", node, "another node is sending, or it is too early to try again")
	}
	tld, err := ctx.RequireTLD(d.TLD)
	if err != nil {
		return nil, err
	}
	recipient, found := policy.RecipientOf(tld, d.DepositKey)
	if !found {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "to", d.To, "the policy has no such recipient")
	}
	// An abandoned attempt counts as a failure, so that a deposit on which nodes die does not keep
	// the other deposits waiting.
	if isHeld && old.Is(d.DepositKey) {
		failDeposit(ctx, d, registry.ProblemNodeLost, 0)
	} else if left, found := ctx.Tx().Deposit(old.DepositKey); found {
		failDeposit(ctx, left, registry.ProblemNodeLost, 0)
		ctx.Tx().PutDeposit(left)
	}
	if d.Stage == registry.DepositWaiting {
		d.AllRegistrars, d.Resend = recipient.AllRegistrars, max(d.Resend, lowestResend(ctx, d.Day))
		if d.Type == registry.DepositDiff && (recipient.Type != registry.DepositDiff || !hasDepositBefore(ctx, tld, d)) {
			d.Type = registry.DepositFull
		}
	}
	d.Node = node
	ctx.Tx().PutDeposit(d)
	ctx.Tx().PutEscrowLease(&registry.EscrowLease{DepositKey: d.DepositKey, Node: node, Attempt: ctx.Tx().At().Index, Until: now.Add(policy.EscrowLease)})
	return core.OK(), nil
}

// hasDepositBefore reports whether the recipient has what a differential deposit builds on.
func hasDepositBefore(ctx *core.Context, tld *registry.TLD, d *registry.Deposit) bool {
	key := d.DepositKey
	key.Day = key.Day.AddDate(0, 0, -1)
	before, found := ctx.Tx().Deposit(key)
	return found && (before.Stage == registry.DepositArrived || before.Stage == registry.DepositDone) &&
		before.AllRegistrars == d.AllRegistrars && tld.WasLiveBefore(key.Day)
}
