package policy

import (
	"bytes"
	"fmt"
	"time"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
)

const (
	// MaxDropFees bounds the steps of the falling price, which are part of every TLD record read.
	MaxDropFees = 100
	// maxDropFeeDays keeps the whole table within the time for which freezes are remembered.
	maxDropFeeDays = 365
	// maxDropFeeMinor keeps the sum with any price far within 63 bits.
	maxDropFeeMinor = 1e14
	// MaxAuctionDays bounds the time for which a name is held, and for which a winner's token is valid.
	MaxAuctionDays = 90
)

// Releases is the state about names that were purged; *store.ReadTx implements it.
type Releases interface {
	ReleasedName(name registry.DomainName) (*registry.ReleasedName, bool)
	EachReleasedVariant(tld registry.DomainName, common string, fn func(registry.DomainName) bool)
	HadAuction(tld registry.DomainName) bool
	IsPurgeOrdered(d *registry.Domain) bool
	PostponedPhaseEnd(d *registry.Domain) (time.Time, bool)
	AwaitsRegistrar(d *registry.Domain) bool
	WeekAfterReturn(d *registry.Domain) time.Time
}

// Clock is registry time, which stands still for a frozen TLD; *store.ReadTx implements it.
type Clock interface {
	Now() time.Time
	// Postponed returns end, the end of a period, postponed by the freezes since the time since,
	// during which the period did not run. It also reports whether there were any such freezes.
	Postponed(tld registry.DomainName, since, end time.Time) (time.Time, bool)
}

// PurgeTime returns when a deleted domain is purged if nobody restores it and no freeze intervenes,
// zero if it is not deleted or a lock keeps it.
func PurgeTime(tld *registry.TLD, d *registry.Domain) time.Time {
	switch {
	case !d.PausedAt.IsZero():
		return time.Time{}
	case d.Phase == registry.PhaseRedemption:
		return PurgeAt(tld, AddDays(d.PhaseEndsAt, tld.Policy.PendingDeleteDays))
	case d.Phase == registry.PhasePendingDelete:
		return d.PhaseEndsAt
	default:
		return time.Time{}
	}
}

// ScheduledPurge is like PurgeTime, but includes the freezes that ticks have not yet written into
// the domain, in the way that the ticks will write them. A freeze that is still in force counts up
// to now. The result is zero for an ordered purge, which has no announced time, and for a name that
// waits for its registrar.
func ScheduledPurge(names Names, tld *registry.TLD, d *registry.Domain) time.Time {
	if d.Phase == registry.PhaseNone || names.IsPurgeOrdered(d) || names.AwaitsRegistrar(d) {
		return time.Time{}
	}
	end, wasFrozen := names.PostponedPhaseEnd(d)
	switch {
	case d.Phase == registry.PhaseRedemption && wasFrozen:
		end = later(end, names.Now())
	case d.Phase == registry.PhaseRedemption:
		end = later(end, d.PeriodsAsOf)
	case !end.Equal(d.PhaseEndsAt):
		end = PurgeAt(tld, end)
	}
	postponed := *d
	postponed.PhaseEndsAt = later(end, names.WeekAfterReturn(d))
	return PurgeTime(tld, &postponed)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// Drop says when a name becomes free.
type Drop struct {
	Name registry.DomainName
	// FreeAt is the first instant at which a create without a token succeeds.
	FreeAt time.Time
	// AuctionAt is when the name is or was purged and held for an auction, zero if it has none.
	AuctionAt time.Time
	// IsRestorable reports whether its registrar can still restore it.
	IsRestorable bool
}

// DropOf returns when a name that is deleted, or held for an auction, becomes free. It reports
// false if there is no such time, as for a name that a lock keeps, or that nobody could register
// then.
func DropOf(names Names, tld *registry.TLD, name registry.DomainName) (Drop, bool) {
	drop := Drop{Name: name}
	if d, found := names.Domain(name); found {
		purge := ScheduledPurge(names, tld, d)
		if purge.IsZero() {
			return Drop{}, false
		}
		drop.FreeAt = AddDays(purge, tld.Policy.AuctionDays)
		drop.IsRestorable = d.Phase == registry.PhaseRedemption
		if tld.Policy.AuctionDays > 0 {
			drop.AuctionAt = purge
		}
	} else if held, until := AuctionName(names, name); held != nil {
		drop.FreeAt = until
		drop.AuctionAt = held.PurgedAt
	} else {
		return Drop{}, false
	}
	return drop, IsOpenAfterDrop(names, tld, name, drop.FreeAt)
}

// IsOpenAfterDrop reports whether nothing but its present registration, or its auction, keeps
// registrars from the name at a time, as far as they may know: it ignores secret cases.
func IsOpenAfterDrop(names Names, tld *registry.TLD, name registry.DomainName, at time.Time) bool {
	if _, err := OpenPhase(tld, at); err != nil {
		return false
	}
	_, err := CheckName(names, &NameRequest{TLD: tld, Name: name, OnlyAsks: true, IsAfterDrop: true, IsAnnouncement: true})
	return err == nil
}

// AuctionName returns the record of a name that is held for an auction, and until when; nil if it is
// not held.
func AuctionName(names Names, name registry.DomainName) (*registry.ReleasedName, time.Time) {
	released, found := names.ReleasedName(name)
	if !found {
		return nil, time.Time{}
	}
	if until, isHeld := AuctionUntil(names, released); isHeld {
		return released, until
	}
	return nil, time.Time{}
}

// AuctionUntil returns when the hold of a released name ends, and reports whether that is still to come.
func AuctionUntil(clock Clock, n *registry.ReleasedName) (time.Time, bool) {
	until := afterFree(clock, n, 0)
	return until, until.After(clock.Now())
}

// afterFree returns when the given number of days have passed since the name became free. The time
// of a freeze, or of a create that waited for review, does not count.
func afterFree(clock Clock, n *registry.ReleasedName, days uint32) time.Time {
	end := AddDays(n.FreeAt, days)
	if days > 0 {
		end = end.Add(time.Duration(n.WaitedMs) * time.Millisecond)
	}
	end, _ = clock.Postponed(n.Name.Parent(), n.AsOf, end)
	return end
}

// checkNotInAuction refuses a name that is held for an auction, except to the winner. It refuses the
// variants too, since their holder could keep the winner from the name.
func checkNotInAuction(names Names, req *NameRequest, named registry.IDN) (err error) {
	if req.IsAfterDrop || !names.HadAuction(req.TLD.Name) {
		return nil
	}
	refusal := func(reason string) error {
		return &unavailable{
			reason: UnavailableAuction, err: &registry.Error{Code: registry.CodeParameterPolicy, Field: "name", Value: string(req.Name), Reason: reason},
		}
	}
	if held, until := AuctionName(names, req.Name); held != nil {
		if req.Token != nil && bytes.Equal(req.Token.SHA256, held.WinnerSHA256) {
			return nil
		}
		return refusal(fmt.Sprintf("the name is held for an auction until %s; only the winner's allocation token opens it", until.UTC().Format(time.RFC3339Nano)))
	}
	if OffersIDNs(req.TLD) {
		names.EachReleasedVariant(req.TLD.Name, VariantKey(req.Name, named), func(other registry.DomainName) bool {
			if _, isWon := names.Domain(other); !isWon {
				if held, _ := AuctionName(names, other); held != nil {
					err = refusal("a variant of the name is held for an auction")
				}
			}
			return err == nil
		})
	}
	return err
}

// DropFee returns what a create of the name costs now on top of its price. The winner of an auction
// pays no fee. For a domain that is deleted and not yet purged, it is the fee that the first to
// register the name will pay.
func DropFee(names Names, tld *registry.TLD, name registry.DomainName) money.Amount {
	fees := tld.Policy.DropFees
	if len(fees) == 0 {
		return money.Amount{}
	}
	if d, found := names.Domain(name); found {
		if d.Phase == registry.PhaseNone || names.IsPurgeOrdered(d) {
			return money.Amount{}
		}
		return money.Of(fees[0].AmountMinor)
	}
	if held, _ := AuctionName(names, name); held != nil {
		return money.Amount{}
	}
	most := feeSinceRelease(names, fees, name)
	// a variant's fee counts too, because whoever registers this name keeps all others from the
	// variant
	if OffersIDNs(tld) {
		names.EachReleasedVariant(tld.Name, VariantKeyOf(tld, name), func(other registry.DomainName) bool {
			if _, isTaken := names.Domain(other); !isTaken {
				most = money.Max(most, feeSinceRelease(names, fees, other))
			}
			return true
		})
	}
	return most
}

// feeSinceRelease returns the fee of the step that the name has reached since it became free, or
// zero if no step applies.
func feeSinceRelease(names Names, fees []registry.DropFee, name registry.DomainName) money.Amount {
	released, found := names.ReleasedName(name)
	if !found || names.Now().Before(afterFree(names, released, 0)) {
		return money.Amount{}
	}
	for _, fee := range fees {
		if names.Now().Before(afterFree(names, released, fee.Days)) {
			return money.Of(fee.AmountMinor)
		}
	}
	return money.Amount{}
}

// VariantKeyOf is VariantKey by the present tables of the TLD. The key is the same in all tables.
func VariantKeyOf(tld *registry.TLD, name registry.DomainName) string {
	label := name.FirstLabel()
	if !idn.HasPrefix(label) {
		return label
	}
	set, errSet := IDNSet(tld)
	uLabel, errLabel := idn.ULabel(label)
	if errSet != nil || errLabel != nil { // nobody can register it
		return label
	}
	return set.Key(uLabel)
}

// ForgetsRelease reports whether neither an auction nor a drop fee follows from the record any more.
func ForgetsRelease(clock Clock, tld *registry.TLD, n *registry.ReleasedName) bool {
	var days uint32
	if fees := tld.Policy.DropFees; len(fees) > 0 {
		days = fees[len(fees)-1].Days
	}
	return !clock.Now().Before(afterFree(clock, n, days))
}

// checkDropFees says what is wrong with the table, "" if nothing is.
func checkDropFees(fees []registry.DropFee, currency string) string {
	if len(fees) > MaxDropFees {
		return fmt.Sprintf("the table has at most %d entries", MaxDropFees)
	}
	for i, fee := range fees {
		switch {
		case fee.Days < 1 || fee.Days > maxDropFeeDays:
			return fmt.Sprintf("entry %d has %d days: give 1 to %d", i+1, fee.Days, maxDropFeeDays)
		case fee.AmountMinor <= 0 || money.Of(fee.AmountMinor).Greater(money.Of(maxDropFeeMinor)):
			return fmt.Sprintf("entry %d has the amount %s: give more than 0 and up to %s, since the fee ends by itself after the last entry",
				i+1, registry.FormatAmount(fee.AmountMinor, currency), registry.FormatAmount(maxDropFeeMinor, currency))
		case i > 0 && (fee.Days <= fees[i-1].Days || !money.Of(fee.AmountMinor).Less(money.Of(fees[i-1].AmountMinor))):
			return fmt.Sprintf("entry %d needs more days and a lower amount than the one before it: the days count from when a name became free", i+1)
		}
	}
	return ""
}
