package customers

import (
	"context"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/internal/devcluster"
)

const (
	// The default run plays two seeds, which together have eventsOfDefaultRun.
	defaultSeed   = 83114
	defaultSeeds  = 2
	defaultMonths = 18
)

var (
	eventsOfEachStory = []string{"sold renew", "deletions", "waits for the books", "restores from a backup", "months closed"}
	// eventsOfDefaultRun are those that some other seeds lack.
	eventsOfDefaultRun = []string{
		"returns after " + registryLock, "returns after " + updateStatus, "timely payments booked under a lock", "locked names kept past their purge",
		"CSV files of the main account", "empty CSV files of the old account", "files that found their account", "files refused without their account",
		"wrong assignments", "debts left", "debts cancelled", "sums with one reference", "restores paid without their reference",
		"lost sales repeated", "names given up", "waits: " + surplusDoubt, "surpluses that paid the other requests", "fees that were asked for",
		"payments left for months", "names kept while their money waits",
	}
)

var (
	firstSeed = flag.Uint64("seed", defaultSeed, "the first seed, which also chooses the currency and the time zone")
	seeds     = flag.Uint64("seeds", 0, "how many seeds to play; the default is one, or two of the default seed")
	months    = flag.Int("months", defaultMonths, "how long each story lasts; the first names expire after twelve")
	isTraced  = flag.Bool("story", false, "print the whole story")
)

// registrar is the one to which customers transfer names.
const registrar = "registrar-a"

// story is one registry with everybody who uses it, and what they know.
type story struct {
	*node
	random   *rand.Rand
	currency currency
	zone     string
	people   []*person
	bank     bank
	agenda   []errand
	counts   map[string]int
	excuses  map[excuse]int
	history  []string

	prices map[string]amount
	// offered has every price that an operation ever had.
	offered map[string][]amount
	rates   []taxRate
	// gifts is what the names have cost that staff gave away.
	gifts amount
	// registrarReference is for its payments, and registrarOpening the balance with which it began.
	registrarReference string
	registrarOpening   amount

	contacts  map[string]*person
	owners    map[string]*person // by reference
	customers map[uint64]*person
	requests  map[string]*request // as first seen
	names     map[string]*name
	documents map[string]document
	sold      map[string][]item // by reference
	terms     map[term]time.Time
	closed    []closedMonth
	// awayUntil is when the bookkeeper is back from her two months' leave.
	awayUntil time.Time
	// backup is set during the time that a restore will lose.
	backup     string
	backedUpAt time.Time
	// soldInBackup is what each request had sold by then.
	soldInBackup map[string][]item
	lostInvoices map[string]*lostInvoice // by number
	lostTerms    []lostTerm
}

// errand is something that somebody will do on a later day.
type errand struct {
	day time.Time
	do  func()
}

// TestStoryDirectCustomers takes -seed, -seeds, -months and -story.
func TestStoryDirectCustomers(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("SKIPPED: each customer needs a loopback address of her own, which only Linux has")
	}
	program, err := devcluster.Build(context.Background(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	isDefault := *firstSeed == defaultSeed && *seeds == 0 && *months == defaultMonths
	count := max(1, *seeds)
	if isDefault {
		count = defaultSeeds
	}
	run := newTally()
	t.Cleanup(func() { // after the parallel stories
		t.Logf("%d wishes, with the excuses %v; the surplus of %d of %d payments waited", run.wishes, run.excuses, run.surpluses, run.payments)
		if err := run.verdict(); err != nil {
			t.Error(err)
		}
		for _, needed := range eventsOfDefaultRun {
			if isDefault && run.events[needed] == 0 {
				t.Errorf("no story had %s", needed)
			}
		}
	})
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			s := newStory(t, program, seed)
			s.play()
			run.add(s)
		})
	}
}

// newRegistry returns a story without people, whose registry bills customers.
func newRegistry(t *testing.T, program string, seed uint64) *story {
	s := &story{
		random: rand.New(rand.NewPCG(seed, 0)), currency: []currency{{"EUR", 2, 100}, {"KWD", 3, 333}, {"JPY", 0, 157}}[seed%3], zone: []string{"UTC", "Europe/Amsterdam"}[seed%2],
		counts: map[string]int{}, offered: map[string][]amount{}, rates: []taxRate{{permille: 210}},
		contacts: map[string]*person{}, owners: map[string]*person{}, customers: map[uint64]*person{}, requests: map[string]*request{},
		names: map[string]*name{}, documents: map[string]document{}, sold: map[string][]item{}, lostInvoices: map[string]*lostInvoice{},
		excuses: map[excuse]int{}, terms: map[term]time.Time{},
	}
	s.prices = map[string]amount{"create": s.currency.worth(2420), "renew": s.currency.worth(1210), "restore": s.currency.worth(6050)}
	s.node = startNode(t, program, s.policy(false))
	t.Cleanup(func() { s.keepEvidence(seed) })
	s.bank.main = account{name: "main", iban: "NL91ABNA0417164300", balance: s.currency.worth(500000), importedUntil: s.today().Add(-2 * day)}
	s.bank.old = account{name: "old", iban: "NL20INGB0001234567", balance: s.currency.worth(30000), importedUntil: s.today().Add(-2 * day)}
	s.applySettings()
	s.MustCLI("registrar", "create", "house", "--house", "--name", "Front desk", "--email", "desk@nic.example", "--tld", "example")
	s.applyPrices()
	for _, id := range []string{registrar, "registrar-b"} {
		s.MustCLI("billing", "details", id, "--street", "Main Street 1", "--city", "Utrecht", "--country", "NL")
	}
	s.registrarReference, s.registrarOpening = referenceIn(s.MustCLI("billing", "details", registrar)), s.balanceOf(registrar)
	return s
}

func newStory(t *testing.T, program string, seed uint64) *story {
	s := newRegistry(t, program, seed)
	for n := range 12 {
		s.people = append(s.people, s.newPerson(n))
	}
	s.people[agencyClients].ways = []string{"mistyped", "mistyped", "old account"}
	s.people[agencyClients+1].ways = []string{"one reference"}
	s.people[agencyClients+2].ways = []string{"all with one reference"}
	s.people[agencyClients+2].givesUpPercent = 30
	s.importHolders()
	s.importStatement(&s.bank.main)
	s.importStatement(&s.bank.old)
	return s
}

// keepEvidence saves the story and the node's directory if the test has failed. A seed need not repeat its run,
// because the node draws references at random, and those order the requests of one instant.
func (s *story) keepEvidence(seed uint64) {
	if !s.t.Failed() {
		return
	}
	dir, err := os.MkdirTemp("", fmt.Sprintf("cadastre-customers-%d-", seed))
	s.require(err)
	s.require(os.WriteFile(filepath.Join(dir, "story.txt"), []byte(strings.Join(s.history, "")), 0o600))
	s.t.Logf("the story and the data are kept in %s; to look at the registry, run: cadastre dev --dir %s", dir, filepath.Join(dir, "registry"))
	s.Stop()
	s.require(os.Rename(s.Dir, filepath.Join(dir, "registry")))
}

func referenceIn(text string) string {
	return regexp.MustCompile(`RF\d{18}`).FindString(strings.NewReplacer(" ", "", "<span>", "", "</span>", "").Replace(text))
}

func (s *story) play() {
	firstExpiry, end := s.now.AddDate(1, 0, 0), s.now.AddDate(0, *months, 0)
	backupAt := firstExpiry.Add(s.days(20, 100))
	for s.now.Before(end) || s.isBookkeeperAway() {
		if s.now.Before(firstExpiry.Add(-60 * day)) {
			for range 3 {
				s.giveNames()
			}
			s.advance(s.days(12, 22))
		} else {
			s.advance(s.days(3, 11))
		}
		s.audit()
		s.readMailOfCustomers()
		s.runErrands()
		if s.backup == "" {
			s.closeMonth()
			s.happen()
			s.tendLocks()
		}
		s.keepBooks()
		switch {
		case s.backup != "":
			s.loseAndRestore()
		case s.counts["backups"] == 0 && s.isTimeForBackup(backupAt):
			s.saveBackup()
		case s.counts["backups"] > 0 && s.awayUntil.IsZero():
			s.awayUntil = s.now.AddDate(0, 2, 0)
			s.note("the bookkeeper leaves")
		}
	}
	s.audit()
	s.auditRegistrar()
	s.MustCLI("check")
	s.t.Log(s.currency.code, s.counts)
	s.requireEvents(eventsOfEachStory)
}

func (s *story) requireEvents(events []string) {
	for _, needed := range events {
		s.hold(s.counts[needed] > 0, "the story had no %s", needed)
	}
}

// happen has each of the rarer things happen with its chance.
func (s *story) happen() {
	for _, thing := range []struct {
		percent int
		do      func()
	}{
		{4, s.giveNames}, {5, s.orderAtDesk}, {10, s.apply}, {8, s.handOver}, {5, s.renewOnSite}, {4, s.move}, {4, s.goToRegistrar},
		{6, s.repaySomebody}, {4, s.issueCreditNote}, {4, s.changePrices}, {2, s.changeTax}, {4, s.chargeBankFee},
		{8, s.compete}, {25, s.waiveShortfall},
	} {
		if s.chance(thing.percent) {
			thing.do()
		}
	}
}

func (s *story) later(after time.Duration, do func()) {
	s.agenda = append(s.agenda, errand{s.today().Add(after), do})
}

// runErrands does what has fallen due since the last step. The bank dates a payment with the errand's own day.
func (s *story) runErrands() {
	all := s.agenda
	s.agenda = nil
	for _, e := range all {
		if e.day.After(s.today()) {
			s.agenda = append(s.agenda, e)
		} else {
			s.onBankDay(e.day, e.do)
		}
	}
}

func (s *story) chance(percent int) bool { return s.random.IntN(100) < percent }

func (s *story) days(least, most int) time.Duration {
	return time.Duration(least+s.random.IntN(most-least+1)) * day
}

func pick[T any](s *story, from ...T) T { return from[s.random.IntN(len(from))] }

func sortedKeys[T any](m map[string]T) []string { return slices.Sorted(maps.Keys(m)) }

// note counts an event and adds it to the history.
func (s *story) note(event string, details ...any) {
	s.counts[event]++
	s.history = append(s.history, fmt.Sprintln(append([]any{s.now.Format(time.DateOnly), event}, details...)...))
	if *isTraced {
		fmt.Print(s.history[len(s.history)-1])
	}
}

// hold ends the story unless a rule holds, with the history of the people whom the message names.
func (s *story) hold(isTrue bool, format string, args ...any) {
	s.t.Helper()
	if isTrue {
		return
	}
	message := fmt.Sprintf(format, args...)
	about := slices.DeleteFunc(slices.Clone(s.history), func(line string) bool {
		return !strings.Contains(line, "backup") && !strings.Contains(line, "bookkeeper") && !slices.ContainsFunc(s.people, func(p *person) bool {
			return strings.Contains(message, p.name) && strings.Contains(line, p.name)
		})
	})
	s.t.Fatalf("%s: %s\n%s", s.now.Format(time.DateOnly), message, strings.Join(about[max(0, len(about)-60):], ""))
}
