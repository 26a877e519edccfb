package promises

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/internal/devcluster"
	"cadastre/test/dnslab"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the first seed")
	seeds     = flag.Uint64("seeds", 1, "how many seeds to play")
	months    = flag.Int("months", 4, "how long each story lasts at least")
)

const (
	// lastRelease is the commit of 0.9.0. If the variable is set, it names a program that was built from it.
	lastRelease         = "b51e3dd4"
	lastReleaseVariable = "CADASTRE_TEST_LAST_RELEASE"
	programVariable     = devcluster.BinaryVariable

	day = 24 * time.Hour
	// longestStep is below the 44 days that a customer's name waits for the bank's statement.
	longestStep = 40
	// historyLines is how much of the history a failure prints.
	historyLines = 40
)

// promise is the number of one on the page.
type promise int

const (
	changesAreKept promise = iota + 1
	soldOnce
	othersCarryOn
	onlyOwnersChange
	periodsAreKept
	dnsIsTrue
	chargedOnce
	bookedOnce
	dataIsPrivate
	backupIsWhole
)

// story is one registry with everybody who uses it.
type story struct {
	*registry
	facts
	random *rand.Rand
	seed   uint64
	// prices are those of a year, or of one restore, by operation.
	prices    map[string]amount
	bank      bank
	customers []*customer
	// people has the registrar of everybody who was ever entered, and isErased those whom staff have erased.
	people   map[person]string
	isErased map[person]bool
	// parentDS has the root zone's record for each TLD, once the operator has sent one.
	parentDS map[string]*dns.DS
	// counts are by event. countsAtUpgrade is nil until the feature level is raised.
	counts, countsAtUpgrade map[string]int
	history                 []string
}

// facts are what the registry has confirmed. A restore takes them back to those of its backup.
type facts struct {
	names map[string]name
	// charges are by registrar, and sales by the reference of a customer's request.
	charges map[string][]charge
	sales   map[string]amount
	// formerHolders have a contact that no name uses any more.
	formerHolders []person
}

func (f facts) clone() facts {
	charges := map[string][]charge{}
	for id, each := range f.charges {
		charges[id] = slices.Clone(each)
	}
	return facts{maps.Clone(f.names), charges, maps.Clone(f.sales), slices.Clone(f.formerHolders)}
}

// TestStoryPromises takes -seed, -seeds and -months. A seed decides what everybody does, but not how the faults meet it.
func TestStoryPromises(t *testing.T) {
	if !enterNetwork(t, buildPresent, buildLastRelease) {
		return
	}
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			// The status of 0.6.0 judges signatures by the machine's clock, so the story lies far ahead of it.
			start := time.Date(2055, 1, 4, 10, 0, 0, 0, time.UTC)
			newStory(startRegistry(t, os.Getenv(lastReleaseVariable), start), seed).play()
		})
	}
}

// enterNetwork runs the test again in a network namespace of its own, and reports whether this is that run.
// The programs are built before, since no module can be fetched inside the namespace.
func enterNetwork(t *testing.T, builds ...func(*testing.T)) bool {
	if os.Geteuid() != 0 {
		t.Skip("SKIPPED: network namespaces and disks need root")
	}
	for _, build := range builds {
		build(t)
	}
	return dnslab.Enter(t, "nsenter", "mkfs.ext4", "fsfreeze", "ldns-verify-zone", "nsd") != nil
}

func buildPresent(t *testing.T) {
	program, err := devcluster.Build(t.Context(), t.TempDir())
	nameProgram(t, programVariable, program, err)
}

// buildLastRelease provides the program with which the story begins. Under -short that is the present one,
// so that nothing is compiled, and the upgrade only restarts the nodes.
func buildLastRelease(t *testing.T) {
	switch {
	case os.Getenv(lastReleaseVariable) != "":
	case testing.Short():
		nameProgram(t, lastReleaseVariable, os.Getenv(programVariable), nil)
	case exec.Command("git", "cat-file", "-e", lastRelease).Run() != nil:
		t.Skipf("SKIPPED: this checkout lacks the commit %s to upgrade from (a shallow clone, or no clone)", lastRelease)
	default:
		release, err := devcluster.BuildCommit(t.Context(), t.TempDir(), lastRelease)
		nameProgram(t, lastReleaseVariable, release, err)
	}
}

// nameProgram puts the result of a build into the environment.
func nameProgram(t *testing.T, variable, program string, err error) {
	if err == nil {
		err = os.Setenv(variable, program) // t.Setenv forbids parallel subtests
	}
	if err != nil {
		t.Fatal(err)
	}
}

func newStory(r *registry, seed uint64) *story {
	s := &story{
		registry: r, random: rand.New(rand.NewPCG(seed, 0)), seed: seed,
		facts:  facts{names: map[string]name{}, charges: map[string][]charge{}, sales: map[string]amount{}},
		prices: map[string]amount{"create": 10_00, "renew": 9_00, "transfer": 8_00, "restore": 40_00},
		people: map[person]string{}, isErased: map[person]bool{}, parentDS: map[string]*dns.DS{}, counts: map[string]int{},
	}
	s.openBooks()
	s.applyPolicies()
	s.addUsers()
	return s
}

func (s *story) play() {
	s.importNames(lapsingTLD)
	end := s.now.AddDate(0, *months, 0)
	length := int(end.Sub(s.now) / day)
	upgradeAt := s.now.Add(s.days(0, length/2))
	restoreAt := s.now.Add(s.days(length/2, length*3/4))
	for s.now.Before(end) || len(s.missingEvents()) > 0 {
		if s.now.After(addYears(end, 2)) {
			s.t.Fatalf("the story lacks %q", s.missingEvents())
		}
		s.step()
		switch {
		case s.now.After(upgradeAt) && s.counts["raises the level"] == 0:
			s.upgrade()
		case s.now.After(restoreAt) && s.counts["restores the registry"] == 0:
			s.loseAndRestore()
		}
	}
	s.finishRollovers()
	s.checkData()
	s.t.Log(s.counts)
}

// missingEvents returns what every story must have, and this one has not had yet.
func (s *story) missingEvents() []string {
	once := []string{"restores the registry", "renews by itself", "expires", "becomes free", "sells"}
	afterUpgrade := []string{
		"races", "trespasses", "closes a month", "erases", "fault", "undoes", "rolls a key", "takes over", "transfers by itself",
		"loses the secondary", "loses the quorum", "suspends",
	}
	return slices.Concat(slices.DeleteFunc(once, func(event string) bool { return s.counts[event] > 0 }), slices.DeleteFunc(afterUpgrade, s.hasHadSinceUpgrade))
}

func (s *story) hasHadSinceUpgrade(event string) bool {
	return s.countsAtUpgrade != nil && s.counts[event] > s.countsAtUpgrade[event]
}

// isTimeFor is chance for an event that also comes right after the upgrade.
func (s *story) isTimeFor(event string, percent int) bool {
	return s.chance(percent) || (s.countsAtUpgrade != nil && !s.hasHadSinceUpgrade(event))
}

// step has a fault begin among the orders of registrars and the bookkeeper. A manual clock waits for every node that answers,
// so time passes during a fault only if the node is down.
func (s *story) step() {
	fault := s.chooseFault()
	advancesLater := fault.isDown && s.chance(50)
	var undo order
	if !advancesLater {
		if s.countsAtUpgrade != nil && s.isTimeFor("suspends", 15) {
			s.advanceSuspended()
		} else {
			s.advance()
		}
		if s.isTimeFor("undoes", 20) {
			undo = s.steal()
		}
	}
	if fault.node != "" {
		s.failed = []string{fault.node}
	}
	s.sendOrders(fault.begin, undo, s.closingOrder(), s.statementOrder())
	if advancesLater {
		s.advance()
		s.importStatement()
	}
	s.auditNames()
	s.auditDNS()
	if fault.end != nil {
		s.endFault(fault)
		s.auditNames()
		s.auditDNS()
	}
	s.auditBooks()
	s.auditPrivacy()

	s.serveCustomers()
	s.keepBooks()
	if s.chance(60) {
		s.updateParent()
	}
	if s.isTimeFor("rolls a key", 25) {
		s.rollKey()
	}
	if s.isTimeFor("takes over", 10) {
		s.importNames(pick(s, renewingTLD, lapsingTLD))
	}
	if s.chance(15) {
		s.changePrices()
	}
	if s.chance(40) {
		s.erase()
	}
	s.auditStatus()
}

// advance moves the clock by some weeks, or to a minute before or after the end of a period.
func (s *story) advance() {
	to := s.now.Add(s.days(10, longestStep))
	if deadlines := s.deadlinesBefore(to); len(deadlines) > 0 && s.chance(60) {
		to = pick(s, deadlines...).Add(pick(s, -time.Minute, -time.Minute, time.Minute))
	}
	s.setClock(to)
	s.auditNames()
}

func (s *story) chance(percent int) bool { return s.random.IntN(100) < percent }

func (s *story) days(least, most int) time.Duration {
	return time.Duration(least+s.random.IntN(most-least+1)) * day
}

func pick[T any](s *story, from ...T) T { return from[s.random.IntN(len(from))] }

// note counts an event and adds it to the history.
func (s *story) note(event string, details ...any) {
	s.counts[event]++
	s.history = append(s.history, fmt.Sprintln(append([]any{s.now.Format(time.DateTime), event}, details...)...))
}

// hold ends the story unless a promise holds. It prints the latest events, and those about the subject.
func (s *story) hold(p promise, isKept bool, subject any, format string, args ...any) {
	s.t.Helper()
	if isKept {
		return
	}
	var lines []string
	for n, line := range s.history {
		if n >= len(s.history)-historyLines/2 || strings.Contains(line, fmt.Sprint(" ", subject)) {
			lines = append(lines, line)
		}
	}
	s.t.Fatalf("seed %d breaks promise %d at %s: %v: %s\n%s", s.seed, p, s.now.Format(time.DateTime), subject, fmt.Sprintf(format, args...),
		strings.Join(lines[max(0, len(lines)-historyLines):], ""))
}

// holdSoon is hold for something that may take the two minutes of the promises.
func (s *story) holdSoon(p promise, subject any, try func() error) {
	s.t.Helper()
	err := retry(func(int) error { return try() })
	s.hold(p, err == nil, subject, "%v", err)
}
