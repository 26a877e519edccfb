package model_test

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/model"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/keptlog"
)

// usualCommands take some seconds and reach most corners.
const usualCommands = 600

func TestMain(m *testing.M) {
	flag.Int("commands", usualCommands, "how many random commands each registry gets")
	flag.Uint64("seed", 1, "of the random commands")
	flag.Parse()
	os.Exit(m.Run())
}

func intFlag(name string) int { return flag.Lookup(name).Value.(flag.Getter).Get().(int) }

// pair is the state machine and the model, side by side.
type pair struct {
	t       *testing.T
	random  *rand.Rand
	store   *store.Store
	machine *fsm.Machine
	model   *model.Model
	index   uint64
	roids   int
	actor   string // who sends the next command
	guesses int    // wrong attempts at a secret that still come in a row
	of      variety
	policy  *registry.TLDPolicy
	// compared is the hash of the state that was compared last.
	compared []byte
	// How much of the ledger has been compared: rows of the model, and the next of the store.
	ledgerSeen int
	nextRow    uint64
	// kept is the log that `make upgrade-data` keeps.
	kept keptlog.History
}

func newPair(t *testing.T, seed uint64, of variety) *pair {
	st, err := store.Open(store.InMemory)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	p := usualPolicy()
	of.change(p)
	p.NoSacrificialDomain = p.SacrificialDomain == ""
	m := model.New(modelPolicy(p), time.Date(2024, 2, 29, 12, 0, 0, 0, time.UTC))
	out := &pair{t: t, random: rand.New(rand.NewPCG(seed, 7)), nextRow: 1, store: st, machine: fsm.New(st), model: m, of: of, policy: p}
	if folder := keptlog.Dir(); folder != "" {
		out.kept.Name = t.Name()
		t.Cleanup(func() {
			if err := out.kept.Append(folder); err != nil {
				t.Error(err)
			}
		})
	}
	out.operator(&fsmpb.Command{Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: registry.MaxFeatureLevel}}})
	out.operator(&fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "T", Policy: core.PolicyToProto(p)}}})
	for i, r := range registrars() {
		create := &fsmpb.RegistrarCreate{Id: r, Roid: fmt.Sprint("R", i), Currency: "EUR", OpeningDepositMinor: 60000, CreditLimitMinor: 500, LowBalanceMinor: 4000}
		if r != "reg-c" {
			create.Tlds = []string{"example"}
		}
		if r == "reg-b" {
			create.ThinTlds = []string{"example"}
		}
		out.operator(&fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: create}})
		m.Registrars[r] = &model.Registrar{CreditMinor: 500, LowBalanceMinor: 4000, Accredited: r != "reg-c", Thin: r == "reg-b"}
		m.Deposit(r, 60000)
	}
	return out
}

// operator does a command of an operator that the model is told otherwise.
func (p *pair) operator(c *fsmpb.Command) {
	p.t.Helper()
	c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"}
	if result := p.apply(c); !registry.Code(result.GetCode()).IsSuccess() {
		p.t.Fatalf("%s: %v", core.Verb(c), result)
	}
	p.compared = p.hash()
}

func registrars() []string { return []string{"reg-a", "reg-b", "reg-c"} }

func (p *pair) apply(c *fsmpb.Command) *fsmpb.Result {
	data, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: p.model.Now.UnixMilli(), Commands: []*fsmpb.Command{c}})
	if err != nil {
		p.t.Fatal(err)
	}
	p.index++
	results, _ := p.machine.Apply([]fsm.Entry{{Index: p.index, Term: 1, Data: data}})
	if keptlog.Dir() != "" {
		p.kept.Entries = append(p.kept.Entries, keptlog.Entry{Index: p.index, Data: data, Hash: p.hash()[:keptlog.HashBytes]})
	}
	return results[0][0]
}

// identify tells the model the identifier of a new object, which is the state machine's to choose.
func (p *pair) identify(c *fsmpb.Command, result *fsmpb.Result) {
	switch body := c.GetBody().(type) {
	case *fsmpb.Command_DomainCreate:
		p.model.Domains[body.DomainCreate.GetName()].ROID = result.GetRoid()
	case *fsmpb.Command_LaunchApplicationCreate:
		p.model.Applications[result.GetApplicationId()].Domain.ROID = result.GetRoid()
	case *fsmpb.Command_HostCreate:
		p.model.Hosts[body.HostCreate.GetName()].ROID = result.GetRoid()
	case *fsmpb.Command_ContactCreate:
		p.model.Contacts[strings.ToLower(body.ContactCreate.GetId())].ROID = result.GetRoid()
	case *fsmpb.Command_OrgCreate:
		p.model.Orgs[strings.ToLower(body.OrgCreate.GetId())].ROID = result.GetRoid()
	}
}

// pay fills the account of a registrar who has run out of money, sometimes.
func (p *pair) pay() {
	id := p.pick(registrars()...)
	if p.model.Registrars[id].BalanceMinor > 3000 {
		return
	}
	deposit := int64(20000)
	_ = p.step(&fsmpb.Command{ // which compares the answers
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"},
		Body:  &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: id, DepositMinor: &deposit}},
	}, "a deposit")
}

// pass lets time pass, from hours to years.
func (p *pair) pass() {
	p.pay()
	hours := []int{1, 24, 24 * 4, 24 * 31, 24 * 200, 24 * 365 * 2}[p.random.IntN(6)]
	if p.of.amends {
		p.amend()
	}
	if p.of.launch && p.random.IntN(4) == 0 {
		p.relaunch()
	}
	p.tick(time.Duration(1+p.random.IntN(hours)) * time.Hour)
}

// tick lets the duration pass. Time stops wherever something falls due, as it does in a cluster, where
// ticks follow each other in seconds.
func (p *pair) tick(after time.Duration) {
	target := p.model.Now.Add(after)
	for p.model.Next(target).Before(target) {
		p.happen(p.model.Next(target))
	}
	p.happen(target)
}

// happen does what is due at the time.
func (p *pair) happen(at time.Time) {
	p.model.Advance(at)
	tick := &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}}
	for due := true; due; {
		p.apply(tick)
		if err := p.store.View(func(tx *store.ReadTx) error { due = fsm.Rules().HasWork(tx); return nil }); err != nil {
			p.t.Fatal(err)
		}
	}
}

// step has both sides do the command, compares how it ends and what there is then, and returns
// how it ended.
func (p *pair) step(c *fsmpb.Command, what string) registry.Code {
	p.t.Helper()
	want := p.model.Apply(c)
	result := p.apply(c)
	if got := registry.Code(result.GetCode()); got != want {
		p.t.Fatalf("%s: %s by %s %v: the state machine says %v %v, the model %v", what, core.Verb(c), p.actor, c.GetBody(), got, result.GetErrors(), want)
	}
	if want.IsSuccess() {
		p.identify(c, result)
		p.compare(what, c)
	} else if hash := p.hash(); !bytes.Equal(hash, p.compared) {
		p.t.Fatalf("%s was refused (%v) and has changed the state", what, want)
	}
	return want
}

// TestAgainstModel runs random commands of three registrars over a handful of names: the
// state machine must end each as the model does, and come to the same registry.
func TestAgainstModel(t *testing.T) {
	seed := flag.Lookup("seed").Value.(flag.Getter).Get().(uint64)
	commands := intFlag("commands")
	seen := make([]outcomes, len(varieties()))
	t.Run("registries", func(t *testing.T) {
		for i, of := range varieties() {
			seen[i] = outcomes{}
			t.Run(of.name, func(t *testing.T) {
				t.Parallel()
				newPair(t, seed, of).run(seed, commands, seen[i])
			})
		}
	})
	isWhole := !slices.ContainsFunc(seen, func(o outcomes) bool { return len(o) == 0 }) // -run may have chosen some
	if isWhole && !t.Failed() {
		all := outcomes{}
		for _, one := range seen {
			all.add(one)
		}
		all.check(t, commands)
	}
}

// run compares both sides after every one of so many commands.
func (p *pair) run(seed uint64, commands int, seen outcomes) {
	p.compare("the beginning", nil)
	for i := range commands {
		if p.random.IntN(50) == 0 {
			p.pass()
			p.compare(fmt.Sprintf("time before command %d of seed %d", i, seed), nil)
		}
		if p.model.IsBehind() { // something was left to the next tick
			p.tick(0)
			p.compare(fmt.Sprintf("the tick before command %d of seed %d", i, seed), nil)
		}
		p.actor = p.pick("reg-a", "reg-a", "reg-b", "reg-b", "reg-c")
		c := p.command()
		seen.count(core.Verb(c), p.step(c, fmt.Sprintf("command %d of seed %d", i, seed)))
	}
}
