package simulation_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// sender says who may send a command, by docs/reference/permissions.md.
type sender struct {
	kind fsmpb.ActorKind
	role registry.PersonRole // of an operator; 0 if any will do, or if it depends on the command
}

// generator makes commands of one kind.
type generator struct {
	verb string
	// feature is switched on or off, with all its commands, for a whole world; "" is always on.
	feature string
	weight  int
	from    sender
	// body returns a command that fits the state most of the time, or nil.
	body func(*dice) proto.Message
}

// generators has a row for every command of the log.
func generators() []generator {
	return slices.Concat(probeGenerators(), followGenerators(), trademarkGenerators(), domainGenerators(), objectGenerators(), staffGenerators(), peopleGenerators(), policyGenerators(), eligibilityGenerators(), variantGenerators(), verificationGenerators(), abuseGenerators(), planGenerators(), mailGenerators(), portalGenerators(), onboardingGenerators(), webhookGenerators(), clusterGenerators(), erasureGenerators(), billingGenerators(), bankGenerators(), directGenerators(), zoneGenerators(), personGenerators())
}

func byRegistrar() sender { return sender{kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR} }

func byCluster() sender { return sender{kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM} }

func byOffline() sender { return sender{kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE} }

func byStaff(role registry.PersonRole) sender {
	return sender{fsmpb.ActorKind_ACTOR_KIND_OPERATOR, role}
}

func cluster() *fsmpb.Actor { return &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM} }

func operator(name string) *fsmpb.Actor {
	return &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: name}
}

func bodies() protoreflect.FieldDescriptors {
	return (*fsmpb.Command)(nil).ProtoReflect().Descriptor().Oneofs().ByName("body").Fields()
}

func valueOf(v any) protoreflect.Value { return protoreflect.ValueOf(v) }

func bodyOf(c *fsmpb.Command) protoreflect.Message {
	return c.ProtoReflect().Get(bodies().ByName(protoreflect.Name(core.Verb(c)))).Message()
}

func command(actor *fsmpb.Actor, body proto.Message, verb string) *fsmpb.Command {
	c := &fsmpb.Command{Actor: actor}
	if actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
		c.Reason = usualReason
	}
	c.ProtoReflect().Set(bodies().ByName(protoreflect.Name(verb)), valueOf(body.ProtoReflect()))
	return c
}

const usualReason = "a test"

// The names are few, so that commands meet: what one registrar has, others want, use or had before.

func tldNames() []registry.DomainName { return []registry.DomainName{"one", "two", "late"} }

// labels has two that are variants of each other: ss and sharp s.
func labels() []string {
	return []string{"404", "bank", "dns", "gold", "host", "kept", "shop", "strasse", "xn--strae-oqa"}
}

func allNames() (names []registry.DomainName) {
	for _, tld := range tldNames() {
		for _, label := range labels() {
			names = append(names, registry.DomainName(label+".")+tld)
		}
	}
	return names
}

func registrarIDs() []registry.RegistrarID { return []registry.RegistrarID{"reg-a", "reg-b", "reg-c"} }

func staffNames() []string { return []string{"ann", "bob", "cay"} }

func registrarPeople() []string { return []string{"tom", "una", "val"} }

// dice makes the steps of one world.
type dice struct {
	// nextStop, if set, chooses how far time passes.
	nextStop func() time.Time

	*rand.Rand
	*state
	w      *world
	level  uint32
	levels *fsm.Levels
	// currency is that of the TLDs and the main accounts.
	currency string
	// urn has each generator as often as its weight in this world.
	urn      []*generator
	features map[string]bool
	names    []registry.DomainName
	// calm is about how many steps follow each other before the clock moves.
	calm    int
	number  int // of the step
	planned []*fsmpb.Command
	// following are the verbs that are generated next, each from the state that the last has left.
	following []string
	// start is the command that starts the latest draft of a plan.
	start *fsmpb.Command
	// persons counts those made so far, and bound is for the first step.
	persons, bound int

	// Of the command that is being made: who sends it, if the generator has chosen, and why.
	actor  *fsmpb.Actor
	by     registry.RegistrarID
	reason string
}

func newDice(w *world, level uint32, levels *fsm.Levels, seed, number uint64) *dice {
	g := &dice{Rand: rand.New(rand.NewPCG(seed, number)), state: w.is, w: w, level: level, levels: levels, features: map[string]bool{}, names: allNames()}
	g.currency = "EUR"
	if level >= registry.LevelCurrencyUnits && number%3 == 1 {
		g.currency = "KWD"
	}
	factors := map[string]int{"": 1, personsFeature: 0}
	if level >= registry.LevelVerification {
		g.bound = []int{0, 0, 2, 2, 0, 3}[number%6]
		if number%2 == 1 {
			for feature, factor := range map[string]int{personsFeature: 1, "verification": 1, "erasure": 1, "review": 1, "records": 3, "cases": 2} {
				factors[feature], g.features[feature] = factor, true
			}
		}
	}
	for _, row := range generators() {
		if _, isChosen := factors[row.feature]; !isChosen {
			factors[row.feature] = pick(g, 0, 1, 1, 3)
			g.features[row.feature] = factors[row.feature] > 0
		}
		if g.isKnown(&row) {
			g.urn = append(g.urn, slices.Repeat([]*generator{&row}, row.weight*factors[row.feature])...)
		}
	}
	g.calm = pick(g, 8, 16, 32)
	g.planned = g.beginning()
	return g
}

// isKnown reports whether the feature level has the command.
func (g *dice) isKnown(row *generator) bool { return levelOf(g.levels, row.verb) <= g.level }

func levelOf(levels *fsm.Levels, verb string) uint32 {
	c := &fsmpb.Command{}
	c.ProtoReflect().Mutable(bodies().ByName(protoreflect.Name(verb)))
	return levels.Required(c)
}

func pick[T any](g *dice, list ...T) (chosen T) {
	if len(list) == 0 {
		return chosen
	}
	return list[g.IntN(len(list))]
}

// some returns each element with a chance of one in n.
func some[T any](g *dice, n int, list ...T) (chosen []T) {
	for _, element := range list {
		if g.oneIn(n) {
			chosen = append(chosen, element)
		}
	}
	return chosen
}

// find picks a row that fits, nil if none does.
func find[T any](g *dice, rows []*T, fits func(*T) bool) (chosen *T) {
	count := 0
	for _, row := range rows {
		if fits(row) {
			if count++; g.oneIn(count) {
				chosen = row
			}
		}
	}
	return chosen
}

func texts[T ~string](list []T) (out []string) {
	for _, s := range list {
		out = append(out, string(s))
	}
	return out
}

func numbers[T ~uint8](list []T) (out []uint32) {
	for _, n := range list {
		out = append(out, uint32(n))
	}
	return out
}

func (g *dice) oneIn(n int) bool { return g.IntN(n) == 0 }

// unique returns an identifier that no other step has.
func (g *dice) unique(prefix string) string { return fmt.Sprint(prefix, g.number) }

// sum returns one of n things that look like a SHA-256.
func (g *dice) sum(n int) []byte { return bytes.Repeat([]byte{byte('a' + g.IntN(n))}, 32) }

func (g *dice) inDays(days int) int64 { return g.now.AddDate(0, 0, days).UnixMilli() }

// nextTime returns when the next step comes: mostly at once, so that much happens within an hour.
func (g *dice) nextTime() time.Time {
	now := g.w.now
	if len(g.planned)+len(g.following) > 0 || !g.oneIn(g.calm) {
		return now
	}
	if g.nextStop != nil {
		return g.nextStop()
	}
	switch g.IntN(10) {
	case 0, 1:
		return now.Add(time.Duration(1+g.IntN(50)) * time.Minute)
	case 2, 3, 4, 5:
		return now.Add(time.Duration(1+g.IntN(4*24)) * time.Hour)
	case 6, 7:
		return now.Add(time.Duration(1+g.IntN(20*24)) * time.Hour)
	case 8:
		return now.Add(time.Duration(1+g.IntN(60*24)) * time.Hour)
	}
	next := now.AddDate(1, 0, 0) // until shortly before a term ends
	for _, d := range g.w.is.domains.rows {
		if before := d.ExpiresAt.Add(-3 * day); before.After(now) && before.Before(next) {
			next = before
		}
	}
	return next
}

// nextCommand returns what was planned, or else a random command.
func (g *dice) nextCommand() *fsmpb.Command {
	g.state = g.w.is
	for len(g.planned) == 0 {
		row := pick(g, g.urn...)
		if len(g.following) > 0 {
			all := generators()
			row = &all[slices.IndexFunc(all, func(other generator) bool { return other.verb == g.following[0] })]
			g.following = g.following[1:]
		}
		g.actor, g.by, g.reason = nil, g.someRegistrar(), usualReason
		body := row.body(g)
		if body == nil {
			continue
		}
		c := command(g.actorFor(row), body, row.verb)
		if row.from.kind == fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
			c.Reason, c.Urgent = g.reasonFor(c), g.oneIn(4)
		}
		if g.level == registry.MaxFeatureLevel || (g.levels.Required(c) <= g.level && (g.level >= registry.LevelOfflineActor || c.GetActor().GetKind() != byOffline().kind)) {
			return c
		}
	}
	c := g.planned[0]
	g.planned = g.planned[1:]
	return c
}

// fine gives most amounts but 0 a third decimal, if the world's currency has one.
func (g *dice) fine(hundredths int64) (minor int64) {
	if hundredths == 0 || registry.UnitOf(g.currency) != registry.Thousandths {
		return hundredths
	}
	return registry.FromThousandths(hundredths*10 + (hundredths/100+int64(g.number))%10)
}

// someRegistrar prefers one that is active.
func (g *dice) someRegistrar() registry.RegistrarID {
	if r := pick(g, g.registrars.rows...); r != nil && r.State == registry.RegistrarActive {
		return r.ID
	}
	return pick(g, registrarIDs()...)
}

// actorFor returns somebody who may send the command or, now and then, anybody.
func (g *dice) actorFor(row *generator) *fsmpb.Actor {
	from := row.from
	switch {
	case g.oneIn(30):
		from, g.by = pick(g, byRegistrar(), byRegistrar(), byStaff(0), byCluster(), byOffline()), pick(g, registrarIDs()...)
	case g.actor != nil:
		return g.actor
	}
	switch from.kind {
	case fsmpb.ActorKind_ACTOR_KIND_SYSTEM:
		return cluster()
	case fsmpb.ActorKind_ACTOR_KIND_OPERATOR:
		return operator(g.staffWith(from.role))
	case fsmpb.ActorKind_ACTOR_KIND_OFFLINE:
		return &fsmpb.Actor{Kind: from.kind, Id: "offline"}
	}
	if agent := g.houseAgent(); agent != nil {
		return agent
	}
	if g.features["people"] && g.oneIn(12) {
		return g.personOf(g.by)
	}
	return &fsmpb.Actor{Kind: from.kind, Id: string(g.by)}
}

// staffWith returns an operator who most of the time has the role. Some have been revoked.
func (g *dice) staffWith(role registry.PersonRole) string {
	for range 3 {
		if name := pick(g, staffNames()...); g.hasRole(name, role, "") || g.oneIn(10) {
			return name
		}
	}
	return root
}

func (g *dice) personOf(registrar registry.RegistrarID) *fsmpb.Actor {
	name := pick(g, registrarPeople()...)
	if p := find(g, g.people, func(p *registry.Person) bool { return p.Registrar == registrar }); p != nil && !g.oneIn(8) {
		name = p.Name
	}
	return &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_REGISTRAR, Id: string(registrar), Person: name}
}

// beginning makes a cluster with two TLDs and the registrars. A third TLD comes later, when hosts
// below it are known.
func (g *dice) beginning() []*fsmpb.Command {
	commands := []*fsmpb.Command{command(cluster(), g.clusterInit(), "cluster_init")}
	add := func(verb string, body proto.Message) {
		commands = append(commands, command(operator(root), body, verb))
	}
	for _, tld := range tldNames()[:2] {
		add("tld_put", putPolicy(tld, g.firstPolicy(tld)))
	}
	for _, id := range registrarIDs() {
		add("registrar_create", g.newRegistrar(id, []string{"one", "two"}))
	}
	add("person_set", &fsmpb.PersonSet{Name: root, Roles: numbers(registry.StaffRoles())})
	if g.features["approvals"] {
		add("approval_rules", g.approvalRules())
	}
	return commands
}
