package escrow

import (
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// tickEscrowLimit bounds the TLDs whose deposits one tick orders.
	tickEscrowLimit = 4
	// escrowCatchUpDays is the number of days for which deposits are ordered after the whole
	// cluster was down. Seven days always reach back to a Sunday.
	escrowCatchUpDays = 7
	// escrowGiveUpDays is how long after its deadline a deposit is still tried.
	escrowGiveUpDays = 14
)

// orderDeposits is the job that orders each day's deposits in the first ticks after midnight. It
// reports whether TLDs remain for the next tick.
func orderDeposits(ctx *core.Context) (more bool) {
	today := policy.Midnight(ctx.Now())
	left := tickEscrowLimit
	// The clock was set forward and is only passing through this day.
	if policy.Midnight(ctx.Tx().ClockGoal()).After(today) {
		return false
	}
	for _, tld := range ctx.Tx().TLDs() {
		if len(tld.Policy.Escrow) == 0 || ctx.Tx().IsBeingRemoved(tld.Name) {
			continue
		}
		if last, _ := ctx.Tx().Task(store.TaskEscrowDay, string(tld.Name)); last >= today.Format(time.DateOnly) {
			continue
		}
		if left--; left < 0 {
			return true
		}
		orderDepositsOf(ctx, tld)
	}
	return false
}

// orderDepositsOf orders the missing deposits of a TLD for today and for the days since it last
// ran. It gives up the open deposits that are too old.
func orderDepositsOf(ctx *core.Context, tld *registry.TLD) {
	today := policy.Midnight(ctx.Now())
	for _, d := range ctx.Tx().OpenDeposits(tld.Name) {
		if policy.AddDays(d.DueAt, escrowGiveUpDays).Before(ctx.Now()) {
			giveUpDeposit(ctx, d)
		}
	}
	last, hasStarted := ctx.Tx().Task(store.TaskEscrowDay, string(tld.Name))
	for back := range escrowCatchUpDays {
		day := today.AddDate(0, 0, -back)
		if !tld.WasLiveBefore(day) || (back > 0 && (!hasStarted || day.Format(time.DateOnly) <= last)) {
			break
		}
		for i := range tld.Policy.Escrow {
			recipient := &tld.Policy.Escrow[i]
			d := depositFor(ctx, tld, recipient, day)
			if _, isDue := policy.DepositOn(recipient, day); isDue && (d.Stage == 0 || (d.Stage == registry.DepositGivenUp && d.ArrivedAt.IsZero())) {
				d.Stage, d.DueAt = registry.DepositWaiting, policy.AddDays(day, 1)
				ctx.Tx().PutDeposit(d)
			}
		}
	}
	ctx.Tx().PutTask(store.TaskEscrowDay, string(tld.Name), today.Format(time.DateOnly))
}

// depositFor returns the recipient's deposit of a day. If none is stored, it returns a new one
// whose Stage is 0.
func depositFor(ctx *core.Context, tld *registry.TLD, recipient *registry.EscrowRecipient, day time.Time) *registry.Deposit {
	d, found := ctx.Tx().Deposit(recipient.Key(tld.Name, day))
	if !found {
		d = &registry.Deposit{DepositKey: recipient.Key(tld.Name, day)}
		d.Type, _ = policy.DepositOn(recipient, day)
	}
	return d
}

// changeRecipients adjusts the open deposits when a TLD's policy changes the escrow recipients. old
// is nil for a new TLD.
func changeRecipients(ctx *core.Context, old, next *registry.TLD) error {
	if old == nil {
		old = &registry.TLD{}
	}
	if next == nil || slices.Equal(old.Policy.Escrow, next.Policy.Escrow) {
		return nil
	}
	// A recipient gets the same data that "escrow write" produces, so the change needs the same
	// role as that command.
	person, found := ctx.Tx().StaffPerson(ctx.Actor().GetId())
	if found && (!person.Has(registry.KeeperRole) || len(person.TLDs) > 0) && !takesParentsRecipients(ctx, old, next) {
		return core.Refuse(registry.CodeAuthorization, "escrow", string(next.Name),
			"changing who gets deposits also needs the role %s for all TLDs, which %s does not have; see: cadastre person list",
			registry.KeeperRole, ctx.Actor().GetId())
	}
	redirectDeposits(ctx, next)
	return nil
}

// takesParentsRecipients reports whether a second level begins to send deposits to those whom an
// administrator has chosen for its parent.
func takesParentsRecipients(ctx *core.Context, old, next *registry.TLD) bool {
	parent, found := ctx.Tx().TLD(next.Name.Parent())
	return ctx.Has(registry.LevelParentsRecipients) && found && len(old.Policy.Escrow) == 0 && slices.Equal(parent.Policy.Escrow, next.Policy.Escrow)
}

// redirectDeposits gives up the open deposits for recipients that the TLD no longer has, and makes
// the deposits for its present recipients ready to be sent at once.
func redirectDeposits(ctx *core.Context, tld *registry.TLD) {
	for _, d := range ctx.Tx().OpenDeposits(tld.Name) {
		if _, stays := policy.RecipientOf(tld, d.DepositKey); !stays {
			giveUpDeposit(ctx, d)
			continue
		}
		endLeaseOf(ctx, d) // The sending node may be using a key that is no longer valid.
		d.RetryAt = time.Time{}
		ctx.Tx().PutDeposit(d)
	}
	if len(tld.Policy.Escrow) == 0 {
		ctx.Tx().EndTask(store.TaskEscrowDay, string(tld.Name))
		return
	}
	orderDepositsOf(ctx, tld)
}

// giveUpDeposit closes an open deposit. If the deposit has already arrived, only its report is
// given up.
func giveUpDeposit(ctx *core.Context, d *registry.Deposit) {
	endLeaseOf(ctx, d)
	switch d.Stage {
	case registry.DepositArrived:
		d.Stage = registry.DepositDone
	case registry.DepositUploaded: // Some files may already have their final names at the recipient.
		d.Stage = registry.DepositGivenUp
		d.Resend = min(d.Resend+1, policy.MaxResend)
	default:
		d.Stage = registry.DepositGivenUp
	}
	d.RetryAt = time.Time{}
	ctx.Tx().PutDeposit(d)
}

func endLeaseOf(ctx *core.Context, d *registry.Deposit) {
	if lease, found := ctx.Tx().EscrowLease(); found && lease.Is(d.DepositKey) {
		ctx.Tx().EndEscrowLease()
	}
}

// lowestResend returns the lowest resend number that a deposit of the day may have. The id of a
// deposit is its date, and in a part of the log that a restore has lost, any day up to that restore
// may have been sent. The number of hours from the start of the day to the last restore is higher
// than the resend numbers that were used, even after several restores of one backup.
func lowestResend(ctx *core.Context, day time.Time) uint32 {
	restored := ctx.Tx().NumberFloor().At
	if restored.Before(day) {
		return 0
	}
	return uint32(min(restored.Sub(day)/time.Hour+1, policy.MaxResend/2))
}

// stopDeposits ends the deposits of a TLD that the registry no longer runs.
func stopDeposits(ctx *core.Context, old, next *registry.TLD) {
	if next == nil {
		redirectDeposits(ctx, &registry.TLD{Name: old.Name})
	}
}
