package simulation_test

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"reflect"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/keptlog"
)

const (
	// usualCommands take some seconds.
	usualCommands = 24_000
	// stepsOfWorld is how many steps each world has: a new one is quicker, and has other features.
	stepsOfWorld = 1000
	// checkEvery is after how many steps the zones are published and the whole state is checked.
	checkEvery = 200
	// gcPercent has garbage collected less often: a world keeps little, and makes much of it.
	gcPercent = 800
)

func TestMain(m *testing.M) {
	flag.Int("commands", usualCommands, "how many commands to send, with those of ticks and publications")
	flag.Uint64("seed", 1, "of the random commands")
	flag.Uint64("world", 0, "the number of the first world")
	flag.Uint("level", uint(registry.MaxFeatureLevel), "the feature level of the state machine, from 5 on")
	flag.Bool("thorough", false, "check the whole state after every command")
	flag.String("breaches", "", "go on after a breach, and shrink the first of each kind that matches this pattern")
	flag.Int("shrink", 100_000, "how many steps may be played again to shrink a failure")
	flag.Parse()
	debug.SetGCPercent(gcPercent)
	os.Exit(m.Run())
}

func flagOf[T any](name string) T { return flag.Lookup(name).Value.(flag.Getter).Get().(T) }

// sized returns the size that a test has, without and with -short.
func sized[T any](full, short T) T {
	if testing.Short() {
		return short
	}
	return full
}

// outcomes counts how often commands ended how, by verb.
type outcomes map[string]*outcome

type outcome struct {
	done, refused int
	lastRefusal   *fsmpb.Result
}

func (o outcomes) count(verb string, result *fsmpb.Result) {
	if o[verb] == nil {
		o[verb] = &outcome{}
	}
	if succeeded(result) {
		o[verb].done++
	} else {
		o[verb].refused, o[verb].lastRefusal = o[verb].refused+1, result
	}
}

func (o outcomes) total() (commands int) {
	for _, one := range o {
		commands += one.done + one.refused
	}
	return commands
}

// run is a series of worlds.
type run struct {
	seed     uint64
	level    uint32
	levels   *fsm.Levels
	thorough bool
	// goesOn has a world go on after a breach.
	goesOn bool
	// isEnough, if set, ends a world at once when it has shown these breaches.
	isEnough func([]breach) bool
	// prepare, if set, replaces the beginning and the commands of each world.
	prepare func(*dice)
	ended   outcomes
	// fromChanges counts the differential deposits that were made from changes, and compared.
	fromChanges int
	// ending uses a world up after its last step.
	ending func(*world)
	// sales, if set, gives the worlds many direct customers, and counts their ledger rows.
	sales map[store.LedgerKind]int
}

func newRun(seed uint64, level uint32) *run {
	return &run{seed: seed, level: level, levels: must(fsm.NewLevels()), ended: outcomes{}, ending: (*world).checkEverything}
}

// world plays so many random steps in the world of that number.
func (r *run) world(number uint64, steps int, kept *keptlog.History) (script, []breach) {
	w := newWorld()
	defer w.close()
	w.ended, w.checksAlways, w.kept = r.ended, r.thorough, kept
	g := newDice(w, r.level, r.levels, r.seed, number)
	if r.prepare != nil {
		r.prepare(g)
	}
	if r.sales != nil {
		g.favourCustomers(r.sales)
	}
	var played script
	w.survive(func() {
		for g.number = 0; g.number < steps && (r.goesOn || len(w.books.breaches) == 0); g.number++ {
			s := &step{number: g.number, at: g.nextTime(), settles: g.number > 0 && g.oneIn(20)}
			if g.number == 0 && kept == nil { // a kept log is played again with the usual bounds
				s.bound = g.bound
			}
			played = append(played, s)
			w.prepare(s)
			if (g.number+1)%checkEvery != 0 {
				s.command = g.nextCommand()
				if number := proposalOf(s.command); number != 0 {
					s.proposed = w.proposed[number-1]
				}
			}
			if w.play(s); s.command == nil {
				w.checkObjects()
				w.checkZones()
			}
			if r.isEnough != nil && r.isEnough(w.books.breaches) {
				return
			}
		}
		r.ending(w)
	})
	r.fromChanges += w.jobs.fromChanges
	return played, w.books.breaches
}

// TestSimulation sends random commands and checks the invariants. See the comment of the package.
func TestSimulation(t *testing.T) {
	r, commands := newRun(flagOf[uint64]("seed"), uint32(flagOf[uint]("level"))), sized(flagOf[int]("commands"), 1)
	r.thorough, r.goesOn = flagOf[bool]("thorough"), flagOf[string]("breaches") != "" || keptlog.Dir() != ""
	wanted, seen := regexp.MustCompile(flagOf[string]("breaches")), map[[2]string]int{}
	for number := flagOf[uint64]("world"); r.ended.total() < commands && (r.goesOn || !t.Failed()); number++ {
		if dir := keptlog.Dir(); dir != "" {
			kept := &keptlog.History{Name: fmt.Sprintf("%s/seed %d, world %d", t.Name(), r.seed, number)}
			r.world(number, stepsOfWorld, kept)
			must(0, kept.Append(dir))
			continue
		}
		played, breaches := r.world(number, sized(stepsOfWorld, 2*checkEvery), nil)
		t.Logf("%8d commands after world %d", r.ended.total(), number)
		for _, b := range breaches {
			if seen[b.kind()]++; seen[b.kind()] > 1 {
				continue
			}
			t.Errorf("%v\nAgain with: -level %d -seed %d -world %d -commands 1", b, r.level, r.seed, number)
			if wanted.MatchString(b.String()) {
				t.Log("\n" + played.shrink(b).tell(b))
			}
		}
	}
	r.checkSuccesses(t, commands)
}

// manyCommands are enough for each kind to succeed.
const manyCommands = 200_000

// checkSuccesses requires that commands of every kind succeeded, or nearly every in a short run.
// Otherwise the invariants would say less than they seem to.
func (r *run) checkSuccesses(t *testing.T, commands int) {
	t.Helper()
	var never []string
	for i := range bodies().Len() {
		verb := string(bodies().Get(i).Name())
		o := r.ended[verb]
		if o == nil {
			o = &outcome{}
		}
		t.Logf("%8d done %8d refused  %s  %v", o.done, o.refused, verb, o.lastRefusal.GetErrors())
		if o.done == 0 && levelOf(r.levels, verb) <= r.level {
			never = append(never, verb)
		}
	}
	t.Logf("%8d commands in all, and %d differential deposits from changes", r.ended.total(), r.fromChanges)
	if total := r.ended.total(); total >= max(commands, usualCommands) && r.fromChanges == 0 {
		t.Error("no differential deposit was made from changes")
	}
	if total := r.ended.total(); total >= commands && ((total >= manyCommands && len(never) > 0) || (total >= usualCommands && len(never) > bodies().Len()/10)) {
		t.Errorf("these commands never succeeded: %s", strings.Join(never, ", "))
	}
}

// TestEveryCommandStrictly checks the whole state after every command of a short world.
func TestEveryCommandStrictly(t *testing.T) {
	r := newRun(2, registry.MaxFeatureLevel)
	r.thorough = true
	played, breaches := r.world(0, sized(2*checkEvery, checkEvery/2), nil)
	for _, b := range breaches {
		t.Error("\n" + played.shrink(b).tell(b))
	}
}

func TestEveryCommandHasAGenerator(t *testing.T) {
	for i := range bodies().Len() {
		verb := string(bodies().Get(i).Name())
		if !slices.ContainsFunc(generators(), func(g generator) bool { return g.verb == verb }) {
			t.Errorf("%s has no generator: add one to a table that generators() joins", verb)
		}
	}
}

// TestEverySettingHasAGenerator wants two values of each setting of a TLD, and of each approval
// rule.
func TestEverySettingHasAGenerator(t *testing.T) {
	values := map[string]map[string]bool{}
	g := newDice(&world{is: &state{}, now: beginning()}, registry.MaxFeatureLevel, must(fsm.NewLevels()), 1, 0)
	for feature := range g.features {
		g.features[feature] = true
	}
	for range 300 {
		tld := pick(g, tldNames()...)
		p := g.firstPolicy(tld)
		collectValues(values, "", reflect.ValueOf(p).Elem())
		collectValues(values, "rules", reflect.ValueOf(g.approvalRules()).Elem())
		g.planOtherCurrency(tld, *p)
		values[".Currency"][g.planned[len(g.planned)-1].GetTldPut().GetPolicy().GetCurrency()] = true
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		if len(values[name]) < 2 {
			t.Errorf("the setting %s always has the same value: vary it in one of policyChanges()", name)
		}
	}
}

// collectValues notes the value of each exported field that documents have, also in tables.
func collectValues(values map[string]map[string]bool, prefix string, v reflect.Value) {
	for field, value := range v.Fields() {
		name := prefix + "." + field.Name
		switch {
		case !field.IsExported() || field.Tag.Get("toml") == "-":
		case value.Kind() == reflect.Struct:
			collectValues(values, name, value)
		default:
			if values[name] == nil {
				values[name] = map[string]bool{}
			}
			values[name][fmt.Sprint(value.Interface())] = true
		}
	}
}
