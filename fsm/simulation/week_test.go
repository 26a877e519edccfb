package simulation_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// weeks: whoever has to renew a name gets a week in which they can, and is told the day.
// The rules are those of docs/concepts/life-of-a-name.md.
const weeks invariant = "weeks"

const week = 7 * day

// weekToRenew is what a transfer has promised to the registrar that has the name afterwards.
type weekToRenew struct {
	// until is the earliest time at which expiry may delete the name.
	until time.Time
	// arrivedAt is when the name came to its registrar.
	arrivedAt time.Time
	// lateTerm is the term in which a failure after the policy's last day has moved the day.
	lateTerm time.Time
}

func (e *event) leavesWeeks() bool { return e.tx.FeatureLevel() >= registry.LevelWeekToRenew }

func isExpired(d *registry.Domain) bool { return d.ExpiryWaits || !d.ExpiryGraceEndsAt.IsZero() }

func (e *event) lastDayOfPolicy(d *registry.Domain) time.Time {
	return d.ExpiresAt.Add(time.Duration(e.is.policyOf(d.Name).ExpiryGraceDays) * day)
}

// renewsItself is for a name whose registrar has not been told of a deletion.
func (e *event) renewsItself(d *registry.Domain) bool {
	return e.is.carriesZone(d.Name) || (e.is.policyOf(d.Name).AutoRenew && !e.isBilled(d) && !e.hasNobodyToAsk(d))
}

// toldLastDay returns the day of the last message that tells a name's registrar until when it can renew.
func (e *event) toldLastDay(d *registry.Domain) (lastDay time.Time) {
	for _, m := range e.messages {
		if m.ROID == d.ROID && m.Registrar == d.Sponsor && (m.Kind == registry.PollExpired || m.Kind == registry.PollExpiryNotice) {
			lastDay = m.ActAt
		}
	}
	return lastDay
}

// week follows one name that a command has touched.
func (b *books) week(e *event, t *touch) {
	if t.old == nil || t.next == nil || !isLiving(t.old) || !e.leavesWeeks() {
		return
	}
	r := b.names[t.old.ROID]
	switch {
	case e.isImport(): // the source's dates hold
		r.week = weekToRenew{}
	case t.effects.has(ends):
		isEarly := r.hasLapsed && e.is.now.Before(r.week.until)
		b.require(e, !isEarly, weeks, "%s was deleted, though its registrar had until %v to renew it", t.old.Name, r.week.until)
		r.week.until = time.Time{}
	case t.effects.has(sponsor):
		b.noteArrival(e, r, t)
	case isAskedFor(t.old) && !isAskedFor(t.next):
		b.noteFailure(e, r, t)
	case !isAskedFor(t.old) && isAskedFor(t.next):
		isDue := !t.next.ExpiryGraceEndsAt.IsZero() && !t.next.ExpiryGraceEndsAt.After(e.is.now) && t.next.PausedAt.IsZero()
		isExempt := e.is.isTimeStopped(t.old.TLD) || e.is.isHouse(t.old.Sponsor) || e.is.carriesZone(t.old.Name)
		b.require(e, !isDue || isExempt, weeks, "%s was due for deletion, and a transfer keeps it", t.old.Name)
	case t.effects.has(term):
		graceDays := time.Duration(e.is.policyOf(t.next.Name).AutoRenewGraceDays) * day
		for _, g := range t.next.Graces {
			isNew := g.Kind == registry.GraceAutoRenew && e.verb == "tick" && g == t.next.Graces[len(t.next.Graces)-1]
			b.require(e, !isNew || !g.EndsAt.Before(r.week.arrivedAt.Add(graceDays)), weeks,
				"the time to undo the renewal of %s began before its registrar had the name", t.next.Name)
		}
	}
}

// wayOf says how a name has changed its registrar.
func wayOf(e *event, t *touch) string {
	isAsked := func(other touch) bool { return other.old != nil && isAskedFor(other.old) && other.effects.has(sponsor) }
	switch {
	case e.does == "domain_server_transfer":
		return "decision"
	case t.effects.has(term):
		return "transfer"
	case otherSpelling(t.old.Name) != "" && slices.ContainsFunc(e.touched, isAsked) && e.does == "domain_transfer_approve":
		return "variant"
	default:
		return "move"
	}
}

func (b *books) noteArrival(e *event, r *registration, t *touch) {
	d := t.next
	r.week = weekToRenew{arrivedAt: d.TransferredAt, until: d.TransferredAt.Add(week)}
	isSecret := e.is.isInCase(d.Name, func(c *openCase) bool { return b.secret[c.ID] })
	knowsDeadline := slices.ContainsFunc(e.messages, func(m *registry.PollMessage) bool {
		return m.ROID == d.ROID && m.Registrar == d.Sponsor && m.Change != nil && m.Change.Deadline != nil
	})
	b.require(e, d.Verification == nil || knowsDeadline || allowed("deadline in a secret case", isSecret), deadlines,
		"%s has arrived with a deadline, of which its registrar is not told", d.Name)
	if !isExpired(d) && !r.week.until.After(e.lastDayOfPolicy(d)) && !isExpired(t.old) {
		return
	}
	if b.arrivals != nil && !d.ExpiresAt.After(r.week.until) {
		b.arrivals[wayOf(e, t)]++
	}
	if e.renewsItself(d) {
		b.require(e, !isExpired(d), weeks, "%s renews itself, and has kept the last day of its former registrar", d.Name)
		return
	}
	if isExpired(d) && !t.effects.has(term) {
		b.require(e, !d.ExpiryGraceEndsAt.Before(t.old.ExpiryGraceEndsAt), weeks, "the move of %s has shortened its time", d.Name)
	}
	// A term that has ended since the last tick is told by the next.
	hasNews := isExpired(d) || (d.ExpiresAt.After(e.is.now) && r.week.until.After(e.lastDayOfPolicy(d)))
	if hasNews && !e.hasNobodyToAsk(d) {
		b.require(e, !e.toldLastDay(d).Before(r.week.until), weeks, "the new registrar of %s is not told of a week to renew it", d.Name)
	}
}

func (b *books) noteFailure(e *event, r *registration, t *touch) {
	d := t.next
	at := d.Transfer.ActAt
	isRenewed := d.ExpiresAt.After(t.old.ExpiresAt) // a case can end the transfer and renew the name in one command
	b.require(e, isRenewed || !d.ExpiryGraceEndsAt.Before(t.old.ExpiryGraceEndsAt), weeks, "a failed transfer has shortened the time to renew %s", d.Name)
	b.require(e, !isExpired(d) || !d.ExpiresAt.After(e.is.now), weeks, "a failed transfer has ended the term of %s", d.Name)
	isLate := !e.lastDayOfPolicy(d).After(at)
	hasMoved := d.ExpiryGraceEndsAt.Equal(at.Add(week)) && !d.ExpiryGraceEndsAt.Equal(t.old.ExpiryGraceEndsAt)
	if isLate && r.week.lateTerm.Equal(d.ExpiresAt) {
		canAct := !e.was.isTimeStopped(d.TLD) && !e.is.isTimeStopped(d.TLD) && t.old.PausedAt.IsZero()
		b.require(e, !canAct || !hasMoved, weeks, "a second failed transfer gives %s more time", d.Name)
		return
	}
	r.week.until = at.Add(week)
	if isLate && (hasMoved || !isExpired(d)) && (isExpired(d) || !e.renewsItself(d)) {
		r.week.lateTerm = d.ExpiresAt
	}
}

// In a world of moves, names change their registrar in every way just when they end.

const movesWorlds, movesSteps = 6, 500

func (g *dice) makeMoves() {
	g.makeLastDays()
	for _, planned := range g.planned {
		if p := planned.GetTldPut().GetPolicy(); p != nil {
			p.IdnTables = []string{"und-Latn"}
			p.IdnVariantsForRegistrar = true
			p.RedemptionDays = 2
			p.PendingDeleteDays = 1
		}
	}
	for _, id := range registrarIDs()[1:] {
		c := g.newContact()
		c.Id = "con-" + string(id)
		c.Roid = "X"
		g.planned = append(g.planned, command(actorOf(id), c, "contact_create"))
	}
	g.calm = 4
	g.nextStop = func() time.Time { return g.w.now.Add(time.Duration(1+g.IntN(3*24)) * time.Hour) }
	g.urn = nil
	for _, row := range movesGenerators() {
		g.urn = append(g.urn, slices.Repeat([]*generator{&row}, row.weight)...)
	}
}

func movesGenerators() []generator {
	r, keeper := byRegistrar(), byStaff(registry.KeeperRole)
	isFree := func(d *registry.Domain) bool { return isLiving(d) && !isAskedFor(d) && isElsewhere(d) }
	other := func(g *dice, than registry.RegistrarID) registry.RegistrarID {
		return pick(g, slices.DeleteFunc(registrarIDs(), func(id registry.RegistrarID) bool { return id == than })...)
	}
	return []generator{
		{"object_import", "", 10, keeper, (*dice).importNearItsEnd},
		{"tld_put", "", 2, keeper, func(g *dice) proto.Message {
			g.actor = operator(root)
			p := *g.policyOf("name.one")
			p.AutoRenew = g.oneIn(3)
			p.ExpiryGraceDays = pick[uint32](g, 0, 0, 3, 10)
			return putPolicy("one", &p)
		}},
		aboutAnyName("domain_update", 10, r, func(d *registry.Domain) bool { return isFree(d) && len(d.AuthInfo.Hash) == 0 }, (*dice).newCode),
		aboutAnyName("domain_transfer_request", 14, r, func(d *registry.Domain) bool { return isFree(d) && len(d.AuthInfo.Hash) > 0 },
			func(g *dice, d *registry.Domain) proto.Message {
				g.by = other(g, d.Sponsor)
				return &fsmpb.DomainTransferRequest{Name: string(d.Name), AuthProof: g.proof(d.AuthInfo)}
			}),
		aboutAnyName("domain_transfer_reject", 3, r, isAskedFor, func(_ *dice, d *registry.Domain) proto.Message {
			return &fsmpb.DomainTransferReject{Name: string(d.Name)}
		}),
		aboutAnyName("domain_transfer_approve", 3, r, isAskedFor, func(_ *dice, d *registry.Domain) proto.Message {
			return &fsmpb.DomainTransferApprove{Name: string(d.Name)}
		}),
		aboutAnyName("domain_server_transfer", 4, keeper, isLiving, func(g *dice, d *registry.Domain) proto.Message {
			g.actor = operator(root)
			return &fsmpb.DomainServerTransfer{Name: string(d.Name), To: string(other(g, d.Sponsor))}
		}),
		{"domain_delete", "", 10, r, func(g *dice) proto.Message { // makes room for names that end sooner
			d := find(g, g.domains.rows, func(d *registry.Domain) bool {
				return isLiving(d) && d.Name != "bank.one" && d.ExpiresAt.After(g.now.Add(30*day)) && !isAskedFor(d)
			})
			if d == nil {
				return nil
			}
			g.by = d.Sponsor
			return &fsmpb.DomainDelete{Name: string(d.Name)}
		}},
		{"registrar_move", "", 1, keeper, func(g *dice) proto.Message {
			g.actor = operator(root)
			from := other(g, house)
			return &fsmpb.RegistrarMove{Id: string(from), To: string(other(g, from)), Tld: "one"}
		}},
		{"registrar_update", "", 20, keeper, func(g *dice) proto.Message { // a move takes the TLD from its registrar
			lacking := find(g, g.registrars.rows, func(r *registry.Registrar) bool { return len(r.TLDs) == 0 })
			if lacking == nil {
				return nil
			}
			g.actor = operator(root)
			return &fsmpb.RegistrarUpdate{Id: string(lacking.ID), AddTlds: []string{"one"}}
		}},
	}
}

// importNearItsEnd brings a name, or a pair of variants, whose term ends within days or has ended over a year ago.
func (g *dice) importNearItsEnd() proto.Message {
	g.actor = operator(root)
	names := []string{fmt.Sprintf("name%d.one", g.IntN(4))}
	if g.oneIn(2) {
		names = []string{"strasse.one", "xn--strae-oqa.one"}
	}
	c := &fsmpb.ObjectImport{}
	holder := g.contactOf(g.by)
	for i, name := range names {
		if g.domain(registry.DomainName(name)) != nil {
			return nil
		}
		end := g.now.Add(time.Duration(1+g.IntN(6*24)) * time.Hour)
		if g.oneIn(3) {
			end = g.now.AddDate(0, -13, 0)
		}
		c.Objects = append(c.Objects, &fsmpb.ImportedObject{
			Kind: uint32(registry.KindDomain), Key: name, Roid: fmt.Sprintf("D%d_%d-OLD", g.number, i), Sponsor: string(g.by),
			Domain:      &fsmpb.DomainCreate{Registrant: holder},
			CreatedAtMs: g.now.AddDate(-3, 0, 0).UnixMilli(), ExpiresAtMs: end.UnixMilli(),
		})
	}
	return c
}

// TestMovesAtTheLastDays plays worlds of moves. With -seed, it plays others.
func TestMovesAtTheLastDays(t *testing.T) {
	arrivals := map[string]int{}
	r := newRun(flagOf[uint64]("seed"), registry.MaxFeatureLevel)
	r.prepare = func(g *dice) {
		g.makeMoves()
		g.w.books.arrivals = arrivals
	}
	for number := uint64(0); number < sized[uint64](movesWorlds, 1) && !t.Failed(); number++ {
		played, breaches := r.world(number, movesSteps, nil)
		if len(breaches) > 0 {
			t.Errorf("world %d: %v\n%s", number, breaches, played.shrink(breaches[0]).tell(breaches[0]))
		}
	}
	t.Log("names that arrived at their end:", arrivals)
	ways := []string{"decision", "move", "transfer", "variant"}
	for _, way := range sized(ways, ways[:1]) {
		if !t.Failed() && arrivals[way] == 0 {
			t.Errorf("no name arrived at its end by a %s", way)
		}
	}
}
