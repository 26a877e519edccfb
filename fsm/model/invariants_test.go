package model_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// commandsOfRegistry is how many commands each registry gets: a new one is quicker, and begins otherwise.
const commandsOfRegistry = 500

// TestInvariants lets random commands of several registrars and an operator, crossed over TLDs whose policies change, try to
// break what registrars are promised (docs/registrars/rules.md, RFC 5731 to 5733, RFC 9874):
//
//   - A name is had by whoever registered it when it was free, or was asked for with its authorisation information; nobody
//     else changes it, and nobody who may not register gets it.
//   - Name servers are chosen by the sponsor of a domain. No registration that came later gains power over its delegation.
//   - A name that works goes on working, whatever others do with theirs.
//   - The years that were paid for are had, and no others. No name ends while a transfer of it is pending.
//   - Money sums to zero; a registrar is charged the price that it was told, for what it asked for, in its own currency; what
//     is set aside comes back or pays.
//
// What is expected follows from the commands that succeeded and from the policies, never from how commands are applied.
func TestInvariants(t *testing.T) {
	seed := flag.Lookup("seed").Value.(flag.Getter).Get().(uint64)
	commands := intFlag("commands")
	var seen []outcomes
	t.Run("registries", func(all *testing.T) {
		for number := 0; number*commandsOfRegistry < commands; number++ {
			one := outcomes{}
			seen = append(seen, one)
			all.Run(fmt.Sprint(number), func(t *testing.T) {
				t.Parallel()
				if all.Failed() { // one story is enough
					return
				}
				newTrial(t, seed, uint64(number), one).run(min(commandsOfRegistry, commands-number*commandsOfRegistry))
			})
		}
	})
	all := outcomes{}
	for _, one := range seen {
		all.add(one)
	}
	if !t.Failed() {
		all.checkSuccesses(t, commands)
	}
}

// checkSuccesses requires that commands of every kind succeeded, if there were enough of them.
func (o outcomes) checkSuccesses(t *testing.T, commands int) {
	t.Helper()
	for _, verb := range slices.Sorted(maps.Keys(o)) {
		codes := o[verb]
		succeeded := codes[registry.CodeOK] + codes[registry.CodeOKPending]
		t.Logf("%8d %s, of which %d refused", succeeded, verb, sum(codes)-succeeded)
		if succeeded == 0 && commands >= manyCommands {
			t.Errorf("no %s succeeded", verb)
		}
	}
}

func sum(codes map[registry.Code]int) (all int) {
	for _, n := range codes {
		all += n
	}
	return all
}

// trial is a registry that random commands are sent to.
type trial struct {
	t       *testing.T
	name    string
	random  *rand.Rand
	store   *store.Store
	machine *fsm.Machine
	now     time.Time
	index   uint64
	count   int // of the commands so far
	seen    *sight
	books   *books
	planned []*fsmpb.Command // what an operator does next, one after another
	ended   outcomes
	trail   []*act // the latest commands that succeeded
}

func newTrial(t *testing.T, seed, number uint64, ended outcomes) *trial {
	st, err := store.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	q := &trial{
		t: t, name: fmt.Sprintf("registry %d of seed %d", number, seed), random: rand.New(rand.NewPCG(seed, number)), store: st, machine: fsm.New(st),
		now: time.Date(2024, 2, 1, 12, 0, 0, 0, time.UTC), books: newBooks(), ended: ended,
	}
	q.seen = q.look(nil)
	q.begin()
	return q
}

// run sends so many commands; time passes between them.
func (q *trial) run(commands int) {
	for q.count = range commands {
		switch q.random.IntN(20) {
		case 0, 1:
			q.pass(time.Duration(1+q.random.IntN(10*24)) * time.Hour)
		case 2:
			q.pass(time.Duration(1+q.random.IntN(90*24)) * time.Hour)
		case 3:
			q.pass(q.untilNextEnd())
		default:
			if q.random.IntN(2) == 0 && !q.seen.isSettled() { // else the command comes between two ticks
				q.settle()
			}
		}
		q.send(q.next())
	}
	q.settle()
}

// untilNextEnd is how long it takes until a term ends in a few days, a day if none does.
func (q *trial) untilNextEnd() time.Duration {
	const before = (transferDays - 2) * 24 * time.Hour
	next := time.Duration(0)
	for _, name := range q.seen.domainNames {
		if left := q.seen.domains[name].ExpiresAt.Sub(q.now) - before; left > 0 && (next == 0 || left < next) {
			next = left
		}
	}
	return max(next, 24*time.Hour)
}

// pass lets time pass. It stops wherever something falls due, as it does in a cluster, where ticks follow each other in seconds.
func (q *trial) pass(after time.Duration) {
	for target := q.now.Add(after); q.now.Before(target); q.settle() {
		next := target
		q.view(func(tx *store.ReadTx) {
			if due := tx.DueUntil(target, 1); len(due) > 0 {
				next = due[0].At
			}
		})
		if next.After(q.now) {
			q.now = next
		}
	}
}

// settle sends ticks until nothing is left to do.
func (q *trial) settle() {
	const most = 1000 // far more than so few names need
	for range most {
		q.send(&fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
		if q.seen.isSettled() {
			return
		}
	}
	q.t.Fatalf("%s, command %d: work is due for ever", q.name, q.count)
}

// send has the command applied and holds what came of it against the invariants.
func (q *trial) send(c *fsmpb.Command) *fsmpb.Result {
	q.t.Helper()
	data, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: q.now.UnixMilli(), Commands: []*fsmpb.Command{c}})
	if err != nil {
		q.t.Fatal(err)
	}
	q.index++
	results, _ := q.machine.Apply([]fsm.Entry{{Index: q.index, Term: 1, Data: data}})
	result := results[0][0]
	code := registry.Code(result.GetCode())
	q.ended.count(fsm.Verb(c), code)
	if !code.IsSuccess() { // it changed nothing, as the comparison with the model shows
		return result
	}
	a := &act{verb: fsm.Verb(c), command: c, result: result}
	if c.GetActor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR {
		a.by = registry.RegistrarID(c.GetActor().GetId())
	}
	was := q.seen
	q.seen = q.look(a)
	q.keep(a)
	if broken := q.books.judge(was, q.seen, a); len(broken) > 0 {
		q.t.Fatalf("%s, command %d:\n%s\nafter\n%s", q.name, q.count, strings.Join(broken, "\n"), q.story())
	}
	return result
}

// keep adds a command to the latest ones, which whoever has to understand a broken invariant wants to see.
func (q *trial) keep(a *act) {
	const kept = 60
	if last := len(q.trail) - 1; last >= 0 && a.verb == "tick" && q.trail[last].verb == "tick" {
		q.trail = q.trail[:last]
	}
	q.trail = append(q.trail, a)
	if len(q.trail) > kept {
		q.trail = q.trail[1:]
	}
}

func (q *trial) story() string {
	var out strings.Builder
	for _, a := range q.trail {
		fmt.Fprintln(&out, a)
	}
	return out.String()
}

func (a *act) String() string {
	line := fmt.Sprintf("%s %s %s", time.UnixMilli(a.result.GetTimeMs()).UTC().Format(time.RFC3339), a.command.GetActor().GetId(), a.verb)
	if a.verb == "tick" || a.verb == "tld_put" {
		return line
	}
	return fmt.Sprintf("%s %v", line, a.command.GetBody())
}

func (q *trial) view(fn func(tx *store.ReadTx)) {
	q.t.Helper()
	if err := q.store.View(func(tx *store.ReadTx) error { fn(tx); return nil }); err != nil {
		q.t.Fatal(err)
	}
}
