package simulation_test

import (
	"bytes"
	"crypto/sha256"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// drops is the promise that a name is purged when that was announced, goes only to the winner while
// it is held, and costs the fee of its age.
const drops invariant = "drops"

// dropBooks are what a registrar who waits for names writes down.
type dropBooks struct {
	announced map[registry.ROID]time.Time
	// isEarly has the domains that do not go through their periods.
	isEarly  map[registry.ROID]bool
	released map[registry.DomainName]*release
}

type release struct {
	// age is the time without a freeze since the name became free, negative while it is held.
	age    time.Duration
	winner []byte
	// wonAt is the age at which the winner asked for the name, 0 if another has asked since.
	wonAt time.Duration
	// mayBeForgotten is set once the name was free under a policy without fees.
	mayBeForgotten bool
}

func newDropBooks() dropBooks {
	return dropBooks{map[registry.ROID]time.Time{}, map[registry.ROID]bool{}, map[registry.DomainName]*release{}}
}

func changeDrops(g *dice, p *registry.TLDPolicy) {
	if g.level < registry.LevelDrops {
		return
	}
	p.DropList, p.RefundDropFee, p.AuctionDays, p.DropFees = g.oneIn(2), g.oneIn(2), g.days(0, 0, 3, 30), nil
	if g.oneIn(2) {
		p.DropFees = []registry.DropFee{{Days: g.days(1, 10), AmountMinor: 3000}, {Days: 60, AmountMinor: g.fine(400)}}
	}
}

// catchDrop has a create agree to the drop fee, or plans that the name is won and then registered.
func (g *dice) catchDrop(c *fsmpb.DomainCreate) *fsmpb.DomainCreate {
	name := registry.DomainName(c.GetName())
	r := g.w.books.dropped.released[name]
	switch {
	case r == nil || g.oneIn(8):
	case r.age >= 0:
		c.Fee = g.fee(registry.Sum(registry.Times(g.priceOfNew(name).create, int64(max(g.policyOf(name).MinPeriodYears, c.PeriodYears))), r.fee(g.policyOf(name).DropFees)))
	default:
		sum := sha256.Sum256([]byte(g.unique("winner")))
		award := &fsmpb.AllocationTokenCreate{TokenSha256: sum[:], Name: c.GetName(), Auction: true, ValidUntilMs: pick(g, 0, g.inDays(1), g.inDays(40))}
		won := &fsmpb.DomainCreate{Name: c.GetName(), Roid: "X", Registrant: c.GetRegistrant(), Fee: c.GetFee(), AllocationTokenSha256: sum[:]}
		g.planned = append(g.planned, command(operator(root), award, "allocation_token_create"))
		g.planned = append(g.planned, some(g, 2, command(&fsmpb.Actor{Kind: byRegistrar().kind, Id: string(g.by)}, won, "domain_create"))...)
	}
	return c
}

func (r *release) fee(table []registry.DropFee) int64 {
	for _, step := range table {
		if r != nil && r.age >= 0 && r.age < time.Duration(step.Days)*day {
			return step.AmountMinor
		}
	}
	return 0
}

// dropFee returns what the executed create owes on top of its price: the highest fee of the name
// and of its free variants, unless it was won.
func (b *books) dropFee(e *event, name registry.DomainName) (most int64) {
	d, own := e.is.domain(name), b.dropped.released[name]
	if (d == nil && e.does != "portal_request") || e.does == "launch_application_create" || (own != nil && own.age < 0) {
		return 0
	}
	for other, r := range b.dropped.released {
		isFreeVariant := other == otherSpelling(name) && e.is.joinsSpellings(name) && e.is.domain(other) == nil
		if _, isKept := e.tx.ReleasedName(other); (other == name || isFreeVariant) && (isKept || !r.mayBeForgotten) {
			most = registry.Most(most, r.fee(e.is.policyOf(name).DropFees))
		}
	}
	return most
}

func dropFeesIn(rows []store.LedgerRow) (minor int64) {
	for _, row := range rows {
		if row.Kind == store.LedgerDropFee {
			minor = registry.Sum(minor, row.Amount.Minor())
		}
	}
	return minor
}

// drops holds purges and registrations against what was announced.
func (b *books) drops(e *event) {
	for name, r := range b.dropped.released {
		if !e.was.isTimeStopped(name.Parent()) {
			r.age += e.is.now.Sub(e.was.now)
		}
		if tld := e.was.tldOf(name); tld == nil || (len(tld.Policy.DropFees) == 0 && r.age >= 0) {
			r.mayBeForgotten = true
		}
	}
	if c := e.executed.GetAllocationTokenCreate(); c.GetAuction() && e.isDone() {
		r := b.dropped.released[registry.DomainName(c.GetName())]
		if b.require(e, r != nil && r.age < 0, drops, "%s has a winner without being held", c.GetName()); r != nil {
			r.winner = c.GetTokenSha256()
			if c.GetValidUntilMs() != 0 {
				r.age = min(r.age, e.is.now.Sub(time.UnixMilli(c.GetValidUntilMs())))
			}
		}
	}
	for _, t := range e.touched {
		if t.old != nil && t.old.Statuses.Has(registry.StatusPendingCreate) && (t.next == nil || !isLiving(t.next)) {
			if r := b.dropped.released[t.old.Name]; r != nil && r.wonAt < 0 {
				r.age = r.wonAt // the hold goes on from where it stood
			}
		}
		switch {
		case t.old == nil:
			b.caught(e, t.next.Name)
		case t.next == nil:
			b.released(e, t.old)
		case t.next.Phase == registry.PhasePendingDelete && (t.old.Phase == registry.PhaseNone || e.executed.GetDomainServerDelete().GetName() == string(t.old.Name)):
			b.dropped.isEarly[t.old.ROID] = true
		}
	}
	b.dropsOutlastOutage(e)
	clear(b.dropped.announced)
	for _, d := range e.is.domains.rows {
		if !isLiving(d) {
			b.dropped.announced[d.ROID] = policy.ScheduledPurge(e.tx, e.is.tldOf(d.Name), d)
		}
	}
}

// dropsOutlastOutage sees that an outage moves no purge that was announced for after its end.
func (b *books) dropsOutlastOutage(e *event) {
	if !e.was.isOut || e.was.holdsPeriods || e.tx.FeatureLevel() < registry.LevelOutageKeepsDrops {
		return
	}
	for _, d := range e.is.domains.rows {
		was := b.dropped.announced[d.ROID]
		if d.Phase != registry.PhasePendingDelete || !was.After(e.is.now) || e.was.isFrozen(d.TLD) {
			continue
		}
		is := policy.ScheduledPurge(e.tx, e.is.tldOf(d.Name), d)
		b.require(e, is.Equal(was), drops, "an outage has moved the purge of %s from %v to %v", d.Name, was, is)
	}
}

func (b *books) caught(e *event, name registry.DomainName) {
	r := b.dropped.released[name]
	if r != nil {
		r.wonAt = min(r.age, 0)
	}
	if r != nil && r.age < 0 {
		b.require(e, r.winner != nil && bytes.Equal(r.winner, createOf(e.executed).GetAllocationTokenSha256()), drops, "%s is held, and went to another than the winner", name)
	}
	if e.does == "domain_create" && e.result.GetCode() == uint32(registry.CodeOK) {
		paid, owed := dropFeesIn(e.rows), b.dropFee(e, name)
		b.require(e, paid == owed && (paid == 0 || createOf(e.executed).GetFee() != nil), drops, "%s cost a drop fee of %d, not %d with the fee extension", name, paid, owed)
	}
}

func (b *books) released(e *event, d *registry.Domain) {
	if isLiving(d) || b.dropped.isEarly[d.ROID] || e.tx.FeatureLevel() < registry.LevelDrops {
		return
	}
	at, p := b.dropped.announced[d.ROID], e.is.policyOf(d.Name)
	b.require(e, (!at.IsZero() && e.is.now.Equal(at)) || (!at.IsZero() && !at.After(e.was.now)), drops, "%s was announced for %v and purged at %v", d.Name, at, e.is.now)
	if p.AuctionDays == 0 && len(p.DropFees) == 0 {
		return
	}
	r := &release{age: e.is.now.Sub(at)}
	if record, found := e.tx.ReleasedName(d.Name); found && record.FreeAt.After(record.PurgedAt) { // unless nobody could have it
		r.age -= time.Duration(p.AuctionDays) * day
	}
	b.dropped.released[d.Name] = r
}
