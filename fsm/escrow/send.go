package escrow

import (
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// maxOpenDeposits bounds the open deposits of a TLD that operators can pile up. The daily schedule
// alone never leaves that many open.
const maxOpenDeposits = 200

func checkEscrowSend(k *core.Checker, c *fsmpb.EscrowSend) {
	k.Name("tld", c.GetTld())
	k.TimeInRange("date", c.GetDayMs())
	k.Require(c.GetDayMs()%(24*time.Hour).Milliseconds() == 0, "date", "", "the time of a deposit must be midnight (UTC)")
	k.Text("to", c.GetTo())
	k.Require(!c.GetFull() || !c.GetGiveUp(), "full", "", "a deposit is either sent or given up")
}

// escrowSend orders the deposits of a day to be sent now, even if they have already arrived once.
// With GiveUp, it gives them up instead.
func escrowSend(ctx *core.Context, c *fsmpb.EscrowSend) (*fsmpb.Result, error) {
	tld, err := ctx.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	day := time.UnixMilli(c.GetDayMs()).UTC()
	date := day.Format(time.DateOnly)
	switch {
	case len(tld.Policy.Escrow) == 0:
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "tld", c.GetTld(), `its policy has no [[escrow]]; see docs/operators/icann.md`)
	case tld.IsFollowing():
		return nil, core.ErrMirror(tld.Name)
	case day.After(ctx.Now()):
		return nil, core.Refuse(registry.CodeParameterRange, "date", date, "that day has not begun")
	case !tld.CreatedAt.Before(day):
		return nil, core.Refuse(registry.CodeParameterRange, "date", date, "the TLD did not exist in this registry when that day began")
	}
	isAny := false
	for i := range tld.Policy.Escrow {
		recipient := &tld.Policy.Escrow[i]
		d := depositFor(ctx, tld, recipient, day)
		_, isDue := policy.DepositOn(recipient, day)
		matches := c.GetTo() == recipient.To || (c.GetTo() == "" && (isDue || d.Stage != 0))
		if !matches || (c.GetGiveUp() && (d.Stage == 0 || !d.IsOpen())) {
			continue
		}
		isAny = true
		if c.GetGiveUp() {
			giveUpDeposit(ctx, d)
		} else if err := sendDeposit(ctx, d, c.GetFull()); err != nil {
			return nil, err
		}
	}
	if !isAny {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "date", date,
			"no such recipient waits for a deposit of that day; see: cadastre escrow status %s", tld.Name)
	}
	return core.OK(), nil
}

func sendDeposit(ctx *core.Context, d *registry.Deposit, asFull bool) error {
	if d.Stage == 0 || !d.IsOpen() {
		if len(ctx.Tx().OpenDeposits(d.TLD)) >= maxOpenDeposits {
			return core.Refuse(registry.CodeStatusProhibits, "tld", string(d.TLD),
				"%d deposits are already waiting; see: cadastre escrow status %s", maxOpenDeposits, d.TLD)
		}
		d.DueAt = policy.AddDays(ctx.Now(), 1)
	}
	becomesFull := asFull && d.Type == registry.DepositDiff
	if becomesFull {
		d.Type = registry.DepositFull
		endLeaseOf(ctx, d)
	}
	switch {
	case d.Stage == registry.DepositArrived, d.Stage == registry.DepositDone, d.Stage == registry.DepositUploaded && becomesFull:
		if err := restartDeposit(ctx, d); err != nil {
			return err
		}
	case d.Stage != registry.DepositUploaded:
		d.Stage = registry.DepositWaiting
	}
	d.Failures = 0
	d.Problem = 0
	d.ICANNCode = 0
	d.RetryAt = time.Time{}
	ctx.Tx().PutDeposit(d)
	return nil
}

// restartDeposit starts a deposit again with the next resend number, and so with new file names.
// The recipient has, or may have, files with the present names.
func restartDeposit(ctx *core.Context, d *registry.Deposit) error {
	if d.Resend >= policy.MaxResend {
		return core.Refuse(registry.CodeStatusProhibits, "date", d.Day.Format(time.DateOnly), "a deposit can be resent at most %d times (RFC 8909)", policy.MaxResend)
	}
	endLeaseOf(ctx, d)
	d.Stage = registry.DepositWaiting
	d.Resend = d.Resend + 1
	d.Upload = registry.DepositUpload{}
	d.ReportedAt = time.Time{}
	return nil
}
