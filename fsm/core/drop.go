package core

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
	"cadastre/store"
)

// This file handles the drop of a name at the end of its deletion, from registry.LevelDrops on. The
// name becomes free at its announced time, unless it is held for an auction. After that it has a
// drop fee, which falls over time.

// purgeStepsOfCreate limits the purge steps that a create performs itself, and so the delegations
// that it changes. Ticks finish a larger purge within a second.
const purgeStepsOfCreate = 10

// announcedPurgeWork is the extra work that a purge counts against a tick's budget in a TLD with a
// drop list. Such purges all fall due at once and at the busiest moment, and creates do not wait
// for them, so many short ticks are better than a few long ones.
const announcedPurgeWork = 19

// waitingVariants limits how many registered variants of a released name are examined. If the limit
// is reached, the record of the release is kept as if one of the variants waited for review.
const waitingVariants = 100

// checkName is policy.CheckName for a command that takes the name. If the name is due to be purged
// and no tick has purged it yet, checkName purges it first.
func (r *Context) checkName(request *policy.NameRequest) (registry.IDN, error) {
	named, err := r.checkFreeName(request)
	if policy.ReasonOf(err) != policy.UnavailableRegistered || !r.Has(registry.LevelDrops) {
		return named, err
	}
	d, _ := r.tx.Domain(request.Name)
	at := policy.ScheduledPurge(r.tx, request.TLD, d)
	if at.IsZero() || at.After(r.now) {
		return named, err
	}
	if !r.purgeAsTick(request.TLD, d, at) {
		return named, Refuse(registry.CodeObjectExists, "name", string(d.Name),
			"many delegations use hosts below the name, and its purge has not finished: try again in a second")
	}
	return r.checkFreeName(request)
}

// purgeAsTick purges the domain on the registry's own authority, as a tick would. That way the
// rules for registrars do not apply, and the former holder's history does not name the next holder.
// It reports whether the domain is gone.
func (r *Context) purgeAsTick(tld *registry.TLD, d *registry.Domain, at time.Time) bool {
	const mostUsers = purgeStepsOfCreate * releaseStep
	if len(r.usersBelow(d, mostUsers+1)) > mostUsers {
		return false
	}
	actor := &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}
	cause := store.Cause{ActorKind: uint32(actor.GetKind()), Actor: actor.GetId()}
	causeVerb(&cause, r.rules.Lookup(&fsmpb.Command{Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}}), r.level)
	defer r.actAs(&cause)()
	tick := &Context{rules: r.rules, tx: r.tx, now: r.now, level: r.level, effects: r.effects, actor: actor, party: ByRegistry}
	for range purgeStepsOfCreate {
		tick.endPendingDelete(tld, d, at)
		if !r.tx.HasDomain(d.Name) {
			return true
		}
	}
	return false
}

// releaseName purges a domain whose deletion period ended at the time at, and starts the auction or
// the drop fees that its TLD has for released names. A name that was purged early, or that nobody
// could register, has no auction.
func (r *Context) releaseName(tld *registry.TLD, d *registry.Domain, at time.Time) {
	p := &tld.Policy
	if p.DropList {
		r.extraWork += announcedPurgeWork
	}
	if r.tx.IsPurgeOrdered(d) {
		r.tx.ForgetPurgeOrder(d)
	} else if p.AuctionDays > 0 || len(p.DropFees) > 0 {
		released := &registry.ReleasedName{Name: d.Name, VariantKey: r.currentVariantKey(d), PurgedAt: at, FreeAt: at, AsOf: at}
		if until := policy.AddDays(at, p.AuctionDays); p.AuctionDays > 0 && policy.IsOpenAfterDrop(r.tx, tld, d.Name, until) {
			released.FreeAt = until
			cause := r.tx.Cause()
			cause.AuctionUntil = until
			defer r.actAs(&cause)()
		}
		r.tx.PutReleasedName(released)
	}
	r.purgeDomain(d)
}

// awardName makes the token the only one with which a name that is held for an auction can be
// registered. The name stays held for as long as the token is valid, and never becomes free earlier
// than was announced.
func (r *Context) awardName(token *registry.AllocationToken) error {
	name := token.Name
	tld, _ := r.tx.TLDOf(name) // the caller has checked that the TLD exists
	held, until := policy.AuctionName(r.tx, name)
	switch {
	case r.tx.HasDomain(name):
		return Refuse(registry.CodeObjectExists, "name", string(name),
			"the name is registered: ask for a token after the event auction.opened, and before the winner has registered it")
	case held == nil:
		return Refuse(registry.CodeStatusProhibits, "name", string(name), "the name is not held for an auction, or no longer")
	case !policy.IsOpenAfterDrop(r.tx, tld, name, r.now) || len(policy.KeptByCases(r.tx, tld, name)) > 0:
		return Refuse(registry.CodeStatusProhibits, "name", string(name), "the registry has withdrawn the name, so that the winner could not register it")
	case token.ValidUntil.After(policy.AddDays(r.now, policy.MaxAuctionDays)):
		return Refuse(registry.CodeParameterRange, "valid_until", token.ValidUntil.Format(time.RFC3339),
			"a winner's token is valid for at most %d days", policy.MaxAuctionDays)
	case token.ValidUntil.IsZero():
		token.ValidUntil = until
	}
	if !token.ValidFrom.Before(token.ValidUntil) {
		return Refuse(registry.CodeParameterRange, "valid_from", token.ValidFrom.Format(time.RFC3339), "the name is free by then: give valid_until as well")
	}
	if former, found := r.tx.AllocationToken(held.WinnerSHA256); found && former.RevokedAt.IsZero() && !former.IsSpent() {
		revoked := *former
		revoked.RevokedAt = r.now
		r.tx.PutAllocationToken(&revoked)
	}
	held.FreeAt = Later(until, token.ValidUntil)
	held.AsOf = r.now
	held.WinnerSHA256 = token.SHA256
	r.tx.PutReleasedName(held)
	return nil
}

// namesWinnerOnly reports whether a token gives nothing but a name that is held for an auction.
func namesWinnerOnly(c *fsmpb.AllocationTokenCreate) bool {
	return c.GetAuction() && c.PriceMinor == nil && c.GetDiscountPercent() == 0 && !c.GetUnlocksReserved()
}

// requireDropFeeAgreed refuses a create that would be charged a drop fee without naming any fee.
func requireDropFeeAgreed(o *offer, c *fsmpb.DomainCreate) error {
	if o.dropFee.IsZero() || c.GetFee() != nil {
		return nil
	}
	return Refuse(registry.CodeParameterMissing, "fee", "", "the name has just become free and has a drop fee; agree to %s %s with the fee extension (RFC 8748)",
		o.price.Plus(o.dropFee).Format(o.tld.Policy.Currency), o.tld.Policy.Currency)
}

// chargeDropFee charges the sponsor of a new domain, whose only grace period is that of its create.
func (r *Context) chargeDropFee(tld *registry.TLD, d *registry.Domain, amount money.Amount, paid *Paid) {
	if amount.IsZero() {
		return
	}
	row := r.charge(tld, d.Sponsor, store.LedgerDropFee, d, 0, amount, paid)
	if tld.Policy.RefundDropFee {
		d.Graces[0].DropFeeRow = row
	}
}

// postponeRelease is called when a create that waited for review comes to nothing. It extends the
// name's auction, or the drop fee of the name and its variants, by the time that the create waited,
// because nobody else could register these names meanwhile.
func (r *Context) postponeRelease(d *registry.Domain) {
	if d.Pending.Need != registry.NeedCreate || !r.Has(registry.LevelDropFeeWaits) {
		return
	}
	withFreezes, _ := r.tx.Postponed(d.TLD, d.CreatedAt, r.now)
	// a freeze already postpones the auction and the fee
	waited := max(0, r.now.Sub(d.CreatedAt)-withFreezes.Sub(r.now))
	if won, found := r.tx.ReleasedName(d.Name); found && len(won.WinnerSHA256) > 0 && !d.CreatedAt.Before(won.PurgedAt) {
		if until, _ := policy.AuctionUntil(r.tx, won); until.After(d.CreatedAt) {
			won.FreeAt = won.FreeAt.Add(waited)
			r.tx.PutReleasedName(won)
		}
	}
	if d.Pending.DropFeeMinor == 0 {
		return
	}
	var names []registry.DomainName
	r.tx.EachReleasedVariant(d.TLD, policy.VariantKey(d.Name, d.IDN), func(name registry.DomainName) bool {
		names = append(names, name)
		return true
	})
	for _, name := range names {
		if released, found := r.tx.ReleasedName(name); found {
			released.WaitedMs += waited.Milliseconds()
			r.tx.PutReleasedName(released)
		}
	}
}

// delaysDropFee reports whether a create of the released name or of a variant waits for review, so
// that postponeRelease may yet extend the drop fee.
func (r *Context) delaysDropFee(n *registry.ReleasedName) bool {
	if !r.Has(registry.LevelDropFeeWaits) {
		return false
	}
	variants := r.tx.RegisteredVariants(n.Name.Parent(), n.Name, n.VariantKey, waitingVariants)
	return len(variants) == waitingVariants || slices.ContainsFunc(append(variants, n.Name), func(name registry.DomainName) bool {
		d, found := r.tx.Domain(name)
		return found && IsUngranted(d)
	})
}

// forgetReleases continues the daily walk over released names, and deletes the records that are no
// longer needed. It reports whether the walk has more to do.
func (r *Context) forgetReleases() (more bool) {
	return r.tx.WalkReleasedNames(r.now, tickRetentionLimit, func(n *registry.ReleasedName) {
		if tld, found := r.tx.TLD(n.Name.Parent()); !found || (policy.ForgetsRelease(r.tx, tld, n) && !r.delaysDropFee(n)) {
			r.tx.DeleteReleasedName(n)
		}
	})
}

func dropFeesFromProto(fees []*fsmpb.DropFee) (out []registry.DropFee) {
	for _, fee := range fees {
		out = append(out, registry.DropFee{Days: fee.GetDays(), AmountMinor: fee.GetAmountMinor()})
	}
	return out
}

func dropFeesToProto(fees []registry.DropFee) (out []*fsmpb.DropFee) {
	for _, fee := range fees {
		out = append(out, &fsmpb.DropFee{Days: fee.Days, AmountMinor: fee.AmountMinor})
	}
	return out
}
