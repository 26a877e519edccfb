package people

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"cadastre/internal/devcluster"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the first seed; even ones have retention periods")
	seeds     = flag.Uint64("seeds", 1, "how many seeds to play")
	steps     = flag.Int("steps", 60, "how many acts each story tries")
	isTraced  = flag.Bool("story", false, "print the whole story")
)

const (
	registrarA, registrarB, house = "registrar-a", "registrar-b", "house"
	// staff act for the house registrar.
	staff = house
	// historyDays is the retention period for former values.
	historyDays = 180
)

// story is one registry with everybody who uses it, and what they may know.
type story struct {
	*node
	*rand.Rand
	hasRetention bool
	serial       int
	counts       map[string]int
	reported     map[string]bool

	// owners has every marker. Those that several persons share have no owner.
	owners map[string]*person
	// agency has the address, the number and the city that several persons share.
	agency details
	// known has the markers that a registrar, or whoever reads an e-mail address, may see.
	known map[string]markers

	people   []*person
	contacts []*contact
	names    []*name
	texts    []*text
	// balance is that of the registry's bank account, in cents.
	balance             int
	isSaved, isRestored bool
}

// TestStoryPersonalData takes -seed, -seeds, -steps and -story.
func TestStoryPersonalData(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("SKIPPED: each visitor of the site needs a loopback address of her own, which only Linux has")
	}
	program, err := devcluster.Build(context.Background(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s := &story{
				node: startNode(t, program), Rand: rand.New(rand.NewPCG(seed, 0)), hasRetention: seed%2 == 0,
				counts: map[string]int{}, reported: map[string]bool{}, owners: map[string]*person{}, known: map[string]markers{},
			}
			s.open()
			s.play()
			t.Log(s.counts)
		})
	}
}

// open gives the agency a contact that stays, so that its address and number are never one person's alone.
func (s *story) open() {
	s.agency = details{first: "The", last: "Agency", street: "Quay", postalCode: "1", city: s.mark(nil), email: s.mark(nil) + "@agency.test", voice: s.markNumber(nil)}
	s.must(registrarA, "POST /contacts", s.agency.contact("agency"))
	s.must(registrarA, "POST /domains", object{"name": "agency.example", "registrant": "agency"})
	s.allow(registrarA, s.agency)
	s.allow(s.agency.email, s.agency)
	if s.hasRetention {
		period := fmt.Sprint(historyDays, "d") // the manual has messages and the disclosure log kept no longer than the history
		s.MustCLI("retention", "set", "--unused-contacts", "90d", "--history", period, "--disclosure-log", period, "--messages", period, "--yes")
	}
}

// act is something that happens with a weight. do reports whether there was an occasion for it.
type act struct {
	name   string
	weight int
	do     func() bool
}

func (s *story) play() {
	acts := []act{
		{"register", 5, s.register}, {"import", 1, s.importSheet}, {"change", 6, s.change}, {"write over", 2, s.writeOver}, {"transfer", 4, s.transfer},
		{"sell", 4, s.sell}, {"delete", 2, s.deleteUnused}, {"apply", 3, s.apply}, {"stray payment", 1, s.payWithoutReference}, {"note", 6, s.note},
		{"paperwork", 5, s.paperwork}, {"time", 5, s.passTime}, {"erase former", 1, s.eraseFormer}, {"leave", 3, s.leave},
		{"privacy service", 1, s.leavePrivacyService},
	}
	var deck []act
	for _, a := range acts {
		deck = append(deck, slices.Repeat([]act{a}, a.weight)...)
	}
	for range 6 {
		s.try(acts[0])
	}
	backup := filepath.Join(s.t.TempDir(), "old.backup")
	for step := range *steps {
		if step == *steps*6/10 {
			s.MustCLI("backup", "--out", backup)
			s.isSaved = true
			s.tell("backup")
		}
		if step%len(deck) == 0 {
			s.Shuffle(len(deck), func(i, j int) { deck[i], deck[j] = deck[j], deck[i] })
		}
		s.try(deck[step%len(deck)])
	}
	for _, a := range acts { // a short story has each of them too, unless there is no occasion
		for tries := 0; s.counts[a.name] == 0 && tries < 10; tries++ {
			s.try(a)
		}
	}
	s.finishPaperwork()
	s.readEverywhere()
	s.judgeRecords()
	s.visitSite()
	s.readMessages()
	s.MustCLI("check")

	s.MustCLI("contact", "erasures", "--save", filepath.Dir(backup))
	s.restore(backup)
	s.isRestored = true
	s.finishPaperwork()
	s.advance(2 * day)
	s.readEverywhere()
	s.MustCLI("check")
}

func (s *story) try(a act) {
	texts := len(s.texts)
	if a.do() {
		s.counts[a.name]++
	}
	if len(s.texts) > texts {
		s.advance(moment)
	}
	s.follow()
}

func (s *story) chance(percent int) bool { return s.IntN(100) < percent }

// pick returns the zero value if there is nothing to choose from.
func pick[T any](s *story, from []T) (chosen T) {
	if len(from) > 0 {
		chosen = from[s.IntN(len(from))]
	}
	return chosen
}

func where[T any](all []T, is func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(each T) bool { return !is(each) })
}

func (s *story) fresh(format string) string {
	s.serial++
	return fmt.Sprintf(format, s.serial)
}

func (s *story) tell(what ...any) {
	if *isTraced {
		fmt.Println(append([]any{s.now.Format("2006-01-02 15:04")}, what...)...)
	}
}
