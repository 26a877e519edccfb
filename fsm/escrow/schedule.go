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
	// escrowCatchUpDays are the days whose deposits follow when the whole cluster was down: they
	// reach back to a Sunday.
	escrowCatchUpDays = 7
	// escrowGiveUpDays is how long after its deadline a deposit is still tried.
	escrowGiveUpDays = 14
)

// orderDeposits marks midnight: the first ticks of a day order its deposits.
func orderDeposits(ctx *core.Context) (more bool) {
	today := policy.Midnight(ctx.Now())
	left := tickEscrowLimit
	if policy.Midnight(ctx.Tx().ClockGoal()).After(today) { // a clock that was set passes through this day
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

// orderDepositsOf orders what is missing of today and of the days since the last time, and gives up
// what is too old.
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
		if !tld.WasLiveBefore(day) || back > 0 && (!hasStarted || day.Format(time.DateOnly) <= last) {
			break
		}
		for i := range tld.Policy.Escrow {
			recipient := &tld.Policy.Escrow[i]
			d := depositFor(ctx, tld, recipient, day)
			if _, isDue := policy.DepositOn(recipient, day); isDue && (d.Stage == 0 || d.Stage == registry.DepositGivenUp && d.ArrivedAt.IsZero()) {
				d.Stage, d.DueAt = registry.DepositWaiting, policy.AddDays(day, 1)
				ctx.Tx().PutDeposit(d)
			}
		}
	}
	ctx.Tx().PutTask(store.TaskEscrowDay, string(tld.Name), today.Format(time.DateOnly))
}

// depositFor returns the recipient's deposit of a day, which has no stage if it is new.
func depositFor(ctx *core.Context, tld *registry.TLD, recipient *registry.EscrowRecipient, day time.Time) *registry.Deposit {
	d, found := ctx.Tx().Deposit(recipient.Key(tld.Name, day))
	if !found {
		d = &registry.Deposit{DepositKey: recipient.Key(tld.Name, day)}
		d.Type, _ = policy.DepositOn(recipient, day)
	}
	return d
}

// changeRecipients has the deposits follow a policy. old is nil for a new TLD.
func changeRecipients(ctx *core.Context, old, next *registry.TLD) error {
	if old == nil {
		old = &registry.TLD{}
	}
	if next == nil || slices.Equal(old.Policy.Escrow, next.Policy.Escrow) {
		return nil
	}
	// A recipient gets what "escrow write" gives, which takes this role.
	if person, found := ctx.Tx().StaffPerson(ctx.Actor().GetId()); found && (!person.Has(registry.KeeperRole) || len(person.TLDs) > 0) {
		return core.Refuse(registry.CodeAuthorization, "escrow", string(next.Name),
			"changing who gets deposits also needs the role %s for all TLDs, which %s does not have; see: cadastre person list",
			registry.KeeperRole, ctx.Actor().GetId())
	}
	redirectDeposits(ctx, next)
	return nil
}

// redirectDeposits stops what is on its way to the former recipients of a TLD, and has those that
// it has now served at once.
func redirectDeposits(ctx *core.Context, tld *registry.TLD) {
	for _, d := range ctx.Tx().OpenDeposits(tld.Name) {
		if _, stays := policy.RecipientOf(tld, d.DepositKey); !stays {
			giveUpDeposit(ctx, d)
			continue
		}
		endLeaseOf(ctx, d) // the node may be using a key that holds no more
		d.RetryAt = time.Time{}
		ctx.Tx().PutDeposit(d)
	}
	if len(tld.Policy.Escrow) == 0 {
		ctx.Tx().EndTask(store.TaskEscrowDay, string(tld.Name))
		return
	}
	orderDepositsOf(ctx, tld)
}

// giveUpDeposit closes an open deposit. Of one that has arrived only the report is given up.
func giveUpDeposit(ctx *core.Context, d *registry.Deposit) {
	endLeaseOf(ctx, d)
	switch d.Stage {
	case registry.DepositArrived:
		d.Stage = registry.DepositDone
	case registry.DepositUploaded: // some files may have their names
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
// deposit is its date, and a lost part of the log may have sent any day up to the last restore. The
// hours since that day began lie above what was sent, also after several restores of one backup.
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
